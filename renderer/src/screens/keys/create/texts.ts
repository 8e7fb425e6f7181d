/** UI strings for the escrow setup wizard. */
import { KEY_ACTIONS, type NewKeyKind } from '../../../../../electron/contract/share-sheets.ts';
import { pluralize } from '../../../../../electron/contract/wording.ts';

export const MAKE = {
  title: 'Create key shares',
  loading: 'Loading the key register…',
  keys: 'Keys',
  kit: 'Recovery kit',
  steps: 'Steps',
  cancel: 'Cancel',
  later: 'Finish later',
  back: 'Back',
  done: 'Done',
  stepState: { done: 'Done: ', now: 'Current: ', open: 'To do: ' },
};

export const WIZARD_STEPS = {
  key: 'Select the key',
  keyDetail: (title: string | null) =>
    title === null ? 'Use an existing key or generate a new one.' : `Key for ${title}`,
  kitKey: 'The snapshot key, which opens the recovery kit.',
  people: 'Assign custodians',
  peopleDetail: (threshold: number, total: number) =>
    total === 1
      ? 'Anyone who reads it has the key. If it is lost, the key is lost.'
      : `Any ${threshold} of ${total} shares reconstruct the key. ${threshold === 2 ? 'A single share reveals' : `${threshold - 1} shares reveal`} nothing about it.`,
  print: 'Print the share sheets',
  sample: 'View sample',
  printDetail: (total: number, at: string | null) =>
    at === null
      ? 'They also work without Blackstart.'
      : `${pluralize(total, 'sheet', 'sheets')}, printed ${at}. Blackstart does not keep a copy.`,
  read: 'Read back each sheet',
  readDetail: (isForKit: boolean) =>
    `The key that they reconstruct must ${isForKit ? 'be the key of the kit' : 'decrypt the latest backup'}.`,
};

export const CHOOSE_KEY = {
  title: {
    new: 'Select the key to split',
    rotate: 'Select the replacement key',
    reshare: 'Re-split the key',
  },
  lead: 'Blackstart holds the key in memory until the sheets are printed. It stores only fingerprints.',
  backups: {
    label: 'Backup location',
    hint: 'A folder, repository or URL. It is printed on each sheet, along with the restore commands.',
  },
  knownBackups: 'Leave empty to keep the backups that this key already has.',
  id: { label: 'Key ID', hint: 'Letters, digits and hyphens, for example workshop.' },
  name: { label: 'Backup name on the sheets', hint: 'For example, “Workshop backups”.' },
  source: 'Key source',
  sources: {
    typed: 'Enter a passphrase',
    file: 'Load from a file',
    shares: 'Reconstruct from the old sheets',
    passphrase: 'Generate a passphrase',
    age: 'Generate an age identity',
    snapshots: 'Use the snapshot key, which opens the recovery kit',
  },
  kitTitle: 'Rotate the kit’s key',
  kitLead: 'Blackstart keeps this key in the credential store, because it encrypts the snapshots.',
  newKitKey: 'Generate a new key for the recovery kit and the snapshots',
  kitRotation:
    'The new key takes effect when you confirm the printout. The old sheets then open no later kit, and this laptop can still read all its snapshots.',
  passphrase: 'Passphrase',
  repeat: 'Confirm passphrase',
  differs: ['The passphrases do not match.', 'Enter the same passphrase twice.'] as const,
  chooseFile: 'Select key file…',
  isUnused: KEY_ACTIONS.unused,
  shownOnce: 'The key is shown once, after printing, so you can add it to the backup job.',
  needId: 'Enter a key ID',
  needKey: 'Provide the key',
  needShares: (count: number) => `Add ${pluralize(count, 'more sheet', 'more sheets')}`,
  submit: 'Use this key',
  busy: 'Checking the key…',
};

export const PEOPLE = {
  title: (total: number) => (total === 1 ? 'Assign the sealed copy' : 'Assign custodians'),
  lead: 'Each custodian keeps one sheet. Create more than are required, in case one is lost or unavailable.',
  total: 'Total sheets',
  threshold: 'Sheets required (threshold)',
  sealed: '1 (sealed copy of the full key)',
  sealedWarning: 'This sheet contains the full key. Keep it in a sealed envelope in a safe.',
  noSpare: 'All sheets are required. If one is lost, the key is lost.',
  needProgram: 'Install ssss, or select one sealed copy',
  sheet: (number: number) => `Custodian of sheet ${number}`,
  location: (number: number) => `Location of sheet ${number} (optional)`,
  organisation: { label: 'Organisation (optional)', hint: 'Printed at the top of each sheet.' },
  needNames: 'Enter a custodian for each sheet',
  needYou: 'Enter your name',
  submit: 'Create sheets',
};

export const PRINT = {
  title: (total: number) => (total === 1 ? 'Print the sheet' : `Print the ${total} share sheets`),
  lead: 'Nothing is enrolled until you confirm that you have the printed sheets.',
  legend: 'Destination',
  printer: (name: string) => `Printer ${name}`,
  pdf: 'PDF file, to print manually',
  noPrinter: 'No printers are configured on this laptop.',
  submit: (isPdf: boolean) => (isPdf ? 'Save PDF…' : 'Print'),
  again: (isPdf: boolean) => (isPdf ? 'Save again…' : 'Print again'),
  sent: 'The sheets were sent to the printer.',
  saved: 'Print this file, then delete it:',
  enrol: 'Confirm printout',
  enrolling: 'Enrolling the sheets…',
  sampleTitle: 'Sample share sheet',
  close: 'Close',
};

export const LEAVING = {
  title: 'Discard the printed sheets?',
  detail:
    'They already reconstruct the key, but Blackstart does not track them until you confirm the printout. If you leave, destroy them and delete their file.',
  discard: 'Discard sheets',
  stay: 'Stay',
};

export const NEW_KEY = {
  title: (kind: NewKeyKind) => (kind === 'age' ? 'New age identity' : 'New passphrase'),
  lead: 'The key is shown only once. After that, it can only be recovered from the sheets.',
  publicKey: 'Public key',
  unproven: 'The key is not verified until it has decrypted a backup.',
  submit: 'Confirm backup job updated',
};

export const READ = {
  title: 'Read back the printed sheets',
  lead: 'Enter each sheet once, in any order, to catch misprints now rather than during an incident.',
  sheet: (number: number) => `Sheet ${number}`,
  nobody: 'No custodian',
  matches: 'Matches',
  failed: 'Does not match',
  unread: 'Not read yet',
  reprint: 'Reprint…',
  reprintTitle: (number: number) => `Reprint sheet ${number}`,
  destroyBad: 'Destroy the misprinted share sheet. It contains the same key share as the reprint.',
  cannotReprint: 'Blackstart keeps no copy of the sheets. If one is illegible, re-split the key.',
};

export const PROVE = {
  lead: 'Next, test the key. Blackstart stores no shares, so it uses only the sheets that you enter in this session.',
  submit: (isForKit: boolean) => (isForKit ? 'Reconstruct key' : 'Decrypt backup'),
  busy: 'Decrypting…',
  isKitKey: 'The sheets reconstruct the key. Once the kit is packed, a ceremony can follow it to the backups.',
  needBackups: 'Enter the backup location',
  unproven: 'The key is not verified yet. If it is new, finish this step after the backup job has used it.',
  doneTitle: 'Share setup complete',
  updateDrives:
    'These sheets do not open a kit from before the rotation. Update every drive before you destroy the old sheets.',
  doneLead: 'Hand out the share sheets and delete all files and photos of them.',
  by: 'unnamed user',
};
