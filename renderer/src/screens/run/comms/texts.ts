/** UI strings for notifications and handovers. */
import type { AudienceView, RunView, StepView } from '../../../../../electron/contract/run.ts';
import { formatElapsed } from '../../../../../electron/contract/tabletop/plan.ts';
import type { ExerciseClockView } from '../../../../../electron/contract/tabletop/view.ts';
import { formatHourMinute, formatMinutes } from '../../../wording.ts';
import { waitingLabel } from '../waiting-label.ts';
import { describeLateness } from '../../../../../electron/contract/run/message-wording.ts';

/** The notifications section of the side panel. */
export const AUDIENCES = {
  notRequired: { shape: 'skipped', tone: 'grey', word: 'not required' },
  nothingDue: 'nothing due',
  notifyThem: ': send notification',
  onlyIf: (condition: string) => `Only if ${condition} (decided in a later step)`,
  channelsDown: (down: string, count: number) => `${down} ${count === 1 ? 'is' : 'are'} down; use another channel`,
  noAnswer: (channels: string) => `No answer by ${channels}`,
  notifications: 'Notifications',
  sent: (count: number) => `${count} sent`,
} as const;

/** Formats a condition for display. For example, `regulator_duty == "yes"` becomes `regulator duty is yes`. */
export function describeCondition(condition: string): string {
  const words = condition.replaceAll(/ ?== ?/gu, ' is ').replaceAll(/ ?!= ?/gu, ' is not ');
  return words.replaceAll(/["']/gu, '').replaceAll('_', ' ');
}

export const NOTIFY = {
  title: (title: string) => `Notify: ${title}`,
  noFixedTime: 'not scheduled',
  due: (dueIn: string, seconds: number, time: string) =>
    `next message ${dueIn} (${seconds < 0 ? 'was due' : 'due'} ${time})`,
  noAnswer: (channel: string) => `Record no answer by ${channel}`,
  inTabletop: 'This is an exercise. Do not notify anyone outside the room. Phone numbers are hidden.',
  inRehearsal: 'This is a rehearsal. Make that clear to everyone you notify. Saved messages are marked EXERCISE.',
  unknownValues: (names: string) => `No value for ${names}. Replace or delete each ‹…› placeholder in the message.`,
  subject: 'Subject',
  message: 'Message (editable; Blackstart does not send it)',
  outdated: 'The run has changed since this message was generated.',
  fillInAgain: 'Regenerate message',
  saveMessage: 'Save message',
  fileKind: (isEml: boolean) => (isEml ? 'Email draft' : 'Text'),
  saved: (path: string, count: number, names: string) =>
    `Saved: ${path}${count === 0 ? '' : `. No address for: ${names}`}`,
  copied: 'Copied.',
  saveAsEmail: 'Save as email (.eml)…',
  saveAsText: 'Save as text…',
  copy: 'Copy',
  allDown: 'All channels are marked as down.',
  messageIsEmpty: 'The message is empty.',
  needContact: 'Enter who was contacted.',
  submit: 'Mark as notified',
};

/** Channels and contact details. */
export const CONTACT = {
  channelDown: (name: string, isItself: boolean, service: string) =>
    `${name} skipped: marked as down${isItself ? '' : ` (${service})`}`,
  channels: 'Channels (in priority order)',
  allDown: 'All channels are down. Deliver the message in person. Mark a channel as up when it works again.',
  noAnswer: (time: string, count: number) => `no answer at ${time}${count > 1 ? `, ${count} attempts` : ''}`,
  notInExercise: '‹contact hidden›',
  noEntry: (channel: string) => `The contacts file has no ${channel} entry for this audience.`,
  whom: (isPhone: boolean) => (isPhone ? 'Person to call' : 'Recipient'),
  scanToCall: 'Scan the code with a phone to call, then read the message aloud.',
  scanToWrite: 'Scan the code with a phone. It contains the number and the message.',
  scanForNumber: 'Scan the code to get the number. The message is too long for a QR code.',
  qrCode: (isPhone: boolean, name: string) => `${isPhone ? 'Call' : 'Message'} ${name}`,
  neverVerified: 'never verified',
  verifiedInFuture: (day: string) => `verified on ${day} (date is in the future)`,
  verifiedLongAgo: (day: string, ageDays: number | null) =>
    `verified on ${day}, ${ageDays} days ago; may be out of date`,
  verified: (day: string) => `entered or verified on ${day}`,
  whoWasContacted: 'People contacted',
  others: (count: number) => (count === 0 ? 'Names' : 'Others (optional)'),
};

export interface DueNotification {
  audience: AudienceView;
  /** Seconds until the notification is due. Negative if it is overdue. */
  in_s: number;
}

/** The parts of a run view that are needed to compute notification deadlines. */
export type AudienceTimes = Pick<RunView, 'audiences'> & {
  exercise?: { clock: Pick<ExerciseClockView, 'h_ms' | 'speed'> } | undefined;
};

/** Formats a deadline, for example `in 4 min`, `due now` or `overdue by 6 minutes`. */
export function formatDueIn(in_s: number): string {
  return describeLateness(in_s) ?? (in_s < 60 ? 'in under a minute' : `in ${formatMinutes(in_s)}`);
}

/** Formats the due time as `14:30 UTC`, or as `0:30 elapsed` in a tabletop exercise. */
export function formatDueTime(
  view: AudienceTimes,
  { audience, in_s }: DueNotification,
  received: number,
  now: number,
): string {
  if (view.exercise === undefined) return `${formatHourMinute(audience.due_at ?? '')} UTC`;
  const { h_ms, speed } = view.exercise.clock;
  return formatElapsed(h_ms + (Math.max(0, now - received) * speed) / 1000 + in_s * 1000, 'never');
}

/** Returns text such as `notified 14:02 by phone` or `notified at 0:12 elapsed by phone`. */
export function describeLastNotification({ told }: AudienceView): string {
  const last = told.at(-1);
  if (last === undefined) return 'not notified yet';
  return `notified ${last.h_ms === undefined ? formatHourMinute(last.at) : `at ${formatElapsed(last.h_ms, 'never')}`} by ${last.channel}`;
}

const LEFT: Readonly<Partial<Record<StepView['state'], string>>> = {
  skipped: 'skipped',
  overridden: 'overridden',
  deferred: 'deferred',
};

function named({ number, title }: StepView): string {
  return `Step ${number} “${title}”`;
}

export function describeDoneSteps({ steps }: Pick<RunView, 'steps'>): string {
  const done = steps.filter(({ state }) => state === 'succeeded');
  const other = steps.flatMap((step) =>
    LEFT[step.state] === undefined
      ? []
      : [
          `${named(step)}: ${LEFT[step.state] ?? ''}${step.reason === undefined || step.reason === '' ? '' : `, ${step.reason}`}`,
        ],
  );
  const first =
    done.length === 0
      ? 'No steps completed yet.'
      : `${done.length} of ${steps.length} steps completed. Last: ${named(done.reduce((last, step) => ((step.finished_at ?? '') >= (last.finished_at ?? '') ? step : last)))}`;
  return [first, ...other].join('\n');
}

export function describeRunningSteps({
  steps,
  current,
  audiences,
}: Pick<RunView, 'steps' | 'current' | 'audiences'>): string {
  const running = steps
    .filter(({ state, kind }) => state === 'running' && kind !== 'call')
    .map(
      (step) =>
        `${named(step)} is running${step.started_at === null ? '' : `, started at ${formatHourMinute(step.started_at)} UTC`}.`,
    );
  const undecided = steps
    .filter(({ state }) => state === 'failed' || state === 'unknown')
    .map(
      (step) =>
        `${named(step)} ${step.state === 'failed' ? 'failed' : 'ended with an unknown outcome'}${step.reason === undefined ? '' : `: ${step.reason}`}.`,
    );
  const waiting = steps
    .filter(({ state }) => state === 'waiting')
    .map((step) => `${named(step)}: ${waitingLabel(step) ?? 'waiting'}.`);
  const late = audiences
    .filter(({ due_in_s }) => due_in_s !== null && due_in_s < 0)
    .map(({ title }) => `The notification to “${title}” is overdue.`);
  const next = steps.find(({ id }) => id === current);
  const lines = [...running, ...undecided, ...waiting, ...late];
  if (lines.length > 0) return lines.join('\n');
  return next === undefined ? 'No steps are running.' : `No steps are running. Next: ${named(next)}`;
}
