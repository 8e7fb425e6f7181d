/** UI strings for recovering from a kit. */
import type {
  KitChanges,
  KitFile,
  KitImportPlan,
  KitKey,
  KitSummary,
  MissingItem,
} from '../../../../electron/contract/kit.ts';
import { formatBytes, pluralize } from '../../../../electron/contract/wording.ts';
import { formatShortDay } from '../../wording.ts';

const MAX_LISTED = 6;

export const shortList = (names: readonly string[]): string =>
  `${names.slice(0, MAX_LISTED).join(', ')}${names.length > MAX_LISTED ? ` and ${names.length - MAX_LISTED} more` : ''}`;

function describeOpening(key: KitKey | null): string {
  if (key === null)
    return 'No key shares were printed for this kit. Only the snapshot key of the laptop that packed it opens it.';
  const sheets = key.total === 1 ? 'the sealed key sheet' : `any ${key.threshold} of the ${key.total} share sheets`;
  return `Opening the kit takes ${sheets}${key.custodians.length === 0 ? '' : ` (${key.custodians.join(', ')})`}.`;
}

export const FROM_KIT = {
  otherThreshold: 'My sheets say that this many are enough',
  title: 'Recover from a kit',
  introduction: 'Import the kit to this laptop. You then select the restore point and the new server.',
  button: 'Recover from a kit…',
  select: 'Select kit folder…',
  notAKit: (folder: string) => `${folder} is not a signed kit. Select the folder that contains the MANIFEST file.`,
  onlyRunbooks: 'Add runbooks only…',
  shares: 'Key shares',
  openedBy: describeOpening,
  key: 'Snapshot key',
  kit: 'Kit',
  operator: 'Operator',
  passphraseHint:
    'It signs your actions and unlocks this laptop. If you are already registered, enter your existing one.',
  harmless: 'No server is changed until you start the recovery.',
  importOnly: 'Import only',
  leave: 'Show systems',
  submit: { open: 'Open kit', import: 'Import kit', recover: 'Recover…' },
  busy: (isCopying: boolean) => (isCopying ? 'Importing…' : 'Opening…'),
};

export const NEEDS = {
  sheets: (count: number) => `Add ${pluralize(count, 'more sheet', 'more sheets')}.`,
  key: 'Enter the snapshot key.',
  signer: 'Compare the device key fingerprint.',
  kit: (isRefused: boolean) => (isRefused ? 'The kit cannot be imported. See the message above.' : 'Reading the kit…'),
  space: 'Not enough disk space.',
  reason: 'Enter a reason for importing an older kit.',
  passphrase: 'Enter your passphrase twice.',
};

export const SIGNER = {
  compare:
    'A photo of a sheet with the device key fingerprint verifies who signed the kit. Otherwise, compare these words with a sheet or the printed plan, never with a file on the drive.',
  isSame: 'All twelve words match.',
  isConfirmed: 'The person who packed this kit has confirmed all twelve words.',
  trusted: (names: readonly string[]) => `Signed with the trusted key ${names.join(', ')}.`,
  key: {
    label: 'Signer’s public key',
    placeholder: 'name+keyid+base64',
    hint: 'Ask the signer for keys/device.vkey from their data folder. Do not use a key that came with this kit.',
  },
};

export const FACTS = {
  preview: ({ sheet, room }: KitImportPlan, now: number) =>
    `Kit ${sheet.number}, packed ${formatShortDay(sheet.made_at, now)}, needs ${formatBytes(room.needed)} on this laptop (${formatBytes(room.free)} free).`,
  changes: ({ number }: KitSummary, { added, changed }: KitChanges) =>
    `It replaces kit ${number}. Added: ${shortList(added) || 'nothing'}. Changed: ${shortList(changed) || 'nothing'}.`,
  whyOlder: { label: 'Reason for importing an older kit', hint: 'It is recorded in the audit log.' },
  imported: ({ number }: KitSummary) => `Kit ${number} is imported. Every copied file matches its signature.`,
  overridden: (ids: readonly string[]) =>
    `The kit’s runbooks are now used instead of this laptop’s own: ${ids.join(', ')}. Your files were not changed.`,
  opened: (number: number) => `Kit ${number} is open.`,
  mayLeave: 'You can also leave this screen and recover later.',
  unused: (fault: string) => `This share was not used. ${fault}`,
};

export const MISSING = {
  blocker: { word: 'Required', shape: 'failed', tone: 'red' },
  warning: { word: 'Warning', shape: 'needs', tone: 'amber' },
  summary: (items: readonly MissingItem[]) =>
    `${pluralize(items.length, 'item is', 'items are')} neither in the kit nor on this laptop.${items.some(({ kind }) => kind === 'backup') ? ' You can locate backups before the recovery starts.' : ''}`,
  columns: ['Status', 'Type', 'Item', 'Required by'],
  removed: (files: readonly KitFile[]) => `Only in the previous kit: ${shortList(files.map(({ path }) => path))}.`,
} as const;
