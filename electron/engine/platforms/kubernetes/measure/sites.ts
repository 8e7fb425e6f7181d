/** Requests the sites of a namespace from this laptop. An address always comes from the measured cluster. */
import { lookup } from 'node:dns/promises';
import { TLS_PORTS } from '../../../../contract/snapshot.ts';
import { startSession } from '../../../base/tool/start-session.ts';
import { findPageFault, showsOtherContent } from '../../../comparison/sites/compare-pages.ts';
import { describeSite } from '../../../comparison/sites/compare.ts';
import {
  isServed,
  type MeasuredSite,
  type MeasuredSites,
  SITE_LIMITS,
  withinSiteLimit,
} from '../../../comparison/sites/measured.ts';
import { portOfUrl } from '../../../snapshots/links/proxy-ports.ts';
import type { MeasureRequest } from '../../../snapshots/sources/measure/request.ts';
import { SERVICE_VERBS } from '../../../snapshots/sources/measure/services/instance.ts';
import { requestPage, unanswered } from '../../../snapshots/sources/measure/sites/request-site.ts';
import { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { SocketAddress } from '../../../base/platform/socket-address.ts';
import { GET_OBJECTS, parseObjects } from '../../../snapshots/store/kubectl.ts';
import { findAnswering, findEntrances, listSurroundings } from '../rebuild/entrances.ts';
import { type Fields, isPodOf, nameOf } from '../rebuild/objects.ts';
import { type Forward, withPortForward } from '../rebuild/port-forward.ts';
import { isRunning } from '../rebuild/wait-for-pods.ts';
import { findRoute, type Layout, listSites } from './list-sites.ts';
import { isForbidden, type MeasuredNamespace, NOT_ENABLED, NOT_GRANTED, type Running } from './namespace.ts';

interface Requester extends MeasuredNamespace {
  laptop: ProductionHost;
  request: MeasureRequest;
  layout: Layout;
  surroundings: readonly Fields[];
}

interface Page {
  site: MeasuredSite;
  /** What the server is asked for. */
  url: URL;
  hasTls: boolean;
}

const unmeasured = (site: MeasuredSite, reason: string): MeasuredSite => ({
  ...unanswered(site),
  unmeasured: reason.slice(0, SITE_LIMITS.text),
});

export async function measureSites(
  target: MeasuredNamespace,
  running: Running,
  request: MeasureRequest,
): Promise<MeasuredSites> {
  const { runtime, workloads } = request.deployment;
  if (runtime.kind !== 'kubernetes') return [];
  const routes = await listRoutes(
    target,
    runtime.hosts.map(({ object }) => object),
  );
  const layout = { ...running, runtime, workloads, routes };
  const known = (request.references[0]?.sites ?? []).map((site) => ({ site, isRequired: true }));
  const isProduction = request.site === 'production';
  const wanted = isProduction ? listSites(layout) : known;
  if (wanted.length === 0) return [];
  if (process.platform === 'win32')
    return wanted.map(({ site }) => unmeasured(site, 'Requesting it needs a POSIX shell. Run Blackstart in WSL.'));
  const surroundings = routes.length === 0 ? [] : await listSurroundings(target.kubectl, routes);
  const shell = { address: 'this laptop', start: () => startSession('/bin/sh', [], target.kubectl.laptop.env) };
  return ProductionHost.use({ shell }, { verbs: SERVICE_VERBS, variables: {} }, request.signal, async (laptop) => {
    const requester = { ...target, laptop, request, layout, surroundings };
    const measuring = wanted.map(async ({ site, isRequired }) => {
      const found = await requestSite(requester, site);
      // Without a route, only an answer shows that a port serves HTTP.
      const isSite = found.page !== null || site.is_published || (isRequired && found.unmeasured !== undefined);
      return isSite || !isProduction ? [found] : [];
    });
    return withinSiteLimit((await Promise.all(measuring)).flat());
  });
}

/** Each kind is listed alone, because a sandbox may lack its CRD. */
async function listRoutes({ kubectl, namespace }: MeasuredNamespace, ids: readonly string[]): Promise<Fields[]> {
  const kinds = [...new Set(ids.map((id) => id.replace(/\/.*/su, '')))];
  const answers = await Promise.all(
    kinds.map((kind) => kubectl.ask([...GET_OBJECTS, `--namespace=${namespace}`, '--', kind])),
  );
  return answers.flatMap(({ stdout }) => parseObjects(stdout) ?? []);
}

async function requestSite(requester: Requester, site: MeasuredSite): Promise<MeasuredSite> {
  const { request, layout } = requester;
  const url = URL.parse(site.url);
  if (url === null) return unanswered(site);
  const hasTls = url.protocol === 'https:';
  if (!site.is_published) {
    const scheme = site.is_behind_https === true ? 'https' : 'http';
    const [routed = url] = site.aliases.flatMap((name) => URL.parse(`${scheme}://${name}${url.pathname}`) ?? []);
    return requestPod(requester, { site, url: routed, hasTls });
  }
  const route = findRoute(layout, url);
  if (route !== undefined) return requestIngress(requester, { site, url, hasTls }, route);
  if (request.site !== 'rehearsal')
    return unmeasured(site, 'Its route was not found in the cluster. Create it, then open the URL.');
  return judgeBypass(site, await requestPod(requester, { site, url, hasTls: TLS_PORTS.includes(site.inner_port) }));
}

/** An ingress can rewrite paths and ask for a login, so another page from the pod itself proves no fault. */
export function judgeBypass(production: MeasuredSite, found: MeasuredSite): MeasuredSite {
  const { page: before } = production;
  const { page: after } = found;
  if (before === null || found.unmeasured !== undefined) return found;
  const isSame = after !== null && (findPageFault(before, after) === null || showsOtherContent(before, after, []));
  const hasFailed = after !== null && !isServed(found) && before.status < 300;
  if (isSame || hasFailed) return { ...found, is_bypassed: true };
  const advice = 'Rehearse it with its ingress controller, or add a health check.';
  return unmeasured(
    found,
    `The sandbox has no ingress, and the pod answers differently. ${advice} Found: ${describeSite(found)}`,
  );
}

async function requestIngress(requester: Requester, page: Page, route: Fields): Promise<MeasuredSite> {
  const { request, layout, surroundings } = requester;
  const stale = request.site === 'production' ? [] : layout.runtime.hosts.flatMap(({ addresses }) => addresses);
  const { addresses, controller } = findEntrances(route, surroundings, portOfUrl(page.url), stale);
  // A sandbox is not published, so any address would be that of another site.
  const answering = request.site === 'rehearsal' ? undefined : await findAnswering(addresses, request.signal);
  if (answering !== undefined) {
    const resolved = await lookup(answering.host, { all: true }).catch(() => []);
    const endpoints = resolved.map(({ address }) => ({ address, port: answering.port }));
    if (endpoints.length > 0) return requestAt(requester, page, endpoints);
  }
  const forwarded =
    controller && (await requestThrough(requester, page, { ...controller, id: `service/${controller.name}` }));
  if (forwarded !== null && forwarded.unmeasured === undefined) return forwarded;
  const [first] = addresses;
  const reason =
    first === undefined
      ? 'No address of its ingress was found. Check that its controller runs, and that the role may list Services.'
      : `This laptop cannot reach its ingress at ${first.host}, port ${first.port}. Connect to its network.`;
  return unmeasured(page.site, reason);
}

async function requestPod(requester: Requester, page: Page): Promise<MeasuredSite> {
  const { namespace, layout } = requester;
  const { site } = page;
  const pod = layout.pods.find((one) => isPodOf(one, site.service) && isRunning(one));
  // The row of the workload says whether that is a fault.
  if (pod === undefined) return unmeasured(site, `No pod of ${site.service} is running.`);
  return requestThrough(requester, page, { namespace, id: `pod/${nameOf(pod)}`, port: String(site.inner_port) });
}

async function requestThrough(requester: Requester, page: Page, forward: Forward): Promise<MeasuredSite> {
  if (!requester.mayExec) return unmeasured(page.site, NOT_ENABLED);
  const forwarded = await withPortForward(requester.kubectl, forward, (port) =>
    requestAt(requester, page, [{ address: '127.0.0.1', port }]),
  );
  if ('result' in forwarded) return forwarded.result;
  return unmeasured(page.site, isForbidden(forwarded.problem) ? NOT_GRANTED : forwarded.problem);
}

function requestAt(
  { laptop, request }: Requester,
  { site, url: stored, hasTls }: Page,
  endpoints: SocketAddress[],
): Promise<MeasuredSite> {
  const url = new URL(stored);
  url.hostname = request.addresses.get(url.hostname) ?? url.hostname;
  const closed = { ...unanswered(site), is_behind_https: site.is_behind_https };
  const path = `:${endpoints[0]?.port ?? 0}${url.pathname}`;
  return requestPage(
    laptop,
    request,
    { closed, url },
    { subject: [path, '0'], endpoints, origins: [url.origin], hasTls },
  );
}
