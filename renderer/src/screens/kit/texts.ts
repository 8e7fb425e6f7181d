/** UI strings for the recovery kit screen. */
import type { KitKey, KitRowState, KitSummary, OpenedKit, PackedSystem } from '../../../../electron/contract/kit.ts';
import { KIT_ROW_LABELS, KIT_SUMMARY } from '../../../../electron/contract/kit-wording.ts';
import { shellCommand } from '../../../../electron/contract/quoting.ts';
import { formatBytes, formatDuration, pluralize, systemName } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';

const amount = ({ files, bytes }: KitSummary): string => `${pluralize(files, 'file', 'files')}, ${formatBytes(bytes)}`;

export function shortList(names: readonly string[], most: number): string {
  return `${names.slice(0, most).join(', ')}${names.length > most ? ` and ${names.length - most} more` : ''}`;
}

export const FINGERPRINT = 'Key fingerprint';

export function describeKitKey({ threshold, total, custodians }: KitKey): string {
  const sheets = total === 1 ? 'the sealed key sheet' : `${threshold} of ${total} share sheets`;
  return custodians.length === 0 ? sheets : `${sheets} (${custodians.join(', ')})`;
}

export const KIT = {
  title: 'Recovery kit',
  introduction: 'With a kit and key shares, another laptop can recover your systems.',
  print: 'Print summary…',
  pack: (isUpdate: boolean): string => (isUpdate ? 'Update kit…' : 'Create kit…'),
  import: 'Import kit…',
  open: 'Open kit…',
  shares: (isPrinted: boolean): string => (isPrinted ? 'Open Keys' : 'Print key shares…'),
  chooseFolder: { title: 'Select the kit folder', kinds: [], folder: true },
  systems: 'Systems',
  openedBy: 'Opened by',
  keptAt: 'Kept at',
  notRecorded: 'not recorded',
  done: 'Done',
};

export const STATUS = {
  noKit: 'This laptop has no recovery kit. If it is lost, its snapshots and stored credentials are lost with it.',
  packed: 'Created on this laptop',
  imported: 'Imported',
  current: { word: 'Current', shape: 'sensed', tone: 'green' },
  outdated: { word: 'Out of date', shape: 'stale', tone: 'amber' },
  incomplete: { word: 'Incomplete', shape: 'needs', tone: 'amber' },
  noShares: { word: 'No key shares', shape: 'needs', tone: 'amber' },
  locked: { word: 'Locked', shape: 'needs', tone: 'amber' },
  folder: 'Folder',
} as const;

export const PROGRESS = {
  preparing: 'Preparing…',
  amount: (done: number, total: number) => `${formatBytes(done)} of ${formatBytes(total)}`,
  timeLeft: (seconds: number) => `, about ${formatDuration(seconds)} left`,
  busy: 'Copying…',
  continue: 'continue in the background',
  cancel: 'Cancel',
};

export const PACK = {
  title: (isUpdate: boolean): string => (isUpdate ? 'Update the recovery kit' : 'Create a recovery kit'),
  explanation:
    'The kit gets your systems, their snapshots, the recovery plan and the programs that open it. Secrets and backup credentials are encrypted with the snapshot key.',
  folder: {
    label: 'Kit folder',
    placeholder: '/media/usb/kit',
  },
  ownFiles: 'Files that you have put in this folder, such as backups, are signed as part of the kit.',
  keptAt: {
    label: KIT.keptAt,
    placeholder: 'Safe in the main office',
    hint: 'The recovery plan tells the operator where to find the drive.',
  },
  needFolder: 'Select a folder.',
  submit: (isUpdate: boolean): string => (isUpdate ? 'Update kit' : 'Create kit'),
  packing: 'Writing the kit',
  keepConnected: 'Keep the drive connected until the kit is signed.',
};

export const PACKED = {
  title: (number: number, gaps: number) =>
    gaps === 0 ? `Kit ${number} created` : `Kit ${number} is missing ${pluralize(gaps, 'item', 'items')}`,
  unsignedTitle: 'The kit is not signed',
  unsigned: 'The device key is locked, so no laptop can import this kit. Unlock the key in Settings, then try again.',
  signed: (kit: KitSummary) => `Signed ${amount(kit)}.`,
  system: ({ system, snapshots, secrets }: PackedSystem) =>
    `${systemName(system)}: ${pluralize(snapshots, 'snapshot', 'snapshots')}, ${pluralize(secrets, 'secret', 'secrets')}`,
  none: 'none',
  people: 'People',
  program: 'Blackstart',
  installs: (script: string) => `included; ${script} installs it`,
  noProgram: 'not included, because this copy runs from a source checkout',
  passOn: 'Compare these words when you import the kit. Store them separately from the drive.',
  gaps: 'Not in the kit',
  command: (args: readonly string[]) => shellCommand(['blackstart', ...args]),
};

export const TRUST = {
  title: 'Verify the kit’s signer',
  compare:
    'This laptop does not know the key that signed the kit. Compare its fingerprint with the one on the printed recovery plan, or ask the person who created the kit. Do not use a copy from the same drive.',
  isSame: 'All twelve words match.',
  ifDifferent: 'If they differ, someone else signed this kit. Do not import it.',
  needComparison: 'Compare the fingerprint.',
  submit: 'Trust this key',
  askForKey:
    'Ask the signer for their public key (keys/device.vkey in their data folder). Do not use a key that was delivered with this kit.',
  key: { label: 'Signer’s public key', placeholder: 'name+keyid+base64' },
  needKey: 'Enter the signer’s public key.',
  checkWithKey: 'Verify with this key',
};

export const OPEN = {
  title: (number: number) => `Open kit ${number}`,
  explanation: (key: KitKey) =>
    `The kit’s snapshots and secrets are encrypted. Opening it takes ${describeKitKey(key)}.`,
  withoutShares:
    'No key shares were printed for this kit. Only the snapshot key of the laptop that created it opens it.',
  key: 'Snapshot key',
  needKey: 'Enter the snapshot key.',
  needShares: (count: number) => `Add ${pluralize(count, 'more sheet', 'more sheets')}.`,
  submit: 'Open kit',
  busy: 'Opening…',
  doneTitle: (number: number) => `Kit ${number} is open`,
  done: ({ systems, secrets }: OpenedKit) =>
    `This laptop can now use ${pluralize(systems.length, 'system', 'systems')} and ${pluralize(secrets, 'secret', 'secrets')} from the kit. It keeps the key, but not the shares.`,
  unused: (fault: string) => `This share was not used. ${fault}`,
  showSystems: 'Show systems',
};

export const STATES: Readonly<Record<KitRowState, StatusLabel>> = {
  measured: { word: KIT_ROW_LABELS.measured, shape: 'sensed', tone: 'green' },
  said: { word: KIT_ROW_LABELS.said, shape: 'confirmed', tone: 'green' },
  overridden: { word: KIT_ROW_LABELS.overridden, shape: 'overridden', tone: 'amber' },
  expired: { word: KIT_ROW_LABELS.expired, shape: 'stale', tone: 'amber' },
  unknown: { word: KIT_ROW_LABELS.unknown, shape: 'unknown', tone: 'amber' },
  failed: { word: KIT_ROW_LABELS.failed, shape: 'failed', tone: 'red' },
};

export const BOARD = {
  title: KIT_SUMMARY.title,
  subtitle: 'Everything needed to recover without a network',
  goodUntil: (isVerified: boolean) => (isVerified ? 'Kit valid until' : 'Kit status'),
  columns: [{ hidden: KIT_SUMMARY.columns[0] }, ...KIT_SUMMARY.columns.slice(1)],
  pinned: 'Pinned by SHA-256:',
  empty: 'No checks yet. Test a backup or add a runbook to see its checks here.',
};

export const MISSING = {
  blocker: { word: 'Blocks recovery', shape: 'failed', tone: 'red' },
  warning: { word: 'Warning', shape: 'needs', tone: 'amber' },
  label: (number: number) => `Items missing from kit ${number}`,
  none: (number: number) => `Kit ${number} contains everything the runbooks need.`,
  own: (count: number, number: number) =>
    `Kit ${number} is missing ${pluralize(count, 'item', 'items')} required by its systems. Provide ${count === 1 ? 'it' : 'them'} on this laptop, or ask for a complete kit.`,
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
  copyingKit: (number: number | undefined) => `Copying kit ${number ?? ''}`,
  formerStays: 'The previous kit is kept until the new one is fully verified.',
  inPlace: (number: number) => `Kit ${number} imported`,
  checked: (sheet: KitSummary) => `${amount(sheet)}, all verified.`,
  recorded: (root: string) => `Your name and the kit checksum (${root.slice(0, 12)}…) were recorded in the audit log.`,
  overridden: (ids: readonly string[]) =>
    `The kit’s runbooks are now used instead of this laptop’s own: ${ids.join(', ')}. Your files were not changed.`,
  locked: 'The kit’s snapshots and secrets stay encrypted until you open it.',
  notAKit: 'This folder is not a signed kit',
  howToSign:
    'Select the folder that contains the kit’s MANIFEST file. To use only the runbooks in this folder, add them.',
  onlyRunbooks: 'Add runbooks only…',
};
