/**
 * The recovery kit overview: everything that this laptop has for a recovery, when it was verified and when that
 * expires.
 */
import { z } from 'zod';
import { Sha256 } from './scalars.ts';

/** `said` means that a person attested it and nothing was measured. */
export const KitRowState = z.enum(['measured', 'said', 'overridden', 'expired', 'failed', 'unknown']);
export type KitRowState = z.infer<typeof KitRowState>;

export const KitRow = z.object({
  what: z.string(),
  state: KitRowState,
  found: z.string(), // one sentence
  verified_at: z.string().nullable(),
  good_until: z.string().nullable(), // null if unknown
});
export type KitRow = z.infer<typeof KitRow>;

export const PinnedTool = z.object({ tool: z.string(), path: z.string(), sha256: Sha256, at: z.string() });
export type PinnedTool = z.infer<typeof PinnedTool>;

/** The purpose of a file in a kit. Only files of kind `tool` may be executed. */
export const KitKind = z.enum(['runbook', 'tool', 'backup', 'image', 'contacts', 'manifest', 'file']);
export type KitKind = z.infer<typeof KitKind>;

/**
 * A file in a signed kit. `size` is in bytes. `modified` is Unix time in seconds and gives the age of a backup. `path`
 * is relative to the kit and uses `/`.
 */
export const KitFile = z.object({
  sha256: z.string(),
  size: z.int(),
  modified: z.int(),
  kind: KitKind,
  path: z.string(),
});
export type KitFile = z.infer<typeof KitFile>;

/** Kit metadata. `root` is the SHA-256 of the signed manifest, which lists every file. */
export const KitSummary = z.object({
  number: z.int().positive(),
  made_at: z.string(),
  made_with: z.string(), // Blackstart version
  runbooks: z.int().nullable(), // version of the included runbooks, if they are signed separately
  signers: z.array(z.string()),
  root: Sha256,
  files: z.int(),
  bytes: z.int(),
});
export type KitSummary = z.infer<typeof KitSummary>;

/** Each list contains sorted paths. */
export const KitChanges = z.object({
  added: z.array(z.string()),
  changed: z.array(z.string()),
  removed: z.array(z.string()),
});
export type KitChanges = z.infer<typeof KitChanges>;

/** A program or path that a check requires but that was not found. */
export const MissingItem = z.object({
  kind: z.string(), // the check kind; `tool` for any program
  what: z.string(), // program name or path
  severity: z.enum(['blocker', 'warning']),
  needed_by: z.array(z.object({ runbook: z.string(), check: z.string() })),
  /** Only required by systems that the kit does not cover. */
  other_system: z.literal(true).optional(),
});
export type MissingItem = z.infer<typeof MissingItem>;

/** The most recently imported kit, which is the active one. */
export const InstalledKit = z.object({
  sheet: KitSummary,
  imported_at: z.string(),
  by: z.string(),
  from: z.string(), // the folder that it was imported from
  /** Reason given for installing an older kit, or null if it was newer than the previous one. */
  older_because: z.string().nullable(),
  /** Why the kit can no longer be trusted, or null if it is unchanged since the import. */
  problem: z.string().nullable(),
  lacks: z.array(MissingItem),
  /** Files that were in the previous kit but are not in this one. */
  gone: z.array(KitFile),
});
export type InstalledKit = z.infer<typeof InstalledKit>;

/** Preview of a kit import. Only the runbooks have been read at this point. */
export const KitImportPlan = z.object({
  sheet: KitSummary,
  in_place: KitSummary.nullable(),
  /** Why the import is rejected unless the user gives a reason, or null if the kit is newer. */
  older: z.string().nullable(),
  changes: KitChanges,
  lacks: z.array(MissingItem),
  gone: z.array(KitFile),
  room: z.object({ needed: z.int(), free: z.int() }), // bytes
});
export type KitImportPlan = z.infer<typeof KitImportPlan>;

/** Progress in bytes. `eta_s` is null until the transfer rate is known. */
export const KitImportProgress = z.object({
  doing: z.string(),
  done: z.int(),
  total: z.int(),
  eta_s: z.int().nullable(),
});
export type KitImportProgress = z.infer<typeof KitImportProgress>;

export const KitOverview = z.object({
  laptop: z.string(),
  at: z.string(),
  /** The first day on which a verification expires, or null if something is currently not verified. */
  good_until: z.string().nullable(),
  itself: z.array(KitRow),
  brings_back: z.array(KitRow),
  pins: z.array(PinnedTool),
  /** Null if no kit has been imported. */
  imported: InstalledKit.nullable(),
  /** Latest root hash of the audit log, encoded as words for comparison with a printout. Null if the log is empty. */
  words: z.string().nullable(),
});
export type KitOverview = z.infer<typeof KitOverview>;
