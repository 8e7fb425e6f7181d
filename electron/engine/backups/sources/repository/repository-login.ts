/** Finds the credentials of a repository's backend. The repository's own password is not among them. */
import { hash } from 'node:crypto';
import type { BackupSource } from '../../../../contract/restore-test.ts';
import {
  parseRepositoryAddress,
  type RepositoryBackend,
  splitRestLogin,
} from '../../../../contract/repository-address.ts';
import { tryReadText } from '../../../base/files/file-access.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { type Keychain, type KeychainResult, partsOfCredential } from '../../../base/secrets/keychain.ts';
import { z } from 'zod';
import type { BackupContext } from '../../core/context.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { parseKeychainEntry } from '../s3/stored-credentials.ts';
import {
  formatLogin,
  GOOGLE_KEY_FILE,
  hasSecret,
  parseLogin,
  pickLogin,
  type RepositoryLogin,
  isTemporaryLogin,
} from './login-text.ts';

type Env = Partial<RepositoryLogin>;
type LoginContext = Pick<BackupContext, 'secrets' | 'keychain' | 'env' | 'credentialsEnv' | 'resolve'>;

/** With these, an rclone configuration would run a program, or use the files or credentials of this laptop. */
const LOCAL_RCLONE_OPTION = /(?:\bssh|_command|_file)["'`\s]*[=:]|env_auth(?!\s*=\s*false)/iu;
/** Google's other types of credentials can name a local file. */
const ServiceAccount = z.object({ type: z.enum(['service_account', 'authorized_user']) });

/** The name in the credential store. The digest keeps a login from being sent to any other address. */
export function entryOfRepository(at: string): string {
  const host = (parseRepositoryAddress(at)?.host ?? '').replace(/[^\w.-]/gu, '').slice(0, 80);
  return `blackstart-repository/${host}-${hash('sha256', at.replace(/\/+$/u, '')).slice(0, 12)}`;
}

/**
 * Holds a login in memory for all later reads of the repository. Saving a system copies it to the credential store.
 * @param variables Any environment. Only what the address's backend reads is kept.
 * @returns The address without its password.
 */
export function supplyLogin({ repositories }: Keychain, address: string, variables: Env = {}): string {
  const { at, variables: inAddress } = splitRestLogin(address);
  const backend = parseRepositoryAddress(at)?.backend;
  const login = backend === undefined ? {} : pickLogin(backend, { ...variables, ...inAddress });
  if (Object.keys(login).length > 0 && isSelfContained(login)) repositories?.supplied.set(entryOfRepository(at), login);
  return at;
}

export function isSelfContained({
  RCLONE_CONFIG_TEXT: config = '',
  GOOGLE_CREDENTIALS_JSON: key,
}: RepositoryLogin): boolean {
  return !LOCAL_RCLONE_OPTION.test(config) && (key === undefined || ServiceAccount.safeParse(parseJson(key)).success);
}

function findSessionLogin(at: string, backend: RepositoryBackend, env: Env, keychain?: Keychain): RepositoryLogin {
  const supplied = keychain?.repositories?.supplied.get(entryOfRepository(at)) ?? {};
  if (hasSecret(supplied)) return supplied;
  const key = backend === 'gs' ? tryReadText(env[GOOGLE_KEY_FILE] ?? '') : null;
  // A CI job often has an unrelated key under this name.
  return pickLogin(backend, { ...env, SSH_PRIVATE_KEY: '', GOOGLE_CREDENTIALS_JSON: key ?? '', ...supplied });
}

/** Returns what was supplied or is in the environment, for the credential store. A token would soon expire. */
export function formatSessionLogin(
  { at, credentials }: BackupSource,
  env: Env,
  keychain: Keychain,
): string | undefined {
  const backend = parseRepositoryAddress(at)?.backend;
  if (backend === undefined) return undefined;
  const login = findSessionLogin(at, backend, env, keychain);
  const isUsed = backend === 'ssh' || (hasSecret(login) && (credentials ?? 'env') === 'env');
  return isUsed && !isTemporaryLogin(login) ? formatLogin(login) || undefined : undefined;
}

/**
 * Reads the field `credentials`, this session, the credential store and the imported kit, until one has a secret.
 * @throws InconclusiveError `credentials-missing` if the credentials are locked, or the named ones do not exist
 */
export async function findLogin(
  { at, credentials = 'env' }: Pick<BackupSource, 'at' | 'credentials'>,
  backend: RepositoryBackend,
  context: LoginContext,
): Promise<RepositoryLogin> {
  if (credentials === 'none') return {};
  const { keychain, env, credentialsEnv = env } = context;
  const isNamed = credentials !== 'env';
  const entry = entryOfRepository(at);
  const parse = (answer?: KeychainResult): RepositoryLogin => parseLogin(backend, textOf(answer));
  const unnamed = [
    async () => findSessionLogin(at, backend, credentialsEnv, keychain),
    // A query can open a dialog, so only a known entry is read.
    async () =>
      keychain?.repositories?.isStored(entry) ? parse(await keychain.read(...partsOfCredential(entry))) : {},
  ];
  let login = isNamed ? parseLogin(backend, await readNamed(credentials, context)) : {};
  // Borg's remote path is not in a named key file.
  for (const read of isNamed && backend !== 'ssh' ? [] : unnamed)
    if (isNamed || !hasSecret(login)) login = { ...(await read()), ...login };
  if (!hasSecret(login)) login = { ...parse(await keychain?.kit?.readStorage(at)), ...login };
  // For S3, the name may also be a profile.
  if (hasSecret(login) || !isNamed || backend === 's3') return login;
  throw new InconclusiveError('credentials-missing', `${credentials} is missing, or has no credentials for ${at}.`);
}

async function readNamed(named: string, context: LoginContext): Promise<string> {
  const entry = parseKeychainEntry(named);
  if (entry !== null) return textOf(await context.keychain?.read(...partsOfCredential(entry)));
  const secret = context.secrets.get(named.replace(/^secret:/u, ''));
  return secret === null ? (tryReadText(context.resolve(named)) ?? '') : new TextDecoder().decode(secret.bytes());
}

function textOf(answer: KeychainResult | undefined): string {
  if (answer?.kind === 'locked')
    throw new InconclusiveError(
      'credentials-missing',
      `The credentials for the repository are not available: ${answer.why ?? 'the keyring is locked'}.`,
    );
  if (answer?.kind !== 'found') return '';
  const text = new TextDecoder().decode(answer.bytes);
  answer.bytes.fill(0);
  return text;
}
