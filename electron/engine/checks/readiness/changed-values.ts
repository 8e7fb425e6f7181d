/** Finds the parameter values that the user's input has changed from the runbook's defaults. */
import { dirname, resolve } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import { resolveParams } from '../../runbooks/format/params.ts';
import { withValuesOfCalled } from '../../runbooks/system-file/shared-values.ts';
import type { ValuesByName } from './check-scopes.ts';

/**
 * Normalises values as a run would, so equivalent forms of a path or time compare equal.
 * @throws EngineError `usage` for an unknown parameter.
 */
export function findChangedValues(
  runbook: Runbook,
  called: readonly Runbook[],
  params: ValuesByName,
  ofLaptop: { data_dir: string; blackstart: string },
): ValuesByName {
  if (Object.keys(params).length === 0) return {};
  const asking = withValuesOfCalled(runbook, (id) => called.find(({ front }) => front.id === id) ?? null);
  const builtIns = { ...ofLaptop, runbook_dir: dirname(resolve(runbook.path)) };
  const { questions, given } = resolveParams(asking, params, 'live', { builtIns });
  const defaults = resolveParams(asking, {}, 'live', { builtIns }).questions;
  const byDefault = new Map(defaults.map(({ name, value }) => [name, value]));
  const changed = questions.filter(({ name, value }) => given.includes(name) && value !== byDefault.get(name));
  return Object.fromEntries(changed.map(({ name, value }) => [name, value ?? '']));
}
