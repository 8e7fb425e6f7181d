/** UI strings for the recovery kit screen. */
import type { KitRowState, KitSummary } from '../../../../electron/contract/kit.ts';
import { formatBytes, formatDuration, formatUtcDateTime, pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';

const amount = ({ files, bytes }: KitSummary): string => `${pluralize(files, 'file', 'files')}, ${formatBytes(bytes)}`;

export function shortList(names: readonly string[], most: number): string {
  return `${names.slice(0, most).join(', ')}${names.length > most ? ` and ${names.length - most} more` : ''}`;
}

export const KIT = {
  title: 'The kit',
  introduction:
    'The runbooks, programs and backups on this laptop for a recovery. Run the checks in Readiness. Then print this sheet, sign it by hand, and keep it with the laptop.',
  print: 'Print this sheet',
  sign: 'Sign a folder as a kit…',
  import: 'Import a kit…',
  chooseFolder: { title: 'Choose the folder of the kit', kinds: [], folder: true },
};

export const STATES: Readonly<Record<KitRowState, StatusLabel>> = {
  measured: { word: 'measured', shape: 'sensed', tone: 'green' },
  said: { word: 'signed off by a person', shape: 'confirmed', tone: 'green' },
  overridden: { word: 'overridden', shape: 'overridden', tone: 'amber' },
  expired: { word: 'expired', shape: 'stale', tone: 'amber' },
  unknown: { word: 'not proven', shape: 'unknown', tone: 'amber' },
  failed: { word: 'failed', shape: 'failed', tone: 'red' },
};

/** The printable kit summary. */
export const BOARD = {
  title: 'Kit board',
  subtitle: 'Everything that a recovery needs without any network',
  goodUntil: (isProven: boolean) => (isProven ? 'The kit is good until' : 'The kit is'),
  columns: [{ hidden: 'State' }, 'What', 'Found', 'Checked', 'Good until'],
  itself: 'The kit itself',
  bringsBack: 'What it would bring back',
  notGood: 'not good',
  notKnown: 'not known',
  pinned: 'Pinned, byte for byte:',
  asOf: (at: string) => `As of ${formatUtcDateTime(at)}`,
  checkedBy: 'Checked by',
  empty: 'Nothing is listed yet. Prove a backup or add a runbook: its checks appear here.',
  seal: 'Seal number, if the laptop is sealed',
  words: 'Checkpoint: a hash of the record, in words (not secret)',
  wordsAsCode: 'Checkpoint of the record as a QR code',
};

export const MISSING = {
  blocker: { word: 'Blocks recovery', shape: 'failed', tone: 'red' },
  warning: { word: 'Warning', shape: 'needs', tone: 'amber' },
  label: (number: number) => `Missing items of kit ${number}`,
  none: (number: number) => `Kit ${number} has everything that runbooks need.`,
  own: (count: number, number: number) =>
    `Kit ${number} lacks ${pluralize(count, 'item', 'items')} that its systems need. This does not stop an import. Ask its maker for a complete kit.`,
  others: (count: number) =>
    `Runbooks of other systems, which this kit does not cover, need ${pluralize(count, 'more item', 'more items')}`,
  columns: ['State', 'Kind', 'What', 'Needed by'],
  removed: (count: number) =>
    `${pluralize(count, 'file', 'files')} of the previous kit ${count === 1 ? 'is' : 'are'} not in the new one`,
} as const;

export const IMPORT = {
  title: 'Import a kit',
  reading: 'Reading the kit’s list.',
  thisKit: 'This kit',
  number: (number: number) => `Number ${number}`,
  made: (day: string, sheet: KitSummary) => `, made on ${day}, ${amount(sheet)}`,
  signedBy: 'Signed by the trusted key',
  from: 'Comes from',
  replaces: 'Replaces',
  noKit: 'no kit',
  present: (number: number, day: string) => `number ${number}, made on ${day}`,
  added: 'Will add',
  changed: 'Will change',
  removed: 'Will remove',
  changes: 'Changes',
  noChanges: 'none; every file is copied and checked again',
  space: 'Disk space',
  spaceNeeded: (needed: number, free: number) =>
    `${formatBytes(needed)} needed with a reserve, ${formatBytes(free)} free`,
  noSpace: 'There is not enough space on the disk.',
  older: 'To import it anyway, give a reason. The record keeps it.',
  whyOlder: 'Why this older kit',
  needReason: 'A reason for the older kit is missing.',
  who: 'Who imports it',
  submit: (number: number | undefined) => (number === undefined ? 'Import the kit' : `Import kit ${number}`),
  trust:
    'Ask the signer for their public key: keys/device.vkey in their data folder. Do not use a key that came with this kit.',
  key: { label: 'Public key of the signer', placeholder: 'name+keyid+base64' },
  needKey: 'Enter the signer’s key.',
  checkWithKey: 'Check again with this key',
  copyingKit: (number: number | undefined) => `Copying kit ${number ?? ''}`,
  copying: 'Copying',
  continue: 'continue in the background',
  stop: 'Stop the import',
  preparing: 'Checking the list and the space on the disk.',
  progress: (done: number, total: number) => `${formatBytes(done)} of ${formatBytes(total)}`,
  timeLeft: (seconds: number) => `, about ${formatDuration(seconds)} left`,
  formerStays: 'The previous kit stays in place until every byte of this one is checked.',
  inPlace: (number: number) => `Kit number ${number} is imported`,
  checked: (sheet: KitSummary) => `${amount(sheet)}, every byte checked.`,
  recorded: (root: string) => `The record keeps who imported it, and the kit’s checksum (${root.slice(0, 12)}…).`,
  done: 'Done',
};

export const SIGN = {
  title: 'Sign a folder as a kit',
  holdsRunbooks: 'This folder holds signed runbooks',
  notAKit: 'This folder is not a signed kit.',
  explanation:
    'A kit holds runbooks/, toolbox/, backups and contacts. Signing writes the file MANIFEST into the folder. Then you see what an import would change.',
  confirm: 'I know where these files come from, and I trust them.',
  needConfirmation: 'Tick the box.',
  onlyRunbooks: 'Only add its runbooks…',
  submit: 'Sign with this laptop’s key',
};
