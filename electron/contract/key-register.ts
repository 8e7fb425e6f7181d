/**
 * The register of recovery keys, as shown in the window and on the command line: custodians, which keys were verified
 * against which backups, due dates and verification records. None of this is secret.
 */
import { z } from 'zod';
import { VaultSeal } from './vault.ts';
import { ShareFormat, KeyTestLevel, KmsKeyRecord, ShareAgreement } from './recovery-keys.ts';
import { KeyTestStrength } from './known-answer.ts';
import { Day } from './scalars.ts';
import { MAX_SHEETS, SheetLayout, SheetProgress } from './share-sheets.ts';
import { pluralize } from './wording.ts';

/** The id of a recovery key, as used in runbooks: `{ escrow: ID }`. */
export const RecoveryKeyId = z
  .string()
  .regex(
    /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/u,
    'a key id may only contain letters, digits, ".", "_" and "-", up to 64 characters',
  );

const Instant = z.string(); // RFC 3339 UTC
const Blob = z.object({ sha256: z.string(), size: z.int() });

export const VerificationPurpose = z.enum(['routine', 'drill', 'incident', 'transfer']);
export type VerificationPurpose = z.infer<typeof VerificationPurpose>;

export const PURPOSE_LABELS: Readonly<Record<VerificationPurpose, string>> = {
  routine: 'Routine verification',
  drill: 'Exercise',
  incident: 'Incident',
  transfer: 'Transfer of custody',
};

/** The condition of a seal at inspection. */
export const SealState = z.enum(['whole', 'broken', 'missing', 'not-looked']);
export type SealState = z.infer<typeof SealState>;

/** The custodian and location of a share. */
export const Custody = z.object({
  custodian: z.string().min(1).max(200),
  role: z.string().max(200).nullable(),
  /** Date on which the custodian acknowledged their responsibility in writing. */
  acknowledged_on: Day.nullable(),
  deputy: z.string().max(200).nullable(),
  place: z.string().max(200).nullable(),
  bag: z.string().max(100).nullable(),
  seal: z.string().max(100).nullable(),
});
export type Custody = z.infer<typeof Custody>;

export const NO_CUSTODY: Custody = {
  custodian: '',
  role: null,
  acknowledged_on: null,
  deputy: null,
  place: null,
  bag: null,
  seal: null,
};

/** Recorded as the purpose or the algorithm of a key when none was given. */
export const NOT_STATED = 'not stated';

/** A recurring verification and its due date. */
export const DueVerification = z.object({
  key: z.string(),
  version: z.int(),
  /** Share number for L1, or null if the verification applies to the whole key. */
  x: z.int().nullable(),
  level: KeyTestLevel,
  what: z.string(), // short description that names the share, its custodian and the task
  at: Instant,
  overdue: z.boolean(),
  days: z.int(), // days until due; negative if overdue
});
export type DueVerification = z.infer<typeof DueVerification>;

export const ShareState = z.enum([
  'verified',
  'overdue',
  'failed',
  'never',
  'away',
  'revoked',
  'uncommitted',
  'lost',
  'destroyed',
]);
export type ShareState = z.infer<typeof ShareState>;

export const GoneShareState = ShareState.extract(['lost', 'revoked', 'destroyed']);
export type GoneShareState = z.infer<typeof GoneShareState>;

/** Such a share does not count towards the threshold. That of a custodian who is only away still does. */
export const isUnusableShare = (state: ShareState): state is 'lost' | 'revoked' | 'failed' =>
  state === 'lost' || state === 'revoked' || state === 'failed';

/** A share of the current generation. */
export const ShareRow = z.object({
  x: z.int(),
  slot: z.string(), // display name, such as "share 2" or "group 1, share 2"
  file: z.string().optional(), // the name of the file that it was enrolled from
  generation: z.int(),
  custody: Custody.nullable(),
  /** First 80 bits of the fingerprint, encoded as words. Null if the share was never entered on this laptop. */
  words: z.string().nullable(),
  state: ShareState,
  last: z.object({ at: Instant, level: KeyTestLevel, ok: z.boolean() }).nullable(),
  /** Bag and seal at the last inspection. */
  seen: z.object({ at: Instant, seal: SealState, bag: z.string().nullable() }).nullable(),
  next_due: Instant.nullable(),
  away: z.boolean(),
  revoked: z.boolean(),
});
export type ShareRow = z.infer<typeof ShareRow>;

/** A key uses tamper-evident bags once a bag or seal number is recorded for any of its shares. */
export function usesBags(shares: readonly Pick<ShareRow, 'custody' | 'seen'>[]): boolean {
  return shares.some(({ custody, seen }) => (custody === null ? seen?.bag : (custody.bag ?? custody.seal)) != null);
}

/** A set of shares that were issued together. Resharing a key creates a new generation. */
export const GenerationRow = z.object({
  generation: z.int(),
  enrolled_at: Instant,
  superseded_at: Instant.nullable(),
  shares: z.int(),
  threshold: z.int(),
  /** Shares that are recorded as destroyed, and who confirmed it. */
  destroyed: z.array(
    z.object({ x: z.int(), at: Instant, by: z.string(), witness: z.string().nullable(), how: z.string() }),
  ),
  /** Superseded or retired shares that are neither destroyed nor lost, or that have turned up since. */
  outstanding: z.array(z.int()),
  /** `has_left` is set if that custodian may have taken the share away. */
  holders: z.array(z.object({ x: z.int(), custodian: z.string(), has_left: z.boolean() })),
});
export type GenerationRow = z.infer<typeof GenerationRow>;

/** Whether the available custodians can reconstruct the key. */
export const QuorumView = z.object({
  threshold: z.int(),
  total: z.int(),
  verified: z.array(z.int()), // shares whose last check matched and has not expired
  reachable: z.array(z.int()), // verified shares whose custodian is not away or revoked
  /** Available shares that have not been checked since enrollment. Absent if there are none. */
  unchecked: z.array(z.int()).optional(),
  /** Shares that are lost or destroyed, or whose custodian was revoked. Absent if there are none. */
  gone: z.array(z.int()).optional(),
  quorums: z.int(), // number of distinct quorums, capped at 2^53-1
  state: z.enum(['good', 'warning', 'bad']), // warning at exactly the threshold: one more loss prevents recovery
  words: z.string(),
});
export type QuorumView = z.infer<typeof QuorumView>;

/** Test result for one key version against one backup. */
export const CoverageCell = z.object({
  version: z.int(),
  set: z.string(),
  level: KeyTestLevel.nullable(), // null if nothing is verified
  strength: KeyTestStrength.nullable(),
  at: Instant.nullable(),
  /** The samples that were tested most recently, and whether the key decrypted them. */
  samples: z.array(
    z.object({
      which: z.enum(['oldest', 'newest', 'given']),
      opens: z.boolean().nullable(),
      at: Instant,
      strength: KeyTestStrength,
    }),
  ),
  state: z.enum(['good', 'warning', 'bad', 'none']),
  words: z.string(),
});
export type CoverageCell = z.infer<typeof CoverageCell>;

/**
 * Options for reaching backups in an object store or on a remote, and for selecting a backup series in a repository.
 */
export const BackupLocationOptions = z.object({
  endpoint: z.string().max(1000).optional(),
  region: z.string().max(100).optional(),
  credentials: z.string().max(1000).optional(),
  ca: z.string().max(1000).optional(),
  stanza: z.string().max(1000).optional(),
  /** `RUNBOOK/CHECK` of a system's backup. As long as the system exists, the backup location is taken from it. */
  system: z.string().max(200).optional(),
});
export type BackupLocationOptions = z.infer<typeof BackupLocationOptions>;

/** The options without the reference to a system. Parsing a backup with this schema extracts them. */
export const StoreOptions = BackupLocationOptions.omit({ system: true });

/** A backup as edited in a form. `samples` is its location. `answer` is the canary definition in YAML, or empty. */
export const BackupSetDefinition = BackupLocationOptions.extend({
  answer: z.string(),
  samples: z.string().nullable(),
  oldest: z.string().nullable(),
  newest: z.string().nullable(),
});
export type BackupSetDefinition = z.infer<typeof BackupSetDefinition>;

/**
 * `definition` is null for an implicit set: one that was only seen in a run, a restore test or a single sample, or
 * whose system refers to the key.
 */
export const BackupSetView = z.object({
  id: z.string(),
  title: z.string(),
  oldest: z.string().nullable(),
  newest: z.string().nullable(),
  definition: BackupSetDefinition.nullable(),
});
export type BackupSetView = z.infer<typeof BackupSetView>;

const SetRestorePoint = z.object({ name: z.string(), at: z.string(), size: z.int(), made_at: Instant });
/**
 * A backup at a set's location, with the details that are visible without the key. The restore points in a repository
 * are not visible.
 */
export const BackupInSet = z.object({
  /** For example "age" or "restic repository". Null if no encryption was detected. */
  encryption: z.string().nullable(),
  is_repository: z.boolean(),
  copies: z.int(),
  oldest: SetRestorePoint,
  newest: SetRestorePoint,
});
export type BackupInSet = z.infer<typeof BackupInSet>;

/** The current contents of a set's location. Each entry in `obstacles` is a full sentence. */
export const BackupsInSet = z.object({ backups: z.array(BackupInSet), obstacles: z.array(z.string()) });
export type BackupsInSet = z.infer<typeof BackupsInSet>;

export const KeyAlarm = z.object({
  kind: z.enum([
    'silent-rotation',
    'mixed-generations',
    'too-few',
    'exactly-enough',
    'overdue',
    'share-wrong',
    'key-wrong',
    'custodian-left',
    'share-lost',
    'other-key',
    'not-compared',
    'not-destroyed',
    'never-proven',
    'unverifiable',
    'unfinished',
  ]),
  severity: z.enum(['bad', 'warning']),
  version: z.int().nullable(),
  set: z.string().nullable(),
  words: z.string(),
  /** Set if the advice is to print new sheets, for the same key or for a new one. */
  remedy: z.enum(['reshare', 'rotate']).optional(),
});
export type KeyAlarm = z.infer<typeof KeyAlarm>;

export const KeyVersionView = z.object({
  version: z.int(),
  state: z.enum(['current', 'kept', 'retired']), // kept: superseded by a rotation, still needed for older backups
  since: Instant,
  until: Instant.nullable(),
  purpose: z.string(),
  algorithm: z.string(),
  scheme: ShareFormat,
  threshold: z.int(),
  total: z.int(),
  generation: z.int(),
  /** First 80 bits of the key's fingerprint, encoded as words. Null if there is no fingerprint. */
  words: z.string().nullable(),
  fingerprint: z.string().nullable(), // public fingerprint of the key or of its key manager version
  shares: z.array(ShareRow),
  generations: z.array(GenerationRow),
  quorum: QuorumView,
  note: z.string().nullable(), // what cannot be verified offline
  kms: KmsKeyRecord.nullable(), // set for a KMS-wrapped key
  sheets: SheetProgress.optional(), // set if Blackstart printed the shares
});
export type KeyVersionView = z.infer<typeof KeyVersionView>;

export const RecoveryKeyView = z.object({
  key: RecoveryKeyId,
  title: z.string(),
  state: z.enum(['good', 'warning', 'bad']),
  why: z.string(), // one sentence
  /** Number of witnesses required to verify this key, not counting the custodian. */
  witnesses: z.int(),
  opens_kit: z.literal(true).optional(),
  has_backup_set: z.literal(true).optional(),
  /** As printed on the latest share sheets. */
  organisation: z.string().optional(),
  /** The command that prints the key's current value, and when that last was the enrolled one. */
  source: z.object({ run: z.array(z.string()), matched_at: Instant.nullable() }).optional(),
  versions: z.array(KeyVersionView), // latest first
  sets: z.array(BackupSetView),
  matrix: z.array(CoverageCell),
  alarms: z.array(KeyAlarm),
  due: z.array(DueVerification), // earliest first
});
export type RecoveryKeyView = z.infer<typeof RecoveryKeyView>;

/** Whether this laptop had network connectivity, and how that was determined. */
export const NetworkStatus = z.object({
  at: Instant,
  off: z.boolean(),
  /** Interfaces that are up and have an address, excluding loopback. Records omit the addresses and the routes. */
  interfaces: z.array(z.object({ name: z.string(), addresses: z.array(z.string()), carrier: z.boolean().nullable() })),
  routes: z.array(z.string()), // outbound routes, such as "default via 192.0.2.1 dev eth0"
  how: z.string(), // what was inspected
  words: z.string(),
});
export type NetworkStatus = z.infer<typeof NetworkStatus>;

export const ShareResult = z.enum([
  'match',
  'no-match',
  'superseded',
  'destroyed',
  'unreadable',
  'not-entered',
  'no-commitment',
]);
export type ShareResult = z.infer<typeof ShareResult>;

/** The L3 result. */
export const QuorumResult = z.object({
  state: z.enum(['match', 'mismatch', 'self-proven', 'unproven', 'none']),
  detail: z.string(),
  used: z.array(z.int()),
});
export type QuorumResult = z.infer<typeof QuorumResult>;

export const VerifiedShare = z.object({
  x: z.int().nullable(), // null if it could not be determined
  slot: z.string().nullable(),
  label: z.string(), // file name or custodian name
  generation: z.int().nullable(),
  commitment: z.string().nullable(),
  result: ShareResult,
  level: KeyTestLevel.nullable(),
  detail: z.string(),
  custody: Custody.nullable(),
  bag_found: z.string().nullable(),
  seal: SealState,
  photo: Blob.nullable(),
  new_bag: z.string().nullable(),
  new_seal: z.string().nullable(),
  out_at: Instant.nullable(),
  in_at: Instant.nullable(), // when the share was removed from its bag and sealed again
});
export type VerifiedShare = z.infer<typeof VerifiedShare>;

export const ChainStep = z.object({
  name: z.string(),
  verdict: z.enum(['opens', 'refused', 'cannot-tell']),
  detail: z.string(),
});
export type ChainStep = z.infer<typeof ChainStep>;

/** Result of testing the key on one sample or backup, or a location where the test was not possible. */
export const SampleTest = z.object({
  /** The links between the key and the backup, such as the kit and the password in it. The last one may have failed. */
  via: z.array(ChainStep).optional(),
  seal: VaultSeal.optional(),
  set: z.string().nullable(),
  which: z.enum(['oldest', 'newest', 'given']),
  name: z.string(),
  kind: z.string(),
  verdict: z.enum(['opens', 'refused', 'cannot-tell']),
  strength: KeyTestStrength,
  detail: z.string(),
  sample_sha256: z.string().nullable(),
  size: z.int().optional(),
  made_at: Instant.optional(),
});
export type SampleTest = z.infer<typeof SampleTest>;

/** The audit evidence for one verification (PCI DSS 3.7, NIST SP 800-57/800-130, the IANA KSK ceremony). */
export const VerificationRecord = z.object({
  blackstart_escrow_verification: z.literal(1),
  id: z.string(),
  key: z.string(),
  version: z.int(),
  generation: z.int(),
  key_purpose: z.string(),
  algorithm: z.string(),
  commitment: z.string().nullable(),
  words: z.string().nullable(),
  sets: z.array(z.string()),
  scheme: ShareFormat,
  threshold: z.int(),
  total: z.int(),
  purpose: VerificationPurpose,
  began_at: Instant,
  ended_at: Instant,
  shares: z.array(VerifiedShare),
  agreement: ShareAgreement.nullable(),
  quorum: QuorumResult.nullable(),
  proofs: z.array(SampleTest),
  level: KeyTestLevel.nullable(), // highest level reached, or null if none
  ok: z.boolean(),
  result: z.string(), // one sentence
  deviations: z.array(z.string()),
  /** Why the key may not decrypt the backups, as known from other tests. Absent if there is no such doubt. */
  doubts: z.array(z.string()).optional(),
  network: NetworkStatus.nullable(),
  operator: z.string().nullable(),
  witnesses: z.array(z.object({ id: z.string(), name: z.string() })),
  /** State of the journal just before this verification was recorded. */
  journal: z.object({ size: z.int(), hash: z.string(), words: z.string().nullable() }),
  next_due: z.array(z.object({ what: z.string(), at: Instant })),
  supersedes: z.string().nullable(), // id of the previous verification
});
export type VerificationRecord = z.infer<typeof VerificationRecord>;

export function describeKeyVersion({
  version,
  generation,
}: Pick<VerificationRecord, 'version' | 'generation'>): string {
  return generation > 1 ? `${version}, re-split ${pluralize(generation - 1, 'time', 'times')}` : String(version);
}

/** A past verification and its signatures. */
export const VerificationRow = z.object({
  id: z.string(),
  at: Instant,
  key: z.string(),
  version: z.int(),
  purpose: VerificationPurpose,
  level: KeyTestLevel.nullable(),
  ok: z.boolean(),
  result: z.string(),
  /** Set if other tests suggest that the key does not decrypt the backups. */
  in_doubt: z.literal(true).optional(),
  /** Set if it found no fault, but could not test everything. Earlier releases recorded that as a failure. */
  is_untested: z.literal(true).optional(),
  /** The name of the person who ran it. Absent if the audit log entry has none. */
  operator: z.string().optional(),
  record: Blob,
  signatures: z.array(
    z.object({
      person: z.string(),
      name: z.string(),
      role: z.enum(['operator', 'witness']),
      at: Instant,
      holds: z.boolean(),
    }),
  ),
});
export type VerificationRow = z.infer<typeof VerificationRow>;

/**
 * L1 checks each share without reconstructing the key. L3 reconstructs it from a quorum. L4 also tests it on the backups,
 * or on a canary.
 */
export const CeremonyGoal = z.enum(['L1', 'L3', 'L4']);
export type CeremonyGoal = z.infer<typeof CeremonyGoal>;

/** The tests that are possible for a key version, and the one that a ceremony does unless another is selected. */
export const CeremonyPlan = z.object({
  goal: CeremonyGoal,
  tests: z.array(z.object({ goal: CeremonyGoal, description: z.string() })), // strongest first
});
export type CeremonyPlan = z.infer<typeof CeremonyPlan>;

/** The progress of one share in a ceremony. */
export const CeremonyShare = z.object({
  x: z.int(),
  slot: z.string(),
  custody: Custody.nullable(),
  state: z.enum(['waiting', 'bag', 'share', 'verdict', 'sealed', 'left-out']), // bag: the seal has been inspected
  /** Why nobody is expected to bring this share. It can still be entered if it turns up. */
  gone: GoneShareState.optional(),
  bag_found: z.string().nullable(),
  seal: SealState.nullable(),
  photo: Blob.nullable(),
  result: ShareResult.nullable(),
  detail: z.string().nullable(),
  tries: z.int(),
  new_bag: z.string().nullable(),
  new_seal: z.string().nullable(),
  out_at: Instant.nullable(),
  in_at: Instant.nullable(),
  last: z.object({ at: Instant, ok: z.boolean() }).nullable(),
  next_due: Instant.nullable(),
});
export type CeremonyShare = z.infer<typeof CeremonyShare>;

export const isAwaited = ({ state, gone }: CeremonyShare): boolean => state === 'waiting' && gone === undefined;

export const CeremonyView = z.object({
  id: z.string(),
  key: z.string(),
  title: z.string(),
  version: z.int(),
  generation: z.int(),
  purpose: VerificationPurpose,
  goal: CeremonyGoal,
  scheme: ShareFormat,
  threshold: z.int(),
  total: z.int(),
  /** Length of a share in text form, if it is fixed. Used to lay out the input field. */
  share_characters: z.int().nullable(),
  /** How many of those characters are optional (a token or padding). */
  optional_characters: z.int().optional(),
  encodings: z.array(z.string()),
  began_at: Instant,
  sheets: SheetLayout.optional(), // set if Blackstart printed the shares
  operator: z.string().nullable(),
  witnesses: z.array(z.object({ id: z.string(), name: z.string(), signed_at: Instant.nullable() })),
  witnesses_needed: z.int(),
  uses_bags: z.boolean(),
  network: NetworkStatus,
  shares: z.array(CeremonyShare),
  entered: z.int(), // shares that matched and are held in memory
  agreement: ShareAgreement.nullable(),
  quorum: QuorumResult.nullable(),
  proofs: z.array(SampleTest),
  deviations: z.array(z.string()),
  state: z.enum(['open', 'proven', 'signing', 'finished', 'aborted']),
  /** Description of the next action, or null once the ceremony has ended. */
  next: z.string().nullable(),
  verification: z.string().nullable(), // id of the verification record, once finished
  delivered: z.array(z.string()), // runs and checks that received the key
});
export type CeremonyView = z.infer<typeof CeremonyView>;

/** An emergency export of a key to a file. `unknown` means that it started but no result was recorded. */
const CombineRow = z.object({
  id: z.string(),
  at: Instant,
  key: z.string().nullable(),
  version: z.int().nullable(),
  out: z.string(),
  by: z.string(),
  outcome: z.enum(['written', 'refused', 'unknown']),
  detail: z.string(),
});

export const KeysView = z.object({
  headline: z.string(),
  detail: z.string(),
  state: z.enum(['none', 'good', 'warning', 'bad']),
  keys: z.array(RecoveryKeyView),
  due: z.array(DueVerification), // all keys, earliest first
  history: z.array(VerificationRow), // latest first
  combines: z.array(CombineRow), // latest first
  away: z.array(z.object({ custodian: z.string(), by: z.string(), at: Instant, until: Day.nullable() })),
  ceremony: CeremonyView.nullable(), // the active ceremony
});
export type KeysView = z.infer<typeof KeysView>;

/** Prefix of the deviation that explains why a ceremony was held online. */
export const ONLINE_BECAUSE = 'The network was on: ';

export const RETIRING_DOES_NOT_REVOKE =
  'Retiring a version does not revoke it. Remove it from every repository that accepts it, and destroy its shares.';

/** Lists each link between the key and a backup once. */
export function listChainSteps(proofs: readonly SampleTest[]): (ChainStep & { set: string | null })[] {
  const steps = proofs.flatMap(({ set, via = [] }) => via.map((step) => ({ ...step, set })));
  return [...new Map(steps.map((step) => [JSON.stringify(step), step])).values()];
}

export const CHAIN_VERDICTS: Readonly<Record<ChainStep['verdict'], string>> = {
  opens: 'passed',
  refused: 'failed',
  'cannot-tell': 'not tested',
};

/** How a key is split. A sheet without a name in `people` still needs a custodian. */
export interface SplitDetails {
  threshold: number;
  people: readonly string[];
  locations: readonly string[];
  organisation: string;
}

/** Returns the details that new sheets keep. A custodian who has left, and their location, are left blank. */
export function findSplitDetails({ versions, organisation = '' }: RecoveryKeyView): SplitDetails | null {
  const version = versions.find(({ state }) => state === 'current');
  if (version === undefined || version.kms !== null || version.total > MAX_SHEETS) return null;
  const kept = version.shares.map(({ custody, revoked }) => (revoked ? null : custody));
  const sheets = Array.from({ length: version.total }, (_, at) => kept[at]);
  return {
    threshold: version.threshold,
    people: sheets.map((custody) => custody?.custodian ?? ''),
    locations: sheets.map((custody) => custody?.place ?? ''),
    organisation,
  };
}
