/** Prepares the environment in which restic or Borg reaches a remote repository. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BackupSource } from '../../../../contract/restore-test.ts';
import { isOverSsh, type RepositoryAddress } from '../../../../contract/repository-address.ts';
import { createRedactor } from '../../../base/secrets/create-redactor.ts';
import { MIN_SECRET_BYTES } from '../../../base/secrets/mask-forms.ts';
import { proxyPasswordSecrets } from '../../../base/secrets/proxy-secrets.ts';
import { createSecretStore } from '../../../base/secrets/secret-store.ts';
import { createPrivateTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../core/context.ts';
import { GOOGLE_KEY_FILE, type RepositoryLogin, secretsOfLogin } from './login-text.ts';
import { listSshFallback, withHttpsFallback } from './fallback-route.ts';
import { findLogin } from './repository-login.ts';
import { SshCommand } from './ssh-command.ts';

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
    const masked = createSecretStore();
    for (const [index, value] of secretsOfLogin(variables).entries())
      if (value.length >= MIN_SECRET_BYTES) masked.put(`backend_${index}`, Buffer.from(value), 'repository login');
    const redactor = createRedactor([...context.secrets.all(), ...masked.all(), ...proxyPasswordSecrets(context.env)]);
    try {
      return await withHttpsFallback(source.at, address, context, (route) =>
        work({ address, context: { ...context, redactor }, login, env, route, keyFile, ssh, write }),
      );
    } finally {
      ssh?.remove();
      redactor.forget();
      masked.forgetAll();
    }
  });
}
