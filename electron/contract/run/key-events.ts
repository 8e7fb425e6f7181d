/** Lists what a reader of the report's first page must know about a run: failures, approvals and notifications. */
import { compareCodeUnits } from '../compare-code-units.ts';
import type { RunView } from '../run.ts';

export interface KeyEvent {
  at: string;
  text: string;
}

/** A step that failed several times is listed once. */
function listFailures({ steps, spans }: RunView): KeyEvent[] {
  return steps.flatMap(({ id, title }) => {
    const halt = spans.find(({ step, what }) => step === id && what === 'halted');
    return halt === undefined ? [] : { at: halt.from, text: `“${title}” failed or was interrupted.` };
  });
}

function listNotifications({ audiences, status_updates: updates }: RunView): KeyEvent[] {
  return [
    ...audiences.flatMap(({ title, told }) =>
      told.map(({ at, channel }) => ({ at, text: `Notified ${title} by ${channel}.` })),
    ),
    ...updates.map(({ at, whom }) => ({ at, text: `Sent a status update to ${whom}.` })),
  ];
}

export function listRunEvents(run: RunView): KeyEvent[] {
  const approvals = (run.approval_history ?? []).map(({ at, name, verdict, title }) => ({
    at,
    text: `${name} ${verdict} “${title}”.`,
  }));
  return [...listFailures(run), ...approvals, ...listNotifications(run)].toSorted((a, b) =>
    compareCodeUnits(a.at, b.at),
  );
}
