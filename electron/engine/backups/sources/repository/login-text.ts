/** The credentials of a repository's backend, and their form in a file, the credential store and a kit. */
import { quoteValue, shellText } from '../../../../contract/quoting.ts';
import type { RepositoryAddress, RepositoryBackend } from '../../../../contract/repository-address.ts';
import { parseSettings } from '../../../base/files/read-settings.ts';

/**
 * The variables that restic or Borg reads. Three more hold the content of a file: SSH_PRIVATE_KEY, RCLONE_CONFIG_TEXT and
 * GOOGLE_CREDENTIALS_JSON.
 */
export type RepositoryLogin = Readonly<Record<string, string>>;

/** A login may come from a production server, so no variable may name a program or a file on this laptop. */
const VARIABLES: Record<RepositoryBackend, RegExp> = {
  ssh: /^(?:SSH_PRIVATE_KEY|BORG_REMOTE_PATH)$/u,
  sftp: /^SSH_PRIVATE_KEY$/u,
  s3: /^AWS_(?:ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN|DEFAULT_REGION|REGION)$/u,
  rest: /^RESTIC_REST_(?:USERNAME|PASSWORD)$/u,
  rclone: /^RCLONE_CONFIG_TEXT$/u,
  b2: /^B2_ACCOUNT_(?:ID|KEY)$/u,
  azure: /^AZURE_(?:ACCOUNT_(?:NAME|KEY|SAS)|ENDPOINT_SUFFIX|TENANT_ID|CLIENT_(?:ID|SECRET))$/u,
  gs: /^GOOGLE_(?:PROJECT_ID|ACCESS_TOKEN|CREDENTIALS_JSON)$/u,
  swift: /^(?:OS_(?:AUTH|REGION|USER|PASSWORD|TENANT|PROJECT|TRUST|APPLICATION|STORAGE)\w*|ST_(?:AUTH|USER|KEY))$/u,
};
const SECRET = /_(?:KEY|PASSWORD|TOKEN|SECRET|SAS|TEXT|JSON)$/u;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----[^]*?-----END [A-Z ]*PRIVATE KEY-----/u;

export const GOOGLE_KEY_FILE = 'GOOGLE_APPLICATION_CREDENTIALS';

export const isBackendVariable = (name: string): boolean =>
  name === GOOGLE_KEY_FILE || Object.values(VARIABLES).some((names) => names.test(name));

export const secretsOfLogin = (login: RepositoryLogin): string[] =>
  Object.entries(login).flatMap(([name, value]) => (SECRET.test(name) ? value : []));

export const hasSecret = (login: RepositoryLogin): boolean => secretsOfLogin(login).length > 0;

export const isTemporaryLogin = (login: RepositoryLogin): boolean =>
  Object.keys(login).some((name) => name.endsWith('_TOKEN'));

export function pickLogin(backend: RepositoryBackend, env: Partial<RepositoryLogin>): RepositoryLogin {
  const own = Object.entries(env).filter(([name]) => VARIABLES[backend].test(name));
  return Object.fromEntries(own.flatMap(([name, value]) => (value ? [[name, value]] : [])));
}

/** Returns an rclone configuration, or shell assignments after the SSH key, if there is one. */
export function formatLogin({ SSH_PRIVATE_KEY: key, RCLONE_CONFIG_TEXT: config, ...rest }: RepositoryLogin): string {
  const lines = Object.entries(rest).map(([name, value]) => `${name}=${shellText(value.replace(/[\r\n]/gu, ''))}`);
  return [(key ?? config)?.trim() ?? [], lines.toSorted(), ''].flat().join('\n');
}

/** Returns USER:PASSWORD@ for a `rest:` address. Before 0.16.1, restic only takes the login from there. */
export function userInfoOf(address: RepositoryAddress, login: RepositoryLogin): string {
  const { RESTIC_REST_USERNAME: user = address.user ?? '', RESTIC_REST_PASSWORD: password = '' } = login;
  return `${user}${password}` === '' ? '' : `${encodeURIComponent(user)}:${encodeURIComponent(password)}@`;
}

export const withUserInfo = (at: string, info: string): string => at.replace(/\/\/(?:[^/]*@)?/u, `//${info}`);

/** Also reads an environment file, and the key file of a Google service account. */
export function parseLogin(backend: RepositoryBackend, text: string): RepositoryLogin {
  const settings = Object.fromEntries(parseSettings(text));
  for (const [, name = '', value = ''] of text.matchAll(/^(\w+)='(.*)'$/gmu))
    settings[name] = value.replaceAll(quoteValue("'", 'sh'), "'");
  return pickLogin(backend, {
    GOOGLE_CREDENTIALS_JSON: /^\s*\{/u.test(text) ? text : undefined,
    ...settings,
    SSH_PRIVATE_KEY: PRIVATE_KEY.exec(text)?.[0].replaceAll('\r', ''),
    RCLONE_CONFIG_TEXT: /^\[/mu.test(text) ? text : undefined,
  });
}
