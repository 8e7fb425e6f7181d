/** Drafts status updates during a run: what is down, since when, the data loss, and the time of the next update. */
import { secondsLostWith } from '../restore-points.ts';
import { roundedDuration, timeInIncident } from '../incident-times.ts';
import type { RunView } from '../run.ts';
import { markExerciseMessage } from '../tabletop/mask-contacts.ts';
import { systemName, toSentence } from '../wording.ts';
import { hasUnrestored } from '../recovery-time.ts';

/**
 * Returns the measured data loss once the data is restored, or before that an estimate from the selected restore
 * points. Returns null if unknown.
 */
export function findDataLoss({
  rpo,
  copies,
  outage_at,
  restored,
  coverage,
}: RunView): { seconds: number; isExpected: boolean } | null {
  if (hasUnrestored(coverage)) return null;
  const open = copies.filter(({ name }) => !restored.some(({ copy }) => copy === name));
  const expected = open.map((copy) => secondsLostWith(copy, Date.parse(outage_at ?? '')));
  if (expected.length === 0) return rpo.achieved_s === null ? null : { seconds: rpo.achieved_s, isExpected: false };
  if (rpo.has_late_copy || !expected.every((seconds) => seconds !== null)) return null;
  return { seconds: Math.max(rpo.achieved_s ?? 0, ...expected), isExpected: true };
}

export function draftStatus(
  view: RunView,
  { expected_at, next_at }: { expected_at: string | null; next_at: string | null },
): string {
  const since = view.outage_at ?? view.begun_at ?? '';
  const time = (instant: string): string => `${timeInIncident(instant, since)} UTC`;
  const name = systemName(view.system);
  const current = view.steps.find(({ id }) => id === view.current);
  const loss = findDataLoss(view);
  const isStuck = current?.state === 'failed' || current?.state === 'unknown';
  const text = [
    view.restored_at === null
      ? `${name} has been down since ${time(since)}.`
      : `${name} was down from ${time(since)} to ${time(view.restored_at)}.`,
    (view.what ?? '') !== '' && toSentence(view.what ?? ''),
    current !== undefined &&
      `We are on step ${current.number} of ${view.steps.length}, “${current.title}”${isStuck ? ', which did not succeed. We are investigating' : ''}.`,
    view.restored_at === null &&
      (expected_at === null
        ? 'We do not have an ETA yet.'
        : `We expect service to be restored around ${time(expected_at)}.`),
    loss === null
      ? 'The extent of any data loss is still unknown.'
      : `${loss.isExpected ? 'We expect to lose' : 'We have lost'} about ${roundedDuration(loss.seconds)} of data.`,
    next_at !== null && `Next update at ${time(next_at)}.`,
  ]
    .filter((sentence) => sentence !== false)
    .join(' ');
  return view.mode === 'live' ? text : markExerciseMessage(text);
}

/** Returns null if no audience is due a notification. */
export function describeDueAudiences({ audiences }: RunView): string | null {
  const due = audiences.filter(({ due_at }) => due_at !== null).map(({ title }) => title);
  return due.length === 0
    ? null
    : `The runbook requires you to notify: ${due.join(', ')}. If you enter one of these audiences or one of their contacts, this update counts as that notification.`;
}
