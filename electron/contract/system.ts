/** The system file (`system.yaml`), which contains the settings that all runbooks of a system share. */
import { AwsRegion } from './rds.ts';
import { StoredData } from './stored-data.ts';
import { z } from 'zod';
import { Application, HealthCheck, SAME_CHECKS } from './application.ts';
import { HealthChecks, MAX_HEALTH_CHECKS } from './health-checks.ts';
import { BackupAge, BackupFormatId, BackupToTest, keeping, OtherSource, RowCount, BucketCopy } from './check.ts';
import { WrittenFrontMatter, Param } from './front-matter.ts';
import { KnownAnswer } from './known-answer.ts';
import { Prerequisite } from './prerequisites.ts';
import { DependsOn } from './recovery-order.ts';
import { Id, Name } from './scalars.ts';
import { DATABASE_TARGETS } from './databases.ts';
import { parseLinkSpeed } from './link-speed.ts';
import { TeamScripts } from './team-scripts.ts';

const Text = z.string().max(1024);
const Port = z.union([z.int().min(1).max(65_535), Text]);
const Engine = z.enum(['docker', 'podman']);
/** The target that hosts this one. Defaults to this laptop. */
const on = { on: Id.optional() };

/** All target kinds, keyed by the field that identifies the kind. */
export const TARGET_KINDS = {
  ssh: z.strictObject({
    ssh: Text,
    via: Text.optional(),
    port: Port.optional(),
    identity: Text.optional(),
    sudo: z.boolean().optional(),
  }),
  kubernetes: z.strictObject({
    /** A kubectl context, or `current`. */
    kubernetes: Text,
    namespace: Text.optional(),
    kubeconfig: Text.optional(),
    /** A step creates the cluster during the run, so it is pinned on first use. */
    new: z.boolean().optional(),
    ...on,
  }),
  pod: z.strictObject({
    pod: Text,
    container: Text.optional(),
    /** A step creates the pod during the run, so readiness does not look for it. */
    new: z.boolean().optional(),
    on: Id,
  }),
  compose: z.strictObject({
    compose: Text,
    project: Text.optional(),
    /** These paths are relative to the folder. */
    files: z.array(Text).max(30).optional(),
    env_files: z.array(Text).max(30).optional(),
    profiles: z.array(Text).max(30).optional(),
    /** Set if the host may lack the files. A service's container is then found by its labels, or has the service's name. */
    find_by: z.enum(['labels', 'name']).optional(),
    engine: Engine.optional(),
    ...on,
  }),
  volume: z.strictObject({
    /** On a Compose project, the volume's key in the Compose file, or SERVICE/MOUNT/PATH if it is anonymous. */
    volume: Text,
    /** The engine's name for it, if that is not PROJECT_KEY. */
    name: Text.optional(),
    owner: Text.optional(),
    engine: Engine.optional(),
    ...on,
  }),
  container: z.strictObject({ container: Text, user: Text.optional(), engine: Engine.optional(), ...on }),
  ...DATABASE_TARGETS,
  folder: z.strictObject({
    folder: Text,
    owner: Text.optional(),
    /** The run creates this as a working folder, so restoring to it needs no confirmation. */
    new: z.boolean().optional(),
    ...on,
  }),
  aws: AwsRegion,
} as const;
export type TargetKindName = keyof typeof TARGET_KINDS;
export type TargetOf<K extends TargetKindName> = z.infer<(typeof TARGET_KINDS)[K]>;

/** `laptop` means that the system runs on the same machine as Blackstart. */
export const Target = z.union([z.literal('laptop'), ...Object.values(TARGET_KINDS)]);
export type Target = z.infer<typeof Target>;

export const Backup = z.strictObject({
  ...OtherSource.shape,
  or_at: z.union([z.string(), OtherSource]).optional(),
  /** The services that `at` depends on. */
  needs_alive: z.array(Id).optional(),
  /** Name of the secret that decrypts the backup. */
  key: Name.optional(),
  engine: BackupFormatId.optional(),
  only: z.string().optional(),
  database: z.string().optional(),
  stanza: z.string().optional(),
  rows: z.record(z.string(), RowCount).optional(),
  holds: z.array(z.string()).optional(),
  /** Additional assertions for the backup check. `app_key` is the application key that must decrypt the stored data. */
  assert: BackupToTest.shape.assert,
  app_key: BackupToTest.shape.key,
  /** Check id. Defaults to backup-NAME. */
  check: Id.optional(),
  /** Severity of the check. By default, it is only a blocker if a step restores the backup unconditionally. */
  severity: z.enum(['blocker', 'warning']).optional(),
  /** Query that returns the timestamp of the latest row. */
  newest: z.string().optional(),
  max_age: BackupAge.optional(),
  ...keeping,
  covers: z.array(Id).optional(),
});
export type Backup = z.infer<typeof Backup>;

export const checkIdOfBackup = (name: string, { check }: Backup): string => check ?? `backup-${name}`;

const Reason = z.string().trim().min(1).max(500);

const snapshotOptions = {
  /** The production host or cluster. It is also the default target of a rebuild. */
  on: Id,
  /** An SSH key or a kubeconfig that is only used to read production. */
  identity: Text.optional(),
  /** Services that do not belong to the system, and data that needs no backup, each with the reason. */
  exclude: z.record(Text, Reason).optional(),
  /** The copies of outside buckets, keyed by bucket:NAME. */
  copies: z.record(Text, BucketCopy).optional(),
  /** Services and timers that stay stopped after a rebuild until the operator releases them. */
  paused: z.array(Text).max(100).optional(),
  /** Jobs that a rebuild starts. Any other job is paused, even if it is not listed in `paused`. */
  not_paused: z.array(Text).max(100).optional(),
  /** A person has accepted that nothing on the server terminates TLS. It lapses when something does. */
  without_tls: z.boolean().optional(),
};

const hostOptions = {
  ...snapshotOptions,
  /** Additional files and folders to store, such as the configuration of a proxy on the host. */
  include: z.array(Text).max(100).optional(),
};

/** Where the snapshots of a system come from. */
export const SnapshotSettings = z.union([
  z.strictObject({
    /** The project name. */
    compose: Text,
    /** The name of a container from `docker run`, which is the project's only service. */
    container: z
      .string()
      .regex(/^[A-Za-z0-9][\w.-]{0,250}$/u)
      .optional(),
    /** A local Compose file to read instead of production. */
    file: Text.optional(),
    engine: Engine.optional(),
    /** If the login has a rootless Docker daemon, the project is read and rebuilt in its user namespace. */
    rootless: z.boolean().optional(),
    ...hostOptions,
  }),
  z.strictObject({
    systemd: z.array(Text).min(1).max(30),
    /** Data folders that the units and their config do not name. */
    data: z.array(Text).max(100).optional(),
    ...hostOptions,
  }),
  z.strictObject({ jobs: z.literal('all'), ...hostOptions }),
  z.strictObject({
    server: z.literal('all'),
    /** The folders that come from a backup, even while they are small enough for the snapshot. */
    data: z.array(Text).max(500).optional(),
    ...hostOptions,
  }),
  z.strictObject({
    /** The namespace. */
    kubernetes: Text,
    /** Whether a refresh enters pods to measure claims and databases. The default is true only with `identity`. */
    exec: z.boolean().optional(),
    /** Additional images to store, such as those that an operator or a restore starts. */
    images: z.array(Text).max(100).optional(),
    /** Databases that no setting in the namespace names, by the id of their data item. */
    databases: z.record(Text, z.enum(['data', 'empty'])).optional(),
    /** The namespace only has claims, Secrets or config. Otherwise a refresh fails if it finds no workload. */
    without_workloads: z.boolean().optional(),
    /** The RDS address of a managed database server, or the snapshot from which a person restores it, by its host name. */
    provider_snapshots: z.record(Text, Text).optional(),
    /** The system that restores a database outside the cluster, by the database's name. A live rebuild leaves it to that system. */
    database_owners: z.record(Text, Id).optional(),
    ...snapshotOptions,
  }),
]);
export type SnapshotSettings = z.infer<typeof SnapshotSettings>;
export type KubernetesSettings = Extract<SnapshotSettings, { kubernetes: string }>;

export const isOnCluster = (settings: SnapshotSettings | undefined): settings is KubernetesSettings =>
  settings !== undefined && 'kubernetes' in settings;

export const usesRootlessDocker = (settings: SnapshotSettings | undefined): boolean =>
  settings !== undefined && 'compose' in settings && settings.rootless === true && settings.engine !== 'podman';

export const SourceKind = z.enum(['compose', 'systemd', 'jobs', 'server', 'kubernetes']);
export type SourceKind = z.infer<typeof SourceKind>;

/** The settings of each platform have a field with its name. */
export function sourceKindOf(settings: SnapshotSettings): SourceKind {
  const kind = SourceKind.options.find((name) => name in settings);
  if (kind === undefined) throw new Error('the snapshot settings name no platform');
  return kind;
}

/** The secret that the application encrypts its data with. */
export const MasterKey = z.union([
  z.strictObject({
    /** The name of a secret in the snapshot. */
    secret: Text,
    /** Selects encrypted values from the restored data, and `answer` says how to decrypt them. Its prefix can replace it. */
    query: z.string().optional(),
    answer: KnownAnswer.optional(),
  }),
  z.strictObject({ none: Reason }),
]);
export type MasterKey = z.infer<typeof MasterKey>;

const Scalar = z.union([z.string(), z.int(), z.boolean()]);

/** Front matter that a runbook inherits from the system file unless it overrides it. */
export const SharedFront = WrittenFrontMatter.pick({
  owner: true,
  reviewed: true,
  review_every: true,
  pace: true,
  targets: true,
  roles: true,
  secrets: true,
  scratch: true,
  env_pass: true,
  compliance: true,
  source: true,
}).partial();

/** How the application imports a backup that a `restore` step has unpacked into a folder on the host. */
const BackupImport = z.strictObject({
  /** The Compose service that imports it, and the others that must run meanwhile. */
  service: Text,
  start: z.array(Text).optional(),
  /** The ids of the data items that it brings back. */
  restores: z.array(Text).min(1),
  /** The folder in the container that the backup is copied into. */
  path: Text,
  /** Shell commands that run as root in the container. `ready` is repeated until it succeeds. `run` gets `path` as `$1`. */
  ready: Text,
  run: z.array(Text).min(1),
});
export type BackupImport = z.infer<typeof BackupImport>;

export const SystemFile = z.strictObject({
  blackstart: z.literal(1),
  system: Id,
  title: z.string().min(1).max(200),
  ...SharedFront.shape,
  /** The systems that must be running before this one is recovered. */
  depends_on: DependsOn.optional(),
  /** The upload speed from this laptop to the target, such as 100 Mbit/s. */
  link_speed: z
    .string()
    .refine((text) => parseLinkSpeed(text) !== null, 'expected a speed such as 100 Mbit/s')
    .optional(),
  values: z.record(Name, z.union([Scalar, Param])).optional(),
  backups: z.record(Id, Backup).optional(),
  places: z.record(Id, Target).optional(),
  snapshot: SnapshotSettings.optional(),
  /** Keyed by the folder target. */
  imports: z.record(Id, BackupImport).optional(),
  master_key: MasterKey.optional(),
  stored_data: StoredData.optional(),
  not_needed: z.partialRecord(Prerequisite, Reason).optional(),
  works: HealthChecks.optional(),
  scripts: TeamScripts.optional(),
  application: Application.optional(),
  rehearsal: z
    .strictObject({
      works: z
        .union([z.literal(SAME_CHECKS), ...HealthCheck.options, z.array(HealthCheck).min(1).max(MAX_HEALTH_CHECKS)])
        .optional(),
      values: z.record(Name, Scalar).optional(),
      places: z.record(Id, z.union([z.enum(['temporary', 'none']), ...Object.values(TARGET_KINDS)])).optional(),
      /** The sandbox of the snapshot's host does not run the system, so only a rebuild uses it. */
      rebuild_only: z.boolean().optional(),
      /** That sandbox server keeps what it has restored. */
      standby: z.boolean().optional(),
    })
    .optional(),
});
export type SystemFile = z.infer<typeof SystemFile>;

export const isFromLocalFile = (settings: SnapshotSettings | undefined): boolean =>
  settings !== undefined && 'compose' in settings && settings.file !== undefined;
