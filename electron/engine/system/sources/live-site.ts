/** Requests pages from the system on its own host, so that neither DNS nor a firewall matters. */
import type { Deployment } from '../../../contract/snapshot.ts';
import type { HostAccess } from './host-access.ts';
import { ProductionHost } from './production-host.ts';

export interface LivePage {
  /** The URL after redirects. */
  url: string;
  status: number;
  body: string;
}

/** Resolves to null if production does not answer. */
export type ReadPage = (url: string) => Promise<LivePage | null>;

const MOST_REDIRECTS = 3;

/** @param access Null if there is no production to read. `work` then receives null too. */
export function withLiveSite<T>(
  access: HostAccess | null,
  deployment: Deployment,
  signal: AbortSignal,
  work: (readPage: ReadPage | null) => Promise<T>,
): Promise<T> {
  if (access === null) return work(null);
  return ProductionHost.use(access, null, signal, (host) => work((url) => readPage(host, deployment, new URL(url))));
}

async function readPage(host: ProductionHost, deployment: Deployment, url: URL, hops = 0): Promise<LivePage | null> {
  const answer = (await host.ask('page', [url.href, listeningAddress(deployment, url)])).stdout.toString();
  const [, status, headers = '', body = ''] = /^HTTP\/[\d.]+ (\d{3})(.*?)\r\n\r\n(.*)$/su.exec(answer) ?? [];
  if (status === undefined) return null;
  const location = status.startsWith('3') ? /^location: *(\S+)/imu.exec(headers)?.[1] : undefined;
  const next = location === undefined ? null : URL.parse(location, url.href);
  if (next?.hostname !== url.hostname || next.username !== '' || hops === MOST_REDIRECTS)
    return { url: url.href, status: Number(status), body };
  return readPage(host, deployment, next, hops + 1);
}

function listeningAddress({ workloads }: Deployment, url: URL): string {
  const port = Number(url.port || (url.protocol === 'https:' ? 443 : 80));
  const { address = '' } = workloads.flatMap(({ ports }) => ports).find((one) => one.port === port) ?? {};
  return /^[1-9]\d*(?:\.\d+){3}$/u.test(address) ? address : '127.0.0.1';
}
