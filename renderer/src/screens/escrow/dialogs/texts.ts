/** UI strings for the dialogs on the Keys screen. */
import { type CeremonyView, ONLINE_BECAUSE } from '../../../../../electron/contract/escrow-register.ts';
import { pluralize } from '../../../../../electron/contract/wording.ts';

export const DATE_PLACEHOLDER = 'YYYY-MM-DD';

export const ENROL_KEY = {
  introduction: (hasShares: boolean) =>
    `${hasShares ? 'Blackstart reads the shares once, compares them, and clears them from memory.' : 'Blackstart reads the key once, in a separate process, and clears it from memory.'} It stores only public hashes that recognise the same shares and key later.`,
  id: { label: 'Key ID, as used in runbooks', placeholder: 'e.g. ampora-master' },
  displayName: { label: 'Display name (optional)', placeholder: 'e.g. Ampora master key' },
  purpose: { label: 'Purpose (optional)', placeholder: 'e.g. encrypts customer data' },
  whatCustodiansHold: 'What the custodians hold',
  sharesNeeded: 'Shares needed',
  sharesInTotal: 'Shares in total',
  witnesses: {
    label: 'Witnesses needed in a ceremony',
    hint: 'With at least 1, nobody is alone with a share.',
  },
  passphrase: 'Passphrase, if there is one',
  isRandom: 'The key is random, 128 bits or more (if you are not sure, do not tick this)',
  diffusion: 'ssss-split was run without -D (if you are not sure, leave this ticked)',
  chooseFiles: (hasShares: boolean) => (hasShares ? 'Choose share files…' : 'Choose key file…'),
  type: (isWhole: boolean) => (isWhole ? 'Type the key…' : 'Type a share…'),
  typedLabel: (isWhole: boolean, number: number) => (isWhole ? 'the typed key' : `entry ${number}`),
  correct: (length: number, unit: string) => `Correct ${length} ${unit}…`,
  choosePublicKey: 'Choose public key…',
  publicKeyHint: 'A paperkey printout needs it, from “gpg --export”. The register keeps it.',
  cannotCheck: (count: number) =>
    `Exactly ${count} shares cannot be checked against each other, so a typo would not show. They count as not verified until one more share agrees or they open a backup.`,
  backups: { label: 'Backup to try them on now (optional)', placeholder: 'e.g. /media/kit/erp.sql.age, or a folder' },
  enrolled: 'The key is enrolled',
  close: 'Close',
  custodianOf: (file: string) => `Who holds ${file}? (optional)`,
  filesHint: 'One share per file: text, or a picture of its QR code.',
  contentStaysHidden: 'The content stays hidden.',
  needId: 'Enter the ID of the key.',
  needFiles: (isWhole: boolean) =>
    isWhole ? 'Type the key, or choose its file.' : 'Type the shares, or choose their files.',
  onlyOneFile: 'Choose only one file for a whole key.',
  needThreshold: 'Enter how many shares are needed.',
  thresholdTooHigh: 'The shares needed cannot be more than the shares in total.',
  tooFewFiles: (threshold: number, count: number) => `Enter at least ${threshold} shares. You entered ${count}.`,
  submit: (count: number) => (count > 1 ? `Enrol ${pluralize(count, 'share', 'shares')}` : 'Enrol the key'),
  busy: 'Enrolling',
};
export const ENROL_TITLES = {
  new: 'Enrol a key',
  rotate: 'Rotate the key: enrol the new one',
  reshare: 'Re-split the key: enrol the new shares',
  correct: 'Correct the enrolment: enrol the same again',
};

/** Strings for typing a share or key during enrollment. */
export const TYPE_ENTRY = {
  title: (entry: string | null, isAgain: boolean) =>
    isAgain ? 'Type the key once more' : entry === null ? 'Type the key' : `Type a share: ${entry}`,
  whyTwice: 'Nothing in a key of this kind shows a typo. Read it from the paper again.',
  typeAgain: 'Type it once more',
  keep: (what: string) => `Use this ${what}`,
  differs: 'The two entries are not the same.',
  close: 'close',
  discard: 'clear this entry',
  backToFirst: 'back to the first entry',
};

export const CUSTODY = {
  title: (slot: string) => `${slot}: custodian and place`,
  custodian: 'Custodian (the person who keeps it)',
  role: 'Role (optional)',
  deputy: 'Deputy (optional)',
  acknowledged: { label: 'Date of acceptance (optional)', hint: 'When the custodian accepted this duty in writing.' },
  dateFormat: 'Write the date like this: 2026-04-25.',
  place: 'Place where it is kept (optional)',
  bagNumber: 'Bag number (optional)',
  sealNumber: 'Seal number (optional)',
  custodianChanges: (custodian: string) =>
    `The custodian changes. Verify the key and its backups again within 30 days. ${custodian} may still know the share.`,
  enterCustodian: 'Enter the custodian.',
  dateIsInvalid: 'The date is invalid.',
  saveCustodian: 'Save custodian',
};

export const AWAY = {
  title: (away: boolean, name: string) => (away ? `${name} is away` : `${name} is back`),
  whileAway: 'These shares stay valid. They do not count as available until the custodian is back.',
  whenBack: 'These shares count as available again.',
  lastDay: 'Last day away (leave empty if unknown)',
  dateFormat: 'Write the date like this: 2026-04-25.',
  dateIsInvalid: 'The date is invalid.',
  submit: (away: boolean) => (away ? 'Mark as away' : 'Mark as back'),
};

export const REVOKE = {
  title: (name: string) => `Revoke ${name}`,
  consequence: (name: string) =>
    `Shares of ${name} no longer count as available. ${name} may still know them: re-split the key, then record how the old shares were destroyed.`,
  reason: 'Reason',
};

export const BACKUP_SET = {
  addTitle: 'Add a backup set',
  changeTitle: (title: string) => `Change ${title}`,
  whichBackups: 'Backups of',
  ownPlace: 'A place that you name',
  place: { label: 'Place of the backups', placeholder: 'A folder, file, pattern, repository, s3://… or sftp://…' },
  endpoint: { label: 'Endpoint, if it is not AWS', placeholder: 'e.g. https://s3.example.org' },
  credentials: { label: 'Credentials (optional)', placeholder: 'A file, a profile or keychain:…' },
  looking: 'Looking for backups…',
  found: (count: number) => (count === 0 ? 'No backup found now' : 'Backups found now'),
  otherEncryption: 'Blackstart does not recognise the encryption',
  fileAdvice: { hint: 'Choose the file with the `answer:` mapping.' },
  tooLarge: (file: string) => `${file} is larger than 64 KiB.`,
  looksSecret: (file: string, looksLike: string) => `${file} looks like ${looksLike}, so it was not loaded.`,
  knownAnswer: {
    label: 'How the backups are encrypted (YAML)',
    hint: 'See “Known answers” in the runbook guide. Do not enter secrets.',
  },
  loadFromFile: 'Load from a file…',
  sample: (which: string) => `${which} backup (optional)`,
  displayName: { label: 'Display name (optional)', placeholder: 'e.g. Daily dumps' },
  needPlace: 'Enter the place of the backups.',
  saveBackupSet: 'Save backup set',
};

export const REMOVE_SET = {
  title: (title: string) => `Remove ${title}`,
  consequence:
    'Verifications will no longer test these backups. The set and its warnings disappear from this screen. Earlier records are kept.',
  reason: { label: 'Reason', placeholder: 'e.g. the backups were moved to another key' },
  removeBackupSet: 'Remove backup set',
};

export const START_CEREMONY = {
  title: (title: string, version: number) => `Verify ${title}, v${version}`,
  checkingNetwork: 'Checking whether this laptop is offline. Nothing is sent.',
  network: (isOffline: boolean) => (isOffline ? 'This laptop is offline.' : 'This laptop is online.'),
  unplug: 'Unplug the network cable and turn off Wi-Fi.',
  details: 'Details',
  networkDetails: (words: string, how: string) => `${words} Checked: ${how}.`,
  checkAgain: 'Check again',
  witnesses: (needed: number) => `Witnesses, who also sign${needed > 0 ? ` (at least ${needed})` : ''}`,
  tooFewWitnesses: (what: string) =>
    `There are not enough witnesses. A witness must not run the ceremony or hold ${what}. Enrol more people under This laptop, People.`,
  onlineDeviation: (why: string) => `${ONLINE_BECAUSE}${why}`,
  whatItProves: 'In a ceremony, custodians open their sealed bags and enter what is in them. What must it prove?',
  occasion: 'Occasion',
  whoRunsIt: 'Who runs the ceremony',
  choose: (count: number) => (count === 0 ? 'Nobody is enrolled yet' : 'Choose'),
  held: (isWholeKey: boolean) => (isWholeKey ? 'the key' : 'a share'),
  whyOnline: 'Why do you continue while online? (recorded)',
  needNetwork: 'Blackstart is checking the network.',
  needOperator: 'Choose who runs the ceremony.',
  needWitnesses: (count: number) =>
    `Nobody may be alone with this key: choose ${pluralize(count, 'more witness', 'more witnesses')}.`,
  needReason: 'Enter why you continue while online.',
  submit: 'Start the ceremony',
};

export type CeremonyGoal = CeremonyView['goal'];
export const GOALS: readonly { value: CeremonyGoal; label: string; detail: string }[] = [
  {
    value: 'L1',
    label: 'Each share is unchanged',
    detail: 'Compares each share with the hash saved at enrolment. The key is not rebuilt.',
  },
  {
    value: 'L3',
    label: 'The shares rebuild the key',
    detail: 'Compares the rebuilt key with the hash saved at enrolment.',
  },
  {
    value: 'L4',
    label: 'The key opens the backups',
    detail: 'Tests the key on the oldest and the newest backup of each set.',
  },
];

export const WHOLE_GOALS: typeof GOALS = [
  {
    value: 'L3',
    label: 'This is the enrolled key',
    detail: 'Compares the key with the hash saved at enrolment.',
  },
  ...GOALS.filter(({ value }) => value === 'L4'),
];

export const RETIRE = {
  title: (version: number) => `Retire version ${version}`,
  consequence:
    'Blackstart will stop checking this version. If its shares are lost, the backups that only this version opens are lost too. Check first which backups it opens.',
  reason: 'Why is it no longer needed?',
  confirm: (version: number) => `Type “v${version}” to confirm`,
  needVersion: (version: number) => `Type “v${version}” to confirm.`,
};

export const DESTROYED = {
  title: (version: number) => `Which shares of version ${version} were destroyed?`,
  introduction: 'Old shares can still rebuild the key. Tick the shares that somebody saw being destroyed.',
  share: (x: number) => `share ${x}`,
  method: { label: 'How they were destroyed', placeholder: 'e.g. shredded and burned' },
  witness: 'Witness',
  chooseDestroyedShares: 'Choose the destroyed shares.',
  needMethod: 'Describe how they were destroyed.',
  submit: (count: number) => `Record ${pluralize(count, 'destroyed share', 'destroyed shares')}`,
};

/** Strings for the print preview. */
export const SHEET = {
  close: 'Close',
  saveVerificationRecord: 'Save the verification record',
  verificationRecord: 'Verification record',
  saveAs: 'Save in another format…',
  cards: (isAll: boolean) => (isAll ? 'Custodian cards' : 'Custodian card'),
  preparing: 'The document is being prepared.',
  submit: 'Save as PDF to print',
};
export const FILE_KINDS = [
  { name: 'JSON', extensions: ['json'] },
  { name: 'HTML', extensions: ['html'] },
  { name: 'Markdown', extensions: ['md'] },
  { name: 'CSV', extensions: ['csv'] },
];
