/** Finds how requests for a host name enter the new cluster. */
import type { KubernetesNamespace } from '../../../../contract/snapshot.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { ingressClassOf } from './classes.ts';
import type { Cluster } from './cluster.ts';
import { type Fields, nameOf, recordsAt } from './objects.ts';
import type { PlannedObject } from './planned-objects.ts';

export interface ServicePort {
  namespace: string;
  name: string;
  port: string;
}

export interface Entrance {
  /** An IP address or a host name, or null if none has been assigned. */
  address: string | null;
  /** The Ingress, the route or the Service. */
  object: Fields;
}

/** More than the length of any path. */
const EXACT_HOST = 100_000;

const addressOf = (object: Fields): string | null => {
  const [first] = [
    ...recordsAt(object, 'status', 'loadBalancer', 'ingress'),
    ...recordsAt(object, 'status', 'addresses'),
  ];
  return textAt(first, 'ip') ?? textAt(first, 'hostname') ?? textAt(first, 'value') ?? null;
};

export const matchesHost = (pattern: string, host: string): boolean =>
  pattern === host || pattern === host.replace(/^[^.]+/u, '*');

/** Returns null if the object does not exist. A route has the address of its Gateway. */
export async function findEntrance(cluster: Cluster, id: string): Promise<Entrance | null> {
  const [object] = (await cluster.tryGet([id])) ?? [];
  if (object === undefined) return null;
  const [parent] = recordsAt(object, 'spec', 'parentRefs');
  if (parent === undefined) return { object, address: addressOf(object) };
  const namespace = `--namespace=${textAt(parent, 'namespace') ?? cluster.namespace}`;
  const [gateway = {}] =
    (await cluster.tryGet([`gateway.gateway.networking.k8s.io/${textAt(parent, 'name')}`], [namespace])) ?? [];
  return { object, address: addressOf(gateway) };
}

export const hasPort = (service: Fields, port: number): boolean =>
  recordsAt(service, 'spec', 'ports').some((one) => one['port'] === port);

export async function findLoadBalancer(cluster: Cluster, port: number): Promise<Entrance | null> {
  const object = (await cluster.get(['services'])).find(
    (one) => textAt(one, 'spec', 'type') === 'LoadBalancer' && hasPort(one, port),
  );
  return object === undefined ? null : { object, address: addressOf(object) };
}

/** Nothing links a class to the Service of its controller, but their charts name one after the other. */
export async function findController(cluster: Cluster, ingress: Fields, port: number): Promise<Fields | null> {
  const name = ingressClassOf(ingress);
  const services = (await cluster.tryGet(['services'], ['--all-namespaces'])) ?? [];
  const found = services.find((one) => {
    const isOwn = textAt(one, 'metadata', 'namespace') === cluster.namespace;
    return (
      !isOwn && hasPort(one, port) && nameOf(one).includes(name) && !/admission|webhook|metrics/u.test(nameOf(one))
    );
  });
  return found ?? null;
}

/** Returns the paths of an Ingress or a route that match the request, longest first. */
function matchPaths(object: Fields, { hostname, pathname }: URL): { prefix: string; backends: Fields[] }[] {
  return recordsAt(object, 'spec', 'rules')
    .filter((rule) => matchesHost(textAt(rule, 'host') ?? hostname, hostname))
    .flatMap((rule) => [
      ...recordsAt(rule, 'http', 'paths').map((one) => ({
        prefix: textAt(one, 'path') ?? '/',
        isExact: one['pathType'] === 'Exact',
        backends: recordsAt(one, 'backend', 'service'),
      })),
      ...recordsAt(rule, 'matches').map((one) => ({
        prefix: textAt(one, 'path', 'value') ?? '/',
        isExact: textAt(one, 'path', 'type') === 'Exact',
        backends: recordsAt(rule, 'backendRefs'),
      })),
    ])
    .filter(({ prefix, isExact }) => (isExact ? pathname === prefix : pathname.startsWith(prefix)))
    .toSorted((a, b) => b.prefix.length - a.prefix.length);
}

/**
 * Returns the objects that serve the request. Several can share a host name: an exact name wins over a wildcard, and
 * then the longest path.
 */
export function selectRoutes(
  hosts: KubernetesNamespace['hosts'],
  planned: readonly PlannedObject[],
  url: URL,
): PlannedObject[] {
  const ranked = hosts
    .filter(({ name }) => matchesHost(name, url.hostname))
    .flatMap(({ name, object }) => {
      const route = planned.find(({ id }) => id === object);
      if (route === undefined) return [];
      const [path] = matchPaths(route.content, url);
      return { route, rank: path === undefined ? -1 : path.prefix.length + (name === url.hostname ? EXACT_HOST : 0) };
    });
  const best = Math.max(...ranked.map(({ rank }) => rank));
  return [...new Set(ranked.flatMap(({ route, rank }) => (rank === best ? route : [])))];
}

/** Returns the Service that an Ingress or a route sends the request to. */
export function findBackend(object: Fields, url: URL, namespace: string): ServicePort | null {
  const rules = recordsAt(object, 'spec', 'rules');
  const [service] = [
    ...(matchPaths(object, url)[0]?.backends ?? []),
    ...recordsAt(object, 'spec', 'defaultBackend', 'service'),
    ...rules.flatMap((rule) => recordsAt(rule, 'backendRefs')),
  ];
  const port = textAt(service, 'port', 'number') ?? textAt(service, 'port', 'name') ?? textAt(service, 'port');
  return port === undefined ? null : { namespace, name: textAt(service, 'name') ?? '', port };
}
