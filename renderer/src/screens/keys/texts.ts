/** UI strings for the Keys screen. */
import type {
  CoverageCell,
  RecoveryKeyView,
  KeysView,
  QuorumView,
  SealState,
  ShareRow,
  GoneShareState,
} from '../../../../electron/contract/key-register.ts';
import { KEY_ACTIONS } from '../../../../electron/contract/share-sheets.ts';
import type { KeyTestLevel } from '../../../../electron/contract/recovery-keys.ts';
import type { KeyTestStrength } from '../../../../electron/contract/known-answer.ts';
import { DAY_MS, pluralize, toSentence } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { formatShortDay } from '../../wording.ts';

/** Strings for the screen header and its menus. */
export const KEYS_HEAD = {
  noKey: 'Split a key into printed shares, or enroll shares that your custodians already hold.',
  status: (key: string, why: string) => `${key} (selected): ${toSentence(why)}`,
  selected: (key: string) => `${key} (selected)`,
  export: 'Export',
  publicCommitments: 'Fingerprints for verifying shares…',
  custodianCards: 'Custodian cards…',
  change: 'Change',
  continueCeremony: 'Resume ceremony',
  startCeremony: 'Start ceremony',
  enrolKey: 'Enroll a key…',
  enrolAnotherKey: 'Enroll another key…',
  makeEscrow: 'Create key shares',
  readBack: 'Read back sheets',
  finishEscrow: 'Finish share setup',
  splitAgain: KEY_ACTIONS.reshare,
  replaceKey: KEY_ACTIONS.rotate,
  rotateKey: 'Enroll a rotated key…',
  resplitKey: 'Enroll externally re-split shares…',
  correctEnrolment: 'Correct enrollment…',
  recordDestroyedShares: (of: { version: { version: number }; generation: { generation: number } } | null) =>
    `Record destroyed shares${of === null ? '' : ` of v${of.version.version}, split ${of.generation.generation}`}…`,
  retire: (version: number) => `Retire v${version}…`,
  saveTitle: 'Save fingerprints',
};

/** Appends the names of the affected keys, because the line below the headline may refer to a different key. */
export function keysHeadline({ headline, state, keys }: KeysView): string {
  if (state !== 'bad' && state !== 'warning') return headline;
  const titles = keys.filter((key) => key.state === state).map(({ title }) => title);
  return `${headline}: ${titles.slice(0, 2).join(', ')}${titles.length > 2 ? ` and ${titles.length - 2} more` : ''}`;
}

export const ESCROW = {
  title: 'Keys',
  loading: 'Loading the key register…',
  introduction:
    'Blackstart never stores your keys, only fingerprints for verifying a key and its shares. A share is one part of a split key, held by a custodian. Enroll the shares once, and you can verify them offline at any time.',
  enrolKey: 'Enroll a key',
  addBackupSet: 'Add a backup',
  ceremonyOpen: 'A key ceremony is in progress.',
  ceremonyKey: (key: string, version: number, next: string) => `Verifying ${key} v${version}. ${next}`,
  formats:
    'Supported share formats: Vault, OpenBao, ssss, gfsplit, SLIP-39 and Horcrux. Supported key formats: age, OpenPGP, paperkey, Borg, PKCS#12, PEM, JWK, raw bytes and passphrases.',
  problems: 'Problems',
  keys: 'Keys',
};

export const REMEDIES = { reshare: 'Re-split…', rotate: 'Rotate key…' };

/** Strings for the matrix of key versions and backups. */
export const COVERAGE = {
  title: 'Backup coverage by key version',
  period: (until: string | null, since: string, now: number) =>
    until === null ? `since ${since}` : `until ${formatShortDay(until, now)}`,
  showCustodians: 'Show custodians',
  version: (isRetired: boolean, period: string) => `${isRetired ? 'retired, ' : ''}${period}`,
  rotation: (isUnknown: boolean) => (isUnknown ? 'Unknown key' : 'Rotated'),
  addBackupSet: 'Add backup…',
  changeSet: (title: string) => `Edit ${title}…`,
  removeSet: (title: string) => `Remove ${title}…`,
  latestBackup: 'latest backup',
  asOf: (time: string) => `as of ${time} UTC`,
  backupSets: 'Edit backups',
  keyVersion: 'Key version',
  backups: 'Backups',
  noSet: 'no backups yet',
  notTestable: 'This key cannot be tested on this laptop.',
  addSetHint:
    'Add the backups encrypted with this key. Verifications can then test the key against the oldest and latest ones.',
  notTested: 'Not tested',
};

/** The two values are equal if the set is defined by a single pattern. */
export const spanOf = (oldest: string, newest: string): string =>
  oldest === newest ? oldest : `${oldest} to ${newest}`;

export const CUSTODIANS = {
  title: (version: number) => `Custodians of v${version}`,
  explanation: 'A custodian is a person who holds a key or one of its shares.',
  randomNumbers: 'The tool that split the key assigned random share numbers.',
  notRecorded: 'not recorded',
  file: (name: string) => `enrolled from file “${name}”`,
  sealedAgain: (bag: string) => `${bag}, resealed`,
  bag: (bag: string | null, seal: SealState | undefined) =>
    `${bag === null ? 'no bag' : bag}, ${seal === undefined ? 'seal not inspected yet' : SEAL_WORD[seal]}`,
  none: 'none',
  printCustodianCard: 'Print custodian card…',
  assignCustodian: 'Assign custodian…',
  addLocation: 'Add location…',
  changeCustodian: 'Edit custodian or location…',
  markBack: 'Mark custodian as back…',
  markAway: 'Mark custodian as away…',
  markLost: 'Mark as lost…',
  revokeCustodian: 'Revoke custodian…',
  label: (version: number) => `Custodians of version ${version}`,
  checkWordsHint: (words: string) => `These words identify the key without revealing it: ${words}`,
  checkWords: (words: string) => `fingerprint: ${words}`,
  columns: (hasBags: boolean) => [
    { numeric: 'Share' },
    'Custodian',
    'Location',
    ...(hasBags ? ['Bag, seal'] : []),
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
  title: (version: number) => `v${version} is held by a KMS`,
  label: (version: number) => `Version ${version}, held by a key management service (KMS)`,
  notTestable: 'This key cannot be entered or tested offline.',
  testOnline: (detail: string) =>
    `${detail}. Test it online with the KMS. This warning is permanent because recovery depends on the KMS.`,
  wrappingKey: 'Wrapping key',
  keyVersion: 'KMS key version',
  encryptedKey: 'Wrapped key',
  lastDecrypted: 'Last decrypted',
  decryptedOn: (at: string | null, now: number) =>
    at === null ? 'not recorded' : `${formatShortDay(at, now)}, online`,
};

/** Strings for upcoming and past verifications. */
export const HISTORY = {
  whatIsDue: 'Due verifications',
  overdue: (count: number) => `${count} overdue`,
  nothingIsDue: 'No verifications are due.',
  moreLater: (count: number) => `and ${count} more due later`,
  notSigned: 'not signed',
  signer: (name: string, isValid: boolean) => `${name}${isValid ? '' : ' (invalid signature)'}`,
  verifications: 'Verifications',
  count: (count: number) => (count === 0 ? 'none yet' : `${count} recorded`),
  columns: ['Date', 'Result', 'Signed by', { hidden: 'Actions' }],
  passed: { word: 'Passed', shape: 'sensed', tone: 'green' } as const,
  failed: { word: 'Failed', shape: 'failed', tone: 'red' } as const,
  inconclusive: { word: 'Not verified', shape: 'unknown', tone: 'amber' } as const,
  openRecord: (at: string) => `Open verification record from ${at}`,
  open: 'Open',
};

/** Strings for the warning shown when a share is entered in an ordinary field. */
export const REFUSED_SHARE = {
  title: 'Do not enter a share or key here',
  backToField: 'Back to field',
  cleared: (looksLike: string) =>
    `The input looks like ${looksLike}, so the field was cleared. Nothing was stored or sent.`,
  advice:
    'Enter shares only in the ceremony step “Enter the share”, which follows “Check the seal”. If you copied the share, overwrite the clipboard now, because other programs can read it.',
  horcruxShare: 'a Horcrux share',
  privateKey: 'a private key',
  ssssShare: 'an ssss share',
  shareInHex: 'a hex-encoded share',
  shareInBase64: 'a base64-encoded share',
  shareInWords: 'a mnemonic share',
  shareInGroups: 'a share written in groups',
};

/** The caveat to show for each strength of result. */
export const WEAKNESS: Readonly<Record<KeyTestStrength, string | null>> = {
  authenticated: null,
  structural: 'structural check only',
  none: 'does not verify the key on its own',
};

export const KEY_LABELS: Readonly<Record<RecoveryKeyView['state'], StatusLabel>> = {
  good: { word: 'Verified', shape: 'sensed', tone: 'green' },
  warning: { word: 'Needs attention', shape: 'needs', tone: 'amber' },
  bad: { word: 'Not reliable', shape: 'failed', tone: 'red' },
};

const REACHED: Readonly<Record<KeyTestLevel, string>> = {
  L0: 'Bag checked',
  L1: 'Shares unchanged',
  L2: 'Shares consistent',
  L3: 'Key verified',
  L4: 'Decrypts',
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
      return { word: level === null ? 'Verified' : REACHED[level], shape: 'sensed', tone: 'green' };
    case 'warning':
      return { word: level === null ? 'Not verified' : 'Needs attention', shape: 'needs', tone: 'amber' };
    case 'bad':
      return samples.every(({ opens }) => opens !== false)
        ? { word: 'Test overdue', shape: 'stale', tone: 'red' }
        : { word: 'Does not decrypt', shape: 'failed', tone: 'red' };
    case 'none':
      return {
        word: level === null ? 'Not tested' : `${REACHED[level]}, no backup tested`,
        shape: 'pending',
        tone: 'grey',
      };
  }
}

/** Returns text such as `opens oldest and newest, 14 Aug`, plus a caveat if the result is weak. */
export function describeCoverage(
  { words, at, strength }: Pick<CoverageCell, 'words' | 'at' | 'strength'>,
  now: number,
): string {
  const weakness = strength === null ? null : WEAKNESS[strength];
  return [words, at === null ? null : formatShortDay(at, now), weakness].filter((part) => part !== null).join(', ');
}

export const GONE_LABELS: Readonly<Record<GoneShareState, StatusLabel>> = {
  revoked: { word: 'Custodian left', shape: 'failed', tone: 'red' },
  lost: { word: 'Lost', shape: 'failed', tone: 'red' },
  destroyed: { word: 'Destroyed', shape: 'confirmed', tone: 'green' },
};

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
    case 'lost':
    case 'destroyed':
      return GONE_LABELS[state];
    case 'uncommitted':
      return { word: 'No fingerprint', shape: 'unknown', tone: 'amber' };
  }
}

/** Summarises the currently available shares in a line that can be read at a glance. */
export function describeQuorum({ threshold, total, verified, reachable, unchecked }: QuorumView): string {
  if (unchecked !== undefined) return `No shares verified yet: exactly ${threshold} were enrolled`;
  if (total === 1)
    return verified.length === 1
      ? 'The key is not split into shares.'
      : 'The key is not split into shares and is not verified.';
  const have = `${reachable.length} of ${total} shares available and verified, ${threshold} required`;
  const spare = reachable.length - threshold;
  if (spare < 0) return `${have}: ${pluralize(-spare, 'more share is', 'more shares are')} needed for recovery`;
  if (spare === 0) return `${have}: no spare shares`;
  return `${have}: ${pluralize(spare, 'spare share', 'spare shares')}`;
}

/** Returns text such as `9 days overdue`, `due now` or `24 Dec`. */
export function formatCeremonyDueDate(at: string, now: number): string {
  const days = Math.floor((now - Date.parse(at)) / DAY_MS);
  if (!isOverdue(at, now)) return formatShortDay(at, now);
  return days < 1 ? 'due now' : `${pluralize(days, 'day', 'days')} overdue`;
}

export function isOverdue(at: string, now: number): boolean {
  return Date.parse(at) < now;
}
