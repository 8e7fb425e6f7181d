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

/** Each defaults to that of the source, if it still exists in the region of the restore. */
export const RdsPlacement = z.strictObject({
  class: Text.optional(),
  subnet_group: Text.optional(),
  /** Separated by commas. */
  security_groups: Text.optional(),
});
export type RdsPlacement = z.infer<typeof RdsPlacement>;

export const RdsSource = RdsPlacement.extend({
  /** The identifier of the instance or cluster. */
  source: Text.min(1),
  /** Its own region, then those with copies. */
  regions: z.array(AwsRegion).min(1).max(5),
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
  const options = Options.safeParse(Object.fromEntries(pairs)).data;
  if (source === undefined || options === undefined || pairs.some(({ length }) => length !== 2)) return null;
  const { profile, endpoint, copy: _, ...placement } = options;
  const names = [home, ...pairs.flatMap(([name, value = '']) => (name === 'copy' ? value : []))];
  if (names.length > 5 || !names.every((name) => REGION.test(name))) return null;
  return { source, ...placement, regions: names.map((aws) => ({ aws, profile, endpoint })) };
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
  return `In RDS in ${names}, restore ${source} to a new instance, from its latest restorable time or snapshot. Give it the subnet group and security groups of the old one, and note its endpoint.`;
}
