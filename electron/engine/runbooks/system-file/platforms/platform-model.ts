/**
 * The pure half of a `Platform` (`platforms/platform.ts`). System files are compiled and snapshots are judged in low
 * layers and at startup, so this half does no I/O and imports almost nothing.
 */
import type {
  DataItem,
  Deployment,
  KubernetesNamespace,
  NamespaceIds,
  SystemdServices,
} from '../../../../contract/snapshot.ts';
import type { SnapshotSettings, SourceKind } from '../../../../contract/system.ts';
import type { HostJob } from '../../../../contract/host-jobs.ts';
import type { SoftwareKind } from '../../../../contract/software.ts';
import type { ServerSpec } from '../../../../contract/new-server.ts';

export type Runtime = Deployment['runtime'];
export type RuntimeOf<Kind extends SourceKind> = Extract<Runtime, { kind: Kind }>;
export type SettingsOf<Kind extends SourceKind> = Extract<SnapshotSettings, Record<Kind, unknown>>;

/** What shared code may know about a snapshot's `runtime`. A platform leaves out what it does not have. */
export interface RuntimeFacts {
  /** What a new server must have before the rebuild. */
  serverSoftware?: Pick<ServerSpec, 'release' | 'container_engine'>;
  /** The stored files that define the workloads. A snapshot that lacks one is corrupt. */
  definitionFiles?: readonly string[];
  /** The paths on the host that must be in place whenever a workload starts. */
  startupPaths?: readonly string[];
  /** The arguments with which the read script finds a workload's container, apart from the workload's name. */
  containerLookup?: readonly string[];
  /** Whether the data is restored inside a user namespace, where the host's ids in a baseline do not apply. */
  hasShiftedIds?: (item: DataItem) => boolean;
  /** Set if production was read inside a user namespace. A backup that was made outside has the host's ids. */
  namespaceIds?: NamespaceIds | undefined;
  /** The networks that come back with the workloads, so their addresses are not the host's. */
  subnets?: readonly string[];
  /** The software that a new host must install, because the snapshot does not store it. */
  packages?: SystemdServices['packages'];
  storedPackages?: RuntimeOf<'server'>['packages'];
  /** The accounts and groups that a rebuild creates on the host. */
  accounts?: SystemdServices['accounts'];
  groups?: SystemdServices['groups'];
  /** Set if the workloads include the cron jobs and timers of a host. */
  jobs?: readonly HostJob[];
  /** The workloads that other systems on the host may use too. */
  sharedServices?: readonly string[];
  /** The jobs that a rebuild always pauses. */
  alwaysPaused?: readonly string[];
  /** The host names that the platform itself routes to the workloads. Without them, users connect to published ports. */
  routes?: KubernetesNamespace['hosts'];
  /** The objects that the stored files stand for. Users know them by their ids, not by their paths. */
  objects?: KubernetesNamespace['objects'];
  releases?: KubernetesNamespace['releases'];
  /** The processors that run workloads besides that of `host`, such as linux/arm64. */
  nodePlatforms?: readonly string[];
  /** The id is null if it could not be read. */
  cluster?: { id: string | null; context: string; namespace: string };
  /** The settings of the site whose change a refresh names. */
  siteSettings?: readonly { name: string; shown: string }[];
}

export interface PlatformModel<Settings extends SnapshotSettings = SnapshotSettings, Own extends Runtime = Runtime> {
  /** What `snapshot.on` names. It decides the form of a target's address, and how a site is fenced. */
  site: 'server' | 'cluster';
  /**
   * What a rehearsal runs in: a throwaway host with a container engine, systemd or neither, one that boots the server's
   * stored software, or a sandbox cluster.
   */
  sandbox: 'containers' | 'systemd' | 'plain' | 'server' | 'namespace';
  /** What users call the entries of a snapshot's `images`. */
  software: SoftwareKind;
  /** False if workloads use the host's accounts, packages and names, which they share with other systems. */
  hasContainers: boolean;
  /** True if a rebuild creates each data folder with the numeric owner that it has in production. */
  keepsOwners: boolean;
  /** True if a workload can have host names that a snapshot does not list. */
  hasAliases: boolean;
  /** Its workloads can write anywhere on the host, so the snapshot may not list their data. */
  searchesForData?: true;
  /** Such a system has neither data nor users. */
  hasOnlyJobs?: true;
  /** Such a system has everything on its host outside containers, and the host's other systems run on it. */
  isWholeServer?: true;
  /** True if a running workload without an image is a fault. Otherwise it needs none, or the source reports a gap. */
  requiresImages: boolean;
  /** True if volumes are filled through a temporary workload, which needs a stored image with a shell. */
  needsToolImage: boolean;
  /** The parameters that a system has without declaring them, with their prompts. */
  params: Readonly<Record<string, string>>;
  /** The environment variables that the platform's programs need on this laptop. */
  passedVariables: readonly string[];
  texts: {
    /** A sentence on how to get a certificate into the snapshot. */
    addCertificate: string;
    /** The same for its private key, as the start of a sentence. */
    addPrivateKey: string;
    /** The name of a change that no comparison explains. */
    otherChange: string;
    /** Completes "WORKLOAD runs" for a workload without an image. */
    withoutImage: string;
  };
  /** Returns the name of the project, units or namespace. */
  nameOf(settings: Settings): string;
  /**
   * Returns what a new site must provide besides a processor, disk space and ports, keyed by a label.
   * @param providers The other systems that bring a part of it, keyed by the id of that part.
   */
  requirementsOf(runtime: Own, providers?: ReadonlyMap<string, string>): Record<string, readonly string[]>;
  /** True if the system belongs to the account that logs in, so a rebuild needs no root. */
  mayBeRootless?(settings: Settings): boolean;
  /** Never throws, and accepts the snapshots of every release. */
  factsOf(runtime: Own): RuntimeFacts;
}
