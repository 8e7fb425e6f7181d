/** Reads the fields `time` and `before` of a `restore` step. */
import { parseRecoveryTime, RECOVERY_TIME_EXAMPLES } from '../../../../contract/point-in-time.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { parseCapturedValue } from '../../../base/assertion/capture.ts';
import type { TimeLimit } from '../../recognise/select-for-time.ts';

/** Returns null if neither is set, and a message if one is invalid. */
export function readTimeLimit(
  { time = '', before }: Pick<StageRequest, 'time' | 'before'>,
  now: number,
): TimeLimit | string | null {
  const exact = time === '' ? null : parseRecoveryTime(time, now);
  if (exact !== null && 'problem' in exact)
    return `The field time is invalid: ${exact.problem}. ${RECOVERY_TIME_EXAMPLES}`;
  const cutoff = before === '' ? null : parseCapturedValue(before, 'datetime');
  if (cutoff !== null && 'problem' in cutoff) return `The field before is invalid: ${cutoff.problem}`;
  return earliestLimit([
    exact && { at: exact.at, isCutoff: false },
    cutoff && { at: Date.parse(cutoff.text), isCutoff: true },
  ]);
}

export const earliestLimit = (limits: readonly (TimeLimit | null)[]): TimeLimit | null =>
  limits.filter((limit) => limit !== null).toSorted((a, b) => a.at - b.at)[0] ?? null;
