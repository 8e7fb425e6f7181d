/** UI strings for the audit log and the report screen. */
import type { ReactNode } from 'react';
import type { CredentialStore, CredentialsView, DeviceKeyView } from '../../../../electron/contract/credentials.ts';
import type { Replication } from '../../../../electron/contract/replication.ts';
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';
import { formatUtcDateTime, pluralize } from '../../../../electron/contract/wording.ts';
import { RESULT_STATUS, type StatusLabel } from '../../components/texts.ts';
import { rich } from '../../rich.ts';

/** The audit log section in Settings. */
export const RECORD = {
  title: 'Audit log',
  introduction:
    'A signed history of every decision, output and result. It can be verified without Blackstart. A checkpoint is a signed hash of the log.',
  checkpointKeptElsewhere: 'External checkpoint',
  verifyWithFile: 'Verify with checkpoint file…',
  createCheckpoint: 'Create checkpoint…',
  compareWithCheckpoint: 'Compare with checkpoint…',
  verify: (busy: boolean) => (busy ? 'Verifying entries…' : 'Verify audit log'),
};

/** Results of verifying the audit log or a report. */
export const VERIFICATION = {
  recordIsIntact: 'The audit log is intact.',
  verified: (entries: number, checkpoints: number) =>
    `${pluralize(entries, 'entry', 'entries')} verified${checkpoints === 0 ? '. To detect a rollback to an older copy of the log, create a checkpoint and store it off this laptop' : `; ${pluralize(checkpoints, 'checkpoint matches', 'checkpoints match')}. To detect a rollback to an older copy of the log, compare it with a checkpoint stored elsewhere`}.`,
  withoutDemo: 'The demo has a separate audit log, which was not verified. Open the demo report to verify it.',
  rootHash: (count: number, hash: ReactNode) => rich`Entries: ${count}, root hash ${hash}`,
  damaged: (count: number, entries: number) =>
    `The audit log is corrupt or was modified: ${pluralize(count, 'problem', 'problems')} in ${pluralize(entries, 'entry', 'entries')}.`,
  problem: (seq: number | null, message: string) => `${seq === null ? '' : `Entry ${seq}: `}${message}`,
  signer: (name: string, role: string, at: string, isKnown: boolean) =>
    `${name}, ${role}, ${at}${isKnown ? '' : ': unknown key'}`,
  fingerprint: (words: string) => `Device key fingerprint: ${words}`,
  digest: (sha256: string) => `SHA-256 ${sha256}`,
};

export const RUNS = {
  asStated: (figure: string) => `${figure}, as stated`,
  missed: (text: string) => `${text}, missed`,
  evidenceBundleSaved: 'Evidence bundle saved:',
  digest: (sha256: string) => `SHA-256 ${sha256}`,
  columns: ['Run', 'Status', 'Incident start, UTC', 'Recovery time (RTO)', 'Data loss (RPO)', { hidden: 'Actions' }],
  simulated: 'simulated',
  reportOf: (title: string, id: string) => `Report for ${title}, ${id}`,
  report: 'Report',
  exportOf: (title: string, id: string) => `Export evidence bundle for ${title}, ${id}`,
  export: 'Export…',
  saveEvidenceBundle: 'Save evidence bundle',
  bundleKinds: [{ name: 'Evidence bundle', extensions: ['zip'] }],
};

/** Runs imported from other laptops. */
export const IMPORTED = {
  title: 'Imported runs (read-only)',
  columns: ['Run', 'Source', 'Bundle', 'Run status', 'Recovery time (RTO)', { hidden: 'Actions' }],
  importedAt: (time: string) => `imported ${time}`,
  takeOverNamed: (title: string, run: string, device: string) => `Take over ${title}, ${run}, from ${device}`,
  takeOver: 'Take over…',
  openTakeoverOf: (run: string) => `Open the run that took over ${run}`,
  openTakeover: 'Open takeover',
  reportOf: (title: string, run: string, device: string) => `Report for ${title}, ${run}, from ${device}`,
  report: 'Report',
};

export const BROKEN = { word: 'Invalid', shape: 'failed', tone: 'red' } as const;
export const VERIFIED = RESULT_STATUS.verified;
export const UNKNOWN_LAPTOP = { word: 'Valid, unknown device', shape: 'unknown', tone: 'amber' } as const;

export const TAKE_OVER = {
  dialog: { title: 'Take over run', label: 'Take over run' },
  introduction: (run: ReactNode, device: ReactNode) =>
    rich`${run} was started on ${device}. Completed steps are kept, and you will be asked for the outcome of unfinished steps. The clocks still count from the incident start. Secrets and approvals must be provided again. Files stored only on the other laptop are not available.`,
  warning: 'Make sure that the run is not continued on the other laptop. Otherwise, steps will run twice.',
  whoTakesOver: 'New operator',
  reason: { label: 'Reason', hint: 'Recorded in the audit log and the report.' },
  whyTrust: 'Reason for trusting the other laptop (unknown device key)',
  whyRunbook: 'Reason for using the bundled runbook (this version is not on this laptop)',
  values: {
    label: 'Parameter overrides (optional)',
    hint: 'One per line, for example backup=/media/kit/latest.dump. Other parameters are unchanged.',
  },
  needOperator: 'Select the new operator.',
  needTrust: 'Enter a reason for trusting the other laptop.',
  needRunbook: 'Enter a reason for using the bundled runbook.',
  valueFormat: 'Enter each parameter as name=value.',
};

export const CHECKPOINT = {
  title: 'Audit log checkpoint',
  print: 'Save for printing…',
  close: 'Close',
  signing: 'Signing checkpoint…',
  advice:
    'Write down the entry count and the 12 words, or photograph the QR code. Nothing else is needed. Store the copy away from this laptop. You can use it later to detect tampering with the audit log.',
  entries: 'Entries',
  time: 'Time',
  rootHash: 'Root hash',
  qrCode: 'QR code of the signed note',
  aboutNote: 'Signed note (the text in the QR code)',
  signedNote: 'Signed note',
};

export const COMPARE = {
  dialog: { title: 'Compare audit log with checkpoint', label: 'Compare', escape: 'close' },
  introduction:
    'A printed, photographed or saved checkpoint captures the state of the audit log at that time. A mismatch means that the log was modified or replaced with an older copy.',
  chooseFile: { title: 'Select a checkpoint file', kinds: [] },
  loadPicture: 'Load QR code image…',
  loadCheckpointFile: 'Load checkpoint file…',
  words: {
    label: 'Entry count and 12 words',
    hint: 'Enter them as written down. The first four letters of each word are enough.',
  },
  signer: (name: string, kind: string, time: string | null, isUnknown: boolean) =>
    `${name}, ${kind === 'witness' ? 'witness' : kind === 'run' ? 'run' : 'this laptop'}${time === null ? '' : `, seen ${formatUtcDateTime(time)}`}${isUnknown ? ': unknown key' : ''}`,
  typeWordsFirst: 'Enter the checkpoint words.',
};

/** Copies of the audit log in an Object Lock bucket. */
export const COPIES = {
  title: 'Immutable copies',
  aws: 'AWS',
  signedUpTo: (entry: number) => `${entry} signed`,
  problems: (first: string, count: number) => `${first}${count > 1 ? ` (and ${count - 1} more)` : ''}`,
  objects: (objects: number, created: number, size: string) =>
    `${pluralize(objects, 'file', 'files')}, ${created} new, ${size}`,
  copyRecord: 'Copy audit log…',
  empty:
    'No copies yet. A copy in a bucket with Object Lock cannot be modified or deleted until the lock expires, even with this laptop’s keys.',
  columns: ['Time, UTC', 'Destination', 'Entries copied', 'Status', 'Locked until'],
};

export function copyLabel({ state }: Replication, running: boolean): StatusLabel {
  switch (state) {
    case 'done':
      return { word: 'Copied and verified', shape: 'sensed', tone: 'green' };
    case 'differs':
      return { word: 'Mismatch', shape: 'failed', tone: 'red' };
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
  resultTitle: (isDone: boolean) => (isDone ? 'Audit log copied' : 'The copy is invalid'),
  title: (busy: boolean) => (busy ? 'Copying audit log…' : 'Copy audit log to an Object Lock bucket'),
  close: 'close',
  done: 'Done',
  bucketAndPrefix: {
    label: 'Bucket and prefix',
    placeholder: 'e.g. s3://records/laptops',
    hint: 'The bucket must have Object Lock enabled. Blackstart creates a folder in it for this laptop.',
  },
  endpoint: {
    label: 'Endpoint',
    placeholder: 'e.g. https://s3.example.org',
    hint: 'For S3-compatible storage. Leave empty for AWS.',
  },
  lockedFor: {
    label: 'Retention period',
    hint: 'For example, 90d (days), 6mo (months) or 7y (years). The lock cannot be removed early.',
  },
  accessKeys: (credential: ReactNode) =>
    rich`Access keys are read from the environment or from the credential ${credential}.`,
  stopHint: 'If you stop now, the next copy resumes from this point.',
  copied: (entries: number, objects: number) =>
    `The bucket contains ${pluralize(entries, 'audit log entry', 'audit log entries')} in ${pluralize(objects, 'file', 'files')}. All files are verified and locked.`,
  problems: (count: number) => pluralize(count, 'problem found.', 'problems found.'),
  added: (created: number, size: string) => `Uploaded ${pluralize(created, 'file', 'files')}, ${size}.`,
  enterBucket: 'Enter a bucket.',
  lockFormat: 'Enter a retention period such as 90d, 6mo or 7y.',
  submit: (busy: boolean) => (busy ? 'Copying…' : 'Copy and verify'),
};

/** The device key and credentials cards. */
export const KEYS = {
  signingKey: 'Device key',
  unlock: 'Unlock…',
  protect: (protections: number) => (protections === 0 ? 'Protect key…' : 'Change protection…'),
};

export function keyState({ guards, locked }: DeviceKeyView): StatusLabel {
  if (locked !== null) return { word: 'Locked', shape: 'needs', tone: 'amber' };
  return guards.length === 0
    ? { word: 'Not protected', shape: 'stale', tone: 'amber' }
    : { word: 'Protected', shape: 'sensed', tone: 'green' };
}

export const PROTECT = {
  title: 'Protect device key',
  introduction: 'This key signs all checkpoints and reports. Anyone who has it can forge an audit log for this laptop.',
  protectItWith: 'Protection method',
  currentPassphrase: 'Current passphrase',
  needNew: 'Enter the new passphrase twice.',
  typeCurrentPassphrase: 'Enter the current passphrase.',
  submit: (isNone: boolean) => (isNone ? 'Remove protection' : 'Protect key'),
};

export const PROTECTIONS = [
  {
    value: 'both',
    label: 'System keyring with a fallback passphrase',
    detail: 'The key unlocks automatically. If the keyring is lost, use the passphrase.',
  },
  {
    value: 'passphrase',
    label: 'Passphrase',
    detail: 'Required after every start. Until you enter it, runs continue and are signed later.',
  },
  {
    value: 'keyring',
    label: 'System keyring only',
    detail: 'If the keyring is lost, so is the key, and you must start a new audit log. The old log remains readable.',
  },
  {
    value: 'none',
    label: 'File permissions only',
    detail: 'Anyone who can read this account’s files can copy the key.',
  },
] as const;

export const UNLOCK = {
  dialog: { title: 'Unlock device key', escape: 'cancel' },
  introduction: 'Runs continue while the key is locked. Their audit log entries are signed as soon as you unlock it.',
  tryKeyringAgain: 'Retry keyring',
  unlockKey: 'Unlock key',
  passphraseOfKey: 'Key passphrase',
  stillLocked: (why: string) => `The key is still locked: ${why}.`,
  locked: (why: string) => `The key is locked: ${why}.`,
};

export const CREDENTIALS = {
  title: 'Credentials',
  add: 'Add or replace credential…',
  about: ({ place, why }: CredentialsView) =>
    `Keys and passwords that runbooks reference by name. ${place === null ? why : `Default store: ${STORE_LABELS[place]}.`}`,
  columns: ['Name', 'Store', 'Status', 'Since', { hidden: 'Actions' }],
  removeNamed: (name: string) => `Remove ${name}`,
  remove: 'Remove',
  unlock: 'Unlock file…',
  consequence: 'The value cannot be recovered. Whatever it decrypts becomes unreadable, unless you have another copy.',
};

export const STORE_LABELS: Readonly<Record<CredentialStore, string>> = {
  keyring: 'System keyring',
  keytar: 'System keyring (keytar)',
  vault: 'Encrypted file',
};
export const STORED = { word: 'Stored', shape: 'sensed', tone: 'green' } as const;
export const UNKNOWN = { word: 'Unknown', shape: 'unknown', tone: 'amber' } as const;

export const FILE_STATES: Readonly<Record<CredentialsView['vault']['state'], string>> = {
  none: 'Not created yet.',
  locked: 'Locked.',
  open: 'Unlocked.',
  broken: 'Unusable.',
};

export const ADD_CREDENTIAL = {
  dialog: { title: 'Add or replace credential', label: 'Save credential' },
  name: {
    label: 'Name',
    hint: 'SERVICE/ACCOUNT. For an object store, use blackstart-s3/BUCKET, or blackstart-s3/default for all buckets.',
  },
  value: 'Value (for an object store: KEY_ID:SECRET)',
  saveItIn: 'Store',
  fileHint: 'Stored in the data folder. It can be decrypted with age on any computer.',
  nameFormat: 'Enter the name as SERVICE/ACCOUNT.',
  enterValue: 'Enter a value.',
  tooShort: 'The value must be at least 6 bytes long to be masked in output.',
};

/** The run report and its side panel. */
export const REPORT = {
  inThisReport: 'Contents',
  verifyItYourself: 'Independent verification',
  howToVerify:
    'The evidence bundle includes verify.py, which requires only python3. To check a saved HTML or JSON report for changes, run “blackstart report verify”.',
  formats: { html: 'HTML document', json: 'JSON', csv: 'CSV (steps)', md: 'Markdown' },
  importedFrom: (device: string) => `From ${device}, read-only`,
  verified: (entries: number) => `Audit log verified, ${pluralize(entries, 'entry', 'entries')}`,
  backToRun: 'Back to run',
  backToRecord: 'Back to reports',
  saveEvidenceBundle: 'Save evidence bundle',
  signed: 'Signatures',
  notSigned: 'Not signed',
  emptyFields: (count: number) => `Optional: auditors may ask for ${pluralize(count, 'more detail', 'more details')}.`,
  noSigner: 'No registered person can sign this report. Add the person who led the run first.',
  facilitatorNotEnrolled: 'The facilitator must be registered to sign.',
  sign: 'Sign…',
  enrolToSign: 'Add yourself to sign…',
  completeReport: 'Add audit details…',
  afterwards: 'Follow-up',
  noDebrief: 'No debrief recorded yet.',
  debriefBy: (by: string) => `Debrief recorded by ${by}.`,
  retested: 'retested',
  debrief: (isNew: boolean) => (isNew ? 'Record debrief…' : 'Edit debrief…'),
  addActionItem: 'Add action item…',
};

export const INTACT = { word: 'Audit log verified', shape: 'sensed', tone: 'green' } as const;
export const ALTERED = { word: 'Audit log modified', shape: 'failed', tone: 'red' } as const;
export const FROM_OTHER_LAPTOP = { word: 'From another laptop', shape: 'confirmed', tone: 'grey' } as const;

export function signingStatus({ issued, over }: ReportStatus): string {
  if (!over) return 'The report can be signed once the run has finished.';
  if (issued === null) return 'Draft, not signed yet.';
  return issued.current
    ? `Revision ${issued.number}.`
    : `Draft of the next revision. The audit log has changed since revision ${issued.number}.`;
}

/** The "Add audit details" dialog. */
export const COMPLETE = {
  dialog: { title: 'Add audit details', label: 'Add to report' },
  introduction: (isUnsigned: boolean) =>
    `Only the fields you fill in are added, under your name. Previous answers remain in the audit log${isUnsigned ? '' : '. This creates a new revision of the signed report'}.`,
  lacking: (count: number) =>
    `Optional: auditors may ask for ${count === 1 ? 'this detail' : `these ${count} details`}`,
  others: 'Other details and corrections',
  reasonForCorrection: 'Reason for correction',
  correctionHint: { hint: 'Required only when you change a previous answer.' },
  trigger: 'Trigger',
  severity: 'Severity',
  declaredBy: 'Declared by',
  criterion: 'Activation criterion',
  deactivatedBy: 'Recovery declared complete by',
  deactivatedAtUtc: 'Declared complete at, UTC',
  witness: 'Witness',
  witnessHint: { hint: 'Someone who was not an operator.' },
  theirOrganisation: 'Witness organisation',
  regulator: 'Regulator notified',
  notifiedAtUtc: 'Notified at, UTC',
  reviewer: 'Report reviewer',
  keepReportFor: 'Retention period',
  nextTestDue: 'Next test due',
  thirdParties: 'Third parties',
  onePerLine: 'One per line.',
  dataClasses: 'Data classes',
  assumptions: 'Assumptions',
  outOfScope: 'Out of scope',
  outOfScopeHint: 'One per line, as “item: reason”.',
  dateFormat: 'Enter a date such as 2026-12-15.',
  lineFormat: 'Enter each line as “item: reason”.',
  needBoth: 'Enter both the regulator and the time.',
  correctMarkedField: 'Fix the highlighted field.',
  needField: 'Fill in at least one field.',
};

export const NO_CHANGE = { value: '', label: 'No change' };

export const SIGN_REPORT = {
  dialog: { title: 'Sign report', label: 'Sign report' },
  firstSignature: 'You are signing the current version of the report. Later changes create a new revision.',
  laterSignature: (revision: number | string) =>
    `You are signing revision ${revision}, the same revision as the other signers.`,
  role: 'Role',
  whoSigns: 'Signer',
  noSigner: 'No registered person can sign in this role.',
  demoPassphrase: (passphrase: string) => `The demo passphrase is ${passphrase}.`,
};

export const ASSIGN = {
  title: 'Improvement plan',
  detail: 'Each action item needs an owner and a due date.',
  rest: (name: string) => `Assign the rest to ${name}`,
  owner: 'Owner',
  due: 'Due date',
  needOwner: 'Enter an owner for each action item.',
  dateFormat: 'Enter the date as YYYY-MM-DD.',
  reason: 'Assigned before the report was signed',
};

export const DEBRIEF = {
  title: 'Debrief',
  introduction:
    'Ask all participants before they leave. The answers appear in the report. Add an action item for any follow-up work.',
  recordedBy: (by: string, at: string) =>
    `Recorded by ${by} at ${at}. If you edit it, the previous answers remain in the audit log.`,
  needAnswer: 'Answer at least one question.',
  submit: (isNew: boolean) => (isNew ? 'Save debrief' : 'Save changes'),
};
