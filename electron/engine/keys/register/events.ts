/**
 * Journal events of the key register. They contain only public data: commitments, people, locations and results.
 * Long lists are split across several events in one transaction to keep each event within 16 KiB.
 */
import { z } from 'zod';
import { VaultSeal, VaultSecretName } from '../../../contract/vault.ts';
import {
  ShareFormat,
  KeyTestLevel,
  KeyCommitment,
  KmsKeyRecord,
  ShareCommitment,
  ShareTextLengths,
} from '../../../contract/recovery-keys.ts';
import {
  Custody,
  RecoveryKeyId,
  BackupLocationOptions,
  SealState,
  ShareResult,
  VerificationPurpose,
} from '../../../contract/key-register.ts';
import { KnownAnswer, KeyTestStrength } from '../../../contract/known-answer.ts';
import { Day, Id, Period } from '../../../contract/scalars.ts';
import { SheetLayout, SheetTarget } from '../../../contract/share-sheets.ts';

const Blob = z.object({ sha256: z.string(), size: z.int() });
const Said = z.string().max(500);
const Name = z.string().min(1).max(200);
/** Identifies one generation of a key's shares. */
const generation = { key: RecoveryKeyId, version: z.int().min(1), generation: z.int().min(1) };

/** Intervals between share checks (L1) and between quorum checks (L3 and L4). */
export const VerificationPeriods = z.object({ share: Period, quorum: Period });
export type VerificationPeriods = z.infer<typeof VerificationPeriods>;
export const DEFAULT_VERIFICATION_PERIODS: VerificationPeriods = { share: '6mo', quorum: '1y' };

/**
 * A set of backups encrypted with a key. `samples` is the location, and its oldest and latest backups are tested unless
 * `oldest` or `newest` overrides them. Without `answer`, the encryption is detected from the content.
 */
export const RegisteredBackupSet = z.object({
  id: Id,
  title: Name,
  answer: KnownAnswer.optional(),
  samples: z.string().max(1000).nullable().default(null),
  oldest: z.string().max(1000).nullable().default(null),
  newest: z.string().max(1000).nullable().default(null),
  ...BackupLocationOptions.shape,
});
export type RegisteredBackupSet = z.infer<typeof RegisteredBackupSet>;

export const KeyEnrolledEvent = z.object({
  ...generation,
  /**
   * The reason for the enrollment: a new key, a rotation, a re-split of the same key, or a correction of a bad
   * enrollment.
   */
  why: z.enum(['first', 'rotation', 'resharing', 'correction']),
  title: Name,
  purpose: Name,
  algorithm: z.string().max(100),
  scheme: ShareFormat,
  threshold: z.int(),
  total: z.int(),
  diffusion: z.boolean().nullable(), // ssss only.
  commitment: KeyCommitment.nullable(),
  secret_bytes: z.int().nullable(), // Generated keys only, to avoid leaking the length of a passphrase.
  share_text: ShareTextLengths.optional(), // Generated keys only, for the same reason.
  /** The OpenPGP public key, which is needed to restore the key from a paperkey printout. */
  public_key: Blob.optional(),
  fingerprint: z.string().max(500).nullable(),
  kms: KmsKeyRecord.nullable(),
  witnesses: z.int().min(0).max(8),
  periods: VerificationPeriods,
  /** Set for share sheets printed by Blackstart. They only count once they have been read back from paper. */
  sheets: SheetLayout.optional(),
  by: Name,
});
export type KeyEnrolledEvent = z.infer<typeof KeyEnrolledEvent>;

export const SharesCommittedEvent = z.object({
  ...generation,
  shares: z.array(z.object({ slot: z.string(), commitment: ShareCommitment, file: z.string().optional() })),
});
/** Journaled before the sheets are printed or saved. `place` is the printer or folder. */
export const SheetsPrintingEvent = z.object({
  key: RecoveryKeyId,
  sheets: z.array(z.int()),
  to: SheetTarget,
  place: z.string().nullable(),
  by: Name,
  organisation: z.string().optional(),
});
export const CustodySetEvent = z.object({ ...generation, x: z.int(), custody: Custody, by: Name });
export const CustodianAwayEvent = z.object({ custodian: Name, away: z.boolean(), until: Day.nullable(), by: Name });
export const CustodianRevokedEvent = z.object({ custodian: Name, reason: Said, by: Name });
export const ShareLostEvent = z.object({ ...generation, x: z.int(), reason: Said, by: Name });
export const SharesDestroyedEvent = z.object({
  ...generation,
  shares: z.array(z.int()),
  how: Said,
  by: Name,
  witness: Name.nullable(),
});
export const VersionRetiredEvent = z.object({ key: RecoveryKeyId, version: z.int(), reason: Said, by: Name });
export const BackupSetDefinedEvent = z.object({ key: RecoveryKeyId, set: RegisteredBackupSet, by: Name });
/** The set's results no longer count after this event. Verification records that mention it are kept. */
export const BackupSetRemovedEvent = z.object({ key: RecoveryKeyId, set: z.string(), reason: Said, by: Name });
/**
 * Sets the folder to search for share files when none are entered, such as the custodians' USB drive or the demo's
 * simulated safes. Null clears the setting.
 */
export const ShareFolderSetEvent = z.object({ key: RecoveryKeyId, folder: z.string().max(1000).nullable(), by: Name });
export const FingerprintSeenEvent = z.object({
  key: RecoveryKeyId,
  set: Id,
  fingerprint: z.string().max(500),
  by: Name,
});

/** The full verification record is stored as a blob. This event holds only the fields needed for the register state. */
export const KeyVerifiedEvent = z.object({
  id: z.string(),
  ...generation,
  purpose: VerificationPurpose,
  level: KeyTestLevel.nullable(),
  ok: z.boolean(),
  result: Said,
  /** Whether a quorum reconstructed the committed key, or null if no quorum was tested. */
  quorum: z.boolean().nullable(),
  /** True if the shares turned out to be valid and the commitments of an unverified enrollment wrong. */
  register_wrong: z.boolean().optional(),
  /** True if the enrollment was still unverified, in which case a matching quorum alone confirms nothing. */
  unchecked: z.boolean().optional(),
  /** True if other tests put the key in doubt. */
  in_doubt: z.boolean().optional(),
  /** True if it did not pass, but found no fault either. */
  is_untested: z.literal(true).optional(),
  /** The ID of a person, or a name. Earlier releases stored it only in the blob. */
  operator: z.string().nullable().optional(),
  run: z.string().nullable(),
  record: Blob,
});
export const SharesVerifiedEvent = z.object({
  id: z.string(),
  shares: z.array(
    z.object({
      x: z.int(),
      generation: z.int(),
      result: ShareResult,
      level: KeyTestLevel.nullable(),
      seal: SealState,
      bag: z.string().nullable(),
      new_bag: z.string().nullable(),
      new_seal: z.string().nullable(),
    }),
  ),
});
/** `set` is null for a single sample that belongs to no registered set. */
export const SamplesTriedEvent = z.object({
  id: z.string(),
  key: RecoveryKeyId,
  version: z.int(),
  samples: z.array(
    z.object({
      set: z.string().nullable(),
      which: z.enum(['oldest', 'newest', 'given']),
      name: z.string().max(300),
      verdict: z.enum(['opens', 'refused', 'cannot-tell']),
      strength: KeyTestStrength,
      sample_sha256: z.string().nullable(),
      kind: z.string().optional(),
      size: z.int().optional(),
      made_at: z.string().optional(),
      seal: VaultSeal.optional(),
      /** The key only led to the backup, such as through the recovery kit. It is not the backup's own key. */
      is_indirect: z.literal(true).optional(),
      /** The backup's own location was not reached, so another copy was tested. */
      is_detour: z.literal(true).optional(),
    }),
  ),
});
/**
 * A restore test used a copy of this key version that did not come from a verification. `backup` locates the backup
 * series, and `at` is the backup that was tested.
 */
export const KeyUsedEvent = z.object({
  key: RecoveryKeyId,
  version: z.int(),
  backup: z.string().max(1000),
  at: z.string().max(1000),
  name: z.string().max(300),
  opens: z.boolean(),
  size: z.int().optional(),
  made_at: z.string().optional(),
});
/** A restore test decrypted the latest backup of a series with a key that is not enrolled. */
export const OtherKeyUsedEvent = KeyUsedEvent.pick({ backup: true, at: true, name: true });
/** The key opens the recovery kit, so its backups are those of the systems. */
export const KitKeyEvent = z.object({ key: RecoveryKeyId });

/** This key version has opened a Vault snapshot with this seal. It is only stated in a copied register. */
const SealOpenedEvent = z.object({ key: RecoveryKeyId, version: z.int(), seal: z.string().max(64) });

/** The backups that were made before a key was replaced, and still need the old one. */
export const KeptBackups = z.object({ set: Name, count: z.int(), oldest: z.string(), latest: z.string() });
export type KeptBackups = z.infer<typeof KeptBackups>;

/** The seal of the latest Vault snapshot of a set, which is read without any share. */
export const SealSeenEvent = z.object({
  key: RecoveryKeyId,
  set: z.string(),
  seal: VaultSeal,
  /** The time of the first snapshot with this seal, if an earlier one has another. */
  since: z.string().nullable(),
  older: KeptBackups.nullable(),
});

/** A command that prints the key's current value, such as from a secret manager. Null removes it. */
export const KeySourceSetEvent = z.object({
  key: RecoveryKeyId,
  run: z.array(z.string().max(1000)).min(1).max(50).nullable(),
  by: Name,
});

/** The result of comparing that value with the fingerprints. Neither the value nor a digest of it is recorded. */
export const KeyComparedEvent = z.object({
  key: RecoveryKeyId,
  result: z.enum(['same', 'different', 'not-checked']),
  detail: Said,
  older: z.array(KeptBackups).max(10),
});

/** A signed note over the digest of a verification record. */
export const RecordSignedEvent = z.object({
  id: z.string(),
  person: z.string(),
  role: z.enum(['operator', 'witness']),
  note: z.string(),
});

export const CeremonyBegunEvent = z.object({
  id: z.string(),
  ...generation,
  purpose: VerificationPurpose,
  goal: KeyTestLevel,
  witnesses: z.array(z.string()),
  by: Name,
  network: z.object({ off: z.boolean(), words: z.string().max(2000) }),
});
export const CeremonyStepEvent = z.object({
  id: z.string(),
  x: z.int().nullable(),
  did: z.enum(['bag', 'share', 'new-bag', 'left-out', 'combined', 'deviation']),
  detail: Said,
  result: ShareResult.nullable(),
  seal: SealState.nullable(),
  bag: z.string().nullable(),
  photo: Blob.nullable(),
});
export const CeremonyEndedEvent = z.object({
  id: z.string(),
  how: z.enum(['finished', 'aborted', 'interrupted']),
  reason: Said,
});

/**
 * Journaled before the key is reconstructed and written. `combined` records the result, and the outcome is unknown if
 * it is missing.
 */
export const KeyCombineStartedEvent = z.object({
  id: z.string(),
  key: RecoveryKeyId.nullable(),
  version: z.int().nullable(),
  scheme: ShareFormat,
  shares: z.int(),
  out: z.string().max(1000),
  by: Name,
  proven_by: z.enum(['commitment', 'nothing']),
  /** Set if this secret of a Vault snapshot is written instead of the key. */
  vault_secret: VaultSecretName.optional(),
});
export const KeyCombinedEvent = z.object({ id: z.string(), ok: z.boolean(), detail: Said, bytes: z.int() });
/** The key was passed to a run or check in memory. */
export const KeyObtainedEvent = z.object({
  id: z.string(),
  key: RecoveryKeyId,
  version: z.int(),
  generation: z.int(),
  secret: z.string(),
  for: z.string(),
  used: z.array(z.int()),
});

const copied = <Type extends string, Data extends z.ZodType>(type: Type, data: Data) =>
  z.object({ type: z.literal(type), at: z.iso.datetime().nullable(), data });

/**
 * A fact from another laptop's register, as the event that would state it. `at` is when it happened there, if that is
 * known. A copied enrollment does not count as a verification.
 */
export const CopiedFact = z.discriminatedUnion('type', [
  copied('escrow.enrolled', KeyEnrolledEvent).extend({ shown_to_be: z.enum(['right', 'wrong']).nullable() }),
  copied('escrow.shares', SharesCommittedEvent),
  copied('escrow.custody', CustodySetEvent).extend({ known_to: Name.nullable() }),
  copied('escrow.away', CustodianAwayEvent),
  copied('escrow.custodian-revoked', CustodianRevokedEvent),
  copied('escrow.lost', ShareLostEvent),
  copied('escrow.destroyed', SharesDestroyedEvent),
  copied('escrow.retired', VersionRetiredEvent),
  copied('escrow.set', BackupSetDefinedEvent),
  copied('escrow.seal-opened', SealOpenedEvent),
  copied('escrow.seal-seen', SealSeenEvent),
]);
export type CopiedFact = z.infer<typeof CopiedFact>;

/** Maps each event type to its data schema. */
export const KEY_EVENTS = {
  'escrow.printing': SheetsPrintingEvent,
  'escrow.enrolled': KeyEnrolledEvent,
  'escrow.shares': SharesCommittedEvent,
  'escrow.custody': CustodySetEvent,
  'escrow.away': CustodianAwayEvent,
  'escrow.custodian-revoked': CustodianRevokedEvent,
  'escrow.custodian-reinstated': CustodianRevokedEvent,
  'escrow.lost': ShareLostEvent,
  'escrow.destroyed': SharesDestroyedEvent,
  'escrow.retired': VersionRetiredEvent,
  'escrow.set': BackupSetDefinedEvent,
  'escrow.set-removed': BackupSetRemovedEvent,
  'escrow.place': ShareFolderSetEvent,
  'escrow.fingerprint': FingerprintSeenEvent,
  'escrow.verified': KeyVerifiedEvent,
  'escrow.verified-shares': SharesVerifiedEvent,
  'escrow.samples': SamplesTriedEvent,
  'escrow.key-used': KeyUsedEvent,
  'escrow.other-key-used': OtherKeyUsedEvent,
  'escrow.kit-key': KitKeyEvent,
  'escrow.seal-opened': SealOpenedEvent,
  'escrow.seal-seen': SealSeenEvent,
  'escrow.source': KeySourceSetEvent,
  'escrow.compared': KeyComparedEvent,
  'escrow.signed': RecordSignedEvent,
  'escrow.ceremony': CeremonyBegunEvent,
  'escrow.ceremony-step': CeremonyStepEvent,
  'escrow.ceremony-ended': CeremonyEndedEvent,
  'escrow.combining': KeyCombineStartedEvent,
  'escrow.combined': KeyCombinedEvent,
  'escrow.obtained': KeyObtainedEvent,
  'escrow.copied': CopiedFact,
} as const;
export type KeyEventType = keyof typeof KEY_EVENTS;
/** The register also consumes this event, because a finished run that used a key is an end-to-end test of it. */
export const RUN_FINISHED = 'run.finished';
export const KEY_EVENT_TYPES: readonly string[] = [...Object.keys(KEY_EVENTS), RUN_FINISHED];
