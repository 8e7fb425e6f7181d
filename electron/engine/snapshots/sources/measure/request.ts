import type { Deployment } from '../../../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../../../contract/system.ts';
import type { Measurement } from '../../../comparison/measurement.ts';
import type { SiteHints } from '../site/site-address.ts';

/** The same readers measure production, a rehearsal and a rebuilt server. */
export interface MeasureRequest<Settings extends SnapshotSettings = SnapshotSettings> {
  /** Names the services and the data items. On a rebuilt server, it is the snapshot of production. */
  deployment: Deployment;
  settings: Settings;
  /** The key of all digests. */
  key: Buffer;
  site: 'production' | 'rehearsal' | 'live';
  /** What the result will be compared with, so that the same sample and the same sites are measured. */
  references: readonly Measurement[];
  /** Only for production. Without them, a site is requested under the host's address. */
  siteHints?: SiteHints;
  /** Only for production: the addresses of all known servers. */
  siteAddresses?: readonly string[];
  /** Only for a rebuilt site. If set, each database server also checks its data, for at most this long. */
  integrityMs?: number;
  /** The new address for each address of the old site. */
  addresses: ReadonlyMap<string, string>;
  /** Only for a rebuilt site. Returns the addresses of lost servers that a response contains. */
  findLostAddresses?: (response: string) => string[];
  /** This laptop's time, in Unix milliseconds. */
  now: number;
  signal: AbortSignal;
}
