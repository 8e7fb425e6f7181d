/** UI strings for the start screen. */
import { createElement, type ReactNode } from 'react';
import type { IncidentOutlook } from '../../../../electron/contract/incident-start.ts';
import type { IncidentMode } from '../../../../electron/contract/incident-view.ts';
import {
  type RestorePointSlot,
  type OfferedRestorePoint,
  describeLateBackup,
  secondsLostWith,
  whyLossUnknown,
  describeRestorePointStatus,
} from '../../../../electron/contract/restore-points.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import type { SnapshotChoice } from '../../../../electron/contract/rebuild.ts';
import type { ParamQuestion } from '../../../../electron/contract/run-methods.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { type Mode, UNTESTED_WARNING } from '../../../../electron/contract/vocabulary.ts';
import {
  formatDataLoss,
  formatDuration,
  formatUtcDateTime,
  joinWithAnd,
  pluralize,
} from '../../../../electron/contract/wording.ts';
import { rich } from '../../rich.ts';
import { zoneUnlessUtc } from '../../../../electron/contract/laptop-time.ts';
import {
  formatDayTime,
  formatHourMinute,
  formatLocalTime,
  formatLongDay,
  formatMinutes,
  nameSystems,
  systemName,
} from '../../wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import type { DataLoss, PointClaim } from './headline.ts';
import { isFilledAtStart } from './param-values.ts';
import { formatRecoveryTime, recoveryTimeOf } from '../../../../electron/contract/recovery-time.ts';
import { describeTransfer, type TransferForecast } from '../../../../electron/contract/transfer-forecast.ts';
import { describeEstimate } from '../../../../electron/contract/recovery-estimate.ts';

type NamedRunbook = Pick<RunbookRow, 'title' | 'system' | 'example'>;

type Systems = readonly { system: string }[];

const bold = (text: string): ReactNode => createElement('b', { className: 'semi t1' }, text);

/** Formats a date as `Wed 23 Sep`. */
export const formatWeekday = (at: string): string => formatLongDay(Date.parse(at)).replace(/ \d+$/u, '');

/** Formats a time as `Wed 23 Sep, 18:00 UTC`, adding the year if it is not the current one. */
export function formatPoint(at: string): string {
  const isThisYear = new Date(at).getUTCFullYear() === new Date().getUTCFullYear();
  return `${isThisYear ? formatWeekday(at) : formatLongDay(Date.parse(at))}, ${formatHourMinute(at)} UTC`;
}

export const MODES = {
  live: {
    title: 'Start a recovery',
    select: 'Select the affected systems.',
    change: 'Change systems…',
    detail: 'A live recovery modifies your production systems. Nothing runs until you start it.',
    start: 'Start recovery',
    instead: 'Switch to live recovery',
  },
  rehearsal: {
    title: 'Start a rehearsal',
    select: 'Select the systems to rehearse.',
    change: 'Change systems…',
    detail: 'A rehearsal restores into a sandbox, and waits at the steps for people. Nothing runs until you start it.',
    start: 'Start rehearsal',
    instead: 'Switch to rehearsal',
  },
};

/** If no restore test has read the latest row, only the backup time is known, so the data loss is a lower bound. */
const atLeast = (copies: readonly (OfferedRestorePoint | null)[]): string =>
  copies.some((copy) => copy?.newest_at == null) ? 'at least ' : '';

const subject = (systems: Systems): string =>
  systems.length === 1 ? nameSystems(systems) : `${systems.length} systems`;

/** A lower bound can miss the RPO, but does not show that it is met. */
function compareWithRpo({ meetsRpo, rpo_s, isLowerBound }: DataLoss): string {
  const rpo = rpo_s === null ? 'every RPO' : `the ${formatDuration(rpo_s)} RPO`;
  if (meetsRpo === null) return '';
  if (!meetsRpo) return `, more than ${rpo}`;
  return !isLowerBound ? `, within ${rpo}` : rpo_s === null ? '' : `; the RPO is ${formatDuration(rpo_s)}`;
}

export const HEADLINE = {
  withoutPoint: (mode: IncidentMode, systems: Systems) =>
    `${mode === 'live' ? 'Recover' : 'Rehearse'} ${subject(systems)}`,
  /** A system can have several runbooks. */
  runbook: ([only, another]: readonly { title: string }[]) =>
    only === undefined || another !== undefined ? '' : `Runbook: ${only.title}. `,
  withPoint: (mode: IncidentMode, systems: Systems, at: string, except: Systems) =>
    `${mode === 'live' ? 'Restore' : 'Rehearse restoring'} ${subject(systems)} to ${formatPoint(at)}${except.length === 0 ? '' : `, except ${nameSystems(except)}`}`,
  claims: {
    unclean: 'This restore point may contain the attacker’s changes.',
    failed: 'This restore point failed its restore test.',
    incomplete: 'Some data cannot be restored to this point.',
    untested: 'This restore point is not verified.',
    'last-clean': 'This is the last clean restore point.',
    clean: 'This restore point is verified and clean.',
    verified: 'This restore point is verified.',
  } satisfies Record<PointClaim, string>,
  overridden: (systems: Systems) => `Your own selection under Parameters applies to ${nameSystems(systems)}.`,
  needsOutage: 'Enter the incident start to see the data loss.',
  loss: (mode: IncidentMode, loss: DataLoss | null) =>
    loss === null
      ? 'The data loss is unknown.'
      : rich`You ${mode === 'live' ? 'will' : 'would'} lose ${loss.isLowerBound ? 'at least ' : ''}${bold(formatDataLoss(loss.seconds))} of data${compareWithRpo(loss)}.`,
};

/** Headings and labels of the start form. */
export const START = {
  listing: 'Listing the backups…',
  starting: 'Starting…',
  incident: 'Incident',
  knownCause: (what: string) => `Summary: ${what}`,
  happened: { label: 'Incident summary (optional)', placeholder: 'e.g. disk failure on the database server' },
  isAttack: 'Attack',
  where: 'Target',
  values: 'Parameters',
  who: 'Authorisation',
  cancel: 'Cancel',
};

export const ESTIMATE = {
  finish(outlook: IncidentOutlook, isTimed: boolean) {
    const { duration, rest } = describeEstimate(isTimed ? outlook : { ...outlook, is_within_rto: null });
    return rich`${bold(duration)}${rest}`;
  },
  transfer: (forecast: TransferForecast) => `Transfer: ${describeTransfer(forecast)}`,
  unchecked: 'No estimate until the targets are checked',
  unanswered: 'No estimate: a target is not accessible',
  failed: 'No estimate: a pre-flight check failed',
  snapshots: (snapshots: readonly NonNullable<IncidentOutlook['systems'][number]['snapshot']>[]) => {
    const days = [
      ...new Set(
        snapshots
          .map(({ taken_at }) => taken_at)
          .toSorted()
          .map(formatWeekday),
      ),
    ];
    const isReviewed = snapshots.every(({ changes }) => changes?.length === 0);
    return `Uses the images, config and keys of ${days[0] ?? ''}${days.length > 1 ? ' and later' : ''}.${isReviewed ? ' None has changed since the last review.' : ''}`;
  },
};

export const REVIEW = {
  open: (count: number) => `Review ${count === 1 ? 'runbook' : 'runbooks'}`,
  system: 'System',
  steps: 'Steps',
  signedBy: (signers: readonly string[]) => `Signed by ${signers.join(', ')}`,
};

export const CONFIRM = {
  despitePreflight: 'Start although the pre-flight check has not passed.',
  fenced: (sites: readonly string[]) => `I have stopped or fenced ${joinWithAnd(sites)}.`,
  reviewed: 'I have reviewed these snapshots, and expect their changes.',
  oldSiteReason: (site: string) => `Reason for continuing, only if you leave ${site} running`,
};

export const FETCH = {
  label: "Give the target the repository's password and storage keys.",
  effect:
    'Its own restic or Borg then restores the files, and it can read the whole repository. The replacement of a server that had them gets them in any case.',
};

export const SNAPSHOT = {
  finding: 'Listing the snapshots…',
  field: 'Snapshot to rebuild from',
  automatic: (at: string) => `${formatUtcDateTime(at)} (belongs to the restore point)`,
  none: 'None belongs to the restore point',
  option: ({ taken_at, is_accepted, is_suspect }: SnapshotChoice['snapshots'][number]) =>
    `${formatUtcDateTime(taken_at)}${is_suspect === true ? ' (suspect)' : is_accepted ? ' (last accepted)' : ''}`,
  suspect: (system: string) =>
    `The snapshot of ${systemName(system)} is suspect, and may contain the attacker’s changes. Its run will stop for a review.`,
  neverAccepted: (system: string) => `No snapshot of ${systemName(system)} has been accepted yet.`,
  changed: (system: string, count: number) =>
    `${systemName(system)} has ${pluralize(count, 'change', 'changes')} since its last accepted snapshot:`,
  more: (count: number) => `Show ${count} more`,
};

export const COPIES = {
  legend: ({ title, before }: RestorePointSlot, now: number) =>
    `Restore points for ${title}${before === undefined ? '' : ` before ${formatDayTime(before, now)}`}, UTC`,
  made: ({ made_at }: OfferedRestorePoint, now: number) => formatDayTime(made_at, now),
  lost: (copy: OfferedRestorePoint, since: number) => {
    const lost = secondsLostWith(copy, since);
    return lost === null ? whyLossUnknown(copy, since).short : `${atLeast([copy])}${formatDataLoss(lost)} data loss`;
  },
  late: (isFromFuture?: boolean) => {
    const { warning, advice } = describeLateBackup(isFromFuture);
    return `${warning} ${advice}`;
  },
  standing: describeRestorePointStatus,
  older: (count: number) => `Show ${pluralize(count, 'more restore point', 'more restore points')}`,
  prove: 'Test first',
  proveNamed: (name: string) => `Test first: ${name}`,
  proving: 'Testing…',
  otherFile: 'Use a backup from another location',
  unlisted: (value: string) => (value === '' ? 'No restore point selected.' : `The run will use ${value}.`),
};

export const PLACES = {
  testing: 'Checking targets…',
  again: 'Check again',
  outcomes: { pass: 'OK:', warn: 'Warning:', fail: 'Failed:', unknown: 'Unknown:' },
};

/** The list of systems and their runbooks. */
export const PICKER = {
  search: 'Search runbooks',
  placeholder: 'Search by system or type of incident',
  list: 'Runbooks',
  choose: 'Continue',
  all: 'Select all',
  none: 'Clear selection',
  selected: (systems: Systems) => (systems.length === 0 ? '' : `Continue with ${nameSystems(systems)}`),
  pairTitle: 'Rebuild the system, or restore only its data',
  system: ({ system, example }: NamedRunbook) => `${systemName(system)}${example === true ? ' (example)' : ''}`,
  lastRun: (run: RunSummary | undefined) =>
    run === undefined ? 'not rehearsed' : formatRecoveryTime(recoveryTimeOf(run)),
  noMatch: 'No matches. Showing all of your runbooks.',
  noOwn: 'You have not added any runbooks yet.',
  add: 'Add runbook…',
  broken: (count: number) => `View ${pluralize(count, 'runbook', 'runbooks')} with errors…`,
  examples: (count: number) => `Examples (${pluralize(count, 'system', 'systems')})`,
};

function formatLocalAndUtc(at: number, now: number): string {
  const zone = zoneUnlessUtc(now);
  return `${formatDayTime(at, now)} UTC${zone === null ? '' : ` · ${formatLocalTime(at, zone)}`}`;
}

/** The incident start field. */
export const OUTAGE = {
  label: (zone: string | null) => `Incident start, ${zone?.split('/').at(-1)?.replaceAll('_', ' ') ?? 'UTC'}`,
  placeholder: (isOptional: boolean) => (isOptional ? 'hh:mm (optional)' : 'hh:mm'),
  ago: (seconds: number) => `${formatMinutes(seconds)} ago`,
  time: formatLocalAndUtc,
  kept: (at: number, now: number) =>
    `This attempt joins the open incident, which started at ${formatLocalAndUtc(at, now)}.`,
  understood: (seconds: number) => `${formatMinutes(seconds)} ago. An estimate is fine; you can correct it later.`,
  format: 'Enter a time such as 01:12, or 2026-09-15 01:12 for another day. An estimate is fine.',
  optional: 'Leave empty to measure from the start of the run.',
};

export const CORRECT_INCIDENT_START = {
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
  noneEnrolled: 'No operators are registered on this laptop.',
  enrolPeople: 'Add people…',
  enrolFirst: 'No one is registered yet. A live recovery requires your name and a passphrase.',
  nameIsOptional: 'No one is registered yet. You can start without a name.',
  enrolYourself: 'Add yourself…',
};

const VALUE_KINDS: Readonly<Record<string, string>> = {
  datetime: 'time, such as 2026-04-25 14:30 UTC',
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
  folded: (kept: number, changed: number, hasBackups: boolean) =>
    [
      hasBackups && 'Select other backups',
      (kept > 0 || changed > 0) && `${values(kept)} already set${changed === 0 ? '' : `, ${changed} changed`}`,
    ]
      .filter(Boolean)
      .join('; '),
  of: (system: string | undefined, text: string) => (system === undefined ? text : `${system}: ${text}`),
  ofEachSystem: 'Backups, snapshots and parameters of each system',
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
  title: 'Starting the demo',
  loading: 'Preparing the sample data…',
};

/** Adding a run to an open incident. */
export const JOIN = {
  label: (incident: ReactNode, outage: string) =>
    rich`Add this run to incident ${incident}. Recovery time is measured from the incident start at ${outage} UTC.`,
  notBack: (systems: readonly string[]) => `The recovery waits for ${joinWithAnd(systems)}, unless you give a reason.`,
  reason: 'Reason for starting early (optional)',
  by: 'Your name',
};

/** Pre-start warnings. */
export const WARNINGS = {
  withoutIsolation: 'Rehearse without isolation',
  subject: (systems: string, text: string) => (text === '' ? systems : `${systems}:`),
  understaffed: { word: 'Too few people', shape: 'needs', tone: 'amber' } satisfies StatusLabel,
  untested: UNTESTED_WARNING,
  whyUnsigned: 'Reason for starting without a trusted signature',
  whyNotReady: 'Reason for starting a runbook that is not ready',
  whyTooFew: 'Reason for starting with too few people registered',
  recorded: 'Recorded with your name',
  tooFewPeople: (role: string, wanted: number, enrolled: number) =>
    `The runbook requires ${pluralize(wanted, 'person', 'people')} with the role ${role}. Registered on this laptop: ${enrolled}.`,
};

/** Validation messages of the start form. */
export const MISSING = {
  outage: 'Enter the incident start time.',
  point: 'Correct or clear the point in time.',
  value: (prompt: string) => `Required: ${prompt}`,
  validValue: (prompt: string, problem: string) => `${prompt}: ${problem}`,
  problem: (system: string) => `${systemName(system)} cannot start. See the error above.`,
  preflight: 'Fix the target, or confirm the start without a passed pre-flight check.',
  values: 'Confirm the parameters.',
  isolation: 'Confirm the rehearsal without isolation.',
  unsigned: 'Enter a reason for starting without a trusted signature.',
  notReady: 'Enter a reason for starting a runbook that is not ready.',
  enrolment: 'Add yourself first.',
  operator: 'Select your name.',
  passphrase: 'Enter your passphrase.',
};

export const LOCATE = {
  title: 'Backups',
  button: 'Locate backups…',
  useAll: 'Use all locations',
  copyAt: (location: string) => `Copy at ${location}`,
  choose: { title: 'Select the drive or folder with the backups', kinds: [], folder: true },
  states: {
    usual: () => 'found at the usual location',
    elsewhere: (location: string) => `found at ${location}`,
    several: () => 'found at the usual location, with copies in the kit or another location',
    failed: (location: string) => `the selected backup at ${location} failed its test`,
    missing: () => 'not found',
    unknown: (problem: string) => `could not be listed. ${problem}`.trimEnd(),
  },
  line: (backups: readonly { system: string; title: string }[], state: string) =>
    `${backups.map(({ system, title }) => `${systemName(system)} (${title})`).join(', ')}: ${state}`,
};

export const STANDBY = {
  promote: (system: string) => `Promote it, instead of restoring ${systemName(system)}.`,
  reason: 'Reason for starting a second primary',
};

export const PROVISION = {
  offer: (scripts: readonly string[]) => `If the machines are lost, create new ones with ${joinWithAnd(scripts)}.`,
  open: 'Provision…',
  title: 'Provision new machines',
  effect: (scripts: readonly string[]) =>
    `This opens the incident, runs ${joinWithAnd(scripts)} on this laptop, and enters the new addresses. A script that has succeeded in this incident is not repeated.`,
  unsigned: 'Reason for running the script of an unsigned runbook',
  run: 'Provision',
};

export const LOCKED = {
  text: 'The credential file is locked, so Blackstart cannot log in to a backup store or read its repositories.',
  unlock: 'Unlock…',
};
