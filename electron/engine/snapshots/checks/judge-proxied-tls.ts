/** Checks the certificates with which another system's proxy serves a system. */

import { isIP } from 'node:net';
import { proxiedUrlsOf } from '../../../contract/links.ts';
import type { Deployment, Snapshot } from '../../../contract/snapshot.ts';
import { systemName } from '../../../contract/wording.ts';
import { runtimeFacts, modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { failed, notChecked, passed, type Statement } from './statement.ts';
import { isRestored } from '../../runbooks/system-file/rebuild/restored-items.ts';
import { judgeTls, type TlsRequest } from './judge-tls.ts';
import { isIngressController } from '../links/cluster-links.ts';
import { isLoopback } from '../../runbooks/system-file/site-of.ts';
import { locateAuthorities } from './certificate-holders.ts';

const ROUTE_KIND = /Ingress|Route|Gateway|Virtual|Proxy|Mapping/u;

/** Returns why a system without a certificate needs none, or null if that is not known. */
export function whyWithoutTls(deployment: Deployment): string | null {
  const { workloads, links } = deployment;
  if (links?.lacks_tls_route === true) return 'No proxy on the server serves this system over TLS.';
  const { cluster, routes = [], objects = [] } = runtimeFacts(deployment);
  if (cluster !== undefined) {
    if (routes.some((route) => route.has_tls)) return null;
    if (isIngressController(deployment)) return 'The certificates are stored with the systems that it serves.';
    const isServed = routes.length > 0 || objects.some(({ kind }) => ROUTE_KIND.test(kind));
    const isPublished = workloads.some(({ role, ports }) => role !== 'database' && ports.length > 0);
    return isServed || isPublished ? null : 'No Ingress or load balancer serves a website of this system.';
  }
  return proxiedUrlsOf(deployment).length === 0 && hasNoSite(deployment) ? 'This system has no website.' : null;
}

function hasNoSite(deployment: Deployment): boolean {
  const { workloads, links } = deployment;
  const serving = workloads.filter(({ role }) => role !== 'job' && (role !== 'database' || links === undefined));
  if (!modelOf(deployment).isWholeServer) return workloads.length > 0 && serving.length === 0;
  return serving.flatMap(({ ports }) => ports).every(({ address }) => isLoopback(address));
}

export const proxiedTlsNames = (deployment: Deployment): string[] =>
  proxiedUrlsOf(deployment).flatMap(({ url }) => (url.startsWith('https:') ? (URL.parse(url)?.hostname ?? []) : []));

/** Whether the certificates come back is the proxy's own check. */
export async function judgeProxiedTls(
  request: TlsRequest,
  names: readonly string[],
  proxies: readonly Snapshot[],
): Promise<Statement[]> {
  const issuerOf = (name: string): Snapshot | undefined =>
    proxies.find(({ links }) => links?.proxies.some(({ authority }) => authority?.names.includes(name)));
  const issued = names.flatMap((name) => {
    const issuer = issuerOf(name);
    return issuer === undefined ? [] : passed(`${name}: issued by the local CA of ${systemName(issuer.system)}.`);
  });
  const others = names.filter((name) => issuerOf(name) === undefined);
  if (others.length === 0) return issued;
  const ofProxies = proxies.flatMap(({ certificates }) => certificates.map((stored) => ({ ...stored, in_data: null })));
  const snapshot = { ...request.snapshot, certificates: [...request.snapshot.certificates, ...ofProxies] };
  // A route for every name is requested as localhost.
  const wanted = others.filter((name) => name !== 'localhost' && isIP(name) === 0);
  return [...issued, ...(await judgeTls({ ...request, snapshot }, wanted))];
}

/**
 * An Ingress without a Secret gets the default certificate of its controller. Returns null unless that one fits, because
 * the controller may also request certificates itself.
 */
export async function judgeDefaultCertificate(
  request: TlsRequest,
  requested: readonly string[],
  controllers: readonly Snapshot[],
): Promise<Statement[] | null> {
  const { snapshot } = request;
  const { routes = [] } = runtimeFacts(snapshot);
  const names = [...new Set([...requested, ...routes.map(({ name }) => name)])];
  if (snapshot.certificates.length > 0 || controllers.length === 0 || names.length === 0) return null;
  const findings = await judgeProxiedTls(request, names, controllers);
  return findings.every(({ outcome }) => outcome === 'pass' || outcome === 'warn') ? findings : null;
}

/** A proxy issues new certificates after a rebuild. Its clients only trust them if it has kept its root. */
export function judgeAuthorities(snapshot: Snapshot, targets: TlsRequest['targets']): Statement[] {
  return locateAuthorities(snapshot).map(({ workload, inner, path, holder }) => {
    if (snapshot.files.some((file) => file.path === path))
      return passed(`The local CA of ${workload} is in the snapshot.`);
    if (holder === undefined)
      return notChecked(
        'no-proof',
        `The local CA of ${workload} is not in a named volume or a folder. Mount one for ${inner}.`,
      );
    const where = `The local CA of ${workload} is in the ${holder.kind} ${holder.name}`;
    return isRestored(snapshot, targets, holder)
      ? passed(`${where}.`)
      : failed(`${where}, which has no backup. Add a backup for it.`, { uncovered: [holder.id] });
  });
}
