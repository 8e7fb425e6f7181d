/** UI strings for the Keys screen. */
import type {
  CoverageCell,
  EscrowKeyView,
  EscrowView,
  QuorumView,
  SealState,
  ShareRow,
  VerificationPurpose,
} from '../../../../electron/contract/escrow-register.ts';
import type { EscrowLevel } from '../../../../electron/contract/escrow.ts';
import type { ProofStrength } from '../../../../electron/contract/known-answer.ts';
import { DAY_MS, pluralize, toSentence } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { formatShortDay } from '../../wording.ts';

/** Strings for the screen header and its menus. */
export const ESCROW_HEAD = {
  noKey: 'Share a key among people on printed sheets, or enrol what your custodians hold already.',
  status: (key: string, why: string) => `About the selected key, ${key}: ${toSentence(why)}`,
  export: 'Export',
  publicCommitments: 'Public hashes, to check shares elsewhere…',
  custodianCards: 'Custodian cards…',
  calendar: 'Due dates for a calendar (.ics)…',
  change: 'Change',
  continueCeremony: 'Continue the ceremony',
  verifyOverdue: 'Verify what is due',
  verify: (isWholeKey: boolean) => (isWholeKey ? 'Verify the key' : 'Verify shares'),
  enrolKey: 'Enrol a key…',
  enrolAnotherKey: 'Enrol another key…',
  makeEscrow: 'Share a key among people',
  finishEscrow: 'Finish the escrow',
  splitAgain: 'Split the key again, with new sheets',
  replaceKey: 'Replace the key, with new sheets',
  rotateKey: 'Enrol a rotated key…',
  resplitKey: 'Enrol shares that were split elsewhere…',
  correctEnrolment: 'Correct the enrolment…',
  recordDestroyedShares: 'Record destroyed shares…',
  retire: (version: number) => `Retire v${version}…`,
  saveTitle: (isCalendar: boolean) => (isCalendar ? 'Save the due dates as a calendar' : 'Save the public hashes'),
};

/** Appends the names of the affected keys, because the line below the headline may refer to a different key. */
export function escrowHeadline({ headline, state, keys }: EscrowView): string {
  if (state !== 'bad' && state !== 'warning') return headline;
  const titles = keys.filter((key) => key.state === state).map(({ title }) => title);
  return `${headline}: ${titles.slice(0, 2).join(', ')}${titles.length > 2 ? ` and ${titles.length - 2} more` : ''}`;
}

export const ESCROW = {
  title: 'Keys',
  loading: 'Loading the escrow register.',
  introduction:
    'Blackstart never stores your keys. It stores only public hashes that recognise a share or a key. A share is one part of a key, and a custodian is the person who keeps it. Enrol what your custodians hold once. Then you can verify it at any time, offline.',
  enrolKey: 'Enrol a key',
  addBackupSet: 'Add a backup set',
  ceremonyOpen: 'A ceremony is in progress.',
  ceremonyKey: (key: string, version: number, next: string) => `It verifies ${key}, v${version}. ${next}`,
  formats:
    'Supported shares: Vault, OpenBao, ssss, gfsplit, SLIP-39 and Horcrux. Supported whole keys: age, OpenPGP and paperkey, Borg, PKCS#12, PEM, JWK, raw bytes and passphrases.',
  problems: 'Problems',
  keys: 'Keys',
};

/** Strings for the matrix of key versions and backup sets. */
export const COVERAGE = {
  title: 'Which key opens which backup',
  period: (until: string | null, since: string, now: number) =>
    until === null ? `since ${since}` : `until ${formatShortDay(until, now)}`,
  showCustodians: 'Show its custodians',
  version: (isRetired: boolean, period: string) => `${isRetired ? 'retired, ' : ''}${period}`,
  rotation: (isUnknown: boolean) => (isUnknown ? 'Unknown key' : 'Rotated'),
  enrolNewKey: 'Enrol the new key…',
  addBackupSet: 'Add a backup set…',
  changeSet: (title: string) => `Change ${title}…`,
  removeSet: (title: string) => `Remove ${title}…`,
  newestBackup: 'newest backup',
  asOf: (time: string) => `as of ${time} UTC`,
  backupSets: 'Backup sets',
  keyVersion: 'Key version',
  backups: 'Backups',
  noSet: 'no backup set yet',
  notTestable: 'This key cannot be tested on this laptop.',
  addSetHint:
    'Add the backups that this key encrypts. A verification can then test the key on the oldest and the newest one.',
  notTested: 'Not tested',
};

/** The two values are equal if the set is defined by a single pattern. */
export const spanOf = (oldest: string, newest: string): string =>
  oldest === newest ? oldest : `${oldest} to ${newest}`;

export const CUSTODIANS = {
  title: (version: number) => `Custodians of v${version}`,
  explanation: 'A custodian is a person who keeps a key, or one part of it: a share.',
  randomNumbers: 'The program that split the key gave the shares random numbers.',
  notRecorded: 'not recorded',
  file: (name: string) => `enrolled from the file “${name}”`,
  sealedAgain: (bag: string) => `${bag}, sealed again`,
  bag: (bag: string | null, seal: SealState | undefined) =>
    `${bag === null ? 'no bag' : bag}, ${seal === undefined ? 'seal not inspected yet' : SEAL_WORD[seal]}`,
  none: 'none',
  printCustodianCard: 'Print custodian card…',
  assignCustodian: 'Assign a custodian…',
  changeCustodian: 'Change custodian or place…',
  markBack: 'Mark custodian as back…',
  markAway: 'Mark custodian as away…',
  revokeCustodian: 'Revoke custodian…',
  label: (version: number) => `Custodians of version ${version}`,
  checkWordsHint: (words: string) => `These words identify the key, and do not reveal it: ${words}`,
  checkWords: (words: string) => `key’s public fingerprint: ${words}`,
  columns: [
    { numeric: 'Share' },
    'Custodian',
    'Place',
    'Bag, seal',
    'Last verified',
    { numeric: 'Next due' },
    { hidden: 'Actions' },
  ],
  notAssigned: 'not assigned',
  away: 'away',
};

export const SEAL_WORD = {
  whole: 'intact',
  broken: 'broken',
  missing: 'missing',
  'not-looked': 'not checked',
} as const;

/** Strings for KMS-wrapped keys. */
export const KEY_SERVICE = {
  title: (version: number) => `v${version} is kept by a key service`,
  label: (version: number) => `Version ${version}, kept by a key service`,
  notTestable: 'This key cannot be entered or tested here.',
  testOnline: (detail: string) =>
    `${detail}. Test it online, with the key service. This warning stays: a recovery needs that service.`,
  wrappingKey: 'Encrypted with',
  keyVersion: 'Version in the service',
  encryptedKey: 'Encrypted key',
  lastDecrypted: 'Last decrypted',
  decryptedOn: (at: string | null, now: number) =>
    at === null ? 'no date recorded' : `${formatShortDay(at, now)}, online`,
};

/** Strings for upcoming and past verifications. */
export const HISTORY = {
  whatIsDue: 'What is due',
  overdue: (count: number) => `${count} overdue`,
  nothingIsDue: 'Nothing is due.',
  moreLater: (count: number) => `and ${count} more, later`,
  notSigned: 'not signed',
  signer: (name: string, isValid: boolean) => `${name}${isValid ? '' : ' (invalid signature)'}`,
  verifications: 'Verifications',
  count: (count: number) => (count === 0 ? 'none yet' : `${count} on record`),
  columns: ['When', 'Result', 'Signed', { hidden: 'Actions' }],
  passed: { word: 'Passed', shape: 'sensed', tone: 'green' } as const,
  failed: { word: 'Not all passed', shape: 'failed', tone: 'red' } as const,
  openRecord: (at: string) => `Open the record of ${at}`,
  open: 'Open',
};

/** Strings for the warning shown when a share is entered in an ordinary field. */
export const REFUSED_SHARE = {
  title: 'Do not enter a share or a key here',
  backToField: 'Back to the field',
  cleared: (looksLike: string) =>
    `What you entered looks like ${looksLike}. The field was cleared. Nothing was stored or sent.`,
  advice:
    'A ceremony asks for the share at its step “Enter the share”, after “Check the seal”. If you copied the share, copy something else now: other programs can read the clipboard.',
  horcruxShare: 'a Horcrux share',
  privateKey: 'a private key',
  ssssShare: 'a share made by the program “ssss-split”',
  shareInHex: 'a share in hex',
  shareInBase64: 'a share in base64',
  shareInWords: 'a share in words',
  shareInGroups: 'a share in groups',
};

export const PURPOSE_LABELS: Readonly<Record<VerificationPurpose, string>> = {
  routine: 'Routine verification',
  drill: 'Drill',
  incident: 'Incident',
  transfer: 'Transfer of custody',
};

/** The caveat to show for each strength of result. */
export const WEAKNESS: Readonly<Record<ProofStrength, string | null>> = {
  authenticated: null,
  structural: 'only its structure was checked',
  none: 'this alone proves nothing',
};

export const KEY_LABELS: Readonly<Record<EscrowKeyView['state'], StatusLabel>> = {
  good: { word: 'Proven', shape: 'sensed', tone: 'green' },
  warning: { word: 'Needs attention', shape: 'needs', tone: 'amber' },
  bad: { word: 'Do not rely on it', shape: 'failed', tone: 'red' },
};

const REACHED: Readonly<Record<EscrowLevel, string>> = {
  L0: 'Bag checked',
  L1: 'Shares unchanged',
  L2: 'Shares agree',
  L3: 'Key verified',
  L4: 'The key opens it',
  L5: 'Used in a recovery',
};

/** The label states exactly what was verified, so a check mark does not imply more than that. */
export function coverageLabel({
  level,
  state,
  samples,
}: Pick<CoverageCell, 'level' | 'state' | 'samples'>): StatusLabel {
  switch (state) {
    case 'good':
      return { word: level === null ? 'Proven' : REACHED[level], shape: 'sensed', tone: 'green' };
    case 'warning':
      return { word: level === null ? 'Not proven' : 'Partly proven', shape: 'needs', tone: 'amber' };
    case 'bad':
      return samples.every(({ opens }) => opens !== false)
        ? { word: 'Test is overdue', shape: 'stale', tone: 'red' }
        : { word: 'Does not open', shape: 'failed', tone: 'red' };
    case 'none':
      return {
        word: level === null ? 'Not tested' : `${REACHED[level]}, no backup tested`,
        shape: 'pending',
        tone: 'grey',
      };
  }
}

/** Returns text such as `decrypts oldest and latest, 14 Aug`, plus a caveat if the result is weak. */
export function describeCoverage(
  { words, at, strength }: Pick<CoverageCell, 'words' | 'at' | 'strength'>,
  now: number,
): string {
  const weakness = strength === null ? null : WEAKNESS[strength];
  return [words, at === null ? null : formatShortDay(at, now), weakness].filter((part) => part !== null).join(', ');
}

export function shareStatusLabel(
  { state, last, next_due }: Pick<ShareRow, 'state' | 'last' | 'next_due'>,
  now: number,
): StatusLabel {
  const found = last?.level === 'L0' ? REACHED.L0 : 'Unchanged';
  const when = last === null ? '' : `, ${formatShortDay(last.at, now)}`;
  switch (state) {
    case 'verified':
      return { word: `${found}${when}`, shape: 'sensed', tone: 'green' };
    case 'away':
      return { word: `${found}${when}; custodian away`, shape: 'out', tone: 'amber' };
    case 'overdue':
      return { word: `${found}${when}`, shape: 'stale', tone: 'amber' };
    case 'failed':
      return { word: `Did not match${when}`, shape: 'failed', tone: 'red' };
    case 'never':
      return next_due !== null && Date.parse(next_due) < now
        ? { word: 'Never verified', shape: 'stale', tone: 'amber' }
        : { word: 'Not verified yet', shape: 'unknown', tone: 'amber' };
    case 'revoked':
      return { word: 'Custodian left', shape: 'failed', tone: 'red' };
    case 'uncommitted':
      return { word: 'Nothing to compare with', shape: 'unknown', tone: 'amber' };
  }
}

/** Summarises the currently available shares in a line that can be read at a glance. */
export function describeQuorum({ threshold, total, verified, reachable, unchecked }: QuorumView): string {
  if (unchecked !== undefined) return `No share is verified yet: exactly ${threshold} were enrolled`;
  if (total === 1)
    return verified.length === 1
      ? 'The key is not split into shares.'
      : 'The key is not split into shares. It is not verified.';
  const have = `${reachable.length} of ${total} shares are available and verified, ${threshold} are needed`;
  const spare = reachable.length - threshold;
  if (spare < 0) return `${have}: ${pluralize(-spare, 'share is', 'shares are')} missing for a recovery`;
  if (spare === 0) return `${have}: no share in reserve`;
  return `${have}: ${pluralize(spare, 'share', 'shares')} in reserve`;
}

/** Returns text such as `9 days overdue`, `due now` or `24 Dec`. */
export function formatEscrowDueDate(at: string, now: number): string {
  const days = Math.floor((now - Date.parse(at)) / DAY_MS);
  if (!isOverdue(at, now)) return formatShortDay(at, now);
  return days < 1 ? 'due now' : `${pluralize(days, 'day', 'days')} late`;
}

export function isOverdue(at: string, now: number): boolean {
  return Date.parse(at) < now;
}
