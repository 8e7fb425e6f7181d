/** RPC methods for recovery keys, custodians and key ceremonies. */
import { z } from 'zod';
import { ShareFormat } from './recovery-keys.ts';
import {
  CeremonyGoal,
  CeremonyPlan,
  CeremonyView,
  Custody,
  KeysView,
  RecoveryKeyId,
  NetworkStatus,
  BackupSetView,
  BackupsInSet,
  BackupLocationOptions,
  SealState,
  VerificationPurpose,
} from './key-register.ts';
import { StepPath } from './run/step-path.ts';
import { none, id } from './method-shapes.ts';

const setPlace = {
  ...BackupLocationOptions.shape,
  samples: z.string().nullable(),
  oldest: z.string().nullable(),
  newest: z.string().nullable(),
};

export const KEYS_METHODS = {
  'escrow.view': { params: none, result: KeysView },
  /** Inspects network interfaces and routes without sending any traffic. */
  'escrow.network': { params: none, result: NetworkStatus },
  /** Enrolls a key from its shares. The share bytes are overwritten afterwards, and only fingerprints are stored. */
  'escrow.enroll': {
    params: z.strictObject({
      key: RecoveryKeyId,
      scheme: ShareFormat,
      threshold: z.int().min(1).max(255),
      total: z.int().min(1).max(255),
      shares: z
        .array(z.object({ label: z.string().max(200), bytes: z.instanceof(Uint8Array), typed: z.boolean().optional() }))
        .max(255),
      /** Public key, for a paperkey printout. */
      public_key: z.instanceof(Uint8Array).optional(),
      /** Backups to test the key against immediately. */
      backups: z.string().min(1).max(1000).optional(),
      /** The custodian of each share, by share label. */
      custodians: z.array(z.tuple([z.string(), z.string().min(1).max(200)])).optional(),
      as: z.enum(['new', 'rotate', 'reshare', 'correct']),
      by: z.string().min(1),
      title: z.string().optional(),
      purpose: z.string().optional(),
      algorithm: z.string().optional(),
      witnesses: z.int().min(0).max(8).optional(),
      /** The shares were created with ssss -D. */ no_diffusion: z.boolean().optional(),
      /** The secret is a random key of at least 128 bits, so a fast hash is safe. */ generated: z.boolean().optional(),
      passphrase: z.instanceof(Uint8Array).optional(),
    }),
    /** `notes` contains notices for the user who enrolled the key. */
    result: KeysView.extend({ notes: z.array(z.string()) }),
  },
  /** Omitted fields keep their current values. */
  'escrow.custody': {
    params: z.strictObject({
      key: RecoveryKeyId,
      version: z.int().optional(),
      x: z.int(),
      custody: Custody.partial(),
      by: z.string().min(1),
    }),
    result: KeysView,
  },
  'escrow.away': {
    params: z.strictObject({
      custodian: z.string(),
      away: z.boolean(),
      until: z.string().nullable(),
      by: z.string().min(1),
    }),
    result: KeysView,
  },
  'escrow.revoke': {
    params: z.strictObject({ custodian: z.string(), reason: z.string().min(1), by: z.string().min(1) }),
    result: KeysView,
  },
  'escrow.lost': {
    params: z.strictObject({
      key: RecoveryKeyId,
      version: z.int(),
      x: z.int(),
      reason: z.string().min(1),
      by: z.string().min(1),
    }),
    result: KeysView,
  },
  'escrow.destroyed': {
    params: z.strictObject({
      key: RecoveryKeyId,
      version: z.int().optional(),
      generation: z.int(),
      shares: z.array(z.int()).min(1),
      how: z.string().min(1),
      by: z.string().min(1),
      witness: z.string().nullable(),
    }),
    result: KeysView,
  },
  'escrow.retire': {
    params: z.strictObject({ key: RecoveryKeyId, version: z.int(), reason: z.string().min(1), by: z.string().min(1) }),
    result: KeysView,
  },
  /**
   * Creates or updates a backup. `samples` is its location, `answer` is the canary definition in YAML, and `file`
   * is the file that it was read from.
   */
  'escrow.set': {
    params: z.strictObject({
      key: RecoveryKeyId,
      /** Defaults to a name derived from the location. */
      set: z.string().optional(),
      title: z.string().optional(),
      answer: z.string().max(1_000_000).optional(),
      file: z.string().optional(),
      ...setPlace,
      by: z.string().min(1),
    }),
    result: KeysView,
  },
  'escrow.set-remove': {
    params: z.strictObject({ key: RecoveryKeyId, set: z.string(), reason: z.string().min(1), by: z.string().min(1) }),
    result: KeysView,
  },
  /**
   * Lists the backups at a set's location without decrypting them. If a canary is defined, all files count as one
   * backup series.
   */
  'escrow.samples': { params: z.strictObject({ ...setPlace, has_answer: z.boolean() }), result: BackupsInSet },
  /** Lists the backups of this laptop's systems that can be added to a key. */
  'escrow.system-backups': { params: none, result: z.array(BackupSetView) },
  'escrow.ceremony.plan': { params: z.strictObject({ key: RecoveryKeyId, version: z.int() }), result: CeremonyPlan },
  /**
   * Starts a key ceremony. Only one can be active at a time. `operator` and `witnesses` are ids of registered people. A
   * key under dual control requires a set number of witnesses, and a witness cannot be the operator or a custodian of
   * its shares.
   */
  'escrow.ceremony.start': {
    params: z.strictObject({
      key: RecoveryKeyId,
      version: z.int().optional(),
      purpose: VerificationPurpose,
      goal: CeremonyGoal,
      operator: z.string().nullable(),
      witnesses: z.array(z.string()),
    }),
    result: CeremonyView,
  },
  'escrow.ceremony.bag': {
    params: z.strictObject({
      ceremony: z.string(),
      x: z.int(),
      bag: z.string().max(100).nullable(),
      seal: SealState,
      photo: z.instanceof(Uint8Array).nullable(),
    }),
    result: CeremonyView,
  },
  /**
   * Submits the raw bytes of a share, typed or read from a file. The bytes are overwritten after use and never appear
   * in a response.
   */
  'escrow.ceremony.share': {
    params: z.strictObject({
      ceremony: z.string(),
      /** If null, the share's number is found from the fingerprints. */
      x: z.int().nullable(),
      bytes: z.instanceof(Uint8Array),
      passphrase: z.instanceof(Uint8Array).optional(),
    }),
    result: CeremonyView,
  },
  'escrow.ceremony.new-bag': {
    params: z.strictObject({
      ceremony: z.string(),
      x: z.int(),
      bag: z.string().min(1).max(100),
      seal: z.string().max(100).nullable(),
    }),
    result: CeremonyView,
  },
  'escrow.ceremony.leave-out': {
    params: z.strictObject({ ceremony: z.string(), x: z.int(), reason: z.string().min(1).max(400) }),
    result: CeremonyView,
  },
  'escrow.ceremony.deviation': {
    params: z.strictObject({ ceremony: z.string(), text: z.string().min(1).max(400) }),
    result: CeremonyView,
  },
  /**
   * Runs levels L2 to L4 on the entered shares. The key is reconstructed in a child process that exits after returning
   * its result.
   */
  'escrow.ceremony.prove': { params: z.strictObject({ ceremony: z.string() }), result: CeremonyView },
  /**
   * Rechecks the network and writes the verification record for signing. The shares stay in memory until the last
   * signature or `abort`.
   */
  'escrow.ceremony.finish': { params: z.strictObject({ ceremony: z.string() }), result: CeremonyView },
  'escrow.ceremony.sign': {
    params: z.strictObject({
      ceremony: z.string(),
      person: z.string(),
      passphrase: z.string(),
      role: z.enum(['operator', 'witness']),
    }),
    result: CeremonyView,
  },
  /** Ends the ceremony at any point and overwrites all entered shares. */
  'escrow.ceremony.abort': {
    params: z.strictObject({ ceremony: z.string(), reason: z.string().min(1).max(400) }),
    result: KeysView,
  },
  /**
   * Passes the verified key to a waiting step or to a runbook's checks. It goes into a memory handle in the engine and
   * never reaches the renderer.
   */
  'escrow.ceremony.deliver': {
    params: z.strictObject({
      ceremony: z.string(),
      to: z.union([
        z.strictObject({ run: z.string(), step: StepPath }),
        z.strictObject({ runbook: z.string(), secret: z.string() }),
      ]),
    }),
    result: CeremonyView,
  },
  /** Returns printable custodian cards for one share or for all shares. */
  'escrow.card': {
    params: z.strictObject({ key: RecoveryKeyId, version: z.int().optional(), x: z.int().optional() }),
    result: z.object({ html: z.string() }),
  },
  /** Exports custodian cards, fingerprints (signed note) or a verification record (JSON or HTML). */
  'escrow.write': {
    params: z.strictObject({
      what: z.enum(['card', 'commitments', 'record', 'report']),
      key: RecoveryKeyId.optional(),
      version: z.int().optional(),
      x: z.int().optional(),
      id: z.string().optional(),
      format: z.enum(['html', 'md', 'csv']).optional(),
      path: z.string(),
    }),
    result: z.object({ path: z.string() }),
  },
  /** Returns the verification report as HTML, for display in a sandboxed frame. */
  'escrow.report': { params: id, result: z.object({ html: z.string() }) },
} as const;
