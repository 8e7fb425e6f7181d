/** UI strings for the recovery kit screen. */
import type { KitRowState, KitSummary } from '../../../../electron/contract/kit.ts';
import { formatBytes, formatDuration, formatUtcDateTime, pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';

const amount = ({ files, bytes }: KitSummary): string => `${pluralize(files, 'file', 'files')}, ${formatBytes(bytes)}`;

export function shortList(names: readonly string[], most: number): string {
  return `${names.slice(0, most).join(', ')}${names.length > most ? ` and ${names.length - most} more` : ''}`;
}

export const KIT = {
  title: 'Recovery kit',
  introduction:
    'The runbooks, tools and backups stored on this laptop for a recovery. Run the readiness checks, then print and sign this summary and keep it with the laptop.',
  print: 'Print summary',
  sign: 'Sign folder as kit…',
  import: 'Import kit…',
  chooseFolder: { title: 'Select the kit folder', kinds: [], folder: true },
};

export const STATES: Readonly<Record<KitRowState, StatusLabel>> = {
  measured: { word: 'verified', shape: 'sensed', tone: 'green' },
  said: { word: 'signed off manually', shape: 'confirmed', tone: 'green' },
  overridden: { word: 'overridden', shape: 'overridden', tone: 'amber' },
  expired: { word: 'expired', shape: 'stale', tone: 'amber' },
  unknown: { word: 'not verified', shape: 'unknown', tone: 'amber' },
  failed: { word: 'failed', shape: 'failed', tone: 'red' },
};

/** The printable kit summary. */
export const BOARD = {
  title: 'Kit summary',
  subtitle: 'Everything needed to recover without a network',
  goodUntil: (isProven: boolean) => (isProven ? 'Kit valid until' : 'Kit status'),
  columns: [{ hidden: 'Status' }, 'Item', 'Result', 'Checked', 'Valid until'],
  itself: 'Kit contents',
  bringsBack: 'Restorable data',
  notGood: 'failed',
  notKnown: 'unknown',
  pinned: 'Pinned by SHA-256:',
  asOf: (at: string) => `As of ${formatUtcDateTime(at)}`,
  checkedBy: 'Checked by',
  empty: 'No checks yet. Test a backup or add a runbook to see its checks here.',
  seal: 'Seal number (if sealed)',
  words: 'Checkpoint: audit log hash as words (not secret)',
  wordsAsCode: 'Audit log checkpoint as a QR code',
};

export const MISSING = {
  blocker: { word: 'Blocks recovery', shape: 'failed', tone: 'red' },
  warning: { word: 'Warning', shape: 'needs', tone: 'amber' },
  label: (number: number) => `Items missing from kit ${number}`,
  none: (number: number) => `Kit ${number} contains everything the runbooks need.`,
  own: (count: number, number: number) =>
    `Kit ${number} is missing ${pluralize(count, 'item', 'items')} required by its systems. You can still import it. Ask the kit’s author for a complete kit.`,
  others: (count: number) =>
    `Runbooks for systems outside this kit require ${pluralize(count, 'more item', 'more items')}`,
  columns: ['Status', 'Type', 'Item', 'Required by'],
  removed: (count: number) =>
    `${pluralize(count, 'file', 'files')} from the previous kit ${count === 1 ? 'is' : 'are'} not in the new kit`,
} as const;

export const IMPORT = {
  title: 'Import kit',
  reading: 'Reading the kit manifest…',
  thisKit: 'New kit',
  number: (number: number) => `Kit ${number}`,
  made: (day: string, sheet: KitSummary) => `, created ${day}, ${amount(sheet)}`,
  signedBy: 'Signed by trusted key',
  from: 'Source',
  replaces: 'Replaces',
  noKit: 'none',
  present: (number: number, day: string) => `kit ${number}, created ${day}`,
  added: 'To add',
  changed: 'To update',
  removed: 'To remove',
  changes: 'Changes',
  noChanges: 'none; all files are copied and verified again',
  space: 'Disk space',
  spaceNeeded: (needed: number, free: number) =>
    `${formatBytes(needed)} required (including headroom), ${formatBytes(free)} free`,
  noSpace: 'Not enough disk space.',
  older: 'To import it anyway, enter a reason. The reason is recorded in the audit log.',
  whyOlder: 'Reason for importing an older kit',
  needReason: 'Enter a reason for importing an older kit.',
  who: 'Imported by',
  submit: (number: number | undefined) => (number === undefined ? 'Import kit' : `Import kit ${number}`),
  trust:
    'Ask the signer for their public key (keys/device.vkey in their data folder). Do not use a key that was delivered with this kit.',
  key: { label: 'Signer’s public key', placeholder: 'name+keyid+base64' },
  needKey: 'Enter the signer’s public key.',
  checkWithKey: 'Verify with this key',
  copyingKit: (number: number | undefined) => `Copying kit ${number ?? ''}`,
  copying: 'Copying…',
  continue: 'continue in the background',
  stop: 'Cancel import',
  preparing: 'Checking the manifest and disk space…',
  progress: (done: number, total: number) => `${formatBytes(done)} of ${formatBytes(total)}`,
  timeLeft: (seconds: number) => `, about ${formatDuration(seconds)} left`,
  formerStays: 'The previous kit is kept until the new one is fully verified.',
  inPlace: (number: number) => `Kit ${number} imported`,
  checked: (sheet: KitSummary) => `${amount(sheet)}, all verified.`,
  recorded: (root: string) => `Your name and the kit checksum (${root.slice(0, 12)}…) were recorded in the audit log.`,
  done: 'Done',
};

export const SIGN = {
  title: 'Sign folder as kit',
  holdsRunbooks: 'This folder contains signed runbooks',
  notAKit: 'This folder is not a signed kit.',
  explanation:
    'A kit contains runbooks/, toolbox/, backups and contacts. Signing writes a MANIFEST file to the folder. You can then review the changes before importing.',
  confirm: 'I know the source of these files and trust them.',
  needConfirmation: 'Confirm that you trust these files.',
  onlyRunbooks: 'Add runbooks only…',
  submit: 'Sign with device key',
};
