/**
 * A snapshot is everything except the data that is needed to run a system again. This file defines the part that is
 * stored in clear, so no field may contain a secret, a command line or the content of a configuration file.
 */
import { z } from 'zod';
import { GitBundle, GitRevision } from './gitops.ts';
import { Links } from './links.ts';
import { Prerequisite } from './prerequisites.ts';
import { Id } from './scalars.ts';
import { ServerProduct, DatabaseId } from './databases.ts';
import { HostJob, NetworkMount } from './host-jobs.ts';
import { SERVER_LIMITS, ServerStorage } from './server-storage.ts';

/** The secret that decrypts snapshots. Every system with snapshots has it without declaring it. */
export const SNAPSHOT_KEY = 'snapshot_key';
/** The name of that key in the credential store. */
export const SNAPSHOT_CREDENTIAL = 'blackstart/snapshot-key';
/** The id of that key when it is split into key shares. */
export const SNAPSHOT_ESCROW = 'snapshots';

export const SNAPSHOT_LIMITS = {
  workloads: 200,
  images: 200,
  layers: 256,
  files: 10_000,
  /** Configuration files are held in memory. Anything larger is data, and needs a backup. */
  fileBytes: 64 * 1024 ** 2,
  imageBytes: 200 * 1024 ** 3,
  secrets: 2_000,
  objects: 5_000,
  items: 500,
} as const;

/** A workload on one of these ports is assumed to serve HTTPS. */
export const TLS_PORTS: readonly number[] = [443, 8443];

const Text = z.string().max(4096);
const many = <T extends z.ZodType>(item: T, max: number = SNAPSHOT_LIMITS.items) => z.array(item).max(max);
const Time = z.iso.datetime();
const Count = z.int().min(0);

export const Digest = z.string().regex(/^sha256:[0-9a-f]{64}$/u);
/** The UTC time at which it was taken, then the start of its digest. */
export const SnapshotId = z.string().regex(/^\d{8}T\d{6}Z-[0-9a-f]{8}$/u);
export const AbsolutePath = Text.refine(
  (path) => /^(?:\/[^/\0]+)+$/u.test(path) && !/\/\.\.?(?:\/|$)/u.test(path),
  'expected a normalised absolute path',
);

export const isUnitName = (name: string): boolean => /^\w[\w:.@\\-]{0,250}$/u.test(name);

const owned = { uid: Count, gid: Count, mode: z.int().min(0).max(0o7777) };

export const SnapshotHost = z.object({
  /** The SSH destination that was read, or kubernetes://CONTEXT/NAMESPACE. */
  address: Text,
  name: Text,
  /** For example linux/amd64. */
  platform: Text,
  os: Text,
  /** SHA256 fingerprints. They identify production, so that it is never used as a sandbox. */
  host_keys: many(Text),
  /** For a cluster, the addresses of its load balancers. */
  ip_addresses: many(Text),
});
export type SnapshotHost = z.infer<typeof SnapshotHost>;

const ImageUse = z.object({ id: Digest, name: Text });

export const Workload = z.object({
  /** A Compose service, a systemd unit, or the id of a Kubernetes object, such as deployment/web. */
  name: Text,
  /** A job has side effects outside the system, such as a backup, a queue worker, a timer or an ACME client. */
  role: z.enum(['application', 'database', 'proxy', 'job']),
  /** In a cluster: it is not scaled to zero or suspended. */
  is_running: z.boolean(),
  /** The id of an entry in `images`, and the name under which the configuration refers to it. */
  image: ImageUse.nullable(),
  /** The name of its image, if that was not available to be stored. */
  missing_image: Text.optional(),
  /** Those of its image volumes, and of a pod's init containers and sidecars or a service's hooks. */
  other_images: many(ImageUse.extend({ container: Text })).optional(),
  user: Text,
  /** `is_default_address` is set if the address comes from the container engine, and not from the config. */
  ports: many(
    z.object({
      address: Text,
      is_default_address: z.literal(true).optional(),
      port: Count,
      protocol: z.enum(['tcp', 'udp']),
      inner_port: Count,
    }),
  ),
  /** In a cluster, the source of a `volume` is a claim. That of a `bind` is a host path, or the file of an object. */
  mounts: many(
    z.object({ kind: z.enum(['volume', 'bind', 'tmpfs']), source: Text, target: Text, is_read_only: z.boolean() }),
  ),
  /** For example "privileged", "cap_add: NET_ADMIN" or "network_mode: host". */
  privileges: many(Text),
});
export type Workload = z.infer<typeof Workload>;

/** Returns the image name that identifies the workload's software, or an empty string. */
export const declaredImageOf = (workload: Workload): string => workload.image?.name ?? workload.missing_image ?? '';

export const imagesOf = ({ image, other_images: others = [] }: Workload): z.infer<typeof ImageUse>[] =>
  image === null ? others : [image, ...others];

export const SnapshotImage = z.object({
  /** The id that production reports. For a program, a digest of its files. */
  id: Digest,
  /** A program that no package owns is stored as an image with one layer. A whole server has the last two. */
  kind: z.enum(['image', 'program', 'packages', 'settings']),
  names: many(Text),
  /** Empty if the image was built on the host. */
  repo_digests: many(Text),
  platform: Text,
  size: Count,
  /** Set if it is copied from its registry instead of from production. Its id is then its digest there. */
  from: z.literal('registry').optional(),
});
export type SnapshotImage = z.infer<typeof SnapshotImage>;

export const hasLayers = ({ kind }: SnapshotImage): boolean => kind === 'packages' || kind === 'settings';

export const isFromRegistry = ({ from }: SnapshotImage): boolean => from === 'registry';

export const SnapshotFile = z.object({
  path: AbsolutePath,
  kind: z.enum(['file', 'folder', 'link']),
  ...owned,
  size: Count,
});
export type SnapshotFile = z.infer<typeof SnapshotFile>;

export const SnapshotCertificate = z.object({
  /** The path on the host, or the file of a Secret. */
  path: Text,
  /** The certificate and its intermediates as PEM. */
  chain: z.string().max(65_536),
  /** Null if no private key was found for it. */
  key_path: Text.nullable(),
  /** Determined when production was read, because the private key is encrypted afterwards. */
  key_matches: z.boolean(),
  /** The id of the data item that contains it, if it is restored from a backup instead of the snapshot. */
  in_data: Text.nullable(),
});
export type SnapshotCertificate = z.infer<typeof SnapshotCertificate>;

/** Data that production writes, and that only a backup can bring back. */
export const DataItem = z.object({
  /** Stable between snapshots, such as volume:uploads, folder:/srv/shop/media or database:db/shop. */
  id: Text,
  kind: z.enum(['volume', 'folder', 'database']),
  /** The volume's name in the Compose file, the claim's name, the folder's path or the database's name. */
  name: Text,
  /** For a volume or folder, its path on the host. */
  path: Text.nullable(),
  workloads: many(Text),
  owner: z.object(owned).nullable(),
  size: Count.nullable(),
  /** The id of the database server whose files these are. Dumps of its databases then cover them. */
  files_of: Text.nullable(),
  /** For a database of a lost server, the dump in its backup that was measured. */
  loaded_from: Text.optional(),
  /** Set for a database that is a file. `holder` is the id of its volume or folder, and `path` is relative to that. */
  file: z.object({ engine: DatabaseId, holder: Text, path: Text }).optional(),
  /** The item stands for everything on its server, whose databases have no names or could not be listed. */
  is_whole_server: z.literal(true).optional(),
});
export type DataItem = z.infer<typeof DataItem>;

export const DatabaseServer = z.object({
  /** The workload that runs it, the host name of an outside server, or the id of an operator's object. */
  id: Text,
  /** Missing if it is a workload. A rebuild cannot create the other kinds itself. */
  placement: z.enum(['outside', 'operator']).optional(),
  /** The host names that clients in a cluster use for it. */
  hosts: many(Text).optional(),
  engine: ServerProduct,
  /** Null if the server could not be asked. */
  version: Text.nullable(),
  /** The account that could log in when the server was read. It is the superuser, if that was possible. */
  administrator: Text,
  port: Count,
  /** Null if the server could not be asked. */
  available_extensions: many(Text, 2_000).nullable(),
  databases: many(
    z.object({
      name: Text,
      owner: Text,
      encoding: Text,
      collation: Text,
      extensions: many(z.object({ name: Text, version: Text })),
      /** PostgreSQL has providers since version 15. `name` and `rules` are the provider's. */
      locale: z
        .object({
          ctype: Text,
          provider: z.enum(['libc', 'icu', 'builtin']).optional(),
          name: Text.optional(),
          rules: z.string().max(65_536).optional(),
        })
        .optional(),
      /** A rebuild creates an empty database without a backup. Earlier releases read neither this nor the locale. */
      is_empty: z.boolean().optional(),
    }),
  ),
  accounts: many(Text),
  /** Whether PostgreSQL archives WAL. Missing if the server could not be asked. */
  is_archiving: z.boolean().optional(),
  /** Set if the server's own scheduler runs jobs, and a rebuild can pause them. */
  has_jobs: z.boolean().optional(),
  /** How an in-memory server keeps its data across a restart. With `none`, it needs no backup. */
  persistence: z.enum(['none', 'snapshots', 'log', 'unknown']).optional(),
  /** Why a rebuild cannot load a dump into it. With `password`, it can if the target has one. */
  load_obstacle: z.enum(['replica', 'cluster', 'commands', 'tls', 'password']).optional(),
  /** The type of a Vault's seal. */
  seal: Text.optional(),
  /** The primary of a standby. A rebuild seeds it from there, so it has no databases of its own. */
  standby_of: z.object({ host: Text, port: Count }).optional(),
  /** It should have answered, but did not. */
  is_unread: z.literal(true).optional(),
  /** As the server sees it. */
  data_directory: Text.optional(),
});
export type DatabaseServer = z.infer<typeof DatabaseServer>;

const IdRanges = many(z.object({ inner: Count, outer: Count, count: Count }));
/** Maps the ids of a user namespace to those of its host. */
export const NamespaceIds = z.object({ users: IdRanges, groups: IdRanges });
export type NamespaceIds = z.infer<typeof NamespaceIds>;

export const ComposeProject = z.object({
  kind: z.literal('compose'),
  project: Text,
  engine: z.enum(['docker', 'podman']),
  engine_version: Text,
  /** Set for rootless Docker. The owners in the snapshot and its baselines are the inner ids. */
  namespace_ids: NamespaceIds.optional(),
  folder: AbsolutePath,
  /** In the order in which they are merged. */
  files: many(AbsolutePath),
  env_files: many(AbsolutePath),
  profiles: many(Text),
  /**
   * Set if `files` were not on the host. A `manager` such as Portainer had them, or they were derived from the containers
   * of a `stack`, or from one `container` of `docker run`.
   */
  origin: z.enum(['manager', 'stack', 'container']).optional(),
  /** The host's, if a service mounts it. */
  time_zone: Text.optional(),
  /** `key` is the name in the Compose file, and `name` the engine's. */
  networks: many(
    z.object({
      key: Text,
      name: Text,
      is_external: z.boolean(),
      subnets: many(Text),
      /** For an external network, the options of `network create` apart from its subnets. */
      create_options: many(Text).optional(),
    }),
  ),
  volumes: many(
    z.object({
      key: Text,
      name: Text,
      is_external: z.boolean(),
      /** The file system type or the driver, such as nfs, if the volume's data outlives the host. */
      remote: Text.optional(),
    }),
  ),
});
export type ComposeProject = z.infer<typeof ComposeProject>;

export const SystemdServices = z.object({
  kind: z.literal('systemd'),
  version: Text,
  /** One for each workload. `triggers` are the services that a timer, socket or path unit starts. */
  units: many(
    z.object({ name: Text, is_enabled: z.boolean(), is_packaged: z.boolean(), triggers: many(Text) }),
    SNAPSHOT_LIMITS.workloads,
  ),
  /** The accounts and groups that run the services or own their files, apart from root. */
  accounts: many(z.object({ name: Text, uid: Count, group: Text, groups: many(Text), home: Text, shell: Text })),
  groups: many(z.object({ name: Text, gid: Count })),
  package_manager: z.enum(['dpkg', 'rpm']).nullable(),
  packages: many(z.object({ name: Text, version: Text })),
  /** Packages that the services may run as subprocesses, or that only their timers need. */
  other_packages: many(Text),
});
export type SystemdServices = z.infer<typeof SystemdServices>;

export const HostJobs = SystemdServices.pick({ accounts: true, groups: true, package_manager: true }).extend({
  kind: z.literal('jobs'),
  /** One for each workload. */
  jobs: many(HostJob, SNAPSHOT_LIMITS.workloads),
  /** The schedules are in this zone. */
  time_zone: Text.optional(),
});
export type HostJobs = z.infer<typeof HostJobs>;

export const WholeServer = z.object({
  ...SystemdServices.pick({ version: true, units: true }).shape,
  ...HostJobs.pick({ jobs: true, time_zone: true }).shape,
  kind: z.literal('server'),
  /** The distribution, its version and dpkg's architecture, such as "debian 12 amd64". */
  release: Text,
  accounts: many(SystemdServices.shape.accounts.element, SERVER_LIMITS.accounts),
  groups: many(SystemdServices.shape.groups.element, SERVER_LIMITS.accounts),
  /** Each is a layer. A throwaway host boots from the base packages. */
  packages: many(z.object({ name: Text, version: Text, is_base: z.literal(true).optional() }), SERVER_LIMITS.packages),
  /** The folders that have programs without a package, with a digest of their names, sizes and times. */
  programs: many(z.object({ path: Text, digest: Text }), SNAPSHOT_LIMITS.files),
  /** The units that load the firewall's rules. */
  firewalls: many(Text),
  /** Those of applications' packages. A rebuild pauses them together. */
  cron_files: many(Text),
  /** The file capabilities in data folders, as setcap takes them, with the SHA-256 of each file. */
  capabilities: many(z.object({ path: Text, value: Text, digest: Text })).optional(),
  /** The units of the packages that a new server has its own of, such as a provider's agents. */
  own_units: many(Text).optional(),
  /** The programs and libraries that differ from their package. */
  modified_programs: many(Text).optional(),
  network_mounts: many(NetworkMount),
});
export type WholeServer = z.infer<typeof WholeServer>;

export const HelmRelease = z.object({
  name: Text,
  chart: Text,
  /** Of the chart. */
  version: Text,
  revision: Count,
  /** Helm stores only the names of subcharts, so such a chart cannot be rendered again. Its manifest is complete. */
  has_subcharts: z.boolean(),
});
export type HelmRelease = z.infer<typeof HelmRelease>;

export const ObjectEntry = z.object({
  /** As kubectl accepts it: deployment/web, or certificate.cert-manager.io/shop for a custom resource. */
  id: Text,
  api_version: Text,
  kind: Text,
  name: Text,
  /** The namespace itself, and the cluster roles and bindings of its service accounts. */
  is_cluster_wide: z.boolean(),
  /** The Helm release that installed it. */
  release: Text.nullable(),
  /** Its entry in `files`. */
  path: AbsolutePath,
});
export type ObjectEntry = z.infer<typeof ObjectEntry>;

export const ClusterWideEntry = ObjectEntry.extend({
  /** Set for a Role or RoleBinding in kube-system. */
  namespace: Text.optional(),
  /** The workloads that answer the requests of a webhook or an APIService. */
  served_by: many(Text).optional(),
});
export type ClusterWideEntry = z.infer<typeof ClusterWideEntry>;

/** What a namespace has outside itself, apart from the cluster roles of its service accounts. */
export const ClusterWide = z.object({
  objects: many(ClusterWideEntry, SNAPSHOT_LIMITS.objects),
  /** The ids of those that its controllers serve to other namespaces, such as ingressclass/traefik. */
  provides: many(Text, SNAPSHOT_LIMITS.objects),
  /** The ids that it refers to in addition to `needs`, such as the default ingress class. */
  references: many(Text),
  /** The workloads that serve its CRDs, classes and webhooks. */
  controllers: many(Text),
  /** The controllers that a rehearsal can limit to its own namespaces. */
  confinable: many(Text).optional(),
  /** The cluster-scoped custom resources that a refresh lists, as PLURAL.GROUP. */
  resources: many(Text),
});
export type ClusterWide = z.infer<typeof ClusterWide>;

/** A cloud role of a service account. That of EKS Pod Identity cannot be read in the cluster. */
export const WorkloadIdentity = z.object({
  account: Text,
  kind: z.enum(['aws-role', 'aws-pod-identity', 'azure', 'google']),
  role: Text.optional(),
});
export type WorkloadIdentity = z.infer<typeof WorkloadIdentity>;

export const KubernetesNamespace = z.object({
  kind: z.literal('kubernetes'),
  context: Text,
  namespace: Text,
  /** The URL of the API server. */
  server: Text,
  /** The uid of kube-system, which identifies production. Null if it may not be read. */
  cluster_id: Text.nullable(),
  /** For example v1.34.1. */
  version: Text,
  /** Of the nodes that run its pods, such as linux/amd64. Empty if nodes may not be read. */
  platforms: many(Text),
  releases: many(HelmRelease),
  objects: many(ObjectEntry, SNAPSHOT_LIMITS.objects),
  /** What a new cluster must offer. */
  needs: z.object({
    /** As PLURAL.GROUP. Their operators are needed too. */
    crds: many(Text),
    storage_classes: many(Text),
    ingress_classes: many(Text),
    /** The ids of other objects outside the namespace, such as priorityclass/high. */
    objects: many(Text),
  }),
  /** Missing if an earlier release, or its read-only role, has read the namespace. */
  cluster_wide: ClusterWide.optional(),
  /** `addresses` are the IP addresses or host names that DNS points to. `object` is the id of an Ingress or a route. */
  hosts: many(z.object({ name: Text, object: Text, has_tls: z.boolean(), addresses: many(Text) })),
  /** Each `id` is in `objects`. Applied as stored, such an object creates an empty database. */
  operator_databases: many(z.object({ id: Text, operator: Text })),
  /** The claims in which any other operator keeps a data store, such as Redis. `id` is the operator's object. */
  operator_claims: many(z.object({ id: Text, claim: Text })).optional(),
  /** Controllers that would overwrite a rebuild. `id` is in `objects`, or null if the object is in another namespace. */
  gitops: many(z.object({ tool: z.enum(['flux', 'argocd']), name: Text, id: Text.nullable() })),
  /** What the object `id` has deployed from Git. A change in it is no drift. */
  git_revisions: many(GitRevision.extend({ id: Text }), SNAPSHOT_LIMITS.objects).optional(),
  /** Missing if there are none, or an earlier release has read the namespace. */
  workload_identities: many(WorkloadIdentity).optional(),
  /** The ids of the finished Jobs and the earlier Helm revisions that are stored. A change in them is no drift. */
  history: many(Text, SNAPSHOT_LIMITS.objects).optional(),
  /** The ids of the Secrets and ConfigMaps that are stored with the values of their running pods instead of their own. */
  running_values: many(Text).optional(),
});
export type KubernetesNamespace = z.infer<typeof KubernetesNamespace>;

/** Something that the source could not read, or that would not come back in a rebuild. */
export const SnapshotGap = z.object({
  prerequisite: Prerequisite,
  severity: z.enum(['fail', 'warn', 'unknown']),
  /** What is wrong, then the fix. */
  text: Text,
  /** The key in `snapshot.exclude` that accepts it. */
  exclusion: Text.optional(),
});
export type SnapshotGap = z.infer<typeof SnapshotGap>;

/** What a source reports about production. */
export const Deployment = z.object({
  runtime: z.discriminatedUnion('kind', [ComposeProject, SystemdServices, HostJobs, WholeServer, KubernetesNamespace]),
  /** Null if a local file was read instead of production. */
  host: SnapshotHost.nullable(),
  workloads: many(Workload, SNAPSHOT_LIMITS.workloads),
  images: many(SnapshotImage, SNAPSHOT_LIMITS.images),
  certificates: many(SnapshotCertificate),
  data: many(DataItem),
  database_servers: many(DatabaseServer),
  gaps: many(SnapshotGap),
  /** Missing in the snapshots of earlier releases. */
  links: Links.optional(),
  /** Only a whole server has it. Its changes are no drift. */
  storage: ServerStorage.optional(),
});
export type Deployment = z.infer<typeof Deployment>;

/** The hint of a short value, and of the files beyond the limit for hints. */
export const NO_HINT = '0000';
/** Sixteen bits of a slow, salted digest, to name what has changed without the key. */
const Hint = z.string().regex(/^[0-9a-f]{4}$/u);

const Blobs = many(z.object({ digest: Digest, size: Count }), 5_000);

/** The OCI manifest and the image config of an entry in `images`. */
export const StoredImage = z.object({
  id: Digest,
  manifest: Digest,
  config: Digest,
  /** For an image from a registry, everything that its digest refers to. */
  original: z.object({ manifests: Blobs, blobs: Blobs }).optional(),
});
export type StoredImage = z.infer<typeof StoredImage>;

/** The content of `snapshot.json`. */
export const SnapshotManifest = Deployment.extend({
  format: z.literal(1),
  system: Id,
  taken_at: Time,
  /** The engines that were looked for. */
  engines: many(Text).optional(),
  /** Missing in the snapshots of releases that also stored stopped systems, and folders in doubt as programs. */
  rules: Count.optional(),
  files: many(SnapshotFile.extend({ hint: Hint }), SNAPSHOT_LIMITS.files),
  secrets: many(z.object({ name: Text, found_in: Text, hint: Hint }), SNAPSHOT_LIMITS.secrets),
  commands: many(z.object({ workload: Text, hint: Hint })),
  /** Slow digests of the settings in each data directory, as far as they were read. */
  database_settings: many(z.object({ server: Text, digest: Digest })).optional(),
  /** A slow digest of the files of `runtime.cluster_wide`, if it has any. */
  cluster_wide_digest: Digest.optional(),
  /** A slow digest of everything else that is encrypted. */
  private_digest: Digest,
  /** The same without certificates and database accounts, which change routinely. */
  settings_digest: Digest,
  /** The public key that the encrypted files are for, and the digests of their ciphertext. */
  sealed: z.object({ recipient: Text, files: Digest, values: Digest }),
  stored_images: many(StoredImage, SNAPSHOT_LIMITS.images),
  /** One for each repository with a commit in `runtime.git_revisions`. */
  git_bundles: many(GitBundle, SNAPSHOT_LIMITS.objects).optional(),
  /** The ids of production's images that could not be copied. Each has a gap instead of an entry in `images`. */
  omitted_images: many(Digest, SNAPSHOT_LIMITS.images).optional(),
});
export type SnapshotManifest = z.infer<typeof SnapshotManifest>;
export type Snapshot = SnapshotManifest & { id: string };

/** One difference between two states of production. It never contains a secret value. */
export const SnapshotChange = z.object({
  prerequisite: Prerequisite,
  what: z.enum([
    'workload',
    'job',
    'image',
    'package',
    'release',
    'command',
    'mounts',
    'privileges',
    'ports',
    'file',
    'secret',
    'certificate',
    'data',
    'database',
    'settings',
  ]),
  name: Text,
  /** Null if it was added or removed. */
  before: Text.nullable(),
  after: Text.nullable(),
  /** Set for what an intruder would change on a server. Such changes come first. */
  risk: z.enum(['access', 'start-file', 'modified-program']).optional(),
});
export type SnapshotChange = z.infer<typeof SnapshotChange>;

export const RefreshResult = z.object({
  system: Id,
  at: Time,
  /** `drifted` means that production has changed and the change was not stored. With `stopped`, it was not compared. */
  outcome: z.enum(['unchanged', 'stored', 'drifted', 'failed', 'stopped']),
  /** The latest snapshot after the refresh, and when it last matched production. */
  snapshot: z.object({ id: SnapshotId, taken_at: Time, confirmed_at: Time }).nullable(),
  changes: many(SnapshotChange),
  stored_bytes: Count,
  /** Why production could not be read or copied. */
  error: Text.nullable(),
  /** Why no baseline was recorded. The snapshot is still usable. */
  baseline_error: Text.optional(),
  /** `since` is the first refresh that found the system stopped. */
  stopped: z.object({ since: Time, workloads: many(Text) }).optional(),
});
export type RefreshResult = z.infer<typeof RefreshResult>;

/** A standby only starts after it has been seeded. */
export const isStandby = (
  { database_servers: servers }: Pick<Deployment, 'database_servers'>,
  workload: string,
): boolean => servers.some(({ id, standby_of: primary }) => id === workload && primary !== undefined);
