/** UI strings for the start screen. */
import type { ReactNode } from 'react';
import {
  type CopySlot,
  type OfferedCopy,
  LATE_COPY,
  secondsLostWith,
  whyLossUnknown,
  describeCopyStatus,
} from '../../../../electron/contract/copies.ts';
import { roundedDuration } from '../../../../electron/contract/outage-words.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import type { ParamQuestion } from '../../../../electron/contract/run-methods.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { formatUtcDateTime, pluralize } from '../../../../electron/contract/wording.ts';
import { rich } from '../../rich.ts';
import { timeZoneName } from '../../use-now.ts';
import { formatDayTime, formatLocalTime, formatMinutes, systemName } from '../../wording.ts';
import { isFilledAtStart } from './param-values.ts';
import { formatRecoveryTime, type RecoveryTime, recoveryTimeOf } from '../../../../electron/contract/recovery-time.ts';

type NamedRunbook = Pick<RunbookRow, 'title' | 'system' | 'example'>;

export const MODES = {
  live: {
    title: 'Start a recovery',
    verb: 'Recover',
    what: 'Affected system',
    detail: 'A live recovery modifies your production systems. Nothing runs until you start it.',
    start: 'Start live recovery',
    instead: 'Switch to live recovery',
  },
  rehearsal: {
    title: 'Start a rehearsal',
    verb: 'Rehearse',
    what: 'Runbook',
    detail: 'A rehearsal runs real commands in a sandbox. Nothing runs until you start it.',
    start: 'Start rehearsal',
    instead: 'Switch to rehearsal',
  },
  tabletop: {
    title: 'Start a tabletop exercise',
    verb: 'Tabletop exercise:',
    what: 'Runbook',
    detail: 'Nothing is executed in a tabletop exercise. Participants describe what they would do.',
    start: 'Start exercise',
  },
};

/** If no restore test has read the latest row, only the backup time is known, so the data loss is a lower bound. */
const atLeast = (copies: readonly (OfferedCopy | null)[]): string =>
  copies.some((copy) => copy?.newest_at == null) ? 'at least ' : '';

/** Headings and labels of the start form. */
export const START = {
  starting: 'Starting…',
  title: (mode: Mode, row: NamedRunbook) => `${MODES[mode].verb} ${systemName(row.system)}`,
  /** The recovery time is the one on the start page. */
  outlook: (time: RecoveryTime | null, copies: readonly CopySlot[], since: number): string => {
    const chosen = copies.map((slot) => slot.chosen);
    const lost = Math.max(...chosen.map((copy) => (copy === null ? null : secondsLostWith(copy, since)) ?? Number.NaN));
    const loss = Number.isFinite(lost) ? ` Data loss: ${atLeast(chosen)}${roundedDuration(lost)}.` : '';
    return `Recovery time: ${formatRecoveryTime(time)}.${loss}`;
  },
  runbook: (row: NamedRunbook) => `${PICKER.system(row)}: ${row.title}`,
  knownCause: (what: string) => `Summary: ${what}`,
  happened: { label: 'Incident summary (optional)', placeholder: 'e.g. disk failure on the database server' },
  when: 'Incident start',
  copy: 'Restore point',
  where: 'Target',
  values: 'Parameters',
  who: 'Authorisation',
  change: 'Change',
  changeAnswer: (question: string) => `Change: ${question}`,
  cancel: 'Cancel',
};

export const COPIES = {
  legend: ({ title, before }: CopySlot, now: number) =>
    `Restore points for ${title}${before === undefined ? '' : ` before ${formatDayTime(before, now)}`}, UTC`,
  made: ({ made_at }: OfferedCopy, now: number) => formatDayTime(made_at, now),
  lost: (copy: OfferedCopy, since: number) => {
    const lost = secondsLostWith(copy, since);
    return lost === null ? whyLossUnknown(copy, since).short : `${atLeast([copy])}${roundedDuration(lost)} data loss`;
  },
  late: `${LATE_COPY.warning} ${LATE_COPY.advice}`,
  standing: describeCopyStatus,
  older: (count: number) => `Show ${pluralize(count, 'more restore point', 'more restore points')}`,
  prove: 'Test first',
  proveNamed: (name: string) => `Test first: ${name}`,
  proving: 'Testing…',
  otherFile: 'Use a backup from another location',
  unlisted: (value: string) => (value === '' ? 'No restore point selected.' : `The run will use ${value}.`),
};

export const POINT_IN_TIME = {
  open: 'Recover to a point in time…',
  field: { label: 'Point in time (optional)', placeholder: 'e.g. 2026-04-25 14:30 UTC' },
  hint: (slots: readonly CopySlot[]) =>
    [
      'Include the time zone. Leave empty for the latest data.',
      ...slots.flatMap(({ title, covered }) => (covered === undefined ? [] : [`Backup ${title}: ${covered}`])),
      'Without a WAL archive, the latest backup before this time is used.',
    ].join(' '),
};

export const PLACES = {
  testing: 'Checking targets…',
  again: 'Check again',
  outcomes: { pass: 'OK:', warn: 'Warning:', fail: 'Failed:', unknown: 'Unknown:' },
};

/** The runbook picker. */
export const PICKER = {
  search: 'Search runbooks',
  placeholder: 'Search by system or type of incident',
  list: 'Runbooks',
  choose: 'Select highlighted runbook',
  system: ({ system, example }: NamedRunbook) => `${systemName(system)}${example === true ? ' (example)' : ''}`,
  lastRun: (run: RunSummary | undefined) =>
    run === undefined ? 'not rehearsed' : formatRecoveryTime(recoveryTimeOf(run)),
  noMatch: 'No matches. Showing all of your runbooks.',
  noOwn: 'You have not added any runbooks yet.',
  add: 'Add runbook…',
  broken: (count: number) => `View ${pluralize(count, 'runbook', 'runbooks')} with errors…`,
  examples: (count: number) => `Examples (${pluralize(count, 'system', 'systems')})`,
  several: 'Recover multiple systems…',
};

function formatLocalAndUtc(at: number, now: number): string {
  const zone = timeZoneName(now);
  return `${formatDayTime(at, now)} UTC${zone === null ? '' : ` · ${formatLocalTime(at, zone)}`}`;
}

/** The incident start field. */
export const OUTAGE = {
  label: (zone: string | null) => `Started at, ${zone?.split('/').at(-1)?.replaceAll('_', ' ') ?? 'UTC'}`,
  placeholder: 'hh:mm',
  ago: (seconds: number) => `${formatMinutes(seconds)} ago`,
  time: formatLocalAndUtc,
  kept: (at: number, now: number) =>
    `${formatLocalAndUtc(at, now)}. This attempt uses the start time of the open incident.`,
  understood: (seconds: number) => `${formatMinutes(seconds)} ago. An estimate is fine; you can correct it later.`,
  format: 'Enter a time such as 01:12, or 2026-09-15 01:12 for another day. An estimate is fine.',
  future: 'This time is in the future. Enter an earlier time.',
  optional: 'Leave empty to measure from the start of the run.',
};

export const CORRECT_OUTAGE = {
  open: 'Correct incident start…',
  dialog: { title: 'Correct incident start', label: 'Save start time' },
  introduction: (outage: string | null, isOfIncident: boolean) =>
    `The run is measured from ${outage === null ? 'its start' : formatUtcDateTime(outage)}. Changing this affects the recovery time and data loss${isOfIncident ? ' of every run in this incident' : ''}. Both times are kept in the audit log and the report.`,
  reason: { label: 'Source of the new time', hint: 'For example, the first monitoring alert.' },
  needReason: 'Enter the source of the new time.',
};

export const OPERATOR = {
  label: 'Operator',
  choose: 'Select',
  nobody: 'Not specified',
  someoneElse: 'Someone else…',
  noneEnrolled: 'No operators are enrolled on this laptop.',
  enrolPeople: 'Enroll people…',
  enrolFirst: 'No one is enrolled yet. A live recovery requires your name and a passphrase.',
  nameIsOptional: 'No one is enrolled yet. You can start without a name.',
  enrolYourself: 'Enroll yourself…',
};

const VALUE_KINDS: Readonly<Record<string, string>> = {
  datetime: 'time in UTC',
  duration: 'duration, such as 1h30m',
  int: 'integer',
  host: 'hostname or IP address',
  url: 'URL',
  file: 'file path',
  directory: 'folder path',
};
const values = (count: number): string => pluralize(count, 'parameter', 'parameters');

/** The runbook's parameters. */
export const VALUES = {
  all: 'Parameters',
  open: (empty: number, filled: number) =>
    empty === 0
      ? `${values(filled)} to review`
      : `${values(empty)} to fill in${filled === 0 ? '' : `, ${filled} to review`}`,
  folded: (kept: number, changed: number) =>
    `${values(kept)} already set${changed === 0 ? '' : `, ${changed} changed`}`,
  changeable: 'Override the defaults if needed',
  fixed: (question: ParamQuestion, mode: Mode) =>
    `${question.prompt}: ${isFilledAtStart(question) ? 'generated at start' : (question.value ?? '')} (fixed in ${mode} mode)`,
  label: ({ prompt, required, value, problem }: ParamQuestion) =>
    `${prompt}${required || problem !== null || (value ?? '') !== '' ? '' : ' (optional)'}`,
  hint: ({ name, type }: ParamQuestion, isChanged: boolean) =>
    [isChanged && 'modified', VALUE_KINDS[type], `parameter “${name}”`].filter(Boolean).join('; '),
  filledAtStart: 'Set when the run starts',
  choose: 'Select',
  chooseFile: 'Choose…',
  chooseNamed: (prompt: string) => `Choose ${prompt}`,
  confirm: 'I have reviewed these parameters.',
};

export const DEMO = {
  start: 'Start the demo',
  preparing: 'Preparing the sample data…',
};

/** Adding a run to an open incident. */
export const JOIN = {
  label: (incident: ReactNode, outage: string) =>
    rich`Add this run to incident ${incident}. Recovery time is measured from the incident start at ${outage} UTC.`,
  notBack: (system: string, others: string, count: number) =>
    `${system} depends on ${others}, which ${count === 1 ? 'has' : 'have'} not recovered yet.`,
  reason: 'Reason for starting early',
  by: 'Decided by',
  needReason: (systems: string) => `Enter a reason for not waiting for ${systems}.`,
  needName: 'Enter who made this decision.',
};

/** Pre-start warnings. */
export const WARNINGS = {
  withoutIsolation: 'Rehearse without isolation',
  runbook: 'Readiness:',
  noAnswer: 'Target not accessible',
  hostKey: 'Host key not accepted',
  notEmpty: 'Target not empty',
  checkFailed: 'Pre-flight check failed',
  untested: 'Targets not checked yet',
  signedBy: (signers: readonly string[]) => `Signed by ${signers.join(', ')}`,
  whyUnsigned: 'Reason for starting without a trusted signature',
  whyNotReady: 'Reason for starting a runbook that is not ready',
  whyTooFew: 'Reason for starting with too few people enrolled',
  recorded: 'Recorded with your name',
  tooFewPeople: (role: string, wanted: number, enrolled: number) =>
    `The runbook requires ${pluralize(wanted, 'person', 'people')} with the role ${role}. Enrolled on this laptop: ${enrolled}.`,
};

/** Validation messages of the start form. */
export const MISSING = {
  outage: 'Enter the incident start time.',
  value: (prompt: string) => `Required: ${prompt}`,
  validValue: (prompt: string, problem: string) => `${prompt}: ${problem}`,
  values: 'Confirm the parameters.',
  isolation: 'Confirm the rehearsal without isolation.',
  unsigned: 'Enter a reason for starting without a trusted signature.',
  notReady: 'Enter a reason for starting a runbook that is not ready.',
  enrolment: 'Enroll yourself first.',
  operator: 'Select your name.',
  passphrase: 'Enter your passphrase.',
};
