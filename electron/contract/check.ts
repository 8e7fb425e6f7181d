/** Readiness checks as written in a runbook's `yaml check` blocks. */
import { RdsSource } from './rds.ts';
import { z } from 'zod';
import { Argv, Assertion, QueryAssertion } from './assertion.ts';
import { KnownAnswer } from './known-answer.ts';
import { Prerequisite } from './prerequisites.ts';
import { Duration, Id, Name, Period, Sha256, Size } from './scalars.ts';
import { VerificationLevel } from './vocabulary.ts';
import { StoredData } from './stored-data.ts';
import { DatabaseId, RestoreKind } from './databases.ts';

export const BackupFormatId = z.enum([
  'postgres-custom',
  'postgres-plain',
  'postgres-dumpall',
  'postgres-files',
  'pgbackrest',
  'barman',
  'mariabackup',
  'mysqldump',
  'mydumper',
  'mongodump',
  'sqlite',
  'sqlite-text',
  'litestream',
  'redis',
  'etcd',
  'ldif',
  'vault',
  'velero',
  'restic',
  'tar',
  'folder',
  'git-bare',
  'git-bundle',
  'duplicity',
  'borg',
  'zip',
  '7z',
]);
export type BackupFormatId = z.infer<typeof BackupFormatId>;

const OneValue = z.string().regex(/^\{\{[a-z]\w*\}\}$/u, 'expected a literal value or {{name}}');
export const RowCount = z.union([
  z.int().min(0),
  z.string().regex(/^\d+$/u, 'expected a number or {{name}}'),
  OneValue,
]);
export const BackupAge = z.union([Duration, OneValue]);

export const keeping = {
  schedule: z.string().optional(),
  keeps: z
    .union([
      z.strictObject({ for: Period }),
      z.strictObject({
        daily: z.int().optional(),
        weekly: z.int().optional(),
        monthly: z.int().optional(),
        yearly: z.int().optional(),
      }),
    ])
    .optional(),
};

/**
 * Encryption of the whole backup file, which the backup engine reads after decryption. restic has its own encryption,
 * so for restic `secret` is the repository password and `answer` is omitted.
 */
const BackupCipher = z.strictObject({ secret: Name, answer: KnownAnswer.optional() });

const common = {
  id: Id,
  title: z.string().min(1).max(200),
  severity: z.enum(['blocker', 'warning']),
  expires: Period,
  remedy: z.string().optional(),
  suspects: z.array(Id).optional(),
  needs_alive: z.array(Id).optional(),
  covers: z.array(Id).optional(),
  target: Id.optional(),
};

const fileFields = () => ({
  path: z.string(),
  sha256: Sha256.optional(),
  sums: z.string().optional(),
  min_size: Size.optional(),
  max_age: Duration.optional(),
  ...keeping,
});

function defineKind<K extends string, S extends z.ZodRawShape>(kind: K, fields: S) {
  return {
    check: z.strictObject({ kind: z.literal(kind), ...common, ...fields }),
    probe: z.strictObject({ kind: z.literal(kind), ...fields }),
  };
}

const commandKind = defineKind('command', {
  run: Argv,
  verify: z.array(Assertion).min(1),
  timeout: Duration.optional(),
});
export const CommandCheck = commandKind.check;

/** A secondary location of the backup. Omitted fields are inherited from the primary location. */
export const OtherSource = z.strictObject({
  at: z.string(),
  endpoint: z.string().optional(),
  region: z.string().optional(),
  credentials: z.string().optional(),
  /** A PEM file with the private CA of the object store. */
  ca: z.string().optional(),
  /** The WAL archive of pg_basebackup backups: a folder or an `s3://` URL. */
  wal: z.string().optional(),
});

/** Without `copy`, the bucket's objects are looked for in the system's own backups. */
export const BucketCopy = z.strictObject({ bucket: OtherSource, copy: OtherSource.optional() });
export type BucketCopy = z.infer<typeof BucketCopy>;

/** What a `restore` step takes from a backup. */
export const PartRestore = z.strictObject({
  into: RestoreKind,
  only: z.string().optional(),
});
export type PartRestore = z.infer<typeof PartRestore>;

const backupKind = defineKind('backup', {
  /** If omitted, the format and the encryption are detected from the content. */
  engine: BackupFormatId.optional(),
  at: z.string(),
  or_at: OtherSource.optional(),
  /** Restricts the check to this path inside an archive or repository. */
  only: z.string().optional(),
  /** Minimum row counts by table. These also apply to databases nested inside the backup. */
  rows: z.array(z.strictObject({ table: z.string(), min: RowCount })).optional(),
  /** Files or folders that the backup must contain. */
  holds: z.array(z.string()).optional(),
  /** Derived from the `restore` steps. The age limits also apply to the nested dumps and archives that they select. */
  restores: z.array(PartRestore).optional(),
  level: VerificationLevel,
  assert: z.array(QueryAssertion).min(1).optional(),
  key: z.strictObject({ secret: Name, query: z.string(), answer: KnownAnswer }).optional(),
  /** Derived from the system file. */
  stored_data: StoredData.optional(),
  sums: z.string().optional(),
  sha256: Sha256.optional(),
  cipher: BackupCipher.optional(),
  rpo: Duration.optional(),
  /** Like `rpo`, but it only applies to a WAL archive. `max_age` then limits the age of the base backup. */
  wal_rpo: Duration.optional(),
  max_age: BackupAge.optional(),
  /** Size of the production backup, if the tested backup is a smaller sample. Used to extrapolate the restore time. */
  full_size: Size.optional(),
  stanza: z.string().optional(),
  database: z.string().optional(),
  endpoint: z.string().optional(),
  region: z.string().optional(),
  credentials: z.string().optional(),
  ca: OtherSource.shape.ca,
  wal: OtherSource.shape.wal,
  /** Restore options for a backup with a WAL archive, for example `{target: '{{restore_to}}'}`. */
  restore: z
    .strictObject({ target: z.string().optional(), config: z.string().optional(), set: z.string().optional() })
    .optional(),
  ...keeping,
});
export const BackupToTest = backupKind.probe;

/** What a `restore` step writes to, in the terms of a snapshot. */
export const RestoredTarget = z.strictObject({
  kind: z.enum(['volume', ...RestoreKind.options]),
  /** The name of the volume or database, or the path. */
  name: z.string(),
  /** The container that runs the database server. */
  server: z.string().optional(),
  /** Tells apart the servers of one host. */
  port: z.int().optional(),
  all_databases: z.literal(true).optional(),
  has_password: z.literal(true).optional(),
  /** The ids of the data items that the application imports from this folder. */
  imported: z.array(z.string()).optional(),
});
export type RestoredTarget = z.infer<typeof RestoredTarget>;

const snapshotKind = defineKind('snapshot', {
  system: Id,
  prerequisite: Prerequisite,
  /** The `restore` steps, each with the id and the fields of its backup's check. */
  restores: z.array(z.strictObject({ into: RestoredTarget, check: Id, backup: BackupToTest })).optional(),
  /** The ids of data that needs no backup. */
  excluded: z.array(z.string()).optional(),
  /** The database servers that a person restores from their provider's snapshots. */
  provider_snapshots: z.array(z.string()).optional(),
  /** Those of them that are on RDS. */
  rds: z.record(z.string(), RdsSource).optional(),
  /** The outside buckets to compare with their copies, which may lag by `rpo`. */
  copies: z.record(z.string(), BucketCopy).optional(),
  rpo: Duration.optional(),
  /** The host names that a certificate must be valid for. */
  names: z.array(z.string()).optional(),
  /** No certificate is needed while production shows no sign of TLS. */
  without_tls: z.boolean().optional(),
  /** In a rebuild, the restored databases are examined instead of the latest backups. `run` reads SQL from stdin. */
  restored: z
    .strictObject({
      /** Empty for the latest. */
      snapshot: z.string(),
      secret: Name,
      /** Set if it is a secret of the system file, which the run must obtain. */
      master_key: z.strictObject({ secret: Name }).optional(),
      databases: z.array(z.strictObject({ into: RestoredTarget, run: Argv })),
    })
    .optional(),
});

const rdsKind = defineKind('rds', {
  ...RdsSource.shape,
  rpo: Duration.optional(),
  /** Only `ready --prove` sets it, to restore a copy. */
  level: z.literal('restored').optional(),
  /** How to examine that copy. `run` reads SQL from stdin. */
  test: z
    .strictObject({
      run: Argv,
      rules: StoredData.optional(),
      keys: z
        .strictObject({
          system: Id,
          into: RestoredTarget,
          secret: Name,
          master_key: z.strictObject({ secret: Name }).optional(),
        })
        .optional(),
    })
    .optional(),
});
export const RdsCheck = rdsKind.check;

/** All check kinds with their fields. The first is split off because zod requires a non-empty tuple. */
const [firstKind, ...otherKinds] = [
  defineKind('tool', {
    tool: z.string(),
    version: z.string().optional(),
    version_run: Argv.optional(),
    version_match: z.string().optional(),
    sha256: Sha256.optional(),
  }),
  defineKind('file', fileFields()),
  defineKind('dir', fileFields()),
  backupKind,
  defineKind('s3-object', {
    url: z.string(),
    endpoint: z.string().optional(),
    region: z.string().optional(),
    credentials: z.string().optional(),
    ca: OtherSource.shape.ca,
    max_age: Duration.optional(),
    min_size: Size.optional(),
    lock: z.strictObject({ mode: z.enum(['COMPLIANCE', 'GOVERNANCE']), min_left: Period.optional() }).optional(),
    encryption: z.string().optional(),
    storage_class: z.string().optional(),
    retrieval: z.string().optional(),
    sha256: Sha256.optional(),
    ...keeping,
  }),
  defineKind('known-answer', { secret: Name, answer: KnownAnswer }),
  /** `run` reads SQL from stdin. */
  defineKind('stored-data', { rules: StoredData, engine: DatabaseId, run: Argv }),
  rdsKind,
  defineKind('escrow', {
    key: z.string(),
    level: z.enum(['L0', 'L1', 'L2', 'L3', 'L4', 'L5']).optional(),
    quorum: z.int().min(1).optional(),
    /** The key must have matched its current value in the secret manager. */
    compared: z.boolean().optional(),
  }),
  defineKind('tls', {
    cert: z.string(),
    key: z.string().optional(),
    ca: z.string().optional(),
    chain: z.string().optional(),
    names: z.array(z.string()).optional(),
    min_validity: Duration.optional(),
  }),
  defineKind('image', {
    at: z.string(),
    format: z.enum(['oci', 'docker-archive']),
    digest: Sha256.optional(),
    platform: z.string().optional(),
    tag: z.string().optional(),
  }),
  defineKind('manifests', {
    path: z.string(),
    how: z.enum(['git-bundle', 'kustomize', 'sums']),
    sums: z.string().optional(),
    contains: z.array(z.string()).optional(),
  }),
  snapshotKind,
  defineKind('credential', {
    what: z.enum(['kubeconfig', 'aws', 'certificate']),
    path: z.string(),
    min_validity: Duration.optional(),
    profile: z.string().optional(),
  }),
  defineKind('contacts', { path: z.string(), max_age: Period.optional() }),
  commandKind,
  defineKind('disk', { path: z.string().default('{{data_dir}}'), free: Size }),
  defineKind('memory', { free: Size }),
  defineKind('clock', { max_skew: Duration.default('5s') }),
  defineKind('power', {}),
  defineKind('encryption', { path: z.string().optional() }),
  defineKind('http', {
    url: z.string(),
    status: z.int().min(100).max(599).default(200),
    verify: z.array(Assertion).optional(),
    timeout: Duration.default('10s'),
    ca: z.string().optional(),
    cert: z.string().optional(),
    key: z.string().optional(),
  }),
  defineKind('attest', {
    statement: z.string(),
    by: z.array(z.string()).min(1).optional(),
    evidence: z.enum(['note', 'file', 'photo']).optional(),
  }),
] as const;

/** A standalone `yaml check` block. */
export const CheckBlock = z.discriminatedUnion('kind', [firstKind.check, ...otherKinds.map(({ check }) => check)]);
export type CheckBlock = z.infer<typeof CheckBlock>;
export const CheckKindName = z.enum(CheckBlock.options.map(({ shape }) => shape.kind.value));
/** A check without its id, title, severity and expiry. This is also the inline form in a `check` step. */
export const Probe = z.discriminatedUnion('kind', [firstKind.probe, ...otherKinds.map(({ probe }) => probe)]);
export type Probe = z.infer<typeof Probe>;
export type CheckKind = Probe['kind'];
export type ProbeOf<K extends CheckKind> = Extract<Probe, { kind: K }>;
