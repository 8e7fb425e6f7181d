/** Decides when a run's recovery time ends. Every recovery time that is shown is measured up to this moment. */
import type { Closing } from '../closing.ts';

export interface RecoveryMoments {
  system: string;
  state: string;
  restored_at: string | null;
  finished_at: string | null;
  closing?: Closing | undefined;
  steps: readonly { restores_service?: boolean | undefined; off_path?: boolean | undefined }[];
}

/**
 * A time that the operator gave at the closing comes first, then the decisive step, and then the end of the run. If the
 * decisive step never passed, the system is only known to work from when the operator said so.
 */
export function recoveryEndOf(run: RecoveryMoments): string | null {
  const { closing, restored_at: restoredAt } = run;
  const ownEnd = restoredAt ?? (run.state === 'succeeded' ? run.finished_at : null);
  const said = closing?.works[run.system] ?? 'no';
  if (ownEnd === null || closing === undefined || said === 'no') return ownEnd;
  const hasDecisiveStep = run.steps.some(({ restores_service, off_path }) => restores_service && off_path !== true);
  return closing.works_at ?? (restoredAt === null && hasDecisiveStep ? closing.at : ownEnd);
}

/** Returns who has given a time of recovery that the run does not bear out. A later time only makes the result worse. */
export function findEndStater(run: RecoveryMoments): string | undefined {
  const { works_at: stated = null, works, by } = run.closing ?? {};
  if (stated === null || (works?.[run.system] ?? 'no') === 'no') return undefined;
  const ownEnd = recoveryEndOf({ ...run, closing: undefined });
  return ownEnd === null || Date.parse(stated) < Date.parse(ownEnd) ? by : undefined;
}
