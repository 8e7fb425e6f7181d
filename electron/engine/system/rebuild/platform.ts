/** The half of a `RebuildTarget` that runs once the snapshot is known. */
import type { RebuildFinding, SiteHandover } from '../../../contract/rebuild.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../../contract/system.ts';
import type { ConfigFile, OpenedSnapshot } from '../snapshot/source.ts';
import type { SnapshotStore } from '../snapshot/store.ts';
import type { HostFacts } from './host-facts.ts';
import type { RebuildTask, TaskContext } from './task.ts';

export interface Inspected {
  snapshot: Snapshot;
  settings: SnapshotSettings;
  store: SnapshotStore;
  facts: HostFacts;
}

export interface PlatformReport {
  /** The processor, the disk space and the ports are checked for all platforms, so they are not listed here. */
  findings: RebuildFinding[];
  /** What the host already holds of the system. A database that exists must be listed, or a restore drops it. */
  present: string[];
  /** Remote storage that the host would mount. It cannot be inspected, and may hold the old site's data. */
  remote: string[];
  /** Ports that are in use, but by something that the rebuild stops or takes over. */
  ownPorts: number[];
  /** Required bytes, keyed by the label that the inspection passed to `disk`. Data folders are already counted. */
  diskNeeds: Record<string, number>;
}

export interface RebuildPlatform {
  /** Keyed by the names that the platform's actions use. */
  tasks: Readonly<Record<string, RebuildTask>>;
  /**
   * Read-only shell lines that print `KEY VALUE` lines for `HostFacts`. `disk LABEL PATH` reports the free space for a
   * path that does not have to exist.
   */
  inspection(snapshot: Snapshot): string[];
  judge(inspected: Inspected): PlatformReport;
  /** Returns the files and folders to install, which may differ from the snapshot's. */
  files(context: TaskContext, opened: OpenedSnapshot): ConfigFile[];
  /** Lists what stays off after the rebuild. */
  paused(context: TaskContext): SiteHandover['paused'];
}
