/** The part of a `Platform` that rebuilds it once the snapshot is known. */
import type { OldSiteProbe, RebuildCheck, RebuildFinding, SiteHandover } from '../../contract/rebuild.ts';
import type { DataItem, Snapshot } from '../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../contract/system.ts';
import type { OutsideDatabase } from '../runbooks/system-file/cluster/outside-databases.ts';
import type { OpenedSnapshot } from '../snapshots/store/source.ts';
import type { SnapshotStore } from '../snapshots/store/store.ts';
import type { HostFacts } from './host-facts.ts';
import type { RecoverySizes } from './restored-sizes.ts';
import type { ProductionHost } from '../snapshots/sources/production-host.ts';
import type { PageRequest } from '../../contract/engine-work.ts';
import type { SiteMove, RebuildContext } from './context.ts';
import type { CommandResult } from './host.ts';

export interface CheckRequest extends Pick<
  RebuildContext,
  'store' | 'settings' | 'system' | 'host' | 'kube' | 'values' | 'env' | 'hosts' | 'defaults' | 'isLive' | 'signal'
> {
  snapshot: Snapshot;
  /** If omitted, the sizes in the snapshot are used, and this laptop is not checked. */
  sizes?: RecoverySizes | undefined;
  /** Null if the snapshot key is not available. */
  open: (() => Promise<OpenedSnapshot>) | null;
  now: number;
  /** When the backup was made. Null if none is restored. */
  restorePoint: number | null;
  /** Returns the result of `inspectServer`, or null if a secret for it is not available yet. */
  askServer(database: OutsideDatabase): Promise<Pick<CommandResult, 'ok' | 'stdout' | 'error' | 'hostKey'> | null>;
  /** The same run found the target empty before, so what is there now is its own work. */
  wasEmpty: boolean;
  /** Another run that owns the target, and may still be open. */
  rival?: string | undefined;
  /** See `RebuildRecords`. Those runs continue during the inspection, so call it afterwards. */
  listNeighbourContent?(): string[];
  /** Compares only the sizes of the layers. */
  isQuick: boolean;
  /** The run has not started, so it has yet to install the packages that the operator has agreed to. */
  isPreflight?: boolean;
  /** The packages, or the ids of the cluster-wide objects, that earlier systems of the plan will bring. */
  provided?: readonly string[] | undefined;
  /** The incident also recovers systems that ran on this server system. */
  hasTenants?: boolean | undefined;
  /** The other systems that the incident recovers. */
  otherSystems?: readonly string[] | undefined;
}

export interface ProbeRequest extends Pick<
  CheckRequest,
  'snapshot' | 'system' | 'settings' | 'hosts' | 'defaults' | 'kube' | 'env' | 'signal'
> {
  /** The new host may have taken over one of the old IP addresses. */
  findTargetAddress: () => Promise<string | null>;
}

/** Null if the snapshot cannot be decrypted. */
export type SnapshotFiles = Promise<OpenedSnapshot['files'] | null>;

export interface TargetReport extends Omit<RebuildCheck, 'snapshot' | 'changes' | 'is_occupied' | 'old_site'> {
  /** Null if it could not be inspected. */
  content: Pick<PlatformReport, 'present' | 'foreign' | 'running' | 'remote'> | null;
}

/** In the order of a rebuild. Each must be repeatable, because a step that is retried or resumed starts over. */
export interface RebuildVerbs {
  /** Runs after the snapshot is selected. It only installs the packages that the operator has agreed to. */
  beforeCheck?(context: RebuildContext): Promise<void>;
  /** Makes the later steps use the databases that RDS has restored. */
  useManagedDatabases?(context: RebuildContext): Promise<void>;
  /** Lets the restores start while the other images load. */
  loadDatabaseImages?(context: RebuildContext): Promise<void>;
  /** Installs images, packages or programs. Its verb in a runbook is `load-images`. */
  installSoftware(context: RebuildContext): Promise<void>;
  /** Stops whatever runs of the system, then installs configuration and secrets, and creates what files are restored into. */
  install(context: RebuildContext): Promise<void>;
  /** Only starts the servers. Waiting for them and creating their accounts is the same for all platforms. */
  startDatabases?(context: RebuildContext): Promise<void>;
  /** Runs the `imports` of the system file, and starts the services that they need. */
  importBackups?(context: RebuildContext): Promise<void>;
  /** Starts everything that is not paused. */
  start(context: RebuildContext): Promise<void>;
  /** Runs when the other servers of the site have started. */
  beforeComparison?(context: RebuildContext): Promise<void>;
  beforeHandOver?(context: RebuildContext): Promise<void>;
  afterHandOver?(context: RebuildContext): Promise<void>;
  /** Runs once the operator has confirmed the cutover. */
  afterCutover?(context: RebuildContext): Promise<void>;
}

export interface PlatformRebuild extends RebuildVerbs {
  /** Sends the request of a health check to the new site, whatever DNS says. */
  requestPage(context: RebuildContext, page: PageRequest): Promise<void>;
  /** Changes nothing, and returns all problems at once as findings, also that the target cannot be reached. */
  inspect(request: CheckRequest, files: SnapshotFiles): Promise<TargetReport>;
  /** Tests whether the old site still answers, and changes nothing. Returns null if the target is the old site. */
  probeOldSite(request: ProbeRequest): Promise<OldSiteProbe | null>;
  /** `action_items` is the work that the list "Return to normal" does not cover. */
  handOver(context: RebuildContext): Promise<SiteHandover>;
  /** Absent if this part of the hand-over has to ask the target. */
  listRemainingWork?(context: RebuildContext): Pick<SiteHandover, 'dns' | 'paused'>;
  /** Returns where the restored files are on the new host. Defaults to the paths that the items had in production. */
  listRestoredFolders?(context: RebuildContext, host: ProductionHost, items: readonly DataItem[]): Promise<string[]>;
  /** Returns how the system file must change, or why it stays as it is. */
  move(context: RebuildContext): Promise<SiteMove | string>;
}

export interface Inspected extends Pick<CheckRequest, 'hasTenants'> {
  snapshot: Snapshot;
  settings: SnapshotSettings;
  store: SnapshotStore;
  facts: HostFacts;
  isLive: boolean;
  system?: RebuildContext['system'];
}

export interface PlatformReport {
  /** The processor, the disk space and the ports are checked for all platforms, so they are not listed here. */
  findings: RebuildFinding[];
  /** What the host already holds of the system. A database that exists must be listed, or a restore drops it. */
  present: string[];
  /** What the rebuild would disturb, although it is not part of the system. */
  foreign?: string[];
  /** Every new host has files in these data folders, such as /root, so they are no sign of use. */
  hasOwnFiles?: boolean;
  /** The system's services that run there. */
  running?: string[];
  /** Remote storage that the host would mount. It cannot be inspected, and may hold the old site's data. */
  remote: string[];
  /** Ports that are in use, but by something that the rebuild stops or takes over. */
  ownPorts: number[];
  /** Required bytes, keyed by the label that the inspection passed to `disk`. Data folders are already counted. */
  diskNeeds: Record<string, number>;
}

/** A platform that runs on one host. `onHost` supplies the rest of a `PlatformRebuild`. */
export interface HostPlatform extends RebuildVerbs {
  /**
   * Read-only shell lines that print `KEY VALUE` lines for `HostFacts`. `disk LABEL PATH` reports the free space for a
   * path that does not have to exist.
   */
  inspection(snapshot: Snapshot): string[];
  judge(inspected: Inspected): PlatformReport;
  /** Lists what stays off after the rebuild. */
  paused(context: RebuildContext): SiteHandover['paused'];
}
