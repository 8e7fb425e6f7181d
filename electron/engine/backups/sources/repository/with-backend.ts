/** Prepares the environment in which restic or Borg reaches a remote repository. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BackupSource } from '../../../../contract/restore-test.ts';
import { isOverSsh, type RepositoryAddress } from '../../../../contract/repository-address.ts';
import { createRedactor } from '../../../base/secrets/create-redactor.ts';
import { secretsToMask } from '../../../base/secrets/mask-forms.ts';
import { createPrivateTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../core/context.ts';
import { GOOGLE_KEY_FILE, type RepositoryLogin, secretsOfLogin } from './login-text.ts';
import { findLogin } from './repository-login.ts';
import { SshCommand } from './ssh-command.ts';
import { proxyAddresses } from '../../../base/platform/network-environment.ts';
import { listJumpHosts, readSshSettings } from '../../../base/tool/ssh/ssh-route.ts';
import { knownHostName } from '../remote/known-hosts.ts';
import { findFallbackAddress, hasFallbackAddress } from '../store-addresses.ts';
import { rememberJumpHosts } from '../store-jump-hosts.ts';
import { withTunnel } from '../with-tunnel.ts';

export interface Backend {
  address: RepositoryAddress;
  /** It masks the login. */
  context: BackupContext;
  login: RepositoryLogin;
  /** The login, with files in place of their content. */
  env: Record<string, string>;
  /** The variables that lead to the repository if its name no longer resolves. */
  route: Record<string, string>;
  keyFile: string | undefined;
  ssh: SshCommand | null;
  /** Writes a private file, and returns its path. */
  write(name: string, text: string): string;
}

export async function withBackend<T>(
  source: Pick<BackupSource, 'at' | 'credentials'>,
  address: RepositoryAddress,
  context: BackupContext,
  work: (backend: Backend) => Promise<T>,
): Promise<T> {
  const login = await findLogin(source, address.backend, context);
  const { SSH_PRIVATE_KEY: key, RCLONE_CONFIG_TEXT: config, GOOGLE_CREDENTIALS_JSON: account, ...variables } = login;
  return removeAfter(createPrivateTemporaryFolder(context.scratchDir, 65_536), async (hidden) => {
    const write = (name: string, text: string): string => {
      writeFileSync(join(hidden, name), `${text.trim()}\n`, { mode: 0o600 });
      return join(hidden, name);
    };
    const keyFile = key && write('identity', key);
    const ssh = isOverSsh(address) ? new SshCommand(keyFile, await listSshFallback(address, context), context) : null;
    const env = { ...variables, ...ssh?.env };
    if (config !== undefined) env['RCLONE_CONFIG'] = write('rclone.conf', config);
    if (account !== undefined) env[GOOGLE_KEY_FILE] = write('google.json', account);
    const masked = secretsToMask('backend', secretsOfLogin(variables));
    const redactor = createRedactor([...context.secrets.all(), ...masked], context.env);
    try {
      return await withHttpsFallback(source.at, address, context, (route) =>
        work({ address, context: { ...context, redactor }, login, env, route, keyFile, ssh, write }),
      );
    } finally {
      ssh?.remove();
      redactor.forget();
    }
  });
}

// Leads restic and Borg to a repository whose name no longer resolves. The host key or the certificate is still
// verified.

const HTTPS_PORT = 443;

/** Returns options for `ssh`. The user's configuration may give the host another name, or a jump host that resolves it. */
async function listSshFallback({ host, port }: RepositoryAddress, { dataDir, env }: BackupContext): Promise<string[]> {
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
async function withHttpsFallback<Result>(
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
