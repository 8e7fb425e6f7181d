/** Keeps external-dns in the new cluster from moving DNS records before the cutover. */
import { entriesAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { type Fields, fieldsAt, idOf, removeFields } from './objects.ts';
import type { Cluster } from './cluster.ts';

/** Version 0.22 changed the prefix. */
const PREFIXES = ['external-dns.alpha.kubernetes.io/', 'external-dns.kubernetes.io/'];
/** external-dns ignores an object that names another controller. */
const CONTROLLER_KEYS = PREFIXES.map((prefix) => `${prefix}controller`);
const HELD_BY = 'blackstart-held';
/** Their host names are published without any annotation. */
const ROUTES = /^(?:Ingress|(?:HTTP|GRPC|TLS|TCP|UDP)?Route|RouteGroup|Gateway|VirtualService|HTTPProxy)$/u;

/** What a snapshot has from an earlier rebuild that was never released is not production's own. */
const ownAnnotationsOf = (object: Fields): [string, unknown][] =>
  entriesAt(object, 'metadata', 'annotations').filter(
    ([key, value]) => value !== HELD_BY && PREFIXES.some((prefix) => key.startsWith(prefix)),
  );

function isPublished(object: Fields): boolean {
  const kind = textAt(object, 'kind') ?? '';
  const isBalancer = kind === 'Service' && textAt(object, 'spec', 'type') === 'LoadBalancer';
  return ROUTES.test(kind) || isBalancer || ownAnnotationsOf(object).length > 0;
}

/** Some sources, such as Traefik's routes, ignore the controller, so the annotations that they need are removed too. */
export function withoutDns(object: Fields): Fields {
  if (!isPublished(object)) return object;
  const copy = structuredClone(object);
  const annotations = fieldsAt(copy, 'metadata', 'annotations');
  removeFields(annotations, ...ownAnnotationsOf(object).map(([key]) => key));
  for (const key of CONTROLLER_KEYS) annotations[key] = HELD_BY;
  return copy;
}

/** Returns the arguments of `kubectl annotate` that undo `withoutDns`. */
export function releaseDns(object: Fields): string[] {
  if (!isPublished(object)) return [];
  const own = new Map(ownAnnotationsOf(object));
  return [
    ...[...own].map(([key, value]) => `${key}=${String(value)}`),
    ...CONTROLLER_KEYS.flatMap((key) => (own.has(key) ? [] : `${key}-`)),
  ];
}

/**
 * Holds only annotated objects if the cluster is known to run no external-dns. Their annotations show that production
 * had one, which may be installed later.
 */
export async function holdDns(cluster: Cluster, objects: readonly Fields[]): Promise<Fields[]> {
  if (!objects.some(isPublished)) return [...objects];
  const { stdout, problem } = await cluster.ask(['get', '--all-namespaces', '--output=wide', 'deployments,pods']);
  const mayRun = problem !== null || /external-?dns/u.test(stdout);
  return objects.map((one) => (mayRun || ownAnnotationsOf(one).length > 0 ? withoutDns(one) : one));
}

/** Returns the ids of the published objects that the cluster has without the hold. */
export async function listUnheld(cluster: Cluster, objects: readonly Fields[]): Promise<string[]> {
  const found = (await cluster.tryGet(objects.filter(isPublished).map(idOf))) ?? [];
  const isHeld = (one: Fields): boolean => entriesAt(one, 'metadata', 'annotations').some(([, by]) => by === HELD_BY);
  return found.filter((one) => !isHeld(one)).map(idOf);
}
