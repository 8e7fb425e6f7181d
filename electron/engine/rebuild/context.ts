/** What the functions of a rebuild work with: the snapshot, the target, and the run around them. */
import type { HostKey } from '../../contract/host-key.ts';
import type { Deployment, Snapshot } from '../../contract/snapshot.ts';
import type { SnapshotSettings, SystemFile } from '../../contract/system.ts';
import type { Clock } from '../base/platform/clock.ts';
import type { MeasuredService } from '../comparison/services/measured.ts';
import type { HostAddress } from '../runbooks/system-file/rebuild/host-params.ts';
import type { OpenedSnapshot } from '../snapshots/store/source.ts';
import type { SnapshotStore } from '../snapshots/store/store.ts';
import type { Suspicion } from '../../contract/suspicion.ts';
import type { KeptItem, NormalWork } from '../../contract/rebuild.ts';
import type { HostAccess } from '../snapshots/sources/host-access.ts';
import type { SelectedBaseline } from '../comparison/store.ts';
import type { Acceptances } from '../findings/acceptances.ts';
import type { ComparisonSummary, ProductionComparison } from '../../contract/production-comparison.ts';
import type { RunRestores } from './compare-data.ts';
import type { RecoverySizes } from './restored-sizes.ts';
import type { ServerHost } from '../snapshots/image-server/server-host.ts';
import type { Finding } from '../../contract/findings.ts';
import type { CatchUpRequest, CaughtUp } from './catch-up.ts';
import type { RestorePointSlot } from '../../contract/restore-points.ts';
import type { RunClients } from './run-clients.ts';
import type { Examination } from './restored-secrets.ts';
import type { KubeTarget } from '../../contract/engine-work.ts';
import type { ResolvedTargets } from '../runbooks/system-file/resolved-targets.ts';
import type { ResolvedTarget } from '../runbooks/system-file/targets/target-behaviour.ts';
import type { Host } from './host.ts';

export interface RebuildContext {
  /** The system's host or cluster. For a cluster, commands run on this laptop. */
  host: Host;
  /** Its fields are empty on a host. */
  kube: KubeTarget;
  /** The targets of the system file, or those that stand in for them. */
  targets: ResolvedTargets;
  /** Reaches another target. Like its definition, the words of its commands are templates. */
  reach: (target: ResolvedTarget) => Host;
  /** Fills in a template of the system file. */
  fill: (template: string) => string;
  /** Journals the start of an action. `host.run` does so by itself. */
  begin: (title: string) => Promise<void>;
  /** Adds values for later steps. They are journaled when the action ends, even if it fails. */
  capture: (values: Readonly<Record<string, string>>) => void;
  /**
   * Waits for the systems of the incident that this step needs.
   * @throws RebuildProblem if one of them has stopped
   */
  waitForOthers: () => Promise<void>;
  /** Lets the restores of a live run begin beside the rest of the step. */
  startRestores: () => void;
  /** The run's parameters and captures. `readValue` and `findValue` check the names. */
  values: Readonly<Record<string, string>>;
  /** The values that the parameters have in the system file. */
  defaults: Readonly<Record<string, string>>;
  isLive: boolean;
  system: Pick<SystemFile, 'system' | 'works' | 'places' | 'backups' | 'scripts'>;
  settings: SnapshotSettings;
  /** The SSH addresses in the system file and in this run. Null unless the run connects to a host. */
  hosts: { old: HostAddress; now: HostAddress } | null;
  store: SnapshotStore;
  /** @throws EngineError if no snapshot has been selected yet */
  snapshot: () => Snapshot;
  /** Decrypts the selected snapshot, or another. From then on, its secrets are masked in everything that the step reports. */
  open: (other?: Snapshot) => Promise<OpenedSnapshot>;
  /** Returns when the backup that the run will restore was made, or null if it restores none. */
  findRestorePoint: () => Promise<number | null>;
  /** Returns the backups that a live run will restore. */
  listRestorePoints?: () => Promise<RestorePointSlot[]>;
  /** Estimates the sizes of the selected snapshot and restore points. */
  measure?: () => Promise<RecoverySizes>;
  /** Null unless the run is live. */
  records: RebuildRecords | null;
  /** Absent unless the run compares the rebuilt site with production. */
  comparing?: RunComparison | undefined;
  /** Set if the target is the system's standby. */
  standby?: RunStandby | undefined;
  /** Absent outside a run. */
  clients?: RunClients;
  /** Masks the run's secrets, and after `open` also the snapshot's. */
  mask?: (text: string) => string;
  /**
   * After an attack, lists the snapshot's secrets as stolen. Returns false if that failed.
   * @param restoredKeys The SHA-256 of each key file in the restored data.
   */
  recordSecrets?: (restoredKeys: ReadonlyMap<string, string>) => Promise<boolean>;
  /** Absent in a cluster. */
  services?: RebuiltServices;
  /** Absent outside a run. */
  serving?: ServerHost & { incident: string | null };
  /** Adds a line to the step's output. */
  print: (line: string) => void;
  /** The environment for programs on this laptop. */
  env: Readonly<Record<string, string>>;
  runDir: string;
  clock: Clock;
  signal: AbortSignal;
}

/** What a refresh or a failover adds to the verbs of a rebuild. */
export interface RunStandby {
  beforeSoftware?(context: RebuildContext): Promise<void>;
  beforeRestores(context: RebuildContext): Promise<void>;
  beforeDatabases?(context: RebuildContext): Promise<void>;
  beforeServices(context: RebuildContext): Promise<void>;
  /** Makes the restored data the standby's state, if the rehearsal has passed. */
  keep?(context: RebuildContext): Promise<void>;
  afterCutover?(context: RebuildContext): Promise<void>;
}

export interface RunComparison {
  /** Reaches the rebuilt host. Null for a cluster. */
  access: HostAccess | null;
  /**
   * Returns the baseline of the restore point's time, or null if there is none.
   * @param snapshot Defaults to the selected one.
   */
  baseline(snapshot?: string): SelectedBaseline | null;
  restores(deployment: Deployment, selected: SelectedBaseline): RunRestores;
  acceptances(): Acceptances;
  /** Writes the result to the audit log. */
  record(result: RecordedComparison): Promise<void>;
}

interface RecordedComparison extends Pick<ComparisonSummary, 'has_baseline' | 'uncompared'> {
  comparison: ProductionComparison;
}

/** Both return an empty list if the host cannot be read. */
export interface RebuiltServices {
  list(): Promise<MeasuredService[]>;
  /** Returns the last lines of a listed service's log, with secrets masked. */
  readLog(name: string): Promise<string[]>;
}

export interface RebuildRecords {
  /** The run's id and its operator. */
  run: string;
  by: string;
  /** Returns false for a run that is open, or that this laptop does not know. */
  hasEnded(run: string): boolean;
  /** Returns the periods in which the system's snapshots are suspect. */
  listSuspicions(system: string): readonly Suspicion[];
  isAttack(): boolean;
  catchUp(request: Omit<CatchUpRequest, 'runbook' | 'by'>): Promise<CaughtUp>;
  /** Returns true if the incident also recovers systems that ran on this server system. */
  hasTenants(): boolean;
  /** Returns the entries of `PlatformReport.present` that other systems of the incident have put on the target. */
  listNeighbourContent(): string[];
  /** Includes what earlier runs of the incident kept on the same target. */
  listKeptData(): KeptItem[];
  /** Returns what was known to be missing from a rebuild, whichever restore point it has. */
  listKnownFindings(): Promise<Finding[]>;
  raiseRotation(examination: Examination): void;
  raiseActionItems(titles: readonly string[]): void;
  /** Makes this laptop trust the key in place of the one that it knows for the host. */
  acceptHostKey(key: HostKey): void;
  /** Returns those that the run has raised so far, and that are still open. */
  listActionItems(): string[];
  /** Puts the new site on the list "Return to normal", unless it is there as this run has left it. */
  openReturnToNormal(work: NormalWork): void;
  listOtherSystems(): string[];
  /** Returns the host key of each server that the incident replaces, as `TYPE KEY`. */
  listNewHostKeys(): { system: string; key: string }[];
  isCutOver(): boolean;
  /** Journals the release of a paused job before and after `start`, unless it has been released. Returns whether it is. */
  release(job: string, start: () => Promise<boolean>): Promise<boolean>;
  /** From now on, a refresh reads the new site. */
  recordMove(needsKey: boolean): void;
  /** Saves the fields in the system file, and removes the read-only key of the old site. */
  moveSite(fields: SiteMove['fields']): Promise<{ file: string; isSigned: boolean }>;
}

export interface SiteMove {
  address: string;
  /** A default value is only written if the field exists. */
  fields: readonly { path: string[]; value: string | number | boolean; isDefault?: boolean }[];
}
