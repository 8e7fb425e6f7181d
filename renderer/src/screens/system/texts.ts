/** UI strings for the system screen. */
import type { SystemRow } from '../../../../electron/contract/home.ts';
import { NightState, type BackupHistory, type SystemPlace } from '../../../../electron/contract/system-view.ts';
import { PAPER_ALONE, PAPER_ANSWERS, type PaperAnswer } from '../../../../electron/contract/paper-alone.ts';
import { capitalize, formatAgo, formatDuration, pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { formatDayTime, formatMinutes, formatShortDay } from '../../wording.ts';
import { RANSOMWARE } from '../../../../electron/contract/comparison.ts';

export const PAPER = {
  title: PAPER_ALONE,
  answer: (answer: PaperAnswer): string => `${capitalize(PAPER_ANSWERS[answer])}.`,
  question: (secret: string): string => `Where is the secret ${secret} kept?`,
  kept: (secret: string, where: string): string => `The secret ${secret} is kept ${where}.`,
  say: 'Say where…',
  change: 'Change…',
  help: (title: string | null): string =>
    `${title === null ? '' : `The runbook calls it “${title}”. `}Name all that have it, with “;” between them. Do not type the secret itself.`,
  keepers: {
    system: { label: 'In a system', hint: 'One of yours, or a password manager' },
    person: { label: 'With a person', hint: 'Who knows it, or has it on paper' },
    place: { label: 'At a place', hint: 'Such as a safe' },
  },
  needKeeper: 'Name a system, a person or a place.',
};

export const SYSTEM = {
  title: 'System',
  loading: 'Loading the system.',
  systems: 'Systems',
  notFound: { title: 'This system cannot be shown', detail: 'Its runbook was removed, or it has an error.' },
  allRunbooks: 'Show all runbooks',
  seeFailure: 'See what failed',
  headline: (name: string, { recoverable, answer, lost_s, ransomware }: SystemRow): string => {
    if (ransomware !== undefined && recoverable !== 'down') return `${RANSOMWARE} in the backups of ${name}`;
    if (recoverable === 'down') return `${name} is ${answer.replace('Down', 'down')}`;
    if (recoverable === 'no') return `${name} could not be recovered as planned`;
    if (recoverable === 'unknown') return `Nobody knows whether ${name} could be recovered now`;
    return lost_s === null
      ? `${name} could ${recoverable === 'yes' ? '' : 'probably '}be recovered now`
      : `Recovering ${name} now would lose ${formatMinutes(lost_s)} of work`;
  },
  detail: (row: SystemRow | undefined): string => {
    if (row === undefined) return 'This is an example, and it is kept out of your systems.';
    const takes =
      row.takes_s === null || row.ransomware !== undefined
        ? ''
        : ` The last recovery took ${formatDuration(row.takes_s)}.`;
    return `${row.because}${takes}`;
  },
};

const STATES: Readonly<Record<NightState, string>> = {
  proven: 'proven',
  failed: 'failed',
  'no-copy': 'no copy',
  untried: 'not tried',
};

/** The backup history. */
export const NIGHTS = {
  label: 'Backups',
  backup: 'Backup',
  newest: 'Newest proven copy, UTC',
  lastNights: (count: number) => `The last ${count} nights`,
  states: STATES,
  today: 'today',
  none: 'No check of this system tests a backup.',
  prove: 'Prove a backup…',
  night: (day: string, state: NightState, summary: string) =>
    `${day}: ${STATES[state]}${summary === '' ? '' : `. ${summary}`}`,
  count: (nights: BackupHistory['nights']) =>
    NightState.options
      .map((state) => `${nights.filter((night) => night.state === state).length} ${STATES[state]}`)
      .join(', '),
  size: 'Size',
  rows: (item: string) => capitalize(`${item}s`),
  ofBackup: (backup: string) => `of the backup “${backup}”`,
  change: (before: number, last: number, day: string) => {
    const percent = before === 0 ? 100 : Math.round((Math.abs(last - before) / before) * 100);
    return percent === 0 || last === before
      ? `About the same on ${day}`
      : `${last < before ? 'Down' : 'Up'} ${percent} % on ${day}`;
  },
  fromTo: (before: string, last: string) => `from ${before} to ${last}`,
  curve: (title: string, points: readonly string[]) => `${title}, night by night: ${points.join('; ')}`,
};

export function provenCopyLabel(made: string | null, allowed_s: number | null, now: number): StatusLabel {
  if (made === null) return { word: 'None yet', shape: 'unknown', tone: 'amber' };
  const day = formatShortDay(made, now) === formatShortDay(now, now) ? 'Today ' : '';
  const time = `${day}${formatDayTime(made, now)}`;
  return allowed_s !== null && now - Date.parse(made) > allowed_s * 1000
    ? { word: `${time}, too old`, shape: 'stale', tone: 'amber' }
    : { word: time, shape: 'sensed', tone: 'green' };
}

export function testedLabel(tested: SystemPlace['tested'], now: number): StatusLabel {
  if (tested === null) return { word: 'Not tested yet', shape: 'unknown', tone: 'grey' };
  const when = formatAgo(tested.at, now);
  if (tested.outcome === 'pass') return { word: `Answered ${when}`, shape: 'sensed', tone: 'green' };
  return tested.outcome === 'fail'
    ? { word: `Its test failed ${when}`, shape: 'failed', tone: 'red' }
    : { word: `Its test did not pass ${when}`, shape: 'unknown', tone: 'amber' };
}

export const CARDS = {
  targets: 'Targets',
  target: (seconds: number | null) => (seconds === null ? 'not set' : formatDuration(seconds)),
  changeTargets: 'Change targets…',
  contacts: 'Whom to notify',
  noContact: 'Nobody yet.',
  addContact: 'Add a contact…',
  changeNamed: (name: string) => `Change the contact ${name}`,
  places: 'Restored to',
  noPlace: 'Its runbook names no server to restore to.',
  changePlace: (name: string) => `Change ${name}…`,
  keys: 'Keys and passwords',
  noKey: 'Its runbook asks for no key and no password.',
  sources: (sources: readonly string[]) => `Source: ${sources.join(', or ')}.`,
  keyProven: (at: string | null, now: number) =>
    `The key was proven${at === null ? '' : ` on ${formatShortDay(at, now)}`}.`,
  openKeys: 'Open in Keys',
  runbooks: (count: number): string => (count === 1 ? 'Runbook' : 'Runbooks'),
  runbook: (steps: number, signature: string) => `${pluralize(steps, 'step', 'steps')}. ${signature}.`,
  lastTried: ({ last_drill: last, next_due: next }: SystemRow, now: number) => {
    const tried =
      last?.run == null
        ? 'Never rehearsed on this laptop.'
        : `${last.kind === 'live' ? 'Recovered' : 'Rehearsed'} on ${formatShortDay(last.at, now)}.`;
    if (next === null) return tried;
    return `${tried} The next drill ${next.overdue_days > 0 ? 'was' : 'is'} due on ${formatShortDay(next.at, now)}.`;
  },
  planDrill: (every: string | null) => (every === null ? 'Plan a regular drill…' : `Drill every ${every}. Change…`),
  read: 'Read it',
  rehearse: 'Rehearse…',
  sign: 'Sign…',
};

export const EDIT = {
  targets: 'Change the targets',
  rto: { label: 'Back within', hint: 'How long the system may be down, such as 90 min or 4 h.' },
  rpo: { label: 'Lose at most', hint: 'How much work may be lost, such as 24 h.' },
  drill: 'How often is it to be drilled?',
  every: { label: 'Rehearse every', hint: 'Such as 2 weeks, 3 months or 1 year. Exercises shows when it is due.' },
  needTarget: 'Enter a length of time.',
  place: (name: string) => `Change the place ${name}`,
  newContact: 'Add a contact',
  contact: (name: string) => `Change the contact ${name}`,
  name: 'Name of the contact',
  phone: 'Phone',
  email: 'Email',
  removeHint: 'To remove this contact, empty both fields.',
  needName: 'Enter the name of the contact.',
  needWay: 'Enter a phone number or an email address.',
  unchanged: 'Nothing has changed.',
  signing: 'The change is written into the files of the system. If they are signed, they are signed again.',
  save: 'Save the change',
  saved: (isSigned: boolean) =>
    isSigned
      ? 'The change is saved and signed.'
      : 'The change is saved. The runbook is not signed, so a live recovery will ask for a reason.',
};
