/** UI strings for the escrow setup wizard. */
import { KEY_ACTIONS, type NewKeyKind } from '../../../../../electron/contract/escrow-sheets.ts';
import { joinWithAnd, pluralize } from '../../../../../electron/contract/wording.ts';

export const MAKE = {
  title: 'Set up key escrow',
  loading: 'Loading the escrow register…',
  keys: 'Keys',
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
  count: (threshold: number, total: number) =>
    total === 1 ? 'One sealed copy' : `Any ${threshold} of ${total} custodians`,
  countDetail: (threshold: number, total: number) =>
    total === 1
      ? 'Anyone who reads it has the key. If it is lost, the key is lost.'
      : `${threshold} shares reconstruct the key. ${threshold === 2 ? 'A single share reveals' : `${threshold - 1} shares reveal`} nothing about it.`,
  people: 'Assign custodians',
  peopleDetail: (names: readonly string[]) =>
    names.length === 0 ? 'Each custodian gets one sheet.' : joinWithAnd(names),
  print: 'Print the share sheets',
  sample: 'View sample',
  printDetail: (total: number, at: string | null) =>
    at === null
      ? 'They also work without Blackstart.'
      : `${pluralize(total, 'sheet', 'sheets')}, printed ${at}. Blackstart does not keep a copy.`,
  read: 'Read back each sheet',
  readDetail: (left: number | null) =>
    left === 0 ? 'All sheets were read back.' : `Type or scan each sheet.${left === null ? '' : ` ${left} remaining.`}`,
  prove: 'Test against a backup',
  proveDetail: 'The key is reconstructed from the sheets and must decrypt the latest backup.',
};

export const CHOOSE_KEY = {
  title: {
    new: 'Select the key to escrow',
    rotate: 'Select the replacement key',
    reshare: 'Re-split the key',
  },
  lead: 'Blackstart holds the key in memory until the sheets are printed. It stores only public hashes.',
  backups: {
    label: 'Backup location',
    hint: 'A folder, repository or URL. It is printed on each sheet, along with the restore commands.',
  },
  knownBackups: 'Leave empty to keep the existing backup sets of this key.',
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

export const QUORUM = {
  added: (labels: readonly string[], threshold: number) =>
    `${labels.length} of ${threshold} added${labels.length === 0 ? '' : `: ${labels.join(', ')}`}`,
  choose: 'Add photos or files…',
  type: 'Type a sheet…',
  clear: 'Remove all',
  title: 'Type a share sheet',
  share: 'Share',
  needShare: 'Enter the share',
  add: 'Add sheet',
};

export const COUNT = {
  title: 'Set the quorum',
  lead: 'Create more sheets than are required, in case one is lost or unavailable.',
  legend: 'Escrow method',
  split: { label: 'Split among custodians', detail: 'No single person has the key.' },
  sealed: {
    label: 'One sealed copy',
    detail: 'One sheet contains the full key. Keep it in a sealed envelope in a safe.',
  },
  threshold: 'Sheets required (threshold)',
  total: 'Total sheets',
  noSpare: 'All sheets are required. If one is lost, the key is lost.',
  needProgram: 'Install ssss, or select one sealed copy',
  submit: 'Assign custodians',
};

export const PEOPLE = {
  title: (total: number) => (total === 1 ? 'Assign the sealed copy' : 'Assign custodians'),
  lead: 'Each sheet lists all custodians so they can contact each other.',
  sheet: (number: number) => `Sheet ${number}`,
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

export const NEW_KEY = {
  title: (kind: NewKeyKind) => (kind === 'age' ? 'New age identity' : 'New passphrase'),
  lead: 'The key is shown only once. After that, it can only be recovered from the sheets.',
  publicKey: 'Public key',
  unproven: 'The key is not verified until it has decrypted a backup.',
  submit: 'Confirm backup job updated',
};

export const LINES = {
  lead: 'Type each line with its checksum, or provide an image of the sheet. Only the result is recorded.',
  asPrinted: 'As printed on the sheet',
  check: 'Check',
  line: (label: string) => `Line ${label}`,
  checkOf: (label: string) => `Checksum of line ${label}`,
  right: 'Valid',
  typo: 'Typo',
  empty: 'Not entered',
  doesNotFit: (label: string) => `Line ${label} does not match its checksum.`,
  othersKept: 'Valid lines are kept.',
  submit: (label: string | null, isTypo: boolean) =>
    label === null ? 'Verify sheet' : `Check line ${label}${isTypo ? ' again' : ''}`,
  scan: 'Select photo or scan…',
  omitWrapped:
    'The lines that start with W are identical on every sheet. To reconstruct the key, enter them from one sheet only.',
};

export const READ = {
  title: (name: string, isScan: boolean, typo: string | null) =>
    typo === null
      ? `${name}: ${isScan ? 'scan' : 'type'} your share sheet`
      : `${name}: retype line ${typo} of your share sheet`,
  lead: 'Each printed sheet is read back once to catch misprints now rather than during an incident.',
  leadAgain: (needed: number) =>
    `Decrypting a backup requires ${pluralize(needed, 'more share sheet', 'more share sheets')}. Blackstart does not store their contents between sessions.`,
  nobodyTitle: 'Read back the remaining sheets later',
  nobodyLead: 'Until then, they are not verified and Keys shows the escrow setup as incomplete.',
  nobody: 'No custodian',
  way: 'Input method',
  typeIt: 'Type',
  scanIt: 'Scan QR code',
  scanHint:
    'Photograph the share sheet from directly above, or scan it. If it has several pages, select all the images. The images contain the key share, so delete them afterwards.',
  matches: 'Matches',
  failed: 'Does not match',
  now: (isScan: boolean) => (isScan ? 'Scanning' : 'Typing'),
  next: 'Not read yet',
  absent: 'Absent',
  readAt: (time: string) => `read back ${time}`,
  readNow: (wasRead: boolean) => (wasRead ? 'Read again' : 'Read now'),
  readNowOf: (name: string, wasRead: boolean) => `${wasRead ? 'Read again' : 'Read now'}: sheet for ${name}`,
  hardToRead: 'Reprint illegible sheet…',
  notHere: (name: string) => `Mark ${name} as absent`,
  againTitle: (number: number) => `Reprint sheet ${number}`,
  destroyBad: 'Destroy the misprinted share sheet. It contains the same key share as the reprint.',
  gone: 'Blackstart does not keep a copy of the sheets and cannot reprint this one. Re-split the key to give every custodian a new sheet.',
  splitAgain: 'Re-split the key',
  wrongHint: 'Check that the sheet belongs to this custodian and this key, then try again.',
};

export const PROVE = {
  title: 'Decrypt the latest backup with the share sheets',
  lead: 'Blackstart reconstructs the key using only the sheets that were read back.',
  submit: (isAgain: boolean) => (isAgain ? 'Try again' : 'Decrypt backup'),
  busy: 'Decrypting the backup…',
  needBackups: 'Enter the backup location',
  unproven: 'The key is not verified yet. If it is new, finish this step after the backup job has used it.',
  doneTitle: 'Escrow setup complete',
  doneLead: 'Hand out the share sheets and delete all files and photos of them.',
  by: 'unnamed user',
};
