/** Finds the Services of other namespaces that a namespace uses, and tells them from outside hosts. */
import { createNeed, type Links, type Need } from '../../../../contract/links.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { isExcludedNeed } from '../../../snapshots/links/link-systems.ts';
import { linksWith, mergeNeeds } from '../../links/merge-needs.ts';
import { isSystemNamespace, withoutClusterParts } from './cluster-parts.ts';
import { withoutComments } from '../../links/file-settings.ts';
import type { LiveObject, ProductionCluster } from './kubectl.ts';
import { dataOf, idOf, isCustom, isKind, namespaceOf } from './live-objects.ts';
import type { LiveWorkload } from './workloads.ts';
import { hasDomain, type Surroundings } from '../../links/outside-addresses.ts';
import type { Address } from '../../links/server-map.ts';
import { connectionsOf } from './connections.ts';

export interface Neighbourhood {
  namespace: string;
  /** The cluster's Services as NAME.NAMESPACE, apart from its own parts. Missing if they may not be listed. */
  services?: ReadonlySet<string> | undefined;
}

export interface ServiceAddress {
  namespace: string;
  service: string;
}

const LABEL = String.raw`[a-z\d][a-z\d-]{0,62}`;
const FULL_NAME = new RegExp(String.raw`^(?:${LABEL}\.)?(${LABEL})\.(${LABEL})\.svc(?:\.(.*))?$`, 'u');
const SHORT_NAME = new RegExp(String.raw`^(?:${LABEL}-\d+\.)?(${LABEL})\.(${LABEL})$`, 'u');
/** A name after a single slash is a file, such as /data/app.db. */
const HOST_IN_TEXT = /(?<![\w.-]|(?<!\/)\/)([\w-]{1,63}\.[\w.-]{1,190})(?::(\d{2,5}))?/gu;
const DATABASE_PORTS = ['5432', '3306', '27017'];

export async function listServices(kubectl: ProductionCluster): Promise<Neighbourhood['services']> {
  const { items, refused } = await kubectl.list(['--all-namespaces', 'services']);
  if (refused.length > 0) return undefined;
  const services = [...Map.groupBy(items, namespaceOf)].flatMap(([name, own]) => withoutClusterParts(name, own));
  return new Set(services.map((service) => `${service.metadata.name}.${namespaceOf(service)}`));
}

/** A name such as db.example or db.eu.svc.example.com may be an ordinary host, so it only counts if the Service exists. */
export function serviceElsewhere(host: string, { namespace: own, services }: Neighbourhood): ServiceAddress | null {
  const name = host.toLowerCase().replace(/\.$/u, '');
  const full = FULL_NAME.exec(name);
  const [, service, namespace, domain = 'cluster.local'] = full ?? SHORT_NAME.exec(name) ?? [];
  if (service === undefined || namespace === undefined || namespace === own) return null;
  const isCertain = full !== null && /^cluster$|\.local$/u.test(domain);
  return isCertain || services?.has(`${service}.${namespace}`) === true ? { namespace, service } : null;
}

export function needOfService(kind: Need['kind'], at: ServiceAddress, fields: Partial<Need>): Need {
  return createNeed({ kind, name: `${at.service}.${at.namespace}`, at, found_by: 'setting', ...fields });
}

function textsOf(object: LiveObject): string[] {
  if (isKind(object, 'Secret', 'ConfigMap')) return dataOf(object).map(([, value]) => value.toString());
  if (isKind(object, 'Service')) return [textAt(object, 'spec', 'externalName') ?? ''];
  if (isKind(object, 'Ingress')) return Object.values(object.metadata.annotations ?? {});
  return isCustom(object) ? [JSON.stringify(object['spec'] ?? {})] : [];
}

function findInText(text: string, setting: string, neighbourhood: Neighbourhood): Need[] {
  return [...withoutComments(text).matchAll(HOST_IN_TEXT)].flatMap(([, host = '', port = '']) => {
    const at = serviceElsewhere(host, neighbourhood);
    if (at === null) return [];
    const need = needOfService(DATABASE_PORTS.includes(port) ? 'database' : 'service', at, { settings: [setting] });
    // Production works without a Service that does not exist, such as one in a chart's defaults.
    const isOfUser = need.name !== 'kubernetes.default' && !isSystemNamespace(at.namespace);
    return (neighbourhood.services?.has(need.name) ?? isOfUser) ? need : [];
  });
}

interface LinkScope extends Neighbourhood {
  objects: readonly LiveObject[];
  workloads: readonly LiveWorkload[];
  /** What the database settings name, even if it is excluded. */
  databases: readonly Need[];
  /** The keys of `snapshot.exclude`. */
  excluded: readonly string[];
}

export function findLinks(scope: LinkScope): Links {
  const { objects, workloads, databases, excluded } = scope;
  const inObjects = objects.flatMap((one) => textsOf(one).flatMap((text) => findInText(text, idOf(one), scope)));
  const inContainers = workloads.flatMap(({ id, containers }) =>
    containers.flatMap(({ environment, command }) => [
      ...[...environment].flatMap(([name, value]) => findInText(value, name, scope)),
      ...findInText(command.join(' '), `the command of ${id}`, scope),
    ]),
  );
  const others = mergeNeeds([...inObjects, ...inContainers]).filter(
    ({ name }) => !databases.some((database) => database.name === name),
  );
  return linksWith([...databases, ...others].filter((need) => !isExcludedNeed(need, excluded)));
}

export function surroundingsOf(scope: Omit<LinkScope, 'databases'>): Surroundings {
  const { namespace, objects, workloads, excluded } = scope;
  const services = objects.filter((one) => isKind(one, 'Service'));
  const serviceAt = (host: string): LiveObject | undefined => {
    const [name, space = namespace, suffix = 'svc'] = host.split('.');
    return services.find(({ metadata }) => metadata.name === name && space === namespace && suffix === 'svc');
  };
  const aliasOf = (host: string): string | undefined => textAt(serviceAt(host), 'spec', 'externalName') ?? undefined;
  // These servers are already data of the namespace, or gaps.
  const databases = workloads
    .flatMap(({ containers }) => containers.flatMap(connectionsOf))
    .filter(({ setting }) => !excluded.includes(`database:${setting}`));
  const isDatabase = ({ host, port }: Address): boolean =>
    databases.some(
      (one) =>
        (aliasOf(one.host ?? '') ?? one.host)?.toLowerCase() === host &&
        (port === null || port === one.port || DATABASE_PORTS.includes(String(port))),
    );
  const isInCluster = (host: string): boolean =>
    !hasDomain(host) ||
    /\.svc(?:\.cluster)?(?:\.local)?\.?$/u.test(host) ||
    [host, host.replace(/^[^.]+\./u, '')].some((name) => serviceAt(name) !== undefined) ||
    services.some((one) => textAt(one, 'spec', 'clusterIP') === host) ||
    serviceElsewhere(host, scope) !== null;
  return {
    aliasOf,
    isInside: (address) => isInCluster(address.host) || isDatabase(address),
    filesOf: ({ name }) => workloads.find(({ id }) => id === name)?.containers.flatMap(({ files }) => [...files]) ?? [],
  };
}
