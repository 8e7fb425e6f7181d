/** Shows the next notification or status update that is due. It is silent and static, and always in the same place. */
import type { RunView } from '../../../../../electron/contract/run.ts';
import { Glyph } from '../../../components/Glyph.tsx';
import { useNow } from '../../../use-now.ts';
import type { RunDialog } from '../dialogs/RunDialogs.tsx';
import { REMINDER } from '../texts.ts';
import { DUE_SOON_S, dueNotifications } from './due-notifications.ts';
import './comms.css';

interface Due {
  title: string;
  in_s: number;
  /** When the current interval started. */
  since: string | undefined;
  othersLate: number;
  dialog: RunDialog;
}

function nextDue(view: RunView, received: number, now: number): Due | null {
  const [next, ...others] = dueNotifications(view, received, now);
  if (next !== undefined)
    return {
      title: REMINDER.notify(next.audience.title),
      in_s: next.in_s,
      since: next.audience.told.at(-1)?.at ?? view.begun_at,
      othersLate: others.filter(({ in_s }) => in_s < 0).length,
      dialog: { kind: 'tell', audience: next.audience.id },
    };
  const last = view.status_updates.at(-1);
  if (last?.next_at == null) return null;
  const in_s = (Date.parse(last.next_at) - now) / 1000;
  return { title: REMINDER.status(last.whom), in_s, since: last.at, othersLate: 0, dialog: { kind: 'status' } };
}

interface ReminderProps {
  view: RunView;
  received: number;
  /** Null if the run accepts no commands. */
  onDialog: ((dialog: RunDialog) => void) | null;
}

export function Reminder({ view, received, onDialog }: ReminderProps) {
  const now = useNow();
  const due = nextDue(view, received, now);
  if (due === null) return null;
  // Stay quiet for the first half of an interval, or a short interval would always be "due soon".
  const isEarly = (now - Date.parse(due.since ?? '')) / 1000 < due.in_s;
  const isUrgent = due.in_s < DUE_SOON_S && !isEarly;
  return (
    <button
      type="button"
      className={`reminder${isUrgent ? ' is-due' : ''}`}
      title={due.title}
      aria-disabled={onDialog === null}
      onClick={() => onDialog?.(due.dialog)}
    >
      <span className="cut">{due.title}</span>
      <b className="row">
        {isUrgent && <Glyph tone="amber" size={12} />}
        {REMINDER.due(due.in_s, due.othersLate)}
      </b>
    </button>
  );
}
