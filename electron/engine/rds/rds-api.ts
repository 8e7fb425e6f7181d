/** Calls RDS in one region through the `aws` command, which follows the pages of a listing itself. */
import { z } from 'zod';
import { EngineError } from '../../contract/errors.ts';
import type { AwsRegion } from '../../contract/rds.ts';
import { lastErrorLine, type ProgramHost, requireProgram, runProgram } from '../backups/core/run-program.ts';
import { parseJson } from '../base/platform/attempt.ts';
import type { Clock } from '../base/platform/clock.ts';
import { toArgv } from '../base/shell/placed-command.ts';
import { awsRegion } from '../runbooks/system-file/targets/aws.ts';

const CALL_MS = 5 * 60_000;
const ANSWER_BYTES = 64 * 1024 * 1024;

export interface RdsHost extends ProgramHost {
  clock: Clock;
  signal: AbortSignal;
  scratchDir: string;
}

/** An option without a value is left out, and `false` gives `--no-NAME`. */
export type AwsOptions = Readonly<Record<string, string | number | boolean | undefined>>;

export class AwsFailed extends EngineError {
  /** The API's error code. Undefined if the service did not answer. */
  readonly awsCode: string | undefined;

  constructor(region: string, line: string) {
    super('refused', `AWS in ${region}: ${line}.`);
    this.awsCode = /An error occurred \(([\w.]+)\)/u.exec(line)?.[1];
  }
}

/** For a `catch` that can continue without the answer. Any other error is thrown again. */
export function asAwsFailure(thrown: unknown): AwsFailed {
  if (thrown instanceof AwsFailed) return thrown;
  throw thrown;
}

const Time = z.string().transform((text) => Date.parse(text));
const Encryption = z.object({
  KmsKeyId: z.string().optional(),
  Encrypted: z.boolean().optional(),
  StorageEncrypted: z.boolean().optional(),
});
export const keyOf = ({ KmsKeyId, Encrypted, StorageEncrypted }: z.infer<typeof Encryption>): string | undefined =>
  (Encrypted ?? StorageEncrypted) === false ? undefined : KmsKeyId;

/** What a database and each of its backups say about the data. */
const Content = z.object({
  Engine: z.string(),
  EngineVersion: z.string().optional(),
  ...Encryption.shape,
  /** An identifier can be reused, but a resource id cannot. */
  DbiResourceId: z.string().optional(),
  DbClusterResourceId: z.string().optional(),
  IAMDatabaseAuthenticationEnabled: z.boolean().optional(),
  Port: z.number().optional(),
});
export type Content = z.infer<typeof Content>;

export const resourceIdOf = (content: Content): string | undefined =>
  content.DbClusterResourceId ?? content.DbiResourceId;

export const familyOf = ({ Engine, EngineVersion = '' }: Content): string => `${Engine}${EngineVersion.split('.')[0]}`;

const common = {
  ...Content.shape,
  DeletionProtection: z.boolean().optional(),
  EnabledCloudwatchLogsExports: z.array(z.string()).default([]),
  LatestRestorableTime: Time.optional(),
  BackupRetentionPeriod: z.number().optional(),
  VpcSecurityGroups: z.array(z.object({ VpcSecurityGroupId: z.string() })).default([]),
  TagList: z.array(z.object({ Key: z.string(), Value: z.string() })).default([]),
};

const Instance = z.object({
  ...common,
  DBInstanceStatus: z.string(),
  DBInstanceClass: z.string().optional(),
  DBClusterIdentifier: z.string().optional(),
  DBSubnetGroup: z.object({ DBSubnetGroupName: z.string().optional() }).optional(),
  DBParameterGroups: z.array(z.object({ DBParameterGroupName: z.string() })).default([]),
  Endpoint: z.object({ Address: z.string().optional(), Port: z.number().optional() }).optional(),
  MultiAZ: z.boolean().optional(),
  PubliclyAccessible: z.boolean().optional(),
});
export type Instance = z.infer<typeof Instance>;

const Cluster = z.object({
  ...common,
  Status: z.string(),
  EarliestRestorableTime: Time.optional(),
  DBClusterMembers: z.array(z.object({ DBInstanceIdentifier: z.string() })).default([]),
  DBClusterParameterGroup: z.string().optional(),
  DBSubnetGroup: z.string().optional(),
  Endpoint: z.string().optional(),
  ServerlessV2ScalingConfiguration: z.object({ MinCapacity: z.number(), MaxCapacity: z.number() }).optional(),
});
export type Cluster = z.infer<typeof Cluster>;

const Snapshot = z.object({
  DBSnapshotIdentifier: z.string().optional(),
  DBClusterSnapshotIdentifier: z.string().optional(),
  DBInstanceIdentifier: z.string().optional(),
  DBClusterIdentifier: z.string().optional(),
  Status: z.string(),
  ...Content.shape,
  SnapshotCreateTime: Time.optional(),
  /** Copying the snapshot of an instance changes the other time. */
  OriginalSnapshotCreateTime: Time.optional(),
});
export type Snapshot = z.infer<typeof Snapshot>;

const AutomatedBackup = z.object({
  DBInstanceIdentifier: z.string().optional(),
  DBClusterIdentifier: z.string().optional(),
  DBInstanceAutomatedBackupsArn: z.string().optional(),
  Status: z.string().optional(),
  /** The region of the source. */
  Region: z.string().optional(),
  ...Content.shape,
  Engine: z.string().default(''),
  RestoreWindow: z.object({ EarliestTime: Time.optional(), LatestTime: Time.optional() }).optional(),
});
export type AutomatedBackup = z.infer<typeof AutomatedBackup>;

export type DatabaseKind = 'instance' | 'cluster';

/** How to list a group that a restore can name: the operation, its option, and the field of its answer. */
const GROUP_LISTINGS = {
  subnet_group: ['describe-db-subnet-groups', 'db-subnet-group-name', 'DBSubnetGroups'],
  parameter_group: ['describe-db-parameter-groups', 'db-parameter-group-name', 'DBParameterGroups'],
  cluster_parameter_group: [
    'describe-db-cluster-parameter-groups',
    'db-cluster-parameter-group-name',
    'DBClusterParameterGroups',
  ],
} as const;
export type GroupKind = keyof typeof GROUP_LISTINGS;

function toWords(options: AwsOptions): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    if (value === undefined || value === '') return [];
    if (typeof value === 'boolean') return value ? `--${name}` : `--no-${name}`;
    return `--${name}=${value}`;
  });
}

export class RdsApi {
  readonly region: string;
  readonly host: RdsHost;
  readonly #target: AwsRegion;

  constructor(target: AwsRegion, host: RdsHost) {
    this.region = target.aws;
    this.host = host;
    this.#target = target;
  }

  /** @throws AwsFailed */
  async call(operation: string, options: AwsOptions, service = 'rds'): Promise<unknown> {
    requireProgram('aws', this.host);
    const argv = ['aws', service, operation, ...toWords(options), '--output=json'];
    const outcome = await runProgram(this.host, {
      argv: toArgv(awsRegion(this.#target).enter({ argv, env: { AWS_PAGER: '' } })),
      cwd: this.host.scratchDir,
      timeoutMs: CALL_MS,
      keepBytes: ANSWER_BYTES,
    });
    if (!outcome.ok) throw new AwsFailed(this.region, lastErrorLine(outcome));
    return parseJson(outcome.stdout.text);
  }

  /** Only the API's own "not found" counts as an empty list. */
  async #list<Item>(operation: string, options: AwsOptions, field: string, item: z.ZodType<Item>): Promise<Item[]> {
    try {
      const answer = await this.call(operation, { ...options, query: field });
      return z.array(item).parse(answer ?? []);
    } catch (thrown) {
      if (thrown instanceof AwsFailed && /NotFound(?:Fault)?$/u.test(thrown.awsCode ?? '')) return [];
      throw thrown;
    }
  }

  async findInstance(id: string): Promise<Instance | undefined> {
    const options = { 'db-instance-identifier': id };
    return (await this.#list('describe-db-instances', options, 'DBInstances', Instance))[0];
  }

  async findCluster(id: string): Promise<Cluster | undefined> {
    return (await this.#list('describe-db-clusters', { 'db-cluster-identifier': id }, 'DBClusters', Cluster))[0];
  }

  /** The lists are filtered here, because the source need not exist in this region. */
  async listSnapshots(source: string): Promise<Snapshot[]> {
    const lists = await Promise.all([
      this.#list('describe-db-snapshots', {}, 'DBSnapshots', Snapshot),
      this.#list('describe-db-cluster-snapshots', {}, 'DBClusterSnapshots', Snapshot),
    ]);
    return lists.flat().filter((one) => (one.DBClusterIdentifier ?? one.DBInstanceIdentifier) === source);
  }

  /** Also lists those that are replicated to this region, or retained after their database was deleted. */
  async listAutomatedBackups(source: string, kind: DatabaseKind): Promise<AutomatedBackup[]> {
    const field = kind === 'cluster' ? 'DBClusterAutomatedBackups' : 'DBInstanceAutomatedBackups';
    const all = await this.#list(`describe-db-${kind}-automated-backups`, {}, field, AutomatedBackup);
    return all.filter((one) => (one.DBClusterIdentifier ?? one.DBInstanceIdentifier) === source);
  }

  async hasGroup(kind: GroupKind, name: string): Promise<boolean> {
    const [operation, option, field] = GROUP_LISTINGS[kind];
    return (await this.#list(operation, { [option]: name }, field, z.unknown())).length > 0;
  }

  /** Returns those of the ids that exist. */
  async findSecurityGroups(ids: readonly string[]): Promise<string[]> {
    const filters = JSON.stringify([{ Name: 'group-id', Values: ids }]);
    const answer = await this.call('describe-security-groups', { filters, query: 'SecurityGroups[].GroupId' }, 'ec2');
    return z.array(z.string()).parse(answer);
  }

  async readKeyState(key: string): Promise<string> {
    try {
      return z.string().parse(await this.call('describe-key', { 'key-id': key, query: 'KeyMetadata.KeyState' }, 'kms'));
    } catch (thrown) {
      if (thrown instanceof AwsFailed && thrown.awsCode === 'NotFoundException') return 'Deleted';
      throw thrown;
    }
  }
}
