/** UI strings for the system screen. */
import { SNAPSHOT_KEY } from '../../../../electron/contract/snapshot.ts';
import type { SystemRow } from '../../../../electron/contract/home.ts';
import { NightlyRunState, type BackupHistory, type SnapshotView } from '../../../../electron/contract/system-view.ts';
import { PAPER_ALONE, PAPER_ANSWERS, type PaperAnswer } from '../../../../electron/contract/paper-alone.ts';
import { capitalize, formatAgo, formatDuration, pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { formatDayTime, formatShortDay, systemName } from '../../wording.ts';
import { RANSOMWARE } from '../../../../electron/contract/comparison.ts';
import { VERDICT_LABELS } from '../../../../electron/contract/prerequisites.ts';
import { formatRecoveryTime, type RecoveryTime } from '../../../../electron/contract/recovery-time.ts';
import { summarizeComparisons } from '../../../../electron/contract/comparison-view.ts';
import { effectOf, type ProductionComparison } from '../../../../electron/contract/production-comparison.ts';
import { describeTransfer, type TransferForecast } from '../../../../electron/contract/transfer-forecast.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import { isShownAsPlan } from '../../../../electron/contract/plan-only.ts';
import { describeHeldData, type StandbyStatus } from '../../../../electron/contract/standby.ts';

export const PAPER = {
  title: PAPER_ALONE,
  answer: (answer: PaperAnswer): string => `${capitalize(PAPER_ANSWERS[answer])}.`,
  /** Null if the warning ends with its own fix. */
  fixes: {
    circle: null,
    'out-of-reach': null,
    unproven: null,
    'single-person': 'Give shares or a copy to another person.',
    'single-place': 'Store shares or a copy in another location.',
  },
  question: (secret: string): string =>
    `Storage location of ${secret === SNAPSHOT_KEY ? 'the snapshot key' : `secret ${secret}`}`,
  kept: (secret: string, where: string): string => `The secret ${secret} is stored ${where}.`,
  escrowed: (secret: string): string =>
    `${secret === SNAPSHOT_KEY ? 'The snapshot key' : `The secret ${secret}`} is escrowed as key`,
  say: 'Set location…',
  change: 'Change…',
  help: (title: string | null): string =>
    `${title === null ? '' : `The runbook calls it “${title}”. `}List every location, separated by “;”. Do not enter the secret itself.`,
  keepers: {
    system: { label: 'System', hint: 'One of your systems, or a password manager' },
    person: { label: 'Person', hint: 'Someone who knows it or has a written copy' },
    place: { label: 'Physical location', hint: 'For example, a safe' },
  },
  needKeeper: 'Enter a system, person or location.',
};

export const SYSTEM = {
  title: 'System',
  loading: 'Loading system…',
  notFound: { title: 'System not available', detail: 'Its runbook was removed or is invalid.' },
  example: (about: string) => `Built-in example. ${about}`,
  seeFailure: 'View failure',
  recover: 'Start recovery…',
  addRunbook: 'Add runbook…',
  runbooks: (files: readonly RunbookRow[]): string => {
    if (files.length === 0) return 'This system has no runbook left, so it is no longer listed under Systems.';
    const broken = files.filter(({ error }) => error !== null).length;
    return `${pluralize(files.length, 'runbook', 'runbooks')}${broken === 0 ? '' : `, of which ${broken} failed to load`}.`;
  },
  history: 'Restore tests, exercises and recoveries on this laptop.',
  runs: { title: 'Exercises and recoveries', more: 'Show more' },
  noRuns: 'No exercise or recovery of this system has run on this laptop.',
  settings: 'Changes are saved to the system file and signed. They need no access to production.',
  headline: (name: string, row: SystemRow): string => {
    const { verdict, answer, ransomware } = row;
    if (isShownAsPlan(row)) return `${name}: plan only`;
    if (verdict === 'down') return `${name} is ${answer.replace('Down', 'down')}`;
    if (ransomware !== undefined) return `${RANSOMWARE} in the backups of ${name}`;
    return verdict === 'data-only' ? `${name}: data only` : `${name} is ${VERDICT_LABELS[verdict].toLowerCase()}`;
  },
  tabs: {
    overview: 'Overview',
    comparison: 'Comparison',
    runbooks: 'Runbooks',
    history: 'History',
    settings: 'Settings',
  },
  /** A colon presents the comparison as the reason for the verdict, which may have another one. */
  comparisonHeadline: (row: SystemRow, comparisons: readonly ProductionComparison[]): string => {
    const headline = SYSTEM.headline(systemName(row.system), row);
    const summary = summarizeComparisons(comparisons);
    const isReason = effectOf(comparisons.flatMap(({ rows }) => rows)) === row.verdict;
    return isReason ? `${headline}: ${summary}` : `${headline}. ${capitalize(summary)}`;
  },
};

export const PREREQUISITES = {
  other: 'Other',
  alsoIn: (title: string) => `Show the checks of “${title}”`,
  noChecks: 'The selected runbook has no checks for this prerequisite.',
  label: 'Prerequisites',
  check: {
    backups: 'Run restore test',
    keys: 'Verify keys',
    tls: 'Verify certificate',
    images: 'Verify images',
    config: 'Verify config',
  },
  show: { certificates: 'View certificate', images: 'View images', files: 'View files' },
};

export const PLAN_ONLY = {
  detail: 'Blackstart has its runbooks, but tests none of its backups.',
  title: 'Rehearsals',
  report: 'View report',
};

export const SNAPSHOT = {
  requirements: (site: string) => `A new ${site} must provide`,
  notMeasured: 'Production was not measured.',
  add: 'Add snapshot…',
  title: 'Snapshot',
  none: 'This laptop has no snapshot yet.',
  age: ({ taken_at, confirmed_at }: SnapshotView, now: number) =>
    `Taken ${formatAgo(taken_at, now)}. ${confirmed_at === null ? 'Read from a file, so drift is not checked' : `Matched production ${formatAgo(confirmed_at, now)}`}.`,
  refresh: 'Refresh snapshot',
  viewChanges: 'View changes',
  titles: {
    certificates: 'Certificates in snapshot',
    images: 'Images in snapshot',
    files: 'Files in snapshot',
    changes: 'Changes around snapshot',
  },
  columns: {
    certificates: ['File', 'Names', 'Issuer', 'Expires', 'Private key'],
    images: ['Used by', 'Name', 'ID', 'Platform', 'Size'],
    files: ['Path', 'Owner', 'Mode', 'Size'],
  },
  privateKey: ({ key_path, key_matches }: SnapshotView['certificates'][number]): string =>
    key_path === null ? 'Not found' : key_matches ? 'Matches' : 'Does not match',
  unreadable: 'Invalid certificate',
  drift: 'Drift in production',
  sincePrevious: 'Changes since the previous snapshot',
  noChanges: 'No changes were found.',
  empty: 'The snapshot has none.',
  more: (count: number) => `${count} more are listed in snapshot.json.`,
  close: 'Close',
};

const STATES: Readonly<Record<NightlyRunState, string>> = {
  proven: 'verified',
  failed: 'failed',
  suspect: 'suspect',
  'no-copy': 'no backup',
  untried: 'not tested',
};

/** The backup history. */
export const NIGHTS = {
  label: 'Backups',
  backup: 'Backup',
  newest: 'Latest verified backup, UTC',
  lastNights: (count: number) => `Last ${count} nights`,
  states: STATES,
  today: 'today',
  none: 'This system has no backup checks.',
  prove: 'Test a backup…',
  night: (day: string, state: NightlyRunState, summary: string) =>
    `${day}: ${STATES[state]}${summary === '' ? '' : `. ${summary}`}`,
  count: (nights: BackupHistory['nights']) =>
    NightlyRunState.options
      .map((state) => `${nights.filter((night) => night.state === state).length} ${STATES[state]}`)
      .join(', '),
  size: 'Size',
  rows: (item: string) => capitalize(`${item}s`),
  ofBackup: (backup: string) => `of backup “${backup}”`,
  change: (before: number, last: number, day: string) => {
    const percent = before === 0 ? 100 : Math.round((Math.abs(last - before) / before) * 100);
    return percent === 0 || last === before
      ? `Stable on ${day}`
      : `${last < before ? 'Down' : 'Up'} ${percent} % on ${day}`;
  },
  fromTo: (before: string, last: string) => `from ${before} to ${last}`,
  curve: (title: string, points: readonly string[]) => `${title} per night: ${points.join('; ')}`,
};

export function verifiedBackupLabel(made: string | null, allowed_s: number | null, now: number): StatusLabel {
  if (made === null) return { word: 'None yet', shape: 'unknown', tone: 'amber' };
  const day = formatShortDay(made, now) === formatShortDay(now, now) ? 'Today ' : '';
  const time = `${day}${formatDayTime(made, now)}`;
  return allowed_s !== null && now - Date.parse(made) > allowed_s * 1000
    ? { word: `${time}, exceeds RPO`, shape: 'stale', tone: 'amber' }
    : { word: time, shape: 'sensed', tone: 'green' };
}

export const CARDS = {
  targets: 'Objectives',
  rto: 'RTO (recovery time objective)',
  rpo: 'RPO (recovery point objective)',
  target: (seconds: number | null) => (seconds === null ? 'not set' : formatDuration(seconds)),
  measured: (time: RecoveryTime | null) => `Recovery time: ${formatRecoveryTime(time)}.`,
  transfer: (forecast: TransferForecast) => `Transfer: ${describeTransfer(forecast)}`,
  standby: (standby: StandbyStatus, now: number) => `Standby: ${standby.address}, ${describeHeldData(standby, now)}.`,
  keys: 'Keys and passwords',
  noKey: 'The runbook does not require any keys or passwords.',
  sources: (sources: readonly string[]) => `Source: ${sources.join(', or ')}.`,
  keyProven: (at: string | null, now: number) =>
    `The key was verified${at === null ? '' : ` on ${formatShortDay(at, now)}`}.`,
  openKeys: 'Open in Keys',
  lastTried: ({ last_drill: last, next_due: next }: SystemRow, now: number) => {
    const tried =
      last?.run == null
        ? 'Never rehearsed on this laptop.'
        : `${last.kind === 'live' ? 'Recovered' : 'Rehearsed'} on ${formatShortDay(last.at, now)}.`;
    if (next === null) return tried;
    return `${tried} The next exercise ${next.overdue_days > 0 ? 'was' : 'is'} due on ${formatShortDay(next.at, now)}.`;
  },
  rehearse: 'Rehearse…',
};

export const DISK_SPACE = {
  title: 'Required disk space',
  recovery: 'Laptop, for a recovery',
  rehearsal: 'Laptop, for a rehearsal',
  target: 'Target',
  lowerBound: 'Some data has not been measured, so more may be needed.',
  tooLarge: (what: 'recovery' | 'rehearsal') => `This laptop has too little free space for a ${what}.`,
};
