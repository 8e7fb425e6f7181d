/** Finds the parameter values that the user's input has changed from the runbook's defaults. */
import { dirname, resolve } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import { followFolders, resolveParams } from '../../runbooks/format/params.ts';
import { withRenamedValues, withValuesOfCalled } from '../../runbooks/system-file/shared-values.ts';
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
  const valuesWith = (given: ValuesByName) =>
    new Map(resolveParams(asking, given, 'live', { builtIns }).questions.map(({ name, value }) => [name, value]));
  const now = valuesWith(params);
  const byDefault = valuesWith({});
  const given = withRenamedValues(runbook, params);
  const moved = followFolders(runbook.front.params ?? {}, given, builtIns.runbook_dir);
  return Object.fromEntries(
    Object.keys({ ...moved, ...given }).flatMap((name) =>
      now.get(name) === byDefault.get(name) ? [] : [[name, now.get(name) ?? '']],
    ),
  );
}
