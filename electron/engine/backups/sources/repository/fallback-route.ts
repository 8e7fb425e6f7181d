/** Leads restic and Borg to a repository whose name no longer resolves. The host key or the certificate is still verified. */
import { isOverSsh, type RepositoryAddress } from '../../../../contract/repository-address.ts';
import { proxyAddresses } from '../../../base/platform/network-environment.ts';
import { listJumpHosts, readSshSettings } from '../../../base/tool/ssh/ssh-route.ts';
import type { BackupContext } from '../../core/context.ts';
import { knownHostName } from '../remote/known-hosts.ts';
import { findFallbackAddress, hasFallbackAddress } from '../store-addresses.ts';
import { rememberJumpHosts } from '../store-jump-hosts.ts';
import { withTunnel } from '../with-tunnel.ts';

const HTTPS_PORT = 443;

/** Returns options for `ssh`. The user's configuration may give the host another name, or a jump host that resolves it. */
export async function listSshFallback(
  { host, port }: RepositoryAddress,
  { dataDir, env }: BackupContext,
): Promise<string[]> {
  const login = { destination: host.replace(/^\[|\]$/gu, ''), options: port === undefined ? [] : ['-p', port] };
  const settings = await readSshSettings(login, env);
  if (settings === null) return [];
  const jumpHosts = await listJumpHosts(settings, env);
  rememberJumpHosts(dataDir, host, jumpHosts);
  // Behind a jump host, the addresses are only remembered: for the map, and for a laptop that must do without it.
  const [address] = await Promise.all([settings.host, ...jumpHosts].map((name) => findFallbackAddress(dataDir, name)));
  if (settings.hasProxy || address === undefined) return [];
  return ['-o', `HostName=${address}`, '-o', `HostKeyAlias=${knownHostName(settings.host, String(settings.port))}`];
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
