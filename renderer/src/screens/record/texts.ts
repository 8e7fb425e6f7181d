/** UI strings for the audit log and the report screen. */
import type { ReactNode } from 'react';
import type { CredentialStore, CredentialsView, DeviceKeyView } from '../../../../electron/contract/credentials.ts';
import type { Replication } from '../../../../electron/contract/replication.ts';
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';
import { formatUtcDateTime, pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { rich } from '../../rich.ts';

/** The audit log section in Settings. */
export const RECORD = {
  title: 'The record of this laptop',
  introduction:
    'The signed history of every decision, output and result. Anybody can verify it without Blackstart. A checkpoint is a signed hash of it.',
  checkpointKeptElsewhere: 'A checkpoint kept elsewhere',
  verifyWithFile: 'Verify with a checkpoint file…',
  createCheckpoint: 'Create checkpoint…',
  compareWithCheckpoint: 'Compare with a checkpoint…',
  verify: (busy: boolean) => (busy ? 'Verifying every entry' : 'Verify the record'),
};

/** Results of verifying the audit log or a report. */
export const VERIFICATION = {
  recordIsIntact: 'The record is intact.',
  verified: (entries: number, checkpoints: number) =>
    `${pluralize(entries, 'entry was', 'entries were')} verified${checkpoints === 0 ? '. Create a checkpoint and keep it away from this laptop: it will show whether the whole record was replaced by an older copy' : `; ${pluralize(checkpoints, 'checkpoint matches', 'checkpoints match')}. To find out whether the whole record was replaced by an older copy, compare it with a checkpoint that you keep elsewhere`}.`,
  withoutFirstDrill:
    'The First drill keeps a record of its own, which was not verified here. Open its report to verify it.',
  rootHash: (count: number, hash: ReactNode) => rich`Entries: ${count}, root hash ${hash}`,
  damaged: (count: number, entries: number) =>
    `The record was altered or is damaged: ${pluralize(count, 'problem', 'problems')} in ${pluralize(entries, 'entry', 'entries')}.`,
  problem: (seq: number | null, message: string) => `${seq === null ? '' : `Entry ${seq}: `}${message}`,
  reportValid: (run: string, revision: number, count: number) =>
    `The report is valid: run ${run}, revision ${revision}, ${pluralize(count, 'signature', 'signatures')}.`,
  reportInvalid: 'The report is not valid.',
  signer: (name: string, role: string, at: string, isKnown: boolean) =>
    `${name}, ${role}, ${at}${isKnown ? '' : ': this laptop does not know the key'}`,
  digest: (sha256: string) => `SHA-256 ${sha256}`,
};

export const RUNS = {
  missed: (text: string) => `${text}, missed`,
  evidenceBundleSaved: 'Evidence bundle saved:',
  digest: (sha256: string) => `SHA-256 ${sha256}`,
  columns: ['Run', 'State', 'Down since, UTC', 'Recovery time (RTO)', 'Data loss (RPO)', { hidden: 'Actions' }],
  reportOf: (title: string, id: string) => `Report of ${title}, ${id}`,
  report: 'Report',
  exportOf: (title: string, id: string) => `Export evidence bundle of ${title}, ${id}`,
  export: 'Export…',
  saveEvidenceBundle: 'Save the evidence bundle',
  bundleKinds: [{ name: 'Evidence bundle', extensions: ['zip'] }],
};

/** Runs imported from other laptops. */
export const IMPORTED = {
  title: 'From other laptops, read-only',
  columns: ['Run', 'From', 'Bundle', 'Run status', 'Recovery time (RTO)', { hidden: 'Actions' }],
  importedAt: (time: string) => `imported ${time}`,
  takeOverNamed: (title: string, run: string, device: string) => `Take over ${title}, ${run}, from ${device}`,
  takeOver: 'Take over…',
  openTakeoverOf: (run: string) => `Open the run that took over ${run}`,
  openTakeover: 'Open takeover',
  reportOf: (title: string, run: string, device: string) => `Report of ${title}, ${run}, from ${device}`,
  report: 'Report',
};

export const BROKEN = { word: 'Invalid', shape: 'failed', tone: 'red' } as const;
export const VERIFIED = { word: 'Verified', shape: 'sensed', tone: 'green' } as const;
export const UNKNOWN_LAPTOP = { word: 'Valid, laptop unknown', shape: 'unknown', tone: 'amber' } as const;

export const TAKE_OVER = {
  dialog: { title: 'Take over the run', label: 'Take over the run' },
  introduction: (run: ReactNode, device: ReactNode) =>
    rich`${run} was started on ${device}. Steps that were finished there stay finished. Blackstart asks you how the unfinished steps ended. The clocks continue from the outage. You must provide secrets and approvals again. Files that exist only on the other laptop are not available here.`,
  warning: 'Make sure that nobody continues this run on the other laptop. Otherwise both laptops do the same steps.',
  whoTakesOver: 'Who takes over',
  reason: { label: 'Reason', hint: 'For the record and the report.' },
  whyTrust: 'This laptop does not know the key of the other laptop. Why do you trust it?',
  whyRunbook: 'This laptop does not have this version of the runbook. Why do you use the one from the bundle?',
  values: {
    label: 'Values to change on this laptop (optional)',
    hint: 'One per line, for example backup=/media/kit/newest.dump. All other values stay the same.',
  },
  needOperator: 'Choose who takes over the run.',
  needTrust: 'Enter why you trust the other laptop.',
  needRunbook: 'Enter why you use the runbook from the bundle.',
  valueFormat: 'Write each value as name=value.',
};

export const CHECKPOINT = {
  title: 'Checkpoint of the record',
  print: 'Print',
  close: 'Close',
  signing: 'Blackstart is signing the checkpoint.',
  advice:
    'Write the number of entries and the twelve words on paper, or photograph the QR code. You do not need to copy anything else. Keep the paper or photo away from this laptop. Later, it shows whether somebody changed the record.',
  entries: 'Entries',
  time: 'Time',
  rootHash: 'Root hash',
  qrCode: 'The signed note below as a QR code',
  aboutNote: 'Signed note: the content of the QR code, as text',
  signedNote: 'Signed note',
};

export const COMPARE = {
  dialog: { title: 'Compare the record with a checkpoint', label: 'Compare the words', escape: 'close' },
  introduction:
    'A checkpoint that you printed, photographed or saved shows what the record contained then. If it does not match, somebody changed the record or replaced it with an older copy.',
  chooseFile: { title: 'A checkpoint that you keep elsewhere', kinds: [] },
  loadPicture: 'Load a picture of the QR code…',
  loadCheckpointFile: 'Load a checkpoint file…',
  words: {
    label: 'Number of entries and the twelve words',
    hint: 'As on the paper. The first four letters of each word are enough.',
  },
  signer: (name: string, kind: string, time: string | null, isUnknown: boolean) =>
    `${name}, ${kind === 'witness' ? 'a witness' : kind === 'run' ? 'the run' : 'this laptop'}${time === null ? '' : `, seen ${formatUtcDateTime(time)}`}${isUnknown ? ': this laptop does not know the key' : ''}`,
  typeWordsFirst: 'Type the words first.',
};

/** Copies of the audit log in an Object Lock bucket. */
export const COPIES = {
  title: 'Copies in a locked bucket',
  aws: 'AWS',
  signedUpTo: (entry: number) => `${entry} of them signed`,
  problems: (first: string, count: number) => `${first}${count > 1 ? ` And ${count - 1} more.` : ''}`,
  objects: (objects: number, created: number, size: string) =>
    `${pluralize(objects, 'file', 'files')}, ${created} new, ${size}`,
  copyRecord: 'Copy the record…',
  empty:
    'There is no copy yet. In a bucket with Object Lock, nobody can change or delete the copy before the lock ends, not even with the keys of this laptop.',
  columns: ['When, UTC', 'Where', 'Entries copied', 'State', 'Locked until'],
};

export function copyLabel({ state }: Replication, running: boolean): StatusLabel {
  switch (state) {
    case 'done':
      return { word: 'Copied and verified', shape: 'sensed', tone: 'green' };
    case 'differs':
      return { word: 'Differs', shape: 'failed', tone: 'red' };
    case 'failed':
      return { word: 'Failed', shape: 'needs', tone: 'amber' };
    case 'open':
      return running
        ? { word: 'In progress', shape: 'running', tone: 'blue' }
        : { word: 'Interrupted', shape: 'unknown', tone: 'amber' };
  }
}

/** The dialog that copies the audit log to a bucket. */
export const COPY = {
  resultTitle: (isDone: boolean) => (isDone ? 'The record is copied' : 'The copy is not valid'),
  title: (busy: boolean) => (busy ? 'Copying the record' : 'Copy the record into a locked bucket'),
  close: 'close',
  stop: 'Stop',
  done: 'Done',
  bucketAndPrefix: {
    label: 'Bucket and prefix',
    placeholder: 'e.g. s3://records/laptops',
    hint: 'The bucket needs Object Lock. Blackstart creates a folder for this laptop in it.',
  },
  endpoint: {
    label: 'Endpoint',
    placeholder: 'e.g. https://s3.example.org',
    hint: 'Only for your own store. Leave it empty for AWS.',
  },
  lockedFor: {
    label: 'Locked for',
    hint: 'For example 90d (days), 6mo (months) or 7y (years). Nobody can remove the lock earlier.',
  },
  accessKeys: (credential: ReactNode) =>
    rich`Blackstart takes the access keys from the environment, or from the credential ${credential}.`,
  connecting: { doing: 'connecting to the store', done: 0, total: 0 },
  progress: (doing: string, total: number, done: number) =>
    `${doing}${total === 0 ? '' : `: ${done} of ${pluralize(total, 'file', 'files')}`}`,
  stopHint: 'If you stop it, the next copy continues from here.',
  copied: (entries: number, objects: number) =>
    `The bucket holds ${pluralize(entries, 'entry', 'entries')} of the record, in ${pluralize(objects, 'file', 'files')}. Each file is verified and locked against change.`,
  problems: (count: number) => pluralize(count, 'problem was found.', 'problems were found.'),
  added: (created: number, size: string) => `Uploaded now: ${pluralize(created, 'file', 'files')}, ${size}.`,
  enterBucket: 'Enter the bucket.',
  lockFormat: 'Write the lock time like this: 90d, 6mo or 7y.',
  escape: (busy: boolean) => (busy ? 'continue in the background' : 'cancel'),
  submit: (busy: boolean) => (busy ? 'Copying' : 'Copy and verify'),
};

/** The device key and credentials cards. */
export const KEYS = {
  signingKey: 'The key that signs this record',
  unlock: 'Unlock…',
  protect: (protections: number) => (protections === 0 ? 'Protect the key…' : 'Change protection…'),
  credentials: 'Credentials',
  aboutCredentials:
    'Access keys and passwords that runbooks use by name. They are kept in the keyring of this system or in an encrypted file, never in the record.',
  manageCredentials: 'Manage credentials…',
};

export function keyState({ guards, locked }: DeviceKeyView): StatusLabel {
  if (locked !== null) return { word: 'Locked', shape: 'needs', tone: 'amber' };
  return guards.length === 0
    ? { word: 'Not protected', shape: 'stale', tone: 'amber' }
    : { word: 'Protected', shape: 'sensed', tone: 'green' };
}

export const PROTECT = {
  title: 'Protect the signing key of this laptop',
  introduction:
    'This key signs every checkpoint and report. Anybody who has it can write a false record in the name of this laptop.',
  protectItWith: 'Protect it with',
  currentPassphrase: 'Current passphrase',
  needNew: 'Type the new passphrase twice.',
  typeCurrentPassphrase: 'Type the current passphrase.',
  submit: (isNone: boolean) => (isNone ? 'Remove protection' : 'Protect the key'),
};

export const PROTECTIONS = [
  {
    value: 'both',
    label: 'The keyring of this system, and a passphrase as a backup',
    detail: 'You type nothing while the keyring works. If it is lost, the passphrase unlocks the key.',
  },
  {
    value: 'passphrase',
    label: 'A passphrase',
    detail: 'You type it after each start. Until then, runs continue and are signed later.',
  },
  {
    value: 'keyring',
    label: 'Only the keyring of this system',
    detail: 'If the keyring is lost, the key is lost too, and you must start a new record. The old one stays readable.',
  },
  {
    value: 'none',
    label: 'Only the permissions of its file',
    detail: 'Anybody who can read the files of this account can copy the key.',
  },
] as const;

export const UNLOCK = {
  dialog: { title: 'Unlock the signing key of this laptop', escape: 'cancel' },
  introduction: 'Runs continue while the key is locked. Their record is signed as soon as you unlock it.',
  tryKeyringAgain: 'Try the keyring again',
  unlockKey: 'Unlock the key',
  passphraseOfKey: 'Passphrase of the key',
  stillLocked: (why: string) => `The key is still locked: ${why}.`,
  locked: (why: string) => `The key is locked: ${why}.`,
};

export const CREDENTIALS = {
  title: 'Credentials of this laptop',
  loading: 'Blackstart is reading the keyring.',
  add: 'Add or replace a credential…',
  defaultStore: 'New credentials go to',
  store: (store: CredentialStore | null) => `${store === null ? 'Not chosen yet' : STORE_LABELS[store]}.`,
  encryptedFile: 'Encrypted file',
  empty: (forBucket: ReactNode, forAll: ReactNode, field: ReactNode) =>
    rich`There are no credentials yet. Name the access keys of an object store ${forBucket} or ${forAll}, and write them as KEY_ID:SECRET. For other credentials, use the name that the runbook has after ${field}.`,
  columns: ['Name', 'Where', 'State', 'Since', { hidden: 'Actions' }],
  removeNamed: (name: string) => `Remove ${name}`,
  remove: 'Remove',
  passphrase: 'Passphrase of the encrypted file',
  unlockEncryptedFile: 'Unlock the encrypted file',
};

export const STORE_LABELS: Readonly<Record<CredentialStore, string>> = {
  keyring: 'Keyring of this system',
  keytar: 'Keyring of this system (keytar)',
  vault: 'Encrypted file',
};
export const STORED = { word: 'Stored', shape: 'sensed', tone: 'green' } as const;
export const UNKNOWN = { word: 'Unknown', shape: 'unknown', tone: 'amber' } as const;

export const FILE_STATES: Readonly<Record<CredentialsView['vault']['state'], string>> = {
  none: 'Not created yet.',
  locked: 'Locked.',
  open: 'Unlocked.',
  broken: 'Blackstart cannot use it.',
};

export const ADD_CREDENTIAL = {
  dialog: { title: 'Add or replace a credential', label: 'Save credential' },
  name: {
    label: 'Name',
    hint: 'SERVICE/ACCOUNT. For an object store: blackstart-s3/BUCKET, or blackstart-s3/default for any.',
  },
  value: 'Value (for an object store: KEY_ID:SECRET)',
  saveItIn: 'Save it in',
  fileHint: 'It is in the data folder. The age program can open it on any computer.',
  newPassphrase: {
    label: 'Passphrase for the new encrypted file',
    hint: 'At least eight characters. Without it, nobody can open the file again.',
  },
  passphrase: 'Passphrase of the encrypted file',
  nameFormat: 'Write the name as SERVICE/ACCOUNT.',
  enterValue: 'Enter the value.',
  tooShort: 'The value must have at least 6 bytes, so that it can be hidden in outputs.',
  typePassphraseTwice: 'Type the passphrase twice.',
  needPassphrase: 'Enter the passphrase of the encrypted file.',
};

/** The run report and its side panel. */
export const REPORT = {
  inThisReport: 'In this report',
  verifyItYourself: 'Verify it yourself',
  howToVerify:
    'The evidence bundle contains verify.py. It needs python3, but not Blackstart. “blackstart report verify” shows whether a report that was saved as HTML or JSON was changed.',
  formats: { html: 'HTML document', json: 'JSON', csv: 'CSV of the steps', md: 'Markdown' },
  importedFrom: (device: string) => `From ${device}, read-only`,
  verified: (entries: number) => `Record verified, ${pluralize(entries, 'entry', 'entries')}`,
  backToRun: 'Back to the run',
  backToRecord: 'Back to the reports',
  saveEvidenceBundle: 'Save evidence bundle',
  signed: 'Signatures',
  notSigned: 'Not signed',
  emptyFields: (count: number) => `Optional: an auditor may ask for ${pluralize(count, 'more fact', 'more facts')}.`,
  noSigner: 'Nobody on this laptop may sign this report. Enrol the person who led the run first.',
  sign: 'Sign…',
  enrolToSign: 'Enrol to sign…',
  completeReport: 'Add facts…',
  afterwards: 'Afterwards',
  noDebrief: 'No debrief is recorded yet.',
  debriefBy: (by: string) => `Debrief recorded by ${by}.`,
  retested: 'retested',
  debrief: (isNew: boolean) => (isNew ? 'Record debrief…' : 'Correct debrief…'),
  addActionItem: 'Add action item…',
};

export const INTACT = { word: 'Record verified', shape: 'sensed', tone: 'green' } as const;
export const ALTERED = { word: 'The record was altered', shape: 'failed', tone: 'red' } as const;
export const FROM_OTHER_LAPTOP = { word: 'From another laptop', shape: 'confirmed', tone: 'grey' } as const;

export function signingStatus({ issued, over }: ReportStatus): string {
  if (!over) return 'The run is not finished. You can sign its report afterwards.';
  if (issued === null) return 'Draft: nobody has signed it yet.';
  return issued.current
    ? `Revision ${issued.number}.`
    : `The record changed after revision ${issued.number}: this is a draft of the next revision.`;
}

/** The "Add audit details" dialog. */
export const COMPLETE = {
  dialog: { title: 'Add facts to the report', label: 'Add to the report' },
  introduction: (isUnsigned: boolean) =>
    `Only the fields that you fill in are added, under your name. Earlier answers stay in the record${isUnsigned ? '' : '. The signed report gets a new revision'}.`,
  lacking: (count: number) => `Optional: an auditor may ask for ${count === 1 ? 'this fact' : `these ${count} facts`}`,
  others: 'Other facts, and corrections',
  reasonForCorrection: 'Reason for a correction',
  correctionHint: { hint: 'Only if you change an earlier answer.' },
  trigger: 'Trigger',
  severity: 'Severity',
  declaredBy: 'Declared by',
  criterion: 'Criterion for starting the recovery',
  deactivatedBy: 'Recovery declared over by',
  deactivatedAtUtc: 'Recovery declared over at, UTC',
  witness: 'Witness',
  witnessHint: { hint: 'Somebody who was not an operator.' },
  theirOrganisation: 'Their organisation',
  regulator: 'Regulator that was notified',
  notifiedAtUtc: 'Notified at, UTC',
  reviewer: 'Reviewer of this report',
  keepReportFor: 'Keep the report for',
  nextTestDue: 'Next test due',
  thirdParties: 'Third parties',
  onePerLine: 'One per line.',
  dataClasses: 'Data classes',
  assumptions: 'Assumptions',
  outOfScope: 'Out of scope',
  outOfScopeHint: 'One per line: “What: why”.',
  timeFormat: 'Write the time like this: 2026-09-15 04:43, in UTC.',
  dateFormat: 'Write the date like this: 2026-12-15.',
  lineFormat: 'Write each line like this: “What: why”.',
  needBoth: 'Enter both the regulator and the time.',
  correctMarkedField: 'Correct the marked field.',
  needField: 'Fill in at least one field.',
};

export const NO_CHANGE = { value: '', label: 'No change' };

export const SIGN_REPORT = {
  dialog: { title: 'Sign the report', label: 'Sign the report' },
  firstSignature: 'You sign the report as it is now. Later changes get a new revision.',
  laterSignature: (revision: number | string) => `You sign revision ${revision}, the same one as the others.`,
  role: 'Role',
  whoSigns: 'Who signs',
  noSigner: 'Nobody on this laptop can sign in this role.',
};

export const DEBRIEF = {
  title: 'Debrief',
  introduction:
    'Ask everybody who took part, before they leave. The answers appear in the report. If something must be done, add an action item.',
  recordedBy: (by: string, at: string) =>
    `${by} recorded this at ${at}. If you change it, the earlier answers stay in the record.`,
  needAnswer: 'Answer at least one question.',
  submit: (isNew: boolean) => (isNew ? 'Save debrief' : 'Save correction'),
};
