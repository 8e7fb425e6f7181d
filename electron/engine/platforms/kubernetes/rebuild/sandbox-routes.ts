/** Selects the routes that a rehearsed Traefik can serve as production's did. Any other site is requested without it. */
import { X509Certificate } from 'node:crypto';
import { providedBy } from '../../../../contract/cluster-needs.ts';
import { NO_CLASS } from '../../../../contract/rebuild.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { entriesAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { groupOf } from '../../../snapshots/store/kubernetes-files.ts';
import { INGRESS_CLASS, ingressClassOf } from './classes.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { REHEARSED_CLASS } from './entrances.ts';
import { traefikName } from './namespace-renamer.ts';
import { type Fields, fieldsAt, nameOf, recordsAt } from './objects.ts';
import { listRehearsedControllers, listWatchedNamespaces, TRAEFIK_GROUPS } from './sandbox-controller.ts';
import type { PlannedObject } from './phases.ts';
import { mainUrlOf } from '../../../runbooks/system-file/health-check-address.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

const ANNOTATIONS = 'traefik.ingress.kubernetes.io/';
/** These depend on the internet, another system or the client's address. A chain may contain one. */
const OUTSIDE_MIDDLEWARE = /^(?:plugin|forwardAuth|ipAllowList|ipWhiteList|chain)$/u;

/** They have no effect until a route names them. A default would also apply to the sandbox cluster's own Traefik. */
function isSetting({ kind, name, content }: PlannedObject): boolean {
  if (kind === 'Middleware') return !entriesAt(content, 'spec').some(([type]) => OUTSIDE_MIDDLEWARE.test(type));
  return kind === 'TLSOption' ? name !== 'default' : ['ServersTransport', 'TraefikService'].includes(kind);
}

function listMiddlewares(route: Fields, namespace: string): string[] {
  const ofIngress = textAt(route, 'metadata', 'annotations', `${ANNOTATIONS}router.middlewares`) ?? '';
  const ofRoutes = recordsAt(route, 'spec', 'routes')
    .flatMap((one) => recordsAt(one, 'middlewares'))
    .map((one) => {
      const name = textAt(one, 'name') ?? '';
      return name.includes('@') ? name : traefikName(textAt(one, 'namespace') ?? namespace, name);
    });
  return [...(ofIngress.match(/[^\s,]+/gu) ?? []), ...ofRoutes];
}

async function readMiddlewares(context: RebuildContext): Promise<string[]> {
  const found = await new Cluster(context).tryGet(['middlewares.traefik.io'], ['--all-namespaces']);
  return (found ?? []).flatMap((one) => {
    const namespace = textAt(one, 'metadata', 'namespace') ?? '';
    return listWatchedNamespaces(context).includes(namespace) ? traefikName(namespace, nameOf(one)) : [];
  });
}

/** Its TLS may end at a load balancer, or its certificate may come from ACME. */
function findUncertifiedHost(
  { snapshot, system }: RebuildContext,
  id: string,
  controller: Snapshot,
): string | undefined {
  const url = URL.parse(mainUrlOf(system) ?? '');
  const certificates = [...snapshot().certificates, ...controller.certificates];
  const isCovered = (host: string): boolean =>
    certificates.some(({ chain }) => attempt(() => new X509Certificate(chain).checkHost(host.replace('*', 'any'))));
  const hosts = namespaceOf(snapshot()).hosts.filter(({ object }) => object === id);
  const secured = hosts.filter(({ name, has_tls }) => has_tls || (url?.protocol === 'https:' && url.hostname === name));
  return secured.find(({ name }) => !isCovered(name))?.name;
}

/** The annotations of other controllers are left out, so that none of them acts on the route. */
function withClass(route: Fields, namespace: string): Fields {
  const kept = entriesAt(route, 'metadata', 'annotations').filter(([key]) => key.startsWith(ANNOTATIONS));
  const annotations = { ...Object.fromEntries(kept), [INGRESS_CLASS]: `${REHEARSED_CLASS}${namespace}` };
  return {
    ...route,
    metadata: { ...fieldsAt(route, 'metadata'), annotations },
    spec: { ...fieldsAt(route, 'spec'), ingressClassName: undefined },
  };
}

/** A second default TLSStore would disable that of the sandbox cluster. An Ingress loads the same certificates. */
function asIngress(store: Fields): Fields {
  const tls = ['defaultCertificate', 'certificates'].flatMap((field) => recordsAt(store, 'spec', field));
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: `blackstart-certificates-${nameOf(store)}` },
    spec: { tls, rules: [{ host: 'blackstart.invalid' }] },
  };
}

function isServedBy({ kind, content }: PlannedObject, controller: Snapshot): boolean {
  const name = ingressClassOf(content);
  return (
    kind !== 'Ingress' || name === NO_CLASS || providedBy(namespaceOf(controller)).includes(`ingressclass/${name}`)
  );
}

export async function planSandboxRoutes(context: RebuildContext, planned: readonly PlannedObject[]): Promise<Fields[]> {
  const controllers = context.isLive ? [] : listRehearsedControllers(context);
  if (controllers.length === 0) return [];
  const { namespace } = new Cluster(context);
  const candidates = planned
    .filter(({ id }) => !Object.hasOwn(context.settings.exclude ?? {}, id))
    .filter(({ id, api_version }) => id.startsWith('ingress/') || TRAEFIK_GROUPS.includes(groupOf(api_version)));
  const settings = candidates.filter(isSetting);
  const middlewares = [
    ...settings.flatMap(({ kind, name }) => (kind === 'Middleware' ? traefikName(namespace, name) : [])),
    ...(await readMiddlewares(context)),
  ];
  const routes = candidates.flatMap((one): Fields[] => {
    const { id, kind, content } = one;
    const controller = controllers.find(({ snapshot }) => isServedBy(one, snapshot));
    if (controller === undefined || !['Ingress', 'IngressRoute', 'TLSStore'].includes(kind)) return [];
    const middleware = listMiddlewares(content, namespace).find((name) => !middlewares.includes(name));
    const host = findUncertifiedHost(context, id, controller.snapshot);
    if (middleware === undefined && host === undefined)
      return [withClass(kind === 'TLSStore' ? asIngress(content) : content, controller.namespace)];
    const lacking = middleware === undefined ? `a certificate for ${host}` : `the middleware ${middleware}`;
    context.print(`Warning: ${id} is not tested, because the sandbox lacks ${lacking}.`);
    return [];
  });
  return [...settings.map(({ content }) => content), ...routes];
}
