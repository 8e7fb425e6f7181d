/** UI strings for the escrow setup wizard. */
import type { NewKeyKind } from '../../../../../electron/contract/escrow-sheets.ts';
import { joinWithAnd, pluralize } from '../../../../../electron/contract/wording.ts';

export const MAKE = {
  title: 'Share a key among people (escrow)',
  loading: 'Loading the escrow register.',
  keys: 'Keys',
  steps: 'Steps',
  cancel: 'Cancel',
  later: 'Finish later',
  back: 'Back',
  done: 'Done',
  stepState: { done: 'Done: ', now: 'Now: ', open: 'To do: ' },
};

export const WAY = {
  key: 'Choose the key',
  keyDetail: (title: string | null) =>
    title === null ? 'Take the one that you have, or make a new one.' : `The key to ${title}`,
  count: (threshold: number, total: number) =>
    total === 1 ? 'One sealed copy' : `Any ${threshold} of ${total} people`,
  countDetail: (threshold: number, total: number) =>
    total === 1
      ? 'Anybody who reads it has the key. If it is lost, so is the key.'
      : `${threshold} can rebuild the key. ${threshold === 2 ? 'One alone learns' : `${threshold - 1} alone learn`} nothing about it.`,
  people: 'Name the people',
  peopleDetail: (names: readonly string[]) => (names.length === 0 ? 'Each gets one sheet.' : joinWithAnd(names)),
  print: 'Print the sheets',
  sample: 'See a sample',
  printDetail: (total: number, at: string | null) =>
    at === null
      ? 'They also work without Blackstart.'
      : `${pluralize(total, 'sheet', 'sheets')}, printed ${at}. Blackstart keeps no file of them.`,
  read: 'Read each sheet back',
  readDetail: (left: number | null) =>
    left === 0
      ? 'All were read from paper.'
      : `Type it or scan it.${left === null ? '' : ` ${left} ${left === 1 ? 'is' : 'are'} left.`}`,
  prove: 'Prove it on a backup',
  proveDetail: 'The key is rebuilt from the sheets and must open last night’s copy.',
};

export const CHOOSE_KEY = {
  title: {
    new: 'Which key do you want to share?',
    rotate: 'Which key replaces the old one?',
    reshare: 'Split the key again',
  },
  lead: 'Blackstart holds the key in memory until the sheets are printed. It stores only public hashes.',
  backups: {
    label: 'Where the backups are',
    hint: 'A folder, a repository or an address. Each sheet names it, with the commands that restore it.',
  },
  knownBackups: 'Leave it empty to keep the backups that this key has.',
  id: { label: 'Short id of the key', hint: 'Letters, digits and hyphens, such as workshop.' },
  name: { label: 'What the sheets call the backups', hint: 'Such as “Workshop’s backups”.' },
  source: 'The key',
  sources: {
    typed: 'Type the passphrase',
    file: 'Take it from a file',
    shares: 'Rebuild it from the old sheets',
    passphrase: 'Make a new passphrase',
    age: 'Make a new age identity',
  },
  passphrase: 'Passphrase',
  repeat: 'Passphrase once more',
  differs: ['The two passphrases are not the same.', 'Type the same passphrase twice.'] as const,
  chooseFile: 'Choose the key file…',
  isUnused: 'No backup was made with this key yet',
  shownOnce: 'It is shown once, after printing, so that the backup job can get it.',
  needId: 'Give the key an id',
  needKey: 'Give the key',
  needShares: (count: number) => `Add ${pluralize(count, 'more sheet', 'more sheets')}`,
  submit: 'Use this key',
  busy: 'Checking the key…',
};

export const OLD_SHEETS = {
  added: (labels: readonly string[], threshold: number) =>
    `${labels.length} of ${threshold} added${labels.length === 0 ? '' : `: ${labels.join(', ')}`}`,
  choose: 'Add photos or files…',
  type: 'Type a sheet…',
  clear: 'Remove all',
  title: 'Type an old sheet',
  which: 'Which sheet',
  share: 'The share',
  needShare: 'Type the share',
  add: 'Add this sheet',
  label: (number: string) => `sheet ${number}`,
};

export const COUNT = {
  title: 'How many people must come together?',
  lead: 'Choose more sheets than are needed, so that one can be lost or away.',
  legend: 'How the key is kept',
  split: { label: 'Split among people', detail: 'Nobody has the key alone.' },
  sealed: {
    label: 'One sealed copy',
    detail: 'One sheet holds the whole key. Keep it in a sealed envelope in a safe.',
  },
  threshold: 'Sheets needed to rebuild the key',
  total: 'Sheets in all',
  noSpare: 'Every sheet is needed. If one is lost, so is the key.',
  needProgram: 'Install ssss, or choose one sealed copy',
  submit: 'Name the people',
};

export const PEOPLE = {
  title: (total: number) => (total === 1 ? 'Who keeps the sealed copy?' : 'Who gets a sheet?'),
  lead: 'Each sheet names its owner and the others, so that they can find each other.',
  sheet: (number: number) => `Sheet ${number}`,
  organisation: { label: 'Organisation (optional)', hint: 'It stands at the top of each sheet.' },
  needNames: 'Name a person for each sheet',
  needYou: 'Type your name',
  submit: 'Make the sheets',
};

export const PRINT = {
  title: (total: number) => (total === 1 ? 'Print the sheet' : `Print the ${total} sheets`),
  lead: 'Nothing is enrolled until you have the paper in your hands.',
  legend: 'Where the sheets go',
  printer: (name: string) => `The printer ${name}`,
  pdf: 'A PDF file, which you print yourself',
  noPrinter: 'This laptop knows no printer.',
  wrapped:
    'ssss cannot give this key back as it is, so age wrapped it. Each sheet also has the wrapped key, in lines that begin with W.',
  submit: (isPdf: boolean) => (isPdf ? 'Save the PDF…' : 'Print'),
  again: (isPdf: boolean) => (isPdf ? 'Save it again…' : 'Print again'),
  sent: 'The printer has taken the sheets.',
  saved: 'Print this file, then delete it:',
  enrol: 'I have the paper',
  enrolling: 'Enrolling the sheets…',
  sampleTitle: 'A sample sheet',
  close: 'Close',
};

export const NEW_KEY = {
  title: (kind: NewKeyKind) => (kind === 'age' ? 'This is the new age identity' : 'This is the new passphrase'),
  lead: 'It is shown only now. Afterwards only the sheets give it back.',
  publicKey: 'Public key',
  unproven: 'The key stays unproven until it has opened a backup.',
  submit: 'The backup job has it',
};

export const LINES = {
  lead: 'Type each line with its check group, or give a picture of the sheet. Only the result is recorded.',
  asPrinted: 'As printed on the sheet',
  check: 'Check',
  line: (label: string) => `Line ${label}`,
  checkOf: (label: string) => `Check group of line ${label}`,
  right: 'Right',
  typo: 'Has a typo',
  empty: 'Not typed yet',
  doesNotFit: (label: string) => `Line ${label} does not fit its check group.`,
  othersKept: 'The lines that are right are kept.',
  submit: (label: string | null, isTypo: boolean) =>
    label === null ? 'Check the sheet' : `Check line ${label}${isTypo ? ' again' : ''}`,
  scan: 'Choose a photo or a scan…',
  omitWrapped: 'The lines with W are the same on every sheet. To rebuild the key, they are needed from one sheet only.',
};

export const READ = {
  title: (name: string, isScan: boolean, typo: string | null) =>
    typo === null
      ? `${name}, please ${isScan ? 'scan' : 'type'} your sheet`
      : `${name}, please type line ${typo} of your sheet again`,
  lead: 'Each sheet is read back once from paper, so a bad print shows today and not in an outage.',
  leadAgain: (needed: number) =>
    `To open a backup, the key needs ${pluralize(needed, 'more sheet', 'more sheets')}. Blackstart keeps none between sittings.`,
  nobodyTitle: 'The other sheets can be read back later',
  nobodyLead: 'Until then they are not verified, and Keys shows the escrow as not finished.',
  nobody: 'No custodian named',
  way: 'How to read the sheet',
  typeIt: 'Type it',
  scanIt: 'Scan the code',
  scanHint:
    'Take a photo of the paper from straight above, or scan it. If the sheet has several pages, choose all their pictures. Delete them afterwards: they hold the share.',
  matches: 'Matches',
  failed: 'Does not match',
  now: (isScan: boolean) => (isScan ? 'Scanning now' : 'Typing now'),
  next: 'Not read yet',
  absent: 'Not here',
  readAt: (time: string) => `read back ${time}`,
  readNow: (wasRead: boolean) => (wasRead ? 'Read again' : 'Read now'),
  readNowOf: (name: string, wasRead: boolean) => `${wasRead ? 'Read again' : 'Read now'}: the sheet of ${name}`,
  hardToRead: 'The print is hard to read…',
  notHere: (name: string) => `${name} is not here`,
  againTitle: (number: number) => `Print sheet ${number} again`,
  destroyBad: 'Destroy the bad print: it holds the same share.',
  gone: 'Blackstart keeps no copy of the sheets, so it cannot print this one again. Split the key again: everybody gets a new sheet.',
  splitAgain: 'Split the key again',
  wrongHint: 'Check that it is this person’s sheet of this key, and read it again.',
};

export const PROVE = {
  title: 'Open last night’s backup with the sheets',
  lead: 'Blackstart rebuilds the key from the sheets that were read back, and from nothing else.',
  submit: (isAgain: boolean) => (isAgain ? 'Try again' : 'Open the backup'),
  busy: 'Opening the backup…',
  needBackups: 'Say where the backups are',
  unproven: 'The key stays unproven. If it is new, finish later, when the backup job has used it.',
  doneTitle: 'The escrow is finished',
  doneLead: 'Hand out the sheets, and delete every file and photo of them.',
  by: 'the person at the window',
};
