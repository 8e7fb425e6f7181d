/** Requests pages from the system on its own host or at its Ingress, so that DNS does not matter. */
import { tmpdir } from 'node:os';
import type { Deployment, KubernetesNamespace } from '../../../contract/snapshot.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import { findProxyPort, portOfUrl } from '../links/proxy-ports.ts';
import type { HostAccess } from './host-access.ts';
import { ProductionHost } from './production-host.ts';
import { PAGE_BYTES, PAGE_OPTIONS, PAGE_REQUEST } from './script/page-request.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';

export interface LiveSite {
  /** Null for a local file or a cluster. */
  access: HostAccess | null;
  deployment: Deployment;
  env: Readonly<Record<string, string | undefined>>;
}

export interface LivePage {
  /** The URL after redirects. */
  url: string;
  status: number;
  body: string;
}

/** Resolves to null if production does not answer. */
export type ReadPage = (url: string) => Promise<LivePage | null>;

/** Resolves to the response with its headers. */
type Request = (url: URL) => Promise<string>;

const MAX_REDIRECTS = 3;

/** @param work Receives null if there is no production to read. */
export function withLiveSite<T>(
  { access, deployment, env }: LiveSite,
  signal: AbortSignal,
  work: (readPage: ReadPage | null) => Promise<T>,
): Promise<T> {
  const { routes } = runtimeFacts(deployment);
  const using = (request: Request): Promise<T> => work((url) => readPage(request, new URL(url)));
  if (routes !== undefined) return using((url) => askIngress(routes, url, env, signal));
  if (access === null) return work(null);
  return ProductionHost.use(access, PAGE_REQUEST, signal, (host) =>
    using(async (url) => (await host.ask('page', [url.href, listeningAddress(deployment, url)])).stdout.toString()),
  );
}

/** The read-only role cannot forward a port, so the request comes from this laptop. */
async function askIngress(hosts: KubernetesNamespace['hosts'], url: URL, env: LiveSite['env'], signal: AbortSignal) {
  const [address] = hosts.flatMap(({ name, addresses }) => (name === url.hostname ? addresses : []));
  const target = address?.includes(':') === true ? `[${address}]` : address;
  const route = target === undefined ? [] : ['--noproxy', '*', '--connect-to', `::${target}:`];
  const argv = ['curl', ...PAGE_OPTIONS, '--max-filesize', String(PAGE_BYTES), ...route, '--url', url.href];
  const request = { cwd: tmpdir(), env: toolEnvironment(env, []), signal, marker: 'live-site', timeoutMs: 40_000 };
  // The output is trimmed, which removes the empty line after the headers if there is no body.
  return `${(await runQuietly(argv, request)).stdout.slice(0, PAGE_BYTES)}\r\n\r\n`;
}

async function readPage(request: Request, url: URL, hops = 0): Promise<LivePage | null> {
  const answer = await request(url);
  const [, status, headers = '', body = ''] = /^HTTP\/[\d.]+ (\d{3})(.*?)\r\n\r\n(.*)$/su.exec(answer) ?? [];
  if (status === undefined) return null;
  const location = status.startsWith('3') ? /^location: *(\S+)/imu.exec(headers)?.[1] : undefined;
  const next = location === undefined ? null : URL.parse(location, url.href);
  if (next?.hostname !== url.hostname || next.username !== '' || hops === MAX_REDIRECTS)
    return { url: url.href, status: Number(status), body };
  return readPage(request, next, hops + 1);
}

function listeningAddress(deployment: Deployment, url: URL): string {
  const own = deployment.workloads.flatMap(({ ports }) => ports).find(({ port }) => port === portOfUrl(url));
  const { address = '' } = own ?? findProxyPort(deployment, url) ?? {};
  return /^[1-9]\d*(?:\.\d+){3}$/u.test(address) ? address : '127.0.0.1';
}
