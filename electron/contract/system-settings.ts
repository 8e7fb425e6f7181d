/** The settings of a system: what can be chosen, the edits that change them, and the removal of the system. */
import { z } from 'zod';
import { BackupChoice, ProposedData } from './add-system.ts';
import { CheckKind, CheckSettings } from './check-settings.ts';
import { CheckEdit, CheckListing, SavedChecks, ScriptEdit } from './check-edits.ts';
import { UncoveredService } from './health-results.ts';
import { OtherSource } from './check.ts';
import { HostKey } from './host-key.ts';
import { none, Typed } from './method-shapes.ts';
import { Prerequisite } from './prerequisites.ts';
import { BackupSource } from './restore-test.ts';
import { SandboxChoice } from './sandbox-choice.ts';
import { SystemTarget } from './system-view.ts';
import { MasterKey } from './system.ts';
import { joinWithAnd, pluralize, systemName } from './wording.ts';
import { TeamScripts } from './team-scripts.ts';

const Text = z.string().trim().max(200);
const Names = z.array(z.string());
/** An empty reason withdraws the earlier one. */
const ExemptionReason = z.string().trim().max(500);

/** What the system file and the latest snapshot say, apart from what `SystemView` has. */
export const SystemSettings = z.object({
  backups: z.array(z.object({ name: z.string(), at: OtherSource, or_at: OtherSource.nullable() })),
  data: z.array(
    ProposedData.pick({ id: true, name: true, type: true, restored_from: true }).extend({ is_excluded: z.boolean() }),
  ),
  /** The folders that a person has named. Missing if the platform lists all data itself. */
  data_folders: Names.optional(),
  /** Everything that can be excluded. The reason is empty if it is not. */
  exclusions: z.array(z.object({ id: z.string(), title: z.string(), reason: z.string() })),
  /** Timers and what they start are left out, because they are always paused. */
  services: Names,
  paused: Names,
  /** The names of the secrets in the snapshot. */
  secrets: Names,
  master_key: MasterKey.nullable(),
  /** Its `query_database` is the name of a target. */
  check: CheckSettings,
  /** The whole list. `check` is its first direct check. */
  scripts: TeamScripts.optional(),
  checks: z.array(CheckListing),
  uncovered: z.array(UncoveredService),
  /** When the checks last ran on production. */
  checked_at: z.string().nullable(),
  is_check_unverified: z.boolean(),
  check_kinds: z.array(CheckKind),
  sql_databases: z.array(z.object({ id: z.string(), name: z.string() })),
  parameters: SystemTarget.shape.fields,
  /** Null unless the system runs on a cluster. */
  cluster: z
    .object({ context: z.string(), kubeconfig: z.string(), sandbox: z.string(), registry: z.string() })
    .nullable(),
  /** The name of the target that is read for snapshots. */
  site: z.string().nullable(),
  has_baseline: z.boolean(),
  has_read_only_key: z.boolean(),
  /** Whether it reads secrets from the credential store, apart from the snapshot key. */
  has_credentials: z.boolean(),
});
export type SystemSettings = z.infer<typeof SystemSettings>;

export const BackupAssignment = z.object({
  /** The id of a data item. */
  item: z.string(),
  /** Null searches the backups that the system already has. */
  source: BackupSource.nullable(),
  passphrase: Typed.optional(),
  /** The id of one of the choices that an earlier attempt returned. */
  choice: z.string().optional(),
});
export type BackupAssignment = z.infer<typeof BackupAssignment>;

/** A setting of an object store is kept if it is absent, and removed if it is empty. */
export const LocationEdit = z.object({
  backup: z.string(),
  field: z.enum(['at', 'or_at']),
  /** An empty `at` removes the second location. */
  location: OtherSource,
});
export type LocationEdit = z.infer<typeof LocationEdit>;

export const SystemEdit = z.object({
  /** User input, such as "4 hours". */
  targets: z.object({ rto: Text, rpo: Text }).partial().optional(),
  /** User input, such as "100 Mbit/s". An empty text removes it. */
  link_speed: Text.optional(),
  /** User input, such as "3 months". An empty text removes it. */
  drill_every: Text.optional(),
  /** Keyed by parameter name or by a name from `SystemPlace.fields`. */
  values: z.record(z.string(), Text).optional(),
  /** Each replaces the contact with the same name, or removes it if both phone and email are empty. */
  contacts: z.array(z.object({ name: Text.min(1), phone: Text, email: Text })).optional(),
  not_needed: z.partialRecord(Prerequisite, ExemptionReason).optional(),
  /** Keyed by an id from `SystemSettings.exclusions`. */
  exclude: z.record(z.string(), ExemptionReason).optional(),
  /** With null, every secret is tried. */
  master_key: MasterKey.nullable().optional(),
  /** System names, which replace the current list. */
  depends_on: z.array(Text).max(100).optional(),
  /** Service names, which replace the current list. */
  paused: Names.max(100).optional(),
  /** Paths on the server, which replace the current list. */
  data_folders: Names.max(100).optional(),
  check: CheckSettings.optional(),
  check_token: Typed.optional(),
  locations: z.array(LocationEdit).optional(),
  assign: BackupAssignment.optional(),
  /** An empty context removes the sandbox. */
  sandbox_cluster: z.object({ context: Text, registry: Text }).optional(),
});
export type SystemEdit = z.infer<typeof SystemEdit>;

/** A path may contain spaces, so only commas separate them. */
export const splitPaths = (text: string): string[] => text.split(',').flatMap((path) => path.trim() || []);

export const SavedEdit = z.object({ signed: z.boolean(), warnings: Names });
export type SavedEdit = z.infer<typeof SavedEdit>;

export const describeSaved = (isSigned: boolean): string =>
  isSigned
    ? 'Changes saved and signed.'
    : 'Changes saved. The runbook is unsigned, so a live recovery will require a reason.';

export const SystemRemoval = z.object({
  system: z.string(),
  dependents: Names,
  snapshots: z.int(),
  baselines: z.int(),
  /** The entries of the credential store, and the read-only keys, that no other system uses. */
  credentials: Names,
  key_files: Names,
  /** The added files and folders that this laptop stops reading. */
  unlinked: Names,
  /** The generated files that get the suffix .removed. */
  renamed: Names,
});
export type SystemRemoval = z.infer<typeof SystemRemoval>;

export function describeRemoval(removal: SystemRemoval): { effects: string[]; warnings: string[] } {
  const { dependents, snapshots, baselines, credentials, key_files, unlinked, renamed } = removal;
  const stored = `${pluralize(snapshots, 'snapshot', 'snapshots')} and ${pluralize(baselines, 'baseline', 'baselines')}`;
  const effects = [
    snapshots + baselines > 0 && `Deletes ${stored}, with their secrets and the images that no other system uses.`,
    credentials.length > 0 && `Deletes from the credential store: ${credentials.join(', ')}.`,
    key_files.length > 0 && 'Deletes its read-only key from this laptop. Revoke that key in production yourself.',
    renamed.length > 0 && `Adds the suffix .removed to ${joinWithAnd(renamed)}.`,
    renamed.length === 0 &&
      unlinked.length > 0 &&
      `Stops reading ${joinWithAnd(unlinked)}. Your files are not changed.`,
    'Keeps backups, reports and the audit log. Production and existing recovery kits are not changed.',
  ];
  const warnings = [
    dependents.length > 0 && `${joinWithAnd(dependents.map(systemName))} cannot be Ready without this system.`,
    snapshots + credentials.length > 0 &&
      'Encrypted backups and data cannot be read without these secrets. Keep another copy if you still need them.',
  ];
  return { effects: effects.filter((line) => line !== false), warnings: warnings.filter((line) => line !== false) };
}

const ofSystem = z.strictObject({ system: z.string() });

export const SETTINGS_METHODS = {
  /** `settings` is null if the system has no system file of the user's own. */
  'system.settings': { params: ofSystem, result: z.object({ settings: SystemSettings.nullable() }) },
  /** Nothing is saved if the result has `choices`. Call again with one of them in `assign`. */
  'system.edit': {
    params: ofSystem.extend({ by: Text.min(1), edit: SystemEdit }),
    result: SavedEdit.extend({ choices: z.array(BackupChoice).optional() }),
  },
  'system.edit-checks': { params: z.strictObject({ by: Text.min(1), edit: CheckEdit }), result: SavedChecks },
  'system.edit-script': { params: z.strictObject({ by: Text.min(1), edit: ScriptEdit }), result: SavedEdit },
  /** Nothing is saved if the result has a `host_key`. Accept it with `run.accept-host-key`, and call again. */
  'system.choose-sandbox': {
    params: SandboxChoice,
    result: z.object({ signed: z.boolean(), host_key: HostKey.optional() }),
  },
  'system.removal': { params: ofSystem, result: SystemRemoval },
  'system.remove': { params: ofSystem.extend({ by: Text.min(1) }), result: none },
} as const;
