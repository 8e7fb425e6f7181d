/** What is measured of each Compose service or systemd unit. */
import { z } from 'zod';
import { COMPARISON_LIMITS } from '../../../contract/production-comparison.ts';
import { SNAPSHOT_LIMITS } from '../../../contract/snapshot.ts';

export const SERVICE_LIMITS = { mounts: 100, ports: 100, users: 4, paths: 2_000, text: 4_096 } as const;

const Text = z.string().max(SERVICE_LIMITS.text);
const Count = z.int().min(0);
/** A file's name can be a secret, such as a session id. */
const PathDigest = z.string().regex(/^[0-9a-f]{10}$/u);

const WriteAccess = z.object({
  user: Text,
  /** In production: the folders and files that the user can write to, those nearest to the top first. */
  writable: z.array(PathDigest).max(SERVICE_LIMITS.paths),
  /** On a rebuilt host: those that it cannot write to, relative to the mount. */
  denied: z.array(z.object({ path: Text, digest: PathDigest })).max(SERVICE_LIMITS.paths),
});
export type WriteAccess = z.infer<typeof WriteAccess>;

const MeasuredMount = z.object({
  /** The path that the service sees. A unit's data folder counts as a bind mount of itself. */
  target: Text,
  kind: z.enum(['volume', 'anonymous', 'bind']),
  /** The volume's name in the engine, or the path on the host. */
  source: Text,
  /** The folder of the host that a volume is bound to. */
  device: Text.optional(),
  is_read_only: z.boolean(),
  /** Lacks the users whose access could not be tested. */
  access: z.array(WriteAccess).max(SERVICE_LIMITS.users),
});
export type MeasuredMount = z.infer<typeof MeasuredMount>;

const ListeningPort = z.object({ port: Count.max(65_535), protocol: z.enum(['tcp', 'udp']), is_loopback: z.boolean() });
export type ListeningPort = z.infer<typeof ListeningPort>;

/** From the narrowest to the widest. */
export const SCOPES = ['loopback', 'selected addresses', 'all addresses'] as const;

/** `inner` is the container's side, such as "80/tcp". */
const PublishedPort = z.object({ inner: Text, port: Count, scope: z.enum(SCOPES) });
export type PublishedPort = z.infer<typeof PublishedPort>;

const MeasuredService = z.object({
  name: Text,
  /** A service that is `stopped` was never started, or is suspended. */
  state: z.enum(['running', 'starting', 'restarting', 'exited', 'stopped', 'missing']),
  exit_status: z.int().nullable(),
  /** It is declared to run to completion. */
  is_one_shot: z.boolean(),
  /** Only for a cron job or timer of the host. */
  schedule: Text.optional(),
  /** Null without a health check. */
  health: z.enum(['healthy', 'unhealthy', 'starting']).nullable(),
  restarts: Count,
  /** How many of its containers are running. */
  replicas: Count.optional(),
  /** Null without a process, as for a socket unit. */
  uptime_seconds: z.number().min(0).nullable(),
  image: Text,
  /** Those of its processes: ids inside a container, or account names for a unit. */
  users: z.array(Text).max(SERVICE_LIMITS.users),
  mounts: z.array(MeasuredMount).max(SERVICE_LIMITS.mounts),
  /** Null if its sockets could not be read. Ephemeral ports are left out. */
  ports: z.array(ListeningPort).max(SERVICE_LIMITS.ports).nullable(),
  /** What the container engine has bound on the host. Earlier baselines lack it. */
  published: z.array(PublishedPort).max(SERVICE_LIMITS.ports).optional(),
  /** The services to which it has a TCP connection open. */
  connected_to: z.array(Text).max(SNAPSHOT_LIMITS.workloads),
  uses_internet: z.boolean(),
  /** Only on a rebuilt host, with secrets masked. */
  log: z.array(Text).max(COMPARISON_LIMITS.logLines).optional(),
});
export type MeasuredService = z.infer<typeof MeasuredService>;

const UnmeasuredService = z.object({ name: Text, unmeasured: Text });

export const MeasuredServices = z.array(z.union([MeasuredService, UnmeasuredService])).max(SNAPSHOT_LIMITS.workloads);
export type MeasuredServices = z.infer<typeof MeasuredServices>;

export const isMeasuredService = (entry: MeasuredServices[number]): entry is MeasuredService => 'state' in entry;
