/** UI strings for notifications and handovers. */
import type { AudienceView, RunView, StepView } from '../../../../../electron/contract/run.ts';
import { describeLateness } from '../../../../../electron/contract/run/audiences.ts';
import { formatExerciseTime } from '../../../../../electron/contract/tabletop/plan.ts';
import type { ExerciseClockView } from '../../../../../electron/contract/tabletop/view.ts';
import { formatHourMinute, formatMinutes } from '../../../wording.ts';
import { waitingLabel } from '../waiting-label.ts';

/** The notifications section of the side panel. */
export const AUDIENCES = {
  notRequired: { shape: 'skipped', tone: 'grey', word: 'not required' },
  nothingDue: 'nothing due',
  notifyThem: ': notify them',
  onlyIf: (condition: string) => `Only if ${condition}; a later step decides that`,
  channelsDown: (down: string, count: number) => `${down} ${count === 1 ? 'is' : 'are'} down; use another way`,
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
  noFixedTime: 'no fixed time',
  due: (dueIn: string, seconds: number, time: string) =>
    `next message ${dueIn} (${seconds < 0 ? 'was due' : 'due'} ${time})`,
  noAnswer: (channel: string) => `Record: no answer by ${channel}`,
  inTabletop: 'This is an exercise. Do not notify anybody outside the room. Phone numbers are hidden.',
  inRehearsal: 'This is a rehearsal. Say so to everybody whom you notify. Saved messages are marked EXERCISE.',
  unknownValues: (names: string) => `No value for ${names}. Replace or delete each “not known” in the message.`,
  subject: 'Subject',
  message: 'Message (you can edit it; Blackstart sends nothing)',
  outdated: 'The run has changed since this message was written.',
  fillInAgain: 'Rewrite the message',
  saveMessage: 'Save the message',
  fileKind: (isEml: boolean) => (isEml ? 'Email, not sent' : 'Text'),
  saved: (path: string, count: number, names: string) =>
    `Saved: ${path}${count === 0 ? '' : `. Without an address: ${names}`}`,
  copied: 'Copied.',
  saveAsEmail: 'Save as email (.eml)…',
  saveAsText: 'Save as text…',
  copy: 'Copy',
  allDown: 'Every channel is marked as down.',
  messageIsEmpty: 'The message is empty.',
  needContact: 'Enter who was contacted.',
  submit: 'Mark as notified',
};

/** Channels and contact details. */
export const CONTACT = {
  channelDown: (name: string, isItself: boolean, service: string) =>
    `${name} is marked as down${isItself ? '' : ` (${service})`} and skipped`,
  channels: 'Contact them by (in this order)',
  allDown: 'Every way to contact them is down. Send a person. When a channel works again, mark it as up.',
  noAnswer: (time: string, count: number) => `no answer ${time}${count > 1 ? `, ${count} times` : ''}`,
  notInExercise: '‹contact hidden›',
  noEntry: (channel: string) => `The contacts file has no ${channel} entry for this audience.`,
  whom: (isPhone: boolean) => (isPhone ? 'Person to call' : 'Person to write to'),
  scanToCall: 'Scan the code with a phone to call. Then read the message aloud.',
  scanToWrite: 'Scan the code with a phone. It contains the number and the message.',
  scanForNumber: 'Scan the code for the number. The message is too long for a QR code.',
  qrCode: (isPhone: boolean, name: string) => `${isPhone ? 'Call' : 'Message to'} ${name}`,
  neverVerified: 'never verified',
  verifiedInFuture: (day: string) => `verified on ${day}, a date in the future`,
  verifiedLongAgo: (day: string, ageDays: number | null) =>
    `verified on ${day}, ${ageDays} days ago: it may be out of date`,
  verified: (day: string) => `verified on ${day}`,
  whoWasContacted: 'Who was contacted',
  others: (count: number) => (count === 0 ? 'Names' : 'Somebody else (optional)'),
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

/** Formats the due time as `14:30 UTC`, or as `H+0:30` in a tabletop exercise. */
export function formatDueTime(
  view: AudienceTimes,
  { audience, in_s }: DueNotification,
  received: number,
  now: number,
): string {
  if (view.exercise === undefined) return `${formatHourMinute(audience.due_at ?? '')} UTC`;
  const { h_ms, speed } = view.exercise.clock;
  return formatExerciseTime(h_ms + (Math.max(0, now - received) * speed) / 1000 + in_s * 1000, 'never');
}

/** Returns text such as `notified 14:02 by phone` or `notified H+0:12 by phone`. */
export function describeLastNotification({ told }: AudienceView): string {
  const last = told.at(-1);
  if (last === undefined) return 'not notified yet';
  return `notified ${last.h_ms === undefined ? formatHourMinute(last.at) : formatExerciseTime(last.h_ms, 'never')} by ${last.channel}`;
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
      ? 'No step is done yet.'
      : `${done.length} of ${steps.length} steps are done. Last: ${named(done.reduce((last, step) => ((step.finished_at ?? '') >= (last.finished_at ?? '') ? step : last)))}`;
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
    .map(({ title }) => `The notification to “${title}” is late.`);
  const next = steps.find(({ id }) => id === current);
  const lines = [...running, ...undecided, ...waiting, ...late];
  if (lines.length > 0) return lines.join('\n');
  return next === undefined ? 'Nothing is running.' : `Nothing is running. Next: ${named(next)}`;
}
