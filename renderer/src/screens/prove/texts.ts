/** UI strings for restore tests. Backup descriptions and result summaries come from the engine. */
import type { KeptStep, ProposedCheck } from '../../../../electron/contract/proposed-check.ts';
import type { ProveActivity, TimerView } from '../../../../electron/contract/prove-methods.ts';
import {
  unitsOf,
  type BackupProof,
  type DatedCopy,
  type RecognisedBackup,
  type TableGroup,
  titleOfGroup,
} from '../../../../electron/contract/prove.ts';
import {
  formatElapsed,
  capitalize,
  formatBytes,
  pluralize,
  toSentence,
} from '../../../../electron/contract/wording.ts';
import { countsAsBackup } from '../../components/Measures.tsx';
import type { StatusLabel } from '../../components/texts.ts';
import { formatHourMinute, formatShortDay, formatStepClock } from '../../wording.ts';
import { describeNodeOutcome, type ProofNode } from '../../../../electron/contract/proof-tree.ts';
import {
  type Comparison,
  type CopyChange,
  findAlarm,
  needsAccepting,
  RANSOMWARE,
} from '../../../../electron/contract/comparison.ts';
import { factsOf } from '../../../../electron/contract/backup-facts.ts';

export const formatCount = (count: number): string => count.toLocaleString('en-US');
export const formatMoment = (at: string): string => `${formatShortDay(at, Date.now())} ${formatHourMinute(at)}`;
const named = (name: string): string => capitalize(name);
const sentence = (text: string): string => toSentence(text);
const holdsFiles = (backup: RecognisedBackup): boolean => unitsOf(backup).item === 'file';

export function proofStatus({ outcome, level }: Pick<BackupProof, 'outcome' | 'level'>): StatusLabel {
  if (outcome === 'fail') return { shape: 'failed', tone: 'red', word: 'Failed' };
  if (outcome === 'unknown' || level === null || !countsAsBackup(level))
    return { shape: 'unknown', tone: 'amber', word: 'Not proven' };
  return outcome === 'warn'
    ? { shape: 'needs', tone: 'amber', word: 'Restored, with a warning' }
    : { shape: 'sensed', tone: 'green', word: 'Restored' };
}

export const CHOOSE = {
  title: 'Prove a backup',
  detail: 'Blackstart restores it on this laptop and counts what came back. The backup itself is only read.',
  drop: 'Drop a backup here',
  kinds: 'A dump, a database file, a folder of backups or a backup repository. Or paste an s3:// address.',
  file: 'Choose a file…',
  folder: 'Choose a folder…',
  address: 'Path or address of the backup',
  example: '/mnt/nas/backups or s3://bucket/folder/',
  open: 'Open backup',
};

export const EARLIER = {
  title: 'Earlier proofs',
  columns: ['Copy', 'Result', 'Details', { numeric: 'Tested, UTC' }],
  more: 'Show older proofs',
};

export const LEVEL_QUESTIONS = {
  listed: 'Can it be read?',
  intact: 'Is the file complete?',
  restored: 'Does it restore?',
  asserted: 'Is the data there?',
  'key-proven': 'Does the app’s key decrypt its data?',
};

export const ACCESS = {
  encrypted: 'This backup is encrypted. Enter its key file or its passphrase.',
  keyFile: 'Key file',
  passphrase: 'Passphrase',
  notStored: 'Blackstart does not save the key or the passphrase.',
  where: 'Where is the backup?',
  stillClosed: 'The backup is not open yet. Check the key file or the passphrase, then try again.',
  enterAgain: 'Enter the passphrase of the backup again.',
  endpoint: { label: 'Endpoint', hint: 'Such as https://s3.example.com. Empty: from your AWS settings.' },
  region: { label: 'Region', hint: 'Only if the store asks for one, such as garage.' },
  credentials: {
    label: 'Access keys',
    hint: 'A file with the keys, or an AWS profile. Empty: the keys of this laptop.',
  },
  database: 'Database, if the backup has several',
};

export const CHOSEN = {
  loading: { title: CHOOSE.title, detail: 'Reading the backup.' },
  head: (backup: RecognisedBackup | null, hasFailed: boolean) => {
    if (backup === null) return { title: hasFailed ? 'No backup could be opened' : 'A backup in an object store' };
    if (backup.needs === 'store-keys')
      return { title: 'The object store needs access keys', detail: sentence(backup.summary) };
    const [title = '', ...rest] = backup.summary.split(/[;:] /u);
    return { title, detail: rest.map((part) => toSentence(capitalize(part))).join(' ') };
  },
  another: 'Choose another',
  start: 'Restore and count',
  levels: 'What will be proven',
  plan: 'What will happen',
  steps: (backup: RecognisedBackup) => [
    `Restore into a temporary ${holdsFiles(backup) ? 'folder' : 'database'} on this laptop.`,
    holdsFiles(backup)
      ? 'Count the files, and restore the dumps and databases among them.'
      : 'Count tables and rows, and find the newest entries.',
    'Remove everything that was restored or decrypted.',
  ],
  unchanged: 'The backup is not changed.',
  name: 'Your name, for the signed page',
  fullSize: 'Is the real backup larger? Its size, to estimate the restore time (such as 300 GB)',
  needSize: 'Write the size as 300 GB.',
  others: 'Also in this place',
  proveOthers: 'These backups need a proof of their own. Afterwards you can add each to the same system.',
  uncovered: (count: number) =>
    `${pluralize(count, 'file here is', 'files here are')} not covered by this proof. To cover plain files, back them up as an archive, prove it, and add it to the same system.`,
};

export const COPIES = {
  count: (count: number) => pluralize(count, 'copy', 'copies'),
  dayAndSize: ({ made_at, size }: DatedCopy) =>
    `${formatShortDay(made_at, Date.now())}${size === 0 ? '' : `, ${formatBytes(size)}`}`,
  newest: 'Newest',
  place: 'Place',
  version: 'Version',
};

export const PICK = {
  legend: 'Which copy?',
  ways: [
    { value: 'newest', label: 'The newest' },
    { value: 'older', label: 'An older one' },
    { value: 'auditor', label: 'The auditor picks' },
  ] as const,
  copy: 'Copy to restore',
  option: ({ name, made_at }: DatedCopy) => `${formatMoment(made_at)} UTC, ${name}`,
  words: 'Any words that the auditor gives',
  wordsHint: 'The copy and some rows are drawn by lot from these words. The signed page shows them.',
  needWords: 'Enter the auditor’s words.',
  scan: 'Read a QR code…',
};

const TASKS = { restore: 'Restoring', keep: 'Trying the runbook of', search: 'Searching older copies of' };

export const PROVING = {
  loading: { title: CHOOSE.title, loading: 'Starting the restore.' },
  title: ({ task, name, state }: ProveActivity) =>
    state === 'stopping' ? 'Stopping, and removing the temporary data' : `${TASKS[task]} ${named(name)}`,
  detail: 'You can leave this page; the restore continues. Closing Blackstart stops it.',
  ended: (name: string) => `The restore of ${named(name)} has ended.`,
  showResult: 'Show result',
  showProgress: 'Show progress',
  running: 'running; not proven yet',
  elapsed: 'Time so far',
  left: 'Time left, expected',
  soFar: (seconds: number) => `${formatStepClock(seconds)} so far`,
  doing: (doing: string | null, done: number | null, total: number | null) =>
    `${named(doing ?? 'starting')}${done === null || total === null ? '' : `, ${formatBytes(done)} of ${formatBytes(total)}`}`,
  columns: (done: number) => ['Table', { numeric: 'Rows' }, `${done} done`],
  done: 'done',
  notDone: 'in progress',
  failed: {
    restore: 'The restore could not start',
    keep: 'The runbook could not be completed',
    search: 'The search could not be completed',
  },
  back: 'Back to the backup',
  interrupted: { title: 'The restore was interrupted', detail: 'Blackstart had to restart. Nothing is proven.' },
  chooseAgain: 'Choose a backup',
};

export const STOP = {
  open: 'Stop the restore…',
  title: 'Stop the restore?',
  consequence: 'The temporary data is removed, and this restore proves nothing. The backup is not changed.',
  submit: 'Stop the restore',
  stopped: { title: 'The restore was stopped', detail: 'The temporary data is removed. The backup was not changed.' },
};

export const TREE = {
  label: 'What is inside',
  columns: ['What is inside', 'Result', 'What Blackstart found'],
  status: (node: ProofNode): StatusLabel => ({
    ...proofStatus({ outcome: node.outcome, level: 'restored' }),
    word: describeNodeOutcome(node),
  }),
};

export const COMPARED = {
  title: ({ before }: Comparison) =>
    before === null ? 'Suspicious files' : `Compared with the copy of ${formatMoment(before.made_at)} UTC`,
  columns: ['Counted', { numeric: 'Before' }, { numeric: 'Now' }, { numeric: 'Change' }],
  changed: ({ kind }: CopyChange): StatusLabel =>
    kind === 'ransomware'
      ? { shape: 'failed', tone: 'red', word: RANSOMWARE }
      : { ...proofStatus({ outcome: 'warn', level: 'restored' }), word: 'Changed' },
  accepted: { shape: 'sensed', tone: 'green', word: 'Accepted' } as const,
  intended: 'This is intended…',
  question: 'Accept these changes?',
  caution:
    'Accept only if you know who encrypted or renamed these files. This backup will then be offered as verified.',
  meaning: 'Later backups are compared with this one. The audit log records your name.',
  by: 'Your name',
  accept: 'Accept the changes',
  acceptedBy: (name: string) => `Accepted by ${name}. Later copies are compared with this one.`,
};

export const TABLES = {
  label: 'What came back',
  labelOf: ({ part }: TableGroup): string => (part === null ? TABLES.label : `Counted in ${part}`),
  columns: (group: TableGroup) => [
    titleOfGroup(group),
    { numeric: capitalize(`${group.units.item}s`) },
    { numeric: 'Newest entry, UTC' },
  ],
  empty: 'empty',
  noDate: 'no date',
  showAll: (count: number) => `Show all ${count}`,
};

export const RESULT = {
  loading: { title: 'Proof of a backup', loading: 'Loading the proof.' },
  head: (
    { backup, outcome, summary, evidence, comparison }: BackupProof,
    isRestored: boolean,
    until: string | null,
  ) => {
    const took = factsOf(evidence).restore_ms;
    const restored = `was restored${took === undefined ? '' : ` in ${formatElapsed(took)}`}`;
    const done = factsOf(evidence).streamed === true ? 'was read in full' : restored;
    const good = until === null ? done : `is proven until ${formatMoment(until)} UTC`;
    if (findAlarm(evidence) !== undefined)
      return { title: `${RANSOMWARE} in ${named(backup.name)}`, detail: sentence(summary) };
    if (comparison?.before != null && needsAccepting(comparison))
      return { title: `${named(backup.name)} differs from the copy before`, detail: sentence(summary) };
    const verdict = outcome === 'fail' ? 'failed the test' : isRestored ? good : 'could not be proven on this laptop';
    return { title: `${named(backup.name)} ${verdict}`, detail: sentence(summary) };
  },
  copy: ({ copy }: BackupProof) => `${copy.name}, ${formatBytes(copy.size)}, made ${formatMoment(copy.made_at)} UTC`,
  ransomware: 'Do not restore this backup. Isolate the server, and protect the older backups from rotation.',
  failed: 'Do not rely on this copy. Check the job that writes the backup, and find the last good copy.',
  unknown:
    'This does not mean that the backup is broken. The test did not finish, for the reason above. Prove it again.',
  tested: ({ by, ended_at, choice: { words } }: BackupProof) =>
    `Tested by ${by}, ${formatMoment(ended_at)} UTC.${words === undefined ? '' : ` The copy was drawn by lot, from the auditor’s words “${words}”.`}`,
  removed: 'The temporary data is removed. The backup was not changed.',
  projected: (time: string) => `${time}. A small sample overstates the time.`,
  pickedRows: 'Show the picked rows (real data, not recorded)',
  checks: 'Checks',
  passed: { shape: 'sensed', tone: 'green', word: 'Passed' } as const,
  notPassed: { shape: 'failed', tone: 'red', word: 'Failed' } as const,
  again: 'Prove it again…',
  page: 'Open the signed page',
  pageFormats: { html: 'Signed HTML' },
  back: 'Back to the proof',
};

export const KEEP = {
  checks: 'What must be true every time',
  open: (count: number) => `Make a system with ${pluralize(count, 'check', 'checks')}…`,
  limitOf: (title: string) => `Limit: ${title}`,
  unit: ({ unit, limit }: ProposedCheck) => (unit === 'hour' ? '' : `${unit}${limit === 1 ? '' : 's'}`),
  invalidLimit: ({ unit }: ProposedCheck) =>
    unit === 'hour' ? 'Enter hours or days, such as 36 hours.' : 'Enter a whole number above 0.',
  needLimits: 'Correct the marked limit.',
  found: (amount: string, holds: boolean) => `${holds ? 'now' : 'would fail now:'} ${amount}`,
  title: 'Make a system of this backup',
  what: 'Blackstart writes a system file and a runbook, rehearses it, and shows you both. You can add more backups later.',
  whatIsAdded:
    'Blackstart adds the backup to the system file and its runbook. Your edits stay, and both must be signed again.',
  system: 'Add it to',
  newSystem: 'A new system',
  sudo: 'Use sudo there. It must not ask for a password',
  login: { port: 'Port', user: 'Database user' },
  needPart: 'Tick at least one part.',
  needAnswers: 'Correct the marked field.',
  name: 'Name of the system',
  needName: 'Enter a name.',
  folder: 'Folder for its files',
  needFolder: 'Choose a folder.',
  rehearse: 'Rehearse now, in temporary targets on this laptop',
  rehearseWithoutIsolation: 'Rehearse now, without isolation',
  secret: 'Also check that the backup holds a value that you know, such as a stored password',
  place: { label: 'Where is it stored?', hint: 'A column, such as settings.smtp_password, or a file of the archive.' },
  needPlace: 'Enter where the value is stored.',
  keyFile: 'Key file of the application, if the value is encrypted',
  value: (hasKey: boolean) => ({
    label: 'Expected value',
    hint: hasKey
      ? 'Optional. It is compared once and never saved.'
      : 'Without a key file, this value is written into the system file.',
  }),
  needValue: 'Enter a key file or the expected value.',
  submit: 'Save system',
};

export const KEPT = {
  title: (title: string) => `Runbook: ${title}`,
  unsigned: { shape: 'needs', tone: 'amber', word: 'Not signed' } as const,
  signed: { shape: 'sensed', tone: 'green', word: 'Signed' } as const,
  sign: 'Sign both files…',
  whySign: 'Read both files and sign them now. Without a signature, a live recovery asks for a reason.',
  open: 'Open runbook',
  took: ({ tried, took_ms }: KeptStep) => (!tried ? 'not tried' : took_ms === null ? 'worked' : formatElapsed(took_ms)),
  rehearse: 'Rehearse it…',
  nightly: 'Prove it every night…',
};

export const OLDER = {
  title: 'Older copies',
  question: 'Question',
  fails: 'Since when does it fail?',
  isEmpty: (table: string) => `Since when is ${table} empty?`,
  goodMeans: (table: string) => `In this search, a copy is good only if the table ${table} has rows.`,
  search: 'Search older copies',
  cost: (copies: number) =>
    `About ${pluralize(Math.min(copies, Math.ceil(Math.log2(copies)) + 3), 'restore', 'restores')} for ${copies} copies. Each result is recorded.`,
};

export const STARTER = {
  title: 'Or start from a ready runbook',
  difference:
    'It is written for this application, and you fill in your values. “Make a system” writes a runbook from this proof instead, with your checks.',
  save: 'Save it to a folder…',
};

export const NIGHTLY = {
  title: 'Prove your backups every night',
  what: 'The timer of this laptop restores and checks the backups of all your runbooks. Leave the laptop on. The window may stay open.',
  at: 'Time of day, local',
  mail: { label: 'Mail the result to', hint: 'Optional. It is sent by the sendmail of this laptop.' },
  webhook: 'File with the address of a webhook, optional',
  prometheus: 'File for Prometheus (.prom), optional',
  nobody: 'Nobody is notified of a failure, unless you enter a mail address or a webhook.',
  service: 'Service of the webhook',
  byAddress: 'Recognise it by its address',
  vault: 'File with the passphrase of the credential file, optional',
  trying: 'Trying what the night will need…',
  mayFail: 'The timer is set, but the night may fail. Correct this, then set the timer again:',
  submit: (isSet: boolean) => (isSet ? 'Replace timer' : 'Set timer'),
  remove: 'Remove timer',
  replaces: 'A new timer replaces this command and its notifications:',
  isSet: ({ at, system, note }: TimerView) => `The timer is set for ${at} every night (${system}). ${note}`,
};
