/** Keeps what opened a backup in this session. The nightly run has no terminal and lacks the shell's secrets. */
import { resolve } from 'node:path';
import type { FoundBackup } from '../../../contract/add-system.ts';
import { mainCheckOf } from '../../../contract/health-checks.ts';
import { EngineError } from '../../../contract/errors.ts';
import { type BackupSource, storeSettingsOf } from '../../../contract/restore-test.ts';
import type { SystemFile } from '../../../contract/system.ts';
import { isS3Address, readS3Address } from '../../backups/sources/s3/s3-address.ts';
import { entryOfBucket } from '../../backups/sources/s3/stored-credentials.ts';
import { isEncrypted, type PlannedBackup } from '../system-plan/plan-backup.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { authOf } from '../../runbooks/system-file/health-check-token.ts';
import type { BucketCopy } from '../../../contract/check.ts';
import { isRepositoryAddress } from '../../../contract/repository-address.ts';
import { entryOfRepository, formatSessionLogin } from '../../backups/sources/repository/repository-login.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';

type Env = Readonly<Record<string, string | undefined>>;
type Opened = Pick<PlannedBackup, 'proof' | 'passphrase' | 'ownKey'>;

/**
 * Makes the S3 settings from the shell explicit, so that they are written to the system file. The options apply to
 * all locations, so a local backup drops them.
 */
export function withShellSettings(source: BackupSource, env: Env): BackupSource {
  if (isRepositoryAddress(source.at)) return { ...source, endpoint: undefined };
  if (!`${source.at} ${source.wal ?? ''}`.includes('://')) return { ...source, ...storeSettingsOf({}) };
  if (!isS3Address(source.at)) return source;
  const bundle = env['AWS_CA_BUNDLE'];
  return {
    ...source,
    endpoint: source.endpoint ?? (env['AWS_ENDPOINT_URL_S3'] || env['AWS_ENDPOINT_URL'] || undefined),
    region: source.region ?? (env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || undefined),
    credentials: source.credentials ?? (env['AWS_ACCESS_KEY_ID'] ? undefined : env['AWS_PROFILE'] || undefined),
    ca: source.ca ?? (bundle ? resolve(bundle) : undefined),
  };
}

/** Keys with a session token expire within hours, so they are not worth saving. */
function storeKeysOf(at: string, { credentials = 'env' }: BackupSource, env: Env): string | undefined {
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret, AWS_SESSION_TOKEN: token } = env;
  const isUsed = isS3Address(at) && credentials === 'env';
  return isUsed && id && secret && !token ? `${id}:${secret}` : undefined;
}

function passphraseOf(opened: Opened, env: Env): Uint8Array | string | undefined {
  const { passphrase_file: file, passphrase_env: variable } = opened.proof.backup.source;
  if (!isEncrypted(opened) || file !== undefined || opened.ownKey !== undefined) return undefined;
  return opened.passphrase ?? (variable === undefined ? undefined : env[variable]);
}

export function listSessionCredentials(backup: Opened, env: Env, keychain: Keychain): FoundBackup['credentials'] {
  const { pattern, source } = backup.proof.backup;
  const keys = storeKeysOf(pattern, source, env) ?? formatSessionLogin(source, env, keychain);
  return [
    ...(passphraseOf(backup, env) === undefined ? [] : (['passphrase'] as const)),
    ...(keys === undefined ? [] : (['store-keys'] as const)),
  ];
}

/** Returns what opened the backups, keyed by the entry in which the nightly run looks for it. */
export function findSessionCredentials(
  { secrets = {} }: Pick<SystemFile, 'secrets'>,
  backups: readonly PlannedBackup[],
  env: Env,
) {
  const wanted = new Map<string, Uint8Array | string>();
  for (const backup of backups) {
    const passphrase = passphraseOf(backup, env);
    const keys = storeKeysOf(backup.proof.backup.pattern, backup.proof.backup.source, env);
    const sources = secrets[backup.passphraseFor ?? '']?.sources ?? [];
    const entry = sources.find((source) => typeof source === 'object' && 'keychain' in source)?.keychain;
    if (entry !== undefined && passphrase !== undefined) wanted.set(entry, passphrase);
    if (keys !== undefined) wanted.set(entryOfBucket(readS3Address(backup.proof.backup.pattern).bucket), keys);
  }
  return wanted;
}

/**
 * Other systems and data folders may use an entry that already exists, so it is never replaced.
 * @returns The names of the entries that do not hold what opened the backups.
 */
export async function saveSessionCredentials(
  { credentials, options: { env } }: DataFolder,
  definition: Pick<SystemFile, 'secrets'>,
  backups: readonly PlannedBackup[],
  by: string,
  copies: readonly BucketCopy[] = [],
): Promise<string[]> {
  const wanted = findSessionCredentials(definition, backups, env);
  for (const location of copies.flatMap(({ bucket, copy = bucket }) => [bucket, copy])) {
    const keys = storeKeysOf(location.at, location, env);
    if (keys !== undefined) wanted.set(entryOfBucket(readS3Address(location.at).bucket), keys);
  }
  const sources = backups.map(({ proof }) => proof.backup.source);
  return [...(await saveAbsent(credentials, wanted, by)), ...(await saveLogins(credentials, sources, env, by))];
}

/** Saves the backend credentials of remote repositories, by the same rule. */
export function saveLogins(
  credentials: DataFolder['credentials'],
  sources: readonly BackupSource[],
  env: Env,
  by: string,
): Promise<string[]> {
  const wanted = new Map<string, string>();
  for (const source of sources) {
    const login = formatSessionLogin(source, env, credentials);
    if (login !== undefined) wanted.set(entryOfRepository(source.at), login);
  }
  return saveAbsent(credentials, wanted, by);
}

async function saveAbsent(
  credentials: DataFolder['credentials'],
  wanted: ReadonlyMap<string, Uint8Array | string>,
  by: string,
): Promise<string[]> {
  const unsaved: string[] = [];
  for (const [name, value] of wanted) {
    const [service = '', ...account] = name.split('/');
    const bytes = Buffer.from(value);
    try {
      const stored = await credentials.read(service, account.join('/'));
      if (stored.kind !== 'found') await credentials.set(name, bytes, `person/${by}`);
      else if (!bytes.equals(stored.bytes)) unsaved.push(name);
      if (stored.kind === 'found') stored.bytes.fill(0);
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      unsaved.push(name);
    } finally {
      bytes.fill(0);
    }
  }
  return unsaved;
}

/**
 * The token of a health check belongs to one system, so a new one replaces it.
 * @returns The name of its entry, if it could not be saved.
 */
export async function saveToken(
  { credentials }: DataFolder,
  { works, secrets = {} }: Pick<SystemFile, 'works' | 'secrets'>,
  token: Uint8Array,
  by: string,
): Promise<string[]> {
  const sources = secrets[authOf(mainCheckOf({ works }))?.secret ?? '']?.sources ?? [];
  const entry = sources.find((source) => typeof source === 'object' && 'keychain' in source)?.keychain;
  if (entry === undefined) return [];
  try {
    await credentials.set(entry, token, `person/${by}`);
    return [];
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return [entry];
  }
}
