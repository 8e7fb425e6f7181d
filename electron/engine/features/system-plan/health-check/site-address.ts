/** Works out the URL under which users reach the system. */
import { X509Certificate } from 'node:crypto';
import type { SystemProposal } from '../../../../contract/add-system.ts';
import { type Deployment, type KubernetesNamespace, TLS_PORTS } from '../../../../contract/snapshot.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { Reading } from '../../../snapshots/store/source.ts';

const HOST_NAME = String.raw`[a-z\d][a-z\d-]*(?:\.[a-z\d-]+)*\.[a-z][a-z\d-]+`;
/** Settings such as APP_URL and ROOT_URL, and the server names of nginx, Apache, Traefik and Caddy. */
const NAMED = new RegExp(
  String.raw`(?:(?:(?:APP|ROOT|BASE|SITE|PUBLIC|EXTERNAL)_URL|WP_HOME|VIRTUAL_HOST|\bDOMAIN)\W{1,6}(?:https?://)?|server_?name\s+|Host\(\W|^(?=\S+ \{$))(${HOST_NAME})`,
  'gimu',
);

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

function originsOfRoutes({ hosts }: KubernetesNamespace): string[] {
  const origins = hosts
    .filter(({ name }) => /^[a-z\d][a-z\d.-]*$/iu.test(name))
    .toSorted((a, b) => Number(b.has_tls) - Number(a.has_tls))
    .map(({ name, has_tls }) => `${has_tls ? 'https' : 'http'}://${name}`);
  return [...new Set(origins)];
}

/** Returns origins such as https://shop.example.com, the likeliest first. */
export function proposeOrigins(reading: Reading): string[] {
  const { deployment } = reading;
  if (deployment.runtime.kind === 'kubernetes') return originsOfRoutes(deployment.runtime);
  const certified = describeCertificates(deployment).flatMap(({ names }) => names);
  const configured = [...configText(reading).matchAll(NAMED)].map(([, name = '']) => name.toLowerCase());
  const isCertified = (name: string): boolean =>
    certified.includes(name) || certified.includes(name.replace(/^[^.]+/u, '*'));
  const name =
    configured.find(isCertified) ??
    certified.find((one) => !one.startsWith('*')) ??
    configured[0] ??
    deployment.host?.address.replace(/^.*@/u, '') ??
    'localhost';
  const isTls = ({ port, inner_port: inner }: { port: number; inner_port: number }): boolean =>
    TLS_PORTS.includes(port) || TLS_PORTS.includes(inner);
  const origins = deployment.workloads
    .filter(({ role }) => role === 'proxy' || role === 'application')
    .toSorted((a, b) => Number(b.role === 'proxy') - Number(a.role === 'proxy'))
    .flatMap(({ ports }) => ports.filter(({ protocol, inner_port: inner }) => protocol === 'tcp' && inner !== 22))
    .toSorted((a, b) => Number(isTls(b)) - Number(isTls(a)))
    .flatMap((one) => {
      const host = name.includes(':') ? `[${name}]` : name;
      return URL.parse(`${isTls(one) ? 'https' : 'http'}://${host}:${one.port}`)?.origin ?? [];
    });
  return [...new Set(origins)];
}
