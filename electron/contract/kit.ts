/**
 * The recovery kit overview: everything that this laptop has for a recovery, when it was verified and when that
 * expires.
 */
import { z } from 'zod';
import { SheetLayout } from './share-sheets.ts';
import { ShareFormat } from './recovery-keys.ts';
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
  /** What was damaged when it was imported, or why it can no longer be trusted. Null if it is intact. */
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

export const KIT_STAGES = {
  collect: 'Collect the runbooks and secrets',
  snapshots: 'Copy software and settings',
  backups: 'Copy the backups',
  programs: 'Copy the programs',
  sign: 'Sign the kit',
  read: 'Read the kit',
  copy: 'Copy the kit',
} as const;

/** Progress in bytes of the stage `doing`. `eta_s` is null until the transfer rate is known. */
export const KitImportProgress = z.object({
  doing: z.string(),
  done: z.int(),
  total: z.int(),
  eta_s: z.int().nullable(),
});
export type KitImportProgress = z.infer<typeof KitImportProgress>;

/** The recovery key whose shares open a kit. `scheme` is `age` if the key was printed without splitting it. */
export const KitKey = z.object({
  key: z.string(),
  scheme: ShareFormat,
  threshold: z.int(),
  total: z.int(),
  custodians: z.array(z.string()),
  /** Null if Blackstart did not print the sheets. */
  layout: SheetLayout.nullable(),
});
export type KitKey = z.infer<typeof KitKey>;

/** Something that a kit lacks. `text` also says what follows from that. */
export const KitGap = z.object({
  kind: z.enum(['key-shares', 'runbook', 'backup', 'secret', 'storage', 'snapshot', 'plan', 'tool', 'server']),
  system: z.string().nullable(),
  text: z.string(),
  /** The arguments of the Blackstart command that fixes it. */
  command: z.array(z.string()).nullable(),
  /** Set if a recovery from the kit alone can fail for it. A noun phrase without paths, such as "a snapshot of shop". */
  missing: z.string().optional(),
  /** Set for advice that a recovery does not depend on. */
  is_note: z.literal(true).optional(),
});
export type KitGap = z.infer<typeof KitGap>;

/** Where a backup is stored. `kit` means next to its runbook, or in the kit's own `backups/`. */
export const BackupSite = z.object({
  kind: z.enum(['kit', 'elsewhere', 'production', 'laptop', 'unknown']),
  name: z.string(),
});
export type BackupSite = z.infer<typeof BackupSite>;

export const PackedBackup = z.object({
  backup: z.string(),
  site: BackupSite,
  /** False if the kit lacks the login or certificate for the site. */
  has_access: z.boolean(),
  /** The restore point that was copied to the drive. */
  copy: z.object({ made_at: z.string(), bytes: z.int() }).nullable(),
});
export type PackedBackup = z.infer<typeof PackedBackup>;

/** Returns true if the backup can be read after this laptop and the system's server are lost. */
export const isBackupAvailable = ({ site, has_access, copy }: PackedBackup): boolean =>
  copy !== null || site.kind === 'kit' || (site.kind === 'elsewhere' && has_access);

export const PackedSystem = z.object({
  system: z.string(),
  snapshots: z.int(),
  /** Backup keys, other secrets and storage credentials. */
  secrets: z.int(),
  /** Those in the latest snapshot. */
  snapshot_secrets: z.int(),
  backups: z.array(PackedBackup),
});
export type PackedSystem = z.infer<typeof PackedSystem>;

export const PackedRunbooks = z.object({
  packed: z.array(z.string()),
  /** `why` is null if the only problem is a missing signature. */
  left_out: z.array(z.object({ from: z.string(), why: z.string().nullable() })),
  /** Backups that a packed runbook expects at a local path, which will not exist on another laptop. */
  outside: z.array(z.object({ runbook: z.string(), at: z.string() })),
});
export type PackedRunbooks = z.infer<typeof PackedRunbooks>;

/** The result of packing a kit. */
export const PackedKit = z.object({
  /** Null if the device key is locked. The folder is then complete, but not signed. */
  kit: KitSummary.nullable(),
  signer: z.string(),
  program: z.object({ archive: z.string(), script: z.string() }).nullable(),
  runbooks: PackedRunbooks,
  people: z.array(z.string()),
  systems: z.array(PackedSystem),
  /** Null if no key shares open the kit. `gaps` then says so, unless nothing in the kit is encrypted. */
  opened_by: KitKey.nullable(),
  kept_at: z.string().nullable(),
  has_images: z.boolean(),
  /** The size of the snapshot files that were not in the folder yet. */
  copied_bytes: z.int(),
  gaps: z.array(KitGap),
});
export type PackedKit = z.infer<typeof PackedKit>;

export const KitChange = z.object({
  kind: z.enum(['systems', 'snapshots', 'credentials', 'key-shares', 'drive']),
  /** The systems in the kit that it concerns. */
  systems: z.array(z.string()).optional(),
  /** Such as "shop has a newer snapshot". */
  text: z.string(),
});
export type KitChange = z.infer<typeof KitChange>;

/** The age of this laptop's kits. Each `summary` is one or two sentences, with the age. */
export const KitStatus = z.object({
  /** The last kit that was packed and signed on this laptop. */
  packed: z
    .object({
      number: z.int(),
      made_at: z.string(),
      folder: z.string(),
      kept_at: z.string().nullable(),
      /** The kit has encrypted content, but no key shares opened it when it was packed. */
      lacks_key_shares: z.boolean(),
      /** The `missing` of each gap. */
      missing: z.array(z.string()),
      /** The systems with a backup that is only on this laptop. */
      lacks_backups: z.array(z.string()),
      /** It was packed onto this laptop's disk, and no copy elsewhere is verified. */
      is_on_laptop: z.boolean(),
      /** What has changed since. */
      changes: z.array(KitChange),
      summary: z.string(),
    })
    .nullable(),
  imported: z
    .object({
      number: z.int(),
      made_at: z.string(),
      systems: z.array(z.string()),
      /** Its snapshots and secrets cannot be read until it is opened. */
      is_locked: z.boolean(),
      /** Null if no key shares open it. Only the key itself does then. */
      opened_by: KitKey.nullable(),
      missing: z.array(z.string()),
      /** Why it must be replaced. Absent while it is current, and once a new kit has been packed. */
      changes: z.array(KitChange).optional(),
      summary: z.string(),
    })
    .nullable(),
});
export type KitStatus = z.infer<typeof KitStatus>;

export const needsAttention = ({ is_locked, missing, changes }: NonNullable<KitStatus['imported']>): boolean =>
  is_locked || missing.length > 0 || changes !== undefined;

export const isKitCurrent = (packed: NonNullable<KitStatus['packed']>): boolean =>
  packed.changes.length + packed.missing.length + packed.lacks_backups.length === 0 &&
  !packed.lacks_key_shares &&
  !packed.is_on_laptop;

/** The result of opening the imported kit. */
export const OpenedKit = z.object({
  number: z.int(),
  systems: z.array(z.string()),
  secrets: z.int(),
  /** One sentence for each share that was not used, because it is wrong or outdated. */
  bad_shares: z.array(z.string()),
  /** Absent if the sheets carry no fingerprint. */
  is_signer_on_sheets: z.boolean().optional(),
});
export type OpenedKit = z.infer<typeof OpenedKit>;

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
  status: KitStatus.optional(),
});
export type KitOverview = z.infer<typeof KitOverview>;
