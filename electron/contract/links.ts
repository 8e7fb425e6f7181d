/** What a system needs from outside itself. This is part of a snapshot's clear manifest, so it has only names and addresses. */

import { z } from 'zod';
import { NetworkMount } from './host-jobs.ts';

export const LINK_LIMITS = { entries: 200, text: 1_024 } as const;

const Text = z.string().max(LINK_LIMITS.text);
const many = <T extends z.ZodType>(item: T) => z.array(item).max(LINK_LIMITS.entries);
const Port = z.int().min(0).max(65_535);

/** The project and the service are empty for a container that Compose did not create. */
const InContainer = z.object({ container: Text, project: Text, service: Text });

/** Another host, with the IP addresses that production resolved its name to. */
const OnHost = z.object({ host: Text, port: Port.nullable(), addresses: many(Text) });

export const Location = z.union([
  InContainer,
  z.object({ unit: Text }),
  /** A process that no unit has started. The name is empty if the login could not see it. */
  z.object({ program: Text }),
  OnHost,
  z.object({ image: Text }),
  /** A Compose file under each of its paths, and the service that a job creates from it, if any. */
  z.object({ compose_file: many(Text), runs: Text }),
  /** A Service in another namespace of the same cluster. */
  z.object({ namespace: Text, service: Text }),
  /** The id of a class, CRD or issuer. Such a need is derived from the snapshot's runtime, and is not stored. */
  z.object({ cluster_object: Text }),
]);
export type Location = z.infer<typeof Location>;

export const ProxiedUrl = z.object({
  /** As users enter it. */
  url: Text,
  /** The IP address that the proxy listens on, or empty for all. */
  address: Text,
  workload: Text,
});
export type ProxiedUrl = z.infer<typeof ProxiedUrl>;

export const Need = z.object({
  /** A `store` is any data store on another host, apart from the system's own `database`. */
  kind: z.enum(['database', 'proxy', 'service', 'image', 'compose', 'store', 'bucket', 'share']),
  /** The container, unit, program, host, bucket, SERVICE.NAMESPACE or cluster-wide object. */
  name: Text,
  at: Location,
  /** Strongest first. A `network` only orders the recovery. A `port` is a possible proxy whose routes are unknown. */
  found_by: z.enum(['route', 'request', 'setting', 'connection', 'network', 'port']),
  routes: many(ProxiedUrl),
  /** The ports of a proxy whose routes give no URL. */
  ports: many(Port),
  /** The site files and certificates of a proxy on the host. */
  files: many(Text),
  /** The variables or files that name it. */
  settings: many(Text),
  /** Empty if the settings name none. */
  databases: many(Text),
  /** An earlier snapshot had this proxy, and it was not running for this one. */
  is_stopped: z.literal(true).optional(),
  /** Set for a bucket that has the S3 API. */
  s3: z.object({ endpoint: Text, region: Text.optional() }).optional(),
});
export type Need = z.infer<typeof Need>;
export type HostNeed = Need & { at: z.infer<typeof OnHost> };

/** A proxy of the system that forwards to something outside it. */
export const SharedProxy = z.object({
  workload: Text,
  at: Location,
  /** What it serves without any other system. Null if that is true of all its start pages. */
  own_urls: many(Text).nullable(),
  /** The outside host names without which it does not start. */
  static_upstreams: many(Text),
  /** The proxy's own certificate authority. `path` is its root certificate, as the workload sees it. */
  authority: z.object({ chain: z.string().max(16_384), path: Text, names: many(Text) }).optional(),
});
export type SharedProxy = z.infer<typeof SharedProxy>;

/** A way to the system that no rehearsal can take: a tunnel, or a host name whose HTTPS ends on another host. */
export const OutsideRoute = z.object({ kind: z.enum(['tunnel', 'https']), name: Text });
export type OutsideRoute = z.infer<typeof OutsideRoute>;

/** The DNS servers that a whole server asks, and its search domains. */
export const Resolver = z.object({ servers: many(Text), search: many(Text) });
export type Resolver = z.infer<typeof Resolver>;

export const Links = z.object({
  needs: many(Need),
  proxies: many(SharedProxy),
  /** The system's own proxies whose routes could not be read. */
  unread_proxies: many(Text),
  /** Its containers that Compose did not create. */
  containers: many(Text),
  /** The server has a proxy for HTTPS, and its routes show that it does not serve this system over TLS. */
  lacks_tls_route: z.literal(true).optional(),
  outside_routes: many(OutsideRoute).optional(),
  /** The network file systems that hold its folders. */
  mounts: many(NetworkMount).optional(),
  /** The images and Compose files that host jobs use. A job comes back paused, so these neither order nor block a recovery. */
  job_needs: many(Need).optional(),
  /** The databases with data that its servers hold for others, as SERVER/NAME. */
  other_databases: many(Text).optional(),
  /** The outside addresses that hold none of its data, such as mail servers and APIs. */
  addresses: many(Need).optional(),
  resolver: Resolver.optional(),
  /** The workloads that need a GPU of the host. */
  gpu_users: many(Text).optional(),
});
export type Links = z.infer<typeof Links>;

export const NO_LINKS: Links = { needs: [], proxies: [], unread_proxies: [], containers: [] };

export const needsOf = ({ links }: { links?: Links | undefined }): Need[] => links?.needs ?? [];

export const isOfJob = ({ kind }: Need): boolean => kind === 'image' || kind === 'compose';

const STORE_KINDS: readonly Need['kind'][] = ['store', 'bucket', 'share'];

export const isStore = ({ kind }: Need): boolean => STORE_KINDS.includes(kind);

/** @param id A key of `snapshot.exclude`. */
export const isStoreId = (id: string): boolean => STORE_KINDS.some((kind) => id.startsWith(`${kind}:`));

export function formatHostPort({ host, port }: { host: string; port: number | null }): string {
  const name = host.includes(':') ? `[${host}]` : host;
  return port === null ? name : `${name}:${port}`;
}

export const proxiedUrlsOf = (deployment: { links?: Links | undefined }): ProxiedUrl[] =>
  needsOf(deployment).flatMap(({ routes }) => routes);

export function createNeed(fields: Pick<Need, 'kind' | 'name' | 'at' | 'found_by'> & Partial<Need>): Need {
  return { routes: [], ports: [], files: [], settings: [], databases: [], ...fields };
}

export const DNS_PORT = 53;
export const RESOLVER_FILE = '/etc/resolv.conf';

/** Returns the services on other hosts that hold none of its data. Each is a dependency only if a system provides it. */
export function servicesUsedBy({ links }: { links?: Links | undefined }): Need[] {
  const resolvers = (links?.resolver?.servers ?? []).map((host) => {
    const at = { host, port: DNS_PORT, addresses: [host] };
    return createNeed({
      kind: 'service',
      name: formatHostPort(at),
      at,
      found_by: 'setting',
      settings: [RESOLVER_FILE],
    });
  });
  return [...resolvers, ...(links?.addresses ?? [])];
}
