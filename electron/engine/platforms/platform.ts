/**
 * The interface that every platform implements. Code outside a platform's folders asks `platformOf` or `modelOf`, and
 * does not test which platform it has. `test/engine/platforms/conformance.gate.test.ts` holds each one to these rules.
 *
 * A method only receives the settings and deployments of its own platform. Their names are untrusted text.
 */
import type { ListedStep, StandardStep } from '../../contract/listed-step.ts';
import type { DatabaseServer, DataItem, Deployment, Snapshot } from '../../contract/snapshot.ts';
import type { SnapshotSettings, Target } from '../../contract/system.ts';
import type { PlatformRebuild } from '../rebuild/platform.ts';
import type { PlatformModel, Runtime } from '../runbooks/system-file/platforms/platform-model.ts';
import type { ClusterDiscovery } from './kubernetes/read/discover-namespaces.ts';
import type { ServerInventory } from './server/read-inventory.ts';
import type { ServerItem } from './server/server-item.ts';
import type { Candidate, Discovery } from '../snapshots/sources/candidate.ts';
import type { HostAccess, SourceFolder } from '../snapshots/sources/host-access.ts';
import type { ProductionHost } from '../snapshots/sources/production-host.ts';
import type { ReadOnlyKey } from '../snapshots/sources/read-only-key.ts';
import type { SourceRequest } from '../snapshots/sources/source-request.ts';
import type { SnapshotSource } from '../snapshots/store/source.ts';
import type { ClusterAccess } from './kubernetes/read/kubectl.ts';
import type { ReadOnlyRole } from './kubernetes/read/read-only-role.ts';
import type { Inventory } from '../snapshots/inventory/inventory.ts';
import type { DatabaseLogin } from '../../contract/databases.ts';
import type { PlatformMeasuring } from './measuring.ts';

export type DeploymentOf<Own extends Runtime> = Deployment & { runtime: Own };

export interface Platform<
  Settings extends SnapshotSettings = SnapshotSettings,
  Own extends Runtime = Runtime,
> extends PlatformRebuild {
  /** The pure half, which the lower layers get from `modelOf`. */
  model: PlatformModel<Settings, Own>;
  discovery: PlatformDiscovery<Settings>;
  planning: PlatformPlanning<Own>;
  /** Missing if `cover` cannot read the platform's files. */
  files?: PlatformFiles;
  measuring: PlatformMeasuring<Settings>;

  /**
   * Returns the source of the system's snapshots. It does not connect before it is read, and never changes production.
   * @throws EngineError `refused` if `settings.on` is not the right kind of target.
   */
  openSource(folder: SourceFolder, request: SourceRequest<Settings>): SnapshotSource;

  /**
   * Returns the login of the production host, on which data is sampled and the clock is compared. Returns null if
   * the system is not read from a host. It does not connect.
   * @throws EngineError `refused` if `settings.on` is not the right kind of target.
   */
  hostAccess(folder: SourceFolder, request: SourceRequest<Settings>): HostAccess | null;

  /**
   * Returns a credential that can only read this system, for the user to install. It may read production and create a
   * key on this laptop. A second call keeps that key.
   * @throws EngineError `refused` if the system is read without a login, or an error of its source.
   */
  prepareReadOnlyAccess(
    folder: SourceFolder,
    request: SourceRequest<Settings> & { system: string; allowsExec?: boolean },
    signal: AbortSignal,
  ): Promise<ReadOnlyKey | ReadOnlyRole>;

  /**
   * Lists the names that a rebuild takes on its target, so that two systems are not rebuilt over each other. The list
   * is never empty. The ports, files and folders of a host are compared for all platforms, and are left out.
   * @param namespace The part of the target that the operator selected, if it has parts.
   */
  claims(snapshot: Snapshot & { runtime: Own }, namespace: string | null): Claim[];
}

/** Finds what could be added as a system, and changes nothing. A platform has at least one of the three searches. */
export interface PlatformDiscovery<Settings extends SnapshotSettings> {
  /** What a message calls a candidate. */
  noun: string;
  onHost?: {
    /** The part of the read script that `find` needs. One login serves all platforms, so no verb may be another's. */
    verbs: string;
    /** Finds nothing if the platform is not installed. A search that is denied is returned as a problem. */
    find(host: ProductionHost): Promise<Discovery>;
    /**
     * Returns the `ITEM_ID` of everything on the server that the system accounts for, including what it excludes.
     * @param deployment Null if it could not be read.
     */
    items(settings: Settings, deployment: Deployment | null): string[];
  };
  inCluster?: {
    /** @throws EngineError if the cluster cannot be read, or nothing is deployed in it or in the namespace. */
    find(access: ClusterAccess, namespace: string | undefined, signal: AbortSignal): Promise<ClusterDiscovery>;
    items(settings: Settings, deployment: Deployment | null): string[];
    /**
     * Lists the whole cluster with a system's login. Returns null if that may not list the namespaces.
     * @param earlier The items of the last scan, which are kept where the login cannot look.
     */
    inventory(
      folder: SourceFolder,
      request: SourceRequest<Settings>,
      earlier: readonly ServerItem[],
      signal: AbortSignal,
    ): Promise<ServerInventory | null>;
  };
  /** @throws EngineError `not-found` or `refused` if the path does not define a deployment. */
  inFile?(path: string): Promise<Candidate>;
  /** Whether a name that the user typed means the candidate, although it is not the candidate's name. */
  isAlias?(name: string, candidate: Candidate): boolean;
  /** Joins two candidates into one system. Without it, each is a system of its own. */
  merge?(first: Settings, second: Settings): Settings;
}

export interface DeploymentDocument {
  file: string;
  value: unknown;
  /** `file` is then the folder of a template, such as a Helm chart. */
  isRendered?: boolean;
}

/** Reads a deployment from files on this laptop, for `cover`. It runs no program and needs no production. */
export interface PlatformFiles {
  /** Returns the platform's own among the YAML documents of a file. They may have any shape. */
  select(documents: readonly unknown[], file: string): unknown[];
  /**
   * Adds what needs a backup, with the same readers as the platform's source. It never throws: what it cannot follow
   * goes to `inventory.unread`. The ids are released, because users declare coverage by them. No name or hint may
   * contain a secret.
   * @param namespace Applies to the documents that do not name one.
   */
  listAssets(inventory: Inventory, documents: readonly DeploymentDocument[], namespace?: string): void;
}

/** The targets of the system file that is being planned. Names from production must be escaped as templates. */
export interface TargetPlan<Own extends Runtime = Runtime> {
  deployment: DeploymentOf<Own>;
  /** The name of the host or cluster target. */
  site: string;
  /** Returns the name of an identical target, or else adds the target under a free name like the wanted one. */
  add(wanted: string, target: Exclude<Target, 'laptop'>): string;
}

/** Shapes the system file and the runbooks that `system add` writes. No method does I/O. */
export interface PlatformPlanning<Own extends Runtime> {
  /** Returns the steps before the data is restored. Their ids are released, because answers files name them. */
  prepare(deployment: DeploymentOf<Own>, hasDatabase: boolean): Preparation;
  /** Returns the name of the target on which the application is stopped and started. */
  applicationTarget(plan: TargetPlan<Own>): string;
  /** Returns the name of the target of a volume or folder. `dataItemOfTarget` must lead back from it to the item. */
  filesTarget(plan: TargetPlan<Own>, item: DataItem): string;
  /** Returns where and how a client logs in to a database server of the site. */
  databaseLogin(plan: TargetPlan<Own>, server: DatabaseServer): DatabaseLogin;
  /** Returns the item's owner as USER:GROUP, if accounts can get other ids in a rebuild. */
  ownerOf?(item: DataItem, runtime: Own): string | undefined;
  /** Returns the path of a volume or folder in production, or how that path ends, to find it in a backup. */
  pathOf(item: DataItem, runtime: Own): string | null;
  /** Whether a `stop` step can stop the workload, for a restore in place. */
  canStop(workload: string): boolean;
  /** Where backups are unpacked for the application to import. Missing if the platform cannot run an import. */
  importFolder?(deployment: DeploymentOf<Own>): string;
}

export interface Preparation {
  title: string;
  /** Loads what the database needs, and then the rest beside the restores. */
  steps: StandardStep[];
  install: ListedStep[];
  start: StandardStep;
  /** The ids of the steps that the database and the verification wait for. */
  beforeDatabase: string[];
  beforeVerifying: string[];
}

/** With `content`, two systems can share the thing if that is equal. */
export interface Claim {
  name: string;
  content?: string;
  /** A packaged service can serve several systems, but each rebuild configures and restarts it. */
  isService?: boolean;
}
