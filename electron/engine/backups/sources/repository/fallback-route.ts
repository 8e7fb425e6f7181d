/** Leads restic and Borg to a repository whose name no longer resolves. The host key or the certificate is still verified. */
import { isOverSsh, type RepositoryAddress } from '../../../../contract/repository-address.ts';
import { proxyAddresses } from '../../../base/platform/network-environment.ts';
import { findSshRoute } from '../../../base/tool/ssh/ssh-route.ts';
import type { BackupContext } from '../../core/context.ts';
import { knownHostName } from '../remote/known-hosts.ts';
import { findFallbackAddress, hasFallbackAddress } from '../store-addresses.ts';
import { withTunnel } from '../with-tunnel.ts';

const HTTPS_PORT = 443;

/** Returns options for `ssh`. The user's configuration may give the host another name, or a jump host that resolves it. */
export async function listSshFallback(
  { host, port }: RepositoryAddress,
  { dataDir, env }: BackupContext,
): Promise<string[]> {
  if (host.startsWith('[') || /^[\d.]+$/u.test(host)) return [];
  const route = await findSshRoute({ destination: host, options: port === undefined ? [] : ['-p', port] }, env);
  const address = 'obstacle' in route ? undefined : await findFallbackAddress(dataDir, route.host);
  if ('obstacle' in route || address === undefined) return [];
  return ['-o', `HostName=${address}`, '-o', `HostKeyAlias=${knownHostName(route.host, String(route.port))}`];
}

/** @param work Receives the variables that lead a program to the remembered address, if that is needed. */
export async function withHttpsFallback<Result>(
  at: string,
  repository: RepositoryAddress,
  context: BackupContext,
  work: (variables: Record<string, string>) => Promise<Result>,
): Promise<Result> {
  const { host, port } = repository;
  const isOverHttps = hasFallbackAddress(at) && !isOverSsh(repository);
  const address = isOverHttps ? await findFallbackAddress(context.dataDir, host) : undefined;
  if (address === undefined || usesProxy(host, context.env)) return work({});
  return withTunnel({ host, port: Number(port ?? HTTPS_PORT), address }, (proxy) =>
    work({ HTTPS_PROXY: proxy, https_proxy: proxy, NO_PROXY: '', no_proxy: '' }),
  );
}

/** A proxy resolves the name itself. */
function usesProxy(host: string, env: BackupContext['env']): boolean {
  const exceptions = (env['NO_PROXY'] ?? env['no_proxy'] ?? '')
    .split(',')
    .map((name) => name.trim().replace(/^\*?\./u, ''));
  return proxyAddresses(env).length > 0 && !exceptions.some((name) => `.${host}`.endsWith(`.${name}`) || name === '*');
}
