import type { Runbook } from '../contract/runbook.ts';
import type { Mode } from '../contract/vocabulary.ts';
import { builtInsOf } from '../engine/data-folder/open/run-readiness-checks.ts';
import { resolveParams } from '../engine/runbooks/format/params.ts';
import type { Session } from './session.ts';
import { requireValidParams } from '../engine/runbooks/format/invalid-params.ts';
import { withParamsOfMode } from '../engine/recovery/prepare/open-values.ts';
import { parseTimeOption } from './option-values.ts';
import { RECOVERY_TIME } from '../contract/point-in-time.ts';
import { takesNoTime } from '../engine/recovery/run/manager/start.ts';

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
  const { questions } = resolveParams(withParamsOfMode(runbook, mode), given, mode, {
    builtIns: builtInsOf(writer(), runbook),
    base: io.cwd,
  });
  const named = questions.filter(({ name }) => name in given);
  requireValidParams(named);
  const paths = named.filter(({ type }) => type === 'file' || type === 'directory');
  return { ...given, ...Object.fromEntries(paths.map(({ name, value }) => [name, value ?? ''])) };
}

/** Turns `--time` into its parameter. */
export function readTimeParam(runbook: Runbook, mode: Mode, text: string | undefined): Record<string, string> {
  const time = parseTimeOption('--time', text);
  if (time === undefined) return {};
  if (withParamsOfMode(runbook, mode).front.params?.[RECOVERY_TIME]?.type !== 'datetime') throw takesNoTime(runbook);
  return { [RECOVERY_TIME]: time };
}
