/** UI strings for the dialogs on the Keys screen. */
import { type CeremonyGoal, ONLINE_BECAUSE } from '../../../../../electron/contract/key-register.ts';
import { pluralize } from '../../../../../electron/contract/wording.ts';

export const DATE_PLACEHOLDER = 'YYYY-MM-DD';

export const ENROL_KEY = {
  introduction: (hasShares: boolean) =>
    `${hasShares ? 'Blackstart reads the shares once, cross-checks them and wipes them from memory.' : 'Blackstart reads the key once in a separate process and wipes it from memory.'} It stores only fingerprints, which are used to verify the shares and key later.`,
  id: { label: 'Key ID (as used in runbooks)', placeholder: 'e.g. ampora-master' },
  displayName: { label: 'Display name (optional)', placeholder: 'e.g. Ampora master key' },
  purpose: { label: 'Purpose (optional)', placeholder: 'e.g. encrypts customer data' },
  whatCustodiansHold: 'Key or share format',
  sharesNeeded: 'Shares required',
  sharesInTotal: 'Total shares',
  witnesses: {
    label: 'Witnesses required per ceremony',
    hint: 'With at least 1, no one is left alone with a share.',
  },
  passphrase: 'Passphrase (if any)',
  isRandom: 'The key has at least 128 random bits (leave unchecked if unsure)',
  diffusion: 'ssss-split was run without -D (leave checked if unsure)',
  chooseFiles: (hasShares: boolean) => (hasShares ? 'Select share files…' : 'Select key file…'),
  type: (isWhole: boolean) => (isWhole ? 'Type the key…' : 'Type a share…'),
  typedLabel: (isWhole: boolean, number: number) => (isWhole ? 'the typed key' : `entry ${number}`),
  correct: (length: number, unit: string) => `Edit ${length} ${unit}…`,
  choosePublicKey: 'Select public key…',
  publicKeyHint: 'Required for a paperkey printout. Export it with “gpg --export”. It is stored in the register.',
  cannotCheck: (count: number) =>
    `With exactly ${count} shares, no cross-check is possible and a typo would go undetected. They remain not verified until they are checked with one more share or decrypt a backup.`,
  backups: { label: 'Backup to test now (optional)', placeholder: 'e.g. /media/kit/erp.sql.age, or a folder' },
  enrolled: 'Key enrolled',
  close: 'Close',
  custodianOf: (file: string) => `Custodian of ${file} (optional)`,
  filesHint: 'One share per file, as text or an image of its QR code.',
  contentStaysHidden: 'The content is not displayed.',
  needId: 'Enter the key ID.',
  needFiles: (isWhole: boolean) =>
    isWhole ? 'Type the key or select its file.' : 'Type the shares or select their files.',
  onlyOneFile: 'Select only one file for an unsplit key.',
  needThreshold: 'Enter the number of shares required.',
  thresholdTooHigh: 'Shares required cannot exceed total shares.',
  tooFewFiles: (threshold: number, count: number) => `Enter at least ${threshold} shares. You entered ${count}.`,
  submit: (count: number) => (count > 1 ? `Enroll ${pluralize(count, 'share', 'shares')}` : 'Enroll key'),
  busy: 'Enrolling',
};
export const ENROL_TITLES = {
  new: 'Enroll a key',
  rotate: 'Enroll a rotated key',
  reshare: 'Enroll new shares after a re-split',
  correct: 'Correct enrollment: re-enter the key or shares',
};

/** Strings for typing a share or key during enrollment. */
export const TYPE_ENTRY = {
  title: (entry: string | null, isAgain: boolean) =>
    isAgain ? 'Confirm the key' : entry === null ? 'Type the key' : `Type a share: ${entry}`,
  whyTwice: 'This key format has no checksum to catch typos. Type it again from the printout.',
  typeAgain: 'Confirm key',
  keep: (what: string) => `Use this ${what}`,
  differs: 'The entries do not match.',
  close: 'close',
  discard: 'clear input',
  backToFirst: 'back to first entry',
};

export const CUSTODY = {
  title: (slot: string) => `${slot}: custodian and location`,
  custodian: 'Custodian',
  role: 'Role (optional)',
  deputy: 'Deputy (optional)',
  acknowledged: { label: 'Acceptance date (optional)', hint: 'The date the custodian accepted the role in writing.' },
  dateFormat: 'Use the format YYYY-MM-DD, for example 2026-04-25.',
  place: 'Storage location (optional)',
  bagNumber: 'Bag number (optional)',
  sealNumber: 'Seal number (optional)',
  custodianChanges: (custodian: string) =>
    `After a change of custodian, verify the key and its backups again within 30 days. ${custodian} may still know the share.`,
  enterCustodian: 'Enter the custodian.',
  dateIsInvalid: 'The date is invalid.',
  saveCustodian: 'Save custodian',
};

export const AWAY = {
  title: (away: boolean, name: string) => (away ? `${name} is away` : `${name} is back`),
  whileAway: 'Their shares remain valid but do not count as available until the custodian is back.',
  whenBack: 'Their shares count as available again.',
  lastDay: 'Last day of absence (leave empty if unknown)',
  dateFormat: 'Use the format YYYY-MM-DD, for example 2026-04-25.',
  dateIsInvalid: 'The date is invalid.',
  submit: (away: boolean) => (away ? 'Mark as away' : 'Mark as back'),
};

export const REVOKE = {
  title: (name: string) => `Revoke ${name}`,
  consequence: (name: string) =>
    `Shares held by ${name} will no longer count as available. ${name} may still know them, so re-split the key and record the destruction of the old shares.`,
  reason: 'Reason',
};

export const LOST = {
  title: (slot: string) => `Mark ${slot} as lost`,
  label: 'Mark as lost',
  consequence:
    'It will no longer count as available, unless it is found and verified again. Someone else may have it, so Blackstart will advise a re-split, or a rotation if a quorum is missing.',
};

export const BACKUP_SET = {
  addTitle: 'Add a backup',
  changeTitle: (title: string) => `Edit ${title}`,
  whichBackups: 'Backup source',
  ownPlace: 'Custom location',
  place: { label: 'Backup location', placeholder: 'Folder, file, pattern, repository, s3://… or sftp://…' },
  endpoint: { label: 'Endpoint (if not AWS)', placeholder: 'e.g. https://s3.example.org' },
  credentials: { label: 'Credentials (optional)', placeholder: 'File, profile or keychain:…' },
  looking: 'Searching for backups…',
  found: (count: number) => (count === 0 ? 'No backups found' : 'Backups found'),
  otherEncryption: 'Encryption that Blackstart does not detect',
  fileAdvice: { hint: 'Select a file that contains the `answer:` mapping.' },
  tooLarge: (file: string) => `${file} is larger than 64 KiB.`,
  looksSecret: (file: string, looksLike: string) => `${file} looks like ${looksLike}, so it was not loaded.`,
  knownAnswer: {
    label: 'Encryption definition (YAML)',
    hint: 'Use the canary format from the runbook guide. Do not enter secrets.',
  },
  loadFromFile: 'Load from file…',
  sample: (which: string) => `${which} backup (optional)`,
  displayName: { label: 'Display name (optional)', placeholder: 'e.g. Daily dumps' },
  needPlace: 'Enter the backup location.',
  saveBackupSet: 'Save backup',
};

export const REMOVE_SET = {
  title: (title: string) => `Remove ${title}`,
  consequence:
    'Verifications will no longer test these backups. They and their warnings are removed from this screen. Existing verification records are kept.',
  label: 'Remove backup',
};

export const START_CEREMONY = {
  title: (title: string, version: number) => `Key ceremony: ${title} v${version}`,
  checkingNetwork: 'Checking that this laptop is offline. No traffic is sent.',
  network: (isOffline: boolean) => (isOffline ? 'This laptop is offline.' : 'This laptop is online.'),
  unplug: 'Unplug the network cable and turn off Wi-Fi.',
  details: 'Details',
  howChecked: 'Network check',
  networkDetails: (words: string, how: string) => `${words} Checked: ${how}.`,
  checkAgain: 'Check again',
  witnesses: (needed: number) => `Signing witnesses (at least ${needed})`,
  tooFewWitnesses: (what: string) =>
    `Not enough eligible witnesses. A witness cannot be the operator or hold ${what}. Add more people under Settings.`,
  onlineDeviation: (why: string) => `${ONLINE_BECAUSE}${why}`,
  test: 'Test',
  purpose: 'Purpose',
  whoRunsIt: 'Operator',
  nobody: (isRequired: boolean) => (isRequired ? 'Select' : 'Nobody (the operator does not sign)'),
  noPeople: 'No people have been added yet, so nobody can sign the verification record.',
  held: (isWholeKey: boolean) => (isWholeKey ? 'the key' : 'a share'),
  whyOnline: 'Reason for continuing online (recorded)',
  needPlan: 'Blackstart is looking for the backups of this key.',
  needNetwork: 'Blackstart is checking the network.',
  needOperator: 'Select an operator.',
  needWitnesses: (count: number) =>
    `This key requires dual control. Select ${pluralize(count, 'more witness', 'more witnesses')}.`,
  needReason: 'Enter a reason for continuing online.',
  submit: 'Start ceremony',
};

export const GOAL_LABELS: Readonly<Record<CeremonyGoal, string>> = {
  L4: 'Decrypt with the key',
  L3: 'Verify the key',
  L1: 'Verify each share',
};

export const RETIRE = {
  title: (version: number) => `Retire version ${version}`,
  consequence:
    'Blackstart will stop verifying this version. If its shares are lost, backups and kits that only this version decrypts become unrecoverable. Check which it decrypts first.',
  isCurrent: 'This is the current version, which new backups or kits use.',
  confirm: (version: number) => `Type “v${version}” to confirm`,
  needVersion: (version: number) => `Type “v${version}” to confirm.`,
};

export const DESTROYED = {
  title: (version: number) => `Record destroyed shares of version ${version}`,
  introduction: 'Old shares can still reconstruct the key. Select the shares whose destruction was witnessed.',
  share: (x: number, holder?: { custodian: string; has_left: boolean }) =>
    holder === undefined ? `share ${x}` : `share ${x} (${holder.custodian}${holder.has_left ? ', who has left' : ''})`,
  method: { label: 'Destruction method', placeholder: 'e.g. shredded and burned' },
  witness: 'Witness',
  chooseDestroyedShares: 'Select the destroyed shares.',
  needMethod: 'Enter the destruction method.',
  submit: (count: number) => `Record ${pluralize(count, 'destroyed share', 'destroyed shares')}`,
};

/** Strings for the print preview. */
export const SHEET = {
  close: 'Close',
  saveVerificationRecord: 'Save verification record',
  verificationRecord: 'Verification record',
  saveAs: 'Save in another format…',
  cards: (isAll: boolean) => (isAll ? 'Custodian cards' : 'Custodian card'),
  preparing: 'Preparing the document…',
  submit: 'Save as PDF',
};
export const FILE_KINDS = [
  { name: 'JSON', extensions: ['json'] },
  { name: 'HTML', extensions: ['html'] },
  { name: 'Markdown', extensions: ['md'] },
  { name: 'CSV', extensions: ['csv'] },
];
