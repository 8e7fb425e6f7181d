/** How a platform measures production, a rehearsal or a rebuilt site. Nothing here changes what it measures. */
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import type { Deployment } from '../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../contract/system.ts';
import type { Measurement } from '../comparison/measurement.ts';
import type { HostAccess, SourceFolder } from '../snapshots/sources/host-access.ts';
import type { MeasureRequest } from '../snapshots/sources/measure/request.ts';
import type { Instance, Instances } from '../snapshots/sources/measure/services/instance.ts';
import type { Subject } from '../snapshots/sources/script/read-script.ts';
import type { SourceRequest } from '../snapshots/sources/source-request.ts';
import type { DatabaseSearch, SearchRequest } from '../snapshots/sources/measure/databases/search-databases.ts';
import type { RebuildContext } from '../rebuild/context.ts';

/** What a reader cannot measure is returned as an entry with the reason. A reader only throws if the connection fails. */
export interface Readers {
  /** Lists the containers, units or pods. The services and the sites are measured from them. */
  instances(request: Pick<MeasureRequest, 'deployment' | 'site' | 'now'>): Promise<Instances>;
  /** Runs a health check that has no result yet. */
  checkHealth?(instance: Instance): Promise<Instance>;
  /** Returns the part of `services` that needs no further request. */
  states(request: MeasureRequest, instances: readonly Instance[]): Measurement['services'];
  services(request: MeasureRequest, instances: Instances): Promise<Measurement['services']>;
  sites(request: MeasureRequest, instances: Instances): Promise<Measurement['sites']>;
  files(request: MeasureRequest): Promise<Measurement['files']>;
  databases(request: MeasureRequest): Promise<Measurement['databases']>;
  /** Only for a rebuilt host. */
  searchDatabases?(request: SearchRequest): Promise<DatabaseSearch>;
  /** Returns the IP addresses of a host. */
  addresses?(): Promise<string[]>;
  /** Missing in a cluster. The instances are listed if they are needed and not given. */
  host?(request: MeasureRequest, instances?: Instances): Promise<Pick<Measurement, 'server' | 'reachability'>>;
  /** Returns the last lines of a log. Production's logs are never read. */
  log(instance: Instance, mask: (text: string) => string): Promise<string[]>;
}

/** Connects, and disconnects when the work ends. */
export type WithReaders = <T>(signal: AbortSignal, work: (readers: Readers) => Promise<T>) => Promise<T>;

/** A host is reached with `access`, and any other site with `kube`. */
export interface RebuiltSite<Settings extends SnapshotSettings> extends Pick<RebuildContext, 'kube' | 'env'> {
  settings: Settings;
  access: HostAccess | null;
}

export interface PlatformMeasuring<Settings extends SnapshotSettings> {
  /** Returns the read script behind the system's read-only key. Missing if the platform is not on a host. */
  subject?(settings: Settings): Subject;
  /**
   * Returns null if the system is read from a local file.
   * @param isAdding The system may have new data, which a login for fixed paths does not reach.
   */
  production(folder: SourceFolder, request: SourceRequest<Settings>, isAdding: boolean): WithReaders | null;
  rebuilt(site: RebuiltSite<Settings>): WithReaders;
  /** Returns what the rebuild has changed on purpose, and the measurements therefore leave out. */
  listChanges?(context: Pick<RebuildContext, 'snapshot' | 'kube' | 'values'>): ComparisonRow[];
  /**
   * Returns the parts of which a baseline lacks too much to replace a health check. Missing if a baseline with services
   * normally has everything else too.
   */
  listGaps?(production: Measurement, deployment: Deployment, settings: Settings): ComparisonRow['part'][];
}
