/** Works out the URL under which users reach the system. */
import { X509Certificate } from 'node:crypto';
import type { SystemProposal } from '../../../../contract/add-system.ts';
import { proxiedUrlsOf } from '../../../../contract/links.ts';
import type { Deployment, KubernetesNamespace } from '../../../../contract/snapshot.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { Reading } from '../../store/source.ts';
import { listHostNames, statedAddresses } from './host-names.ts';
import { isTls, rankWebPorts } from './web-ports.ts';
import { runtimeFacts } from '../../../runbooks/system-file/platforms/models.ts';

export function describeCertificates({ certificates }: Deployment): SystemProposal['certificates'] {
  return certificates.flatMap(({ chain, key_matches }) => {
    const leaf = attempt(() => new X509Certificate(chain));
    if (leaf === null) return [];
    const names = [...(leaf.subjectAltName ?? '').matchAll(/(?:^|, )DNS:([\w.*-]+)/gu)].map(([, name = '']) => name);
    return [{ names, expires_at: leaf.validToDate.toISOString(), key_matches }];
  });
}

/** Returns everything that the system is configured with. A page can show it without any data. */
export function configText({ files, values }: Reading): string {
  const settings = Object.values(values.workloads).flatMap(({ environment }) =>
    Object.entries(environment).map(([name, value]) => `${name}=${value}`),
  );
  return [...settings, ...files.map(({ content }) => Buffer.from(content).toString('utf8'))].join('\n');
}

function originsOfRoutes(hosts: KubernetesNamespace['hosts']): string[] {
  const origins = hosts
    .filter(({ name }) => /^[a-z\d][a-z\d.-]*$/iu.test(name))
    .toSorted((a, b) => Number(b.has_tls) - Number(a.has_tls))
    .map(({ name, has_tls }) => `${has_tls ? 'https' : 'http'}://${name}`);
  return [...new Set(origins)];
}

/** What the configuration says about the addresses that users reach. */
export interface SiteHints {
  /** Host names, the likeliest first. */
  names: string[];
  /** The ports in the settings that hold the site's address. */
  ports: number[];
  /** The names that the settings use with HTTPS on its default port. */
  httpsNames?: string[];
}

export const hostAddressOf = ({ host }: Deployment): string => host?.address.replace(/^.*@/u, '') ?? 'localhost';

export function findSiteHints(reading: Reading, healthUrl = ''): SiteHints {
  const certified = describeCertificates(reading.deployment).flatMap(({ names }) => names);
  const stated = statedAddresses(reading);
  const configured = listHostNames(stated, configText(reading));
  const isCertified = (name: string): boolean =>
    certified.includes(name) || certified.includes(name.replace(/^[^.]+/u, '*'));
  const checked = [URL.parse(healthUrl) ?? []].flat();
  const names = new Set([
    ...checked.map(({ hostname }) => hostname),
    ...proxiedUrlsOf(reading.deployment).map(({ url }) => new URL(url).hostname),
    ...configured.filter(isCertified),
    ...certified.filter((name) => !name.startsWith('*')),
    ...configured,
  ]);
  const [first = hostAddressOf(reading.deployment)] = names;
  const urls = [...checked, ...stated.map(({ url }) => url)];
  const own = urls.filter(({ hostname }) => [first, 'localhost'].includes(hostname));
  const origins = new Set(`${healthUrl}\n${configText(reading)}`.toLowerCase().match(/https:\/\/[\w.:-]+/gu));
  const httpsNames = [...names].filter((name) => origins.has(`https://${name}`));
  return { names: [...names], ports: own.map(({ port }) => Number(port)), httpsNames };
}

/** Returns origins such as https://shop.example.com, the likeliest first. */
export function proposeOrigins(reading: Reading): string[] {
  const { deployment } = reading;
  const { routes } = runtimeFacts(deployment);
  if (routes !== undefined) return originsOfRoutes(routes);
  const { names, ports } = findSiteHints(reading);
  const [name = hostAddressOf(deployment)] = names;
  const host = name.includes(':') ? `[${name}]` : name;
  const origins = rankWebPorts(deployment.workloads, ports).flatMap(
    (port) => URL.parse(`${isTls(port) ? 'https' : 'http'}://${host}:${port.port}`)?.origin ?? [],
  );
  const proxied = proxiedUrlsOf(deployment).map(({ url }) => new URL(url).origin);
  return [...new Set([...proxied, ...origins])];
}
