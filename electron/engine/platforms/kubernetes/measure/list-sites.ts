/** Finds the sites of a namespace: its routes, and the ports of the pods behind them. No side effects. */
import { type Deployment, type KubernetesNamespace, TLS_PORTS } from '../../../../contract/snapshot.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import type { MeasuredSite } from '../../../comparison/sites/measured.ts';
import { unanswered } from '../../../snapshots/sources/measure/sites/request-site.ts';
import { rankWebPorts } from '../../../snapshots/sources/site/web-ports.ts';
import { containersOf } from '../pod-spec.ts';
import { selects } from '../read/live-objects.ts';
import { isExposed } from '../rebuild/entrances.ts';
import { type Fields, idOf, isPodOf, nameOf, recordsAt } from '../rebuild/objects.ts';
import { findBackend, selectRoutes } from '../rebuild/routes.ts';
import type { Running } from './namespace.ts';

export interface Layout extends Running, Pick<Deployment, 'workloads'> {
  runtime: KubernetesNamespace;
  routes: readonly Fields[];
}

export interface WantedSite {
  site: MeasuredSite;
  /** Users reach it and no other site stands for it, so the baseline must say if it could not be requested. */
  isRequired: boolean;
}

/** One port of a Service, and where it leads. */
interface Backend {
  service: Fields;
  port: Fields;
  workload: string;
  inner_port: number;
}

/** A port that is not HTTP takes a timeout. */
const MAX_UNROUTED = 3;
const PLAIN_PATH = /^\/[\w./~-]{0,40}$/u;

export function findRoute({ runtime, routes }: Layout, url: URL): Fields | undefined {
  const objects = routes.map((content) => ({ id: idOf(content), content }));
  return selectRoutes(runtime.hosts, objects, url)[0]?.content;
}

function listBackends({ services, pods, workloads }: Layout): Backend[] {
  return services.flatMap((service) => {
    const pod = pods.find((one) => selects(service, one)) ?? {};
    const workload = workloads.find(({ name }) => isPodOf(pod, name))?.name;
    const declared = containersOf(pod).flatMap((container) => recordsAt(container, 'ports'));
    return recordsAt(service, 'spec', 'ports').flatMap((port) => {
      const target = port['targetPort'] ?? port['port'];
      const inner_port = Number(declared.find(({ name }) => name === target)?.['containerPort'] ?? target);
      const isUsable = inner_port > 0 && (port['protocol'] ?? 'TCP') === 'TCP';
      return workload !== undefined && isUsable ? { service, port, workload, inner_port } : [];
    });
  });
}

/** @param routed The URL under which users reach it. The pod is asked for that. */
function siteOfPod({ service, port, workload, inner_port }: Backend, routed?: URL): MeasuredSite {
  const hasTls = TLS_PORTS.includes(inner_port) || textAt(port, 'name')?.startsWith('https') === true;
  const url = `${hasTls ? 'https' : 'http'}://${nameOf(service)}:${textAt(port, 'port') ?? ''}${routed?.pathname ?? '/'}`;
  const aliases = routed === undefined ? [] : [routed.hostname];
  const site = unanswered({ url, service: workload, inner_port, is_published: false, aliases });
  return routed?.protocol === 'https:' ? { ...site, is_behind_https: true } : site;
}

/** The top of a shared host name may belong to another namespace, so the shortest own path is requested. */
function listRouted(layout: Layout, backends: readonly Backend[]): { url: URL; backend: Backend }[] {
  const { runtime, routes, services } = layout;
  const paths = JSON.stringify(routes.map(({ spec }) => spec))
    .split(/["`(]/u)
    .filter((text) => PLAIN_PATH.test(text));
  const candidates = [...new Set(['/', ...paths])].toSorted((a, b) => a.length - b.length);
  const backendOf = (url: URL): Backend | undefined => {
    const wanted = findBackend(findRoute(layout, url) ?? {}, url, runtime.namespace, services);
    return backends.find(
      ({ service, port }) =>
        nameOf(service) === wanted?.name && [textAt(port, 'name'), textAt(port, 'port')].includes(wanted.port),
    );
  };
  const named = Map.groupBy(
    runtime.hosts.filter(({ name }) => /^[\w.-]{1,250}$/u.test(name)),
    ({ name }) => name,
  );
  return [...named].flatMap(([name, hosts]) => {
    const scheme = hosts.some(({ has_tls }) => has_tls) ? 'https' : 'http';
    for (const url of candidates.flatMap((path) => URL.parse(`${scheme}://${name}${path}`) ?? [])) {
      const backend = backendOf(url);
      if (backend !== undefined) return { url, backend };
    }
    return [];
  });
}

/** The pages of an ingress controller belong to the systems behind it. */
function listUnrouted({ workloads, runtime }: Layout, backends: readonly Backend[]): WantedSite[] {
  const controllers = runtime.cluster_wide?.controllers ?? [];
  const served = workloads
    .filter(({ name }) => !controllers.includes(name))
    .map((workload) => {
      const own = backends.filter(
        (one) => one.workload === workload.name && !/metrics/u.test(textAt(one.port, 'name') ?? ''),
      );
      const ports = [...new Set(own.map(({ inner_port }) => inner_port))];
      return {
        ...workload,
        ports: ports.map((port) => ({ address: '', port, inner_port: port, protocol: 'tcp' as const })),
      };
    });
  const hasRoutes = runtime.objects.some(({ kind }) => /^Ingress$|Route$|^VirtualService$/u.test(kind));
  return rankWebPorts(served, [])
    .slice(0, MAX_UNROUTED)
    .flatMap(({ service: workload, inner_port }) => {
      const same = backends.filter((one) => one.workload === workload && one.inner_port === inner_port);
      const isRequired = hasRoutes || same.some(({ service }) => isExposed(service));
      return same.slice(0, 1).map((backend) => ({ site: siteOfPod(backend), isRequired }));
    });
}

/** The pods come first: a login page of the ingress can hide the application, and a sandbox may have no ingress. */
export function listSites(layout: Layout): WantedSite[] {
  const backends = listBackends(layout);
  const routed = listRouted(layout, backends);
  if (routed.length === 0) return listUnrouted(layout, backends);
  const distinct = routed.filter((one) => routed.find(({ backend }) => backend === one.backend) === one);
  return [
    ...distinct.map(({ url, backend }) => ({ site: siteOfPod(backend, url), isRequired: false })),
    ...routed.map(({ url, backend: { workload, inner_port } }) => ({
      site: unanswered({ url: url.href, service: workload, inner_port, is_published: true, aliases: [] }),
      isRequired: true,
    })),
  ];
}
