/** A PostgreSQL instance or Aurora cluster on Amazon RDS, which the user's own `aws` command reads and restores. */
import { z } from 'zod';
import { Id, Name } from './scalars.ts';

const Text = z.string().max(4096);

export const AwsRegion = z.strictObject({
  /** The AWS region. */
  aws: Text.min(1),
  account: Text.optional(),
  profile: Text.optional(),
  credentials: Text.optional(),
  endpoint: Text.optional(),
  /** Per-service endpoints, keyed by a name such as `rds`. They take precedence over `endpoint`. */
  endpoints: z.record(Id, Text).optional(),
});
export type AwsRegion = z.infer<typeof AwsRegion>;

/** Each defaults to that of the source. */
export const RdsPlacement = z.strictObject({
  class: Text.optional(),
  subnet_group: Text.optional(),
  /** Separated by commas. Their ids are regional, so they apply to one region. */
  security_groups: Text.optional(),
});
export type RdsPlacement = z.infer<typeof RdsPlacement>;

export const RdsSource = RdsPlacement.extend({
  /** The identifier of the instance or cluster. */
  source: Text.min(1),
  /** Its own region, then those with copies. */
  regions: z.array(AwsRegion).min(1).max(5),
  /** The placement in a region with copies, keyed by that region. */
  in_region: z.record(Text, RdsPlacement).optional(),
});
export type RdsSource = z.infer<typeof RdsSource>;

export const RdsRestore = RdsSource.extend({
  /** The new identifier. Defaults to the source's, with the id of the run. */
  as: Text.optional(),
  time: Text.optional(),
  /** The snapshot to restore instead of the latest data. */
  copy: Text.optional(),
  /** The capture that gets the new host name. */
  host: Name,
  /** Nothing is restored if these OLD=NEW pairs already give the host a new address. */
  unless_moved: z.strictObject({ host: Text, addresses: Text }).optional(),
});
export type RdsRestore = z.infer<typeof RdsRestore>;

/** What a restore does not take from the backup. */
export const RdsSettings = z.object({
  /** The engine with its major version, which a parameter group must fit. */
  family: Text,
  class: Text.optional(),
  subnet_group: Text.optional(),
  security_groups: z.array(Text),
  parameter_group: Text.optional(),
  cluster_parameter_group: Text.optional(),
  port: z.int().optional(),
  scaling: z.object({ MinCapacity: z.number(), MaxCapacity: z.number() }).optional(),
  log_exports: z.array(Text),
  is_multi_az: z.boolean(),
  is_public: z.boolean(),
  has_iam_login: z.boolean(),
  has_deletion_protection: z.boolean(),
});
export type RdsSettings = z.infer<typeof RdsSettings>;

/** The databases that have had one identifier, as a check last saw each of them. The latest is first. */
export const SeenDatabases = z.array(
  z.object({ resource_id: Text.optional(), seen_at: z.iso.datetime(), settings: RdsSettings }),
);
export type SeenDatabases = z.infer<typeof SeenDatabases>;

/** Stands in a client's command for the host of a test restore, which is not known before. */
export const RDS_TEST_HOST = 'rds-test.invalid';
export const RDS_SCHEME = 'rds://';
export const RDS_EXAMPLE = 'rds://eu-west-1/shop?copy=eu-central-1';

const ADDRESS = /^rds:\/\/([\w-]+)\/([a-z][a-z\d-]{0,62})(?:\?([\w=&,:./-]+))?$/u;
const REGION = /^[a-z]{2}(?:-[a-z]+){1,2}-\d$/u;
const Options = RdsPlacement.extend({ profile: Text.optional(), endpoint: z.url().optional(), copy: Text.optional() });

/** Returns null unless the text is `rds://REGION/IDENTIFIER` with known options. */
export function parseRdsAddress(text: string): RdsSource | null {
  const [, home = '', source, query] = ADDRESS.exec(text) ?? [];
  const pairs = query?.split('&').map((pair) => pair.split('=')) ?? [];
  const options = Options.safeParse(Object.fromEntries(pairs.filter(([name = '']) => !name.includes('.')))).data;
  if (source === undefined || options === undefined || pairs.some(({ length }) => length !== 2)) return null;
  const { profile, endpoint, copy: _, ...placement } = options;
  const names = [home, ...pairs.flatMap(([name, value = '']) => (name === 'copy' ? value : []))];
  if (names.length > 5 || !names.every((name) => REGION.test(name))) return null;
  const regions = names.map((aws) => ({ aws, profile, endpoint }));
  const regional = pairs.filter(([name = '']) => name.includes('.'));
  if (regional.length === 0) return { source, ...placement, regions };
  const in_region = parseRegional(regional, names.slice(1));
  return in_region === null ? null : { source, ...placement, regions, in_region };
}

/** Reads options such as `subnet_group.eu-central-1=spare`. */
function parseRegional(pairs: readonly string[][], copies: readonly string[]): Record<string, RdsPlacement> | null {
  const placements: Record<string, RdsPlacement> = {};
  for (const [name = '', value] of pairs) {
    const [, option = '', region = ''] = /^(\w+)\.(.+)$/u.exec(name) ?? [];
    const placement = RdsPlacement.safeParse({ ...placements[region], [option]: value }).data;
    if (placement === undefined || !copies.includes(region)) return null;
    placements[region] = placement;
  }
  return placements;
}

export function placementIn(source: RdsSource, region: string): RdsPlacement {
  const isHome = region === source.regions[0]?.aws;
  return {
    class: source.class,
    subnet_group: source.subnet_group,
    security_groups: isHome ? source.security_groups : undefined,
    ...source.in_region?.[region],
  };
}

/** What an `rds` check reports beside its result. */
export const RdsEvidence = z.object({
  source: z.string(),
  restorable_at: z.iso.datetime(),
  /** How far point-in-time recovery was behind. Null if there are only snapshots. */
  lag_s: z.number().nullable(),
});

export function describeRdsRestore({ source, regions }: RdsSource): string {
  const names = regions.map(({ aws }) => aws).join(', or else in ');
  return `In RDS in ${names}, restore ${source} to a new instance, from its latest restorable time or snapshot. Give it the subnet group, security groups, parameter group and IAM authentication of the old one, and note its endpoint.`;
}
