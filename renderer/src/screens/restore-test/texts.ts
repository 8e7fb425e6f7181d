/** UI strings for restore tests. Backup descriptions and result summaries come from the engine. */
import type { ProposedCheck } from '../../../../electron/contract/proposed-check.ts';
import {
  unitsOf,
  type RestoreTest,
  type DatedRestorePoint,
  type RecognisedBackup,
  type TableGroup,
  titleOfGroup,
} from '../../../../electron/contract/restore-test.ts';
import {
  formatElapsed,
  capitalize,
  formatBytes,
  pluralize,
  toSentence,
} from '../../../../electron/contract/wording.ts';
import { isRestoredLevel } from '../../../../electron/contract/vocabulary.ts';
import { RESULT_STATUS, type StatusLabel } from '../../components/texts.ts';
import { formatHourMinute, formatShortDay } from '../../wording.ts';
import { describeNodeOutcome, type RestoreTestNode } from '../../../../electron/contract/restore-test-tree.ts';
import {
  type Comparison,
  type BackupChange,
  findAlarm,
  needsAccepting,
  RANSOMWARE,
} from '../../../../electron/contract/comparison.ts';
import { describeRead, factsOf } from '../../../../electron/contract/backup-facts.ts';

export const formatCount = (count: number): string => count.toLocaleString('en-US');
export const formatMoment = (at: string): string => `${formatShortDay(at, Date.now())} ${formatHourMinute(at)}`;
const named = (name: string): string => capitalize(name);
const sentence = (text: string): string => toSentence(text);
const holdsFiles = (backup: Pick<RecognisedBackup, 'engine' | 'units'>): boolean => unitsOf(backup).item === 'file';

export function restoreTestStatus({ outcome, level }: Pick<RestoreTest, 'outcome' | 'level'>): StatusLabel {
  if (outcome === 'fail') return RESULT_STATUS.failed;
  if (outcome === 'unknown' || !isRestoredLevel(level)) return RESULT_STATUS.inconclusive;
  return outcome === 'warn' ? { shape: 'needs', tone: 'amber', word: 'Verified with warning' } : RESULT_STATUS.verified;
}

export const CHOOSE = {
  title: 'Test a backup',
  detail: 'Blackstart restores the backup on this laptop and verifies its contents. The backup is never modified.',
  drop: 'Drop a backup here',
  kinds: 'Drop a dump, database file, backup folder or repository, or paste its address.',
  file: 'Choose file…',
  folder: 'Choose folder…',
  address: 'Backup path or URL',
  example: '/mnt/nas/backups or s3://bucket/folder/',
  open: 'Open backup',
};

export const ACCESS = {
  encrypted: 'This backup is encrypted. Provide its key file or passphrase.',
  keyFile: 'Key file',
  passphrase: 'Passphrase',
  notStored: 'The key and passphrase are not stored.',
  where: 'Backup location',
  stillClosed: 'The backup could not be decrypted. Check the key file or passphrase and try again.',
  enterAgain: 'Enter the backup passphrase again.',
  endpoint: { label: 'Endpoint', hint: 'For example, https://s3.example.com. Defaults to your AWS configuration.' },
  region: { label: 'Region', hint: 'Only if the object store requires one, such as garage.' },
  ca: { label: 'CA certificate', hint: 'Path of a PEM file. Only if the object store uses a private CA.' },
  credentials: {
    label: 'Access keys',
    hint: 'A credentials file or an AWS profile. Defaults to the credentials on this laptop.',
  },
  login: {
    label: 'Credentials',
    hint: 'An SSH key file, or a file with the backend variables. Defaults to the credentials on this laptop.',
  },
  database: 'Database (if the backup contains several)',
};

export const CHOSEN = {
  loading: { title: CHOOSE.title, detail: 'Reading backup…' },
  head: (backup: RecognisedBackup | null, hasFailed: boolean) => {
    if (backup === null) return { title: hasFailed ? 'The backup could not be opened' : 'Backup in an object store' };
    if (backup.needs === 'store-keys')
      return { title: 'The object store requires access keys', detail: sentence(backup.summary) };
    const [title = '', ...rest] = backup.summary.split(/[;:] /u);
    return { title, detail: rest.map((part) => toSentence(capitalize(part))).join(' ') };
  },
  another: 'Change backup',
  start: 'Run restore test',
  levels: 'Verification levels',
  plan: 'Test steps',
  steps: (backup: Pick<RecognisedBackup, 'engine' | 'units'>) => [
    ...(backup.engine === null
      ? ['Decrypt the backup and restore it on this laptop.', 'Count what it contains.']
      : holdsFiles(backup)
        ? [
            'Read all files, and extract them only if the test needs it.',
            'Count the files, and restore any dumps and databases found.',
          ]
        : ['Restore into a temporary database on this laptop.', 'Count tables and rows, and find the latest records.']),
    'Delete all restored and decrypted data.',
  ],
  unchanged: 'The backup is not modified.',
  name: 'Your name (for the test report)',
  fullSize: 'Full backup size, if this is a sample (for the restore time estimate, such as 300 GB)',
  needSize: 'Enter a size such as 300 GB.',
  others: 'Also in this location',
  proveOthers: 'These backups must be tested separately. You can then add them to the same system.',
  uncovered: (count: number) =>
    `${pluralize(count, 'file in this location is', 'files in this location are')} not covered by this test. To cover loose files, back them up as an archive, test it and add it to the same system.`,
};

export const COPIES = {
  count: (count: number) => pluralize(count, 'restore point', 'restore points'),
  dayAndSize: ({ made_at, size }: DatedRestorePoint) =>
    `${formatShortDay(made_at, Date.now())}${size === 0 ? '' : `, ${formatBytes(size)}`}`,
  newest: 'Latest',
  place: 'Location',
  version: 'Version',
};

export const PICK = {
  legend: 'Restore point',
  ways: [
    { value: 'newest', label: 'Latest' },
    { value: 'older', label: 'Older' },
    { value: 'auditor', label: 'Auditor’s sample' },
  ] as const,
  copy: 'Backup to restore',
  option: ({ name, made_at }: DatedRestorePoint) => `${formatMoment(made_at)} UTC, ${name}`,
  words: 'Seed (any text from the auditor)',
  wordsHint: 'The seed selects a restore point and sample rows at random. It is shown in the test report.',
  needWords: 'Enter the auditor’s seed.',
  scan: 'Scan QR code…',
};

export const TESTING = {
  loading: { title: CHOOSE.title, loading: 'Starting restore…' },
  failed: { restore: 'The restore failed to start', search: 'The search could not be completed' },
  back: 'Back to backup',
  interrupted: {
    title: 'The restore was interrupted',
    detail: 'Blackstart restarted during the test. The backup was not verified.',
  },
  chooseAgain: 'Select backup',
};

export const STOP = {
  stopped: { title: 'Restore stopped', detail: 'The temporary data was deleted. The backup was not modified.' },
};

export const TREE = {
  label: 'Backup contents',
  columns: ['Contents', 'Result', 'Details'],
  status: (node: RestoreTestNode): StatusLabel => ({
    ...restoreTestStatus({ outcome: node.outcome, level: 'restored' }),
    word: describeNodeOutcome(node),
  }),
};

export const COMPARED = {
  title: ({ before }: Comparison) =>
    before === null ? 'Suspicious files' : `Compared with the backup from ${formatMoment(before.made_at)} UTC`,
  columns: ['Metric', { numeric: 'Previous' }, { numeric: 'Current' }, { numeric: 'Change' }],
  changed: ({ kind }: BackupChange): StatusLabel =>
    kind === 'ransomware'
      ? { shape: 'failed', tone: 'red', word: RANSOMWARE }
      : { ...restoreTestStatus({ outcome: 'warn', level: 'restored' }), word: 'Changed' },
  accepted: { shape: 'sensed', tone: 'green', word: 'Accepted' } as const,
  intended: 'Mark as expected…',
  question: 'Accept these changes?',
  by: 'Your name',
  accept: 'Accept changes',
  acceptedBy: (name: string) => `Accepted by ${name}. This is the reference backup for later comparisons.`,
};

export const TABLES = {
  label: 'Restored contents',
  labelOf: ({ part }: TableGroup): string => (part === null ? TABLES.label : `Contents of ${part}`),
  columns: (group: TableGroup) => [
    titleOfGroup(group),
    { numeric: capitalize(`${group.units.item}s`) },
    { numeric: 'Latest record, UTC' },
  ],
  empty: 'empty',
  noDate: 'no date',
  showAll: (count: number) => `Show all ${count}`,
};

export const RESULT = {
  loading: { title: 'Restore test', loading: 'Loading restore test…' },
  head: ({ backup, outcome, summary, evidence, comparison }: RestoreTest, isRestored: boolean) => {
    const took = factsOf(evidence).restore_ms;
    const restored = `was restored${took === undefined ? '' : ` in ${formatElapsed(took)}`}`;
    const done = factsOf(evidence).streamed === true ? `was ${describeRead(factsOf(evidence))}` : restored;
    if (findAlarm(evidence) !== undefined)
      return { title: `${RANSOMWARE} in ${named(backup.name)}`, detail: sentence(summary) };
    if (comparison?.before != null && needsAccepting(comparison))
      return { title: `${named(backup.name)} differs from the previous backup`, detail: sentence(summary) };
    const verdict =
      outcome === 'fail' ? 'failed the restore test' : isRestored ? done : 'could not be verified on this laptop';
    return { title: `${named(backup.name)} ${verdict}`, detail: sentence(summary) };
  },
  copy: ({ copy }: RestoreTest) => `${copy.name}, ${formatBytes(copy.size)}, created ${formatMoment(copy.made_at)} UTC`,
  ransomware: 'Do not restore this backup. Isolate the server and protect older backups from rotation.',
  failed: 'Do not rely on this backup. Check the backup job and find the last good restore point.',
  unknown:
    'The test did not finish, for the reason shown above. This does not mean that the backup is corrupt. Run the test again.',
  tested: ({ by, ended_at, choice: { words } }: RestoreTest) =>
    `Tested by ${by}, ${formatMoment(ended_at)} UTC.${words === undefined ? '' : ` The restore point was selected at random from the auditor’s seed “${words}”.`}`,
  removed: 'The temporary data was deleted. The backup was not modified.',
  projected: (time: string) => `${time}. Estimates from a small sample tend to be too high.`,
  pickedRows: 'Show sampled rows (real data, not recorded)',
  checks: 'Checks',
  passed: RESULT_STATUS.passed,
  notPassed: RESULT_STATUS.failed,
  system: 'Open system',
  runbook: 'Open runbook',
  again: 'Test again…',
  page: 'Open test report',
  pageFormats: { html: 'Signed HTML' },
  back: 'Back to restore test',
};

export const KEEP = {
  checks: 'Checks for future tests',
  open: (count: number) => `Save as system with ${pluralize(count, 'check', 'checks')}…`,
  limitOf: (title: string) => `Threshold: ${title}`,
  unit: ({ unit, limit }: ProposedCheck) => (unit === 'hour' ? '' : `${unit}${limit === 1 ? '' : 's'}`),
  invalidLimit: ({ unit }: ProposedCheck) =>
    unit === 'hour' ? 'Enter hours or days, such as 36 hours.' : 'Enter an integer greater than 0.',
  needLimits: 'Fix the highlighted threshold.',
  found: (amount: string, holds: boolean) => `${holds ? 'currently' : 'currently fails:'} ${amount}`,
};

export const OLDER = {
  title: 'Older restore points',
  question: 'Search for',
  fails: 'First failing backup',
  isEmpty: (table: string) => `First backup with ${table} empty`,
  goodMeans: (table: string) => `In this search, a backup passes only if the table ${table} has rows.`,
  search: 'Search older backups',
  cost: (copies: number) =>
    `Takes about ${pluralize(Math.min(copies, Math.ceil(Math.log2(copies)) + 3), 'restore', 'restores')} for ${copies} backups. Each result is recorded.`,
};

export const TEMPLATE = {
  title: 'Or start from a template',
  difference:
    'The template is written for this application; you only set its parameters. “Save as system” instead generates a runbook from this test and your checks.',
  save: 'Save to folder…',
};
