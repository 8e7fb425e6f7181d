/** Derives from a step's failure what a retry may do. */
import type { RunEventOf } from '../../../../contract/run/events.ts';
import { ANY_REVISION } from './state.ts';

export function mayRetryByItself({
  purpose,
  how,
  survivors,
  changed_backup,
  corrupt_files,
}: RunEventOf<'step.result'>['data']): boolean {
  return (
    purpose === 'work' &&
    how !== 'refused' &&
    how !== 'killed' &&
    survivors.length === 0 &&
    changed_backup === undefined &&
    corrupt_files === undefined
  );
}

export function revisionForRetry({
  fault,
  changed_backup,
}: RunEventOf<'step.halted' | 'step.result'>['data']): string | undefined {
  return fault === undefined ? changed_backup : ANY_REVISION;
}
