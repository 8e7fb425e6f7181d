/** Reads the time limits of a `restore` step: the fields `time` and `before`, and a time in place of a restore point. */
import { parseRestoreLimit } from '../../../contract/restore-limit.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { parsePastTime, TIME_EXAMPLES } from '../../../contract/typed-time.ts';
import { parseCapturedValue } from '../../base/assertion/capture.ts';
import type { TimeLimit } from '../../detection/recognise/select-for-time.ts';

/** Returns null if neither is set, and a message if one is invalid. */
export function readTimeLimit(
  { time = '', before }: Pick<StageRequest, 'time' | 'before'>,
  now: number,
): TimeLimit | string | null {
  const exact = time === '' ? null : parsePastTime(time, now);
  if (exact !== null && 'problem' in exact) return `The field time is invalid: ${exact.problem}. ${TIME_EXAMPLES}`;
  const cutoff = before === '' ? null : parseCapturedValue(before, 'datetime');
  if (cutoff !== null && 'problem' in cutoff) return `The field before is invalid: ${cutoff.problem}`;
  return earliestLimit([
    exact && { at: exact.at, isCutoff: false },
    cutoff && { at: Date.parse(cutoff.text), isCutoff: true },
  ]);
}

/** Returns null if the value names a restore point, or does not limit this kind of backup. */
export function limitOfValue(value: string | undefined, hasWal: boolean): TimeLimit | null {
  const limit = parseRestoreLimit(value);
  if (limit === null || (hasWal && limit.kind === 'before')) return null;
  // A cutoff excludes its own time, but a restore point has the time of its backup.
  return { at: limit.at + 1, isCutoff: true };
}

export const earliestLimit = (limits: readonly (TimeLimit | null)[]): TimeLimit | null =>
  limits.filter((limit) => limit !== null).toSorted((a, b) => a.at - b.at)[0] ?? null;
