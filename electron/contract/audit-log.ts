/** Schemas for verifying the audit log. */
import { z } from 'zod';
import { RunSummary } from './run/summary.ts';

const VerificationProblem = z.object({ seq: z.int().nullable(), kind: z.string(), message: z.string() });
export const AuditLogVerification = z.object({
  ok: z.boolean(),
  entries: z.int(),
  head: z.object({ size: z.int(), hash: z.string() }),
  checkpoints: z.int(),
  problems: z.array(VerificationProblem),
});
export type AuditLogVerification = z.infer<typeof AuditLogVerification>;

/**
 * Verification result for an evidence bundle, with its signer. `known` is true if the signer's key is in this data
 * folder or its trust folder.
 */
export const BundleVerification = AuditLogVerification.extend({
  run: z.string().nullable(),
  shown: z.int(), // entries included in full; the rest are included by hash only
  files: z.int(),
  signer: z.object({ name: z.string(), vkey: z.string(), known: z.boolean() }).nullable(),
});
export type BundleVerification = z.infer<typeof BundleVerification>;

export const Checkpoint = z.object({
  note: z.string(),
  size: z.int(),
  hash: z.string(),
  words: z.string(),
  at: z.string(),
});
export type Checkpoint = z.infer<typeof Checkpoint>;

export const Person = z.object({
  id: z.string(),
  name: z.string(),
  roles: z.array(z.string()),
  enrolled_at: z.string(),
  revoked_at: z.string().nullable(),
  vkey: z.string(),
});
export type Person = z.infer<typeof Person>;

/** Result of comparing a printed checkpoint, a signed note or a QR code image with the audit log. */
export const AuditLogMatch = z.object({
  /** `newer`: it covers more entries than the log contains. `other-record`: it belongs to another laptop's log. */
  answer: z.enum(['matches', 'differs', 'newer', 'other-record']),
  kind: z.enum(['words', 'note']),
  /** Number of entries that it covers. Null if only hash words were given and they match no prefix of the log. */
  size: z.int().nullable(),
  entries: z.int(),
  origin: z.string().nullable(),
  /** `time` is the RFC 3339 time of a cosignature. `holds` is null if the key is unknown on this laptop. */
  signatures: z.array(
    z.object({
      name: z.string(),
      kind: z.enum(['device', 'run', 'witness']),
      holds: z.boolean().nullable(),
      time: z.string().nullable(),
    }),
  ),
  message: z.string(), // one sentence
});
export type AuditLogMatch = z.infer<typeof AuditLogMatch>;

/** A checkpoint that a witness has cosigned. */
export const CosignedCheckpoint = z.object({
  note: z.string(),
  origin: z.string(),
  size: z.int(),
  hash: z.string(),
  by: z.string(),
  vkey: z.string(),
  at: z.string(),
});
export type CosignedCheckpoint = z.infer<typeof CosignedCheckpoint>;

/**
 * A read-only run imported from another laptop's evidence bundle. `known` is true if the signer's key is trusted on
 * this laptop.
 */
export const ImportedRun = z.object({
  run: z.string(),
  sha256: z.string(),
  device: z.string(),
  imported_at: z.string(),
  ok: z.boolean(),
  known: z.boolean(),
  problems: z.array(z.string()),
  summary: RunSummary.nullable(), // null if the bundle no longer verifies
});
export type ImportedRun = z.infer<typeof ImportedRun>;
