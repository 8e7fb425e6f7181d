import type { Runbook } from '../contract/runbook.ts';
import type { Mode } from '../contract/vocabulary.ts';
import { builtInsOf } from '../engine/console/data-folder/run-readiness-checks.ts';
import { resolveParams } from '../engine/runbooks/format/params.ts';
import type { Session } from './session.ts';
import { requireValidParams } from '../engine/runbooks/format/invalid-params.ts';
import { withExposedParams } from '../engine/system/definition/open-values.ts';

/**
 * Returns the `--param` values with paths made absolute. Only these are resolved against the working directory.
 * Defaults and patterns are resolved against the runbook's folder, as in the window.
 */
export function readGivenParams(
  { writer, io }: Session,
  runbook: Runbook,
  mode: Mode,
  given: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const { questions } = resolveParams(mode === 'live' ? withExposedParams(runbook) : runbook, given, mode, {
    builtIns: builtInsOf(writer(), runbook),
    base: io.cwd,
  });
  const named = questions.filter(({ name }) => name in given);
  requireValidParams(named);
  const paths = named.filter(({ type }) => type === 'file' || type === 'directory');
  return { ...given, ...Object.fromEntries(paths.map(({ name, value }) => [name, value ?? ''])) };
}
