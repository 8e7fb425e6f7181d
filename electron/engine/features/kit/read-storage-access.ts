/** Finds what this laptop uses to reach a backup's store, in the form that a kit carries. */
import { resolve } from 'node:path';
import { toSentence } from '../../../contract/wording.ts';
import { KIT_ENTRY, readFromKit } from '../../backups/core/credential-lookup.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import type { NamedBackup } from '../../detection/recognise/recognise-named.ts';
import { findKnownHost, knownHostName } from '../../backups/sources/remote/known-hosts.ts';
import { findRcloneConfig, formatRemotes, readRemotes } from '../../backups/sources/remote/rclone-config.ts';
import { findSftpKey, ownKnownHosts, readSftpAddress } from '../../backups/sources/remote/remote-address.ts';
import {
  findS3Access,
  formatKitAccess,
  parseKitAccess,
  profileFiles,
} from '../../backups/sources/s3/s3-credentials.ts';
import {
  entryOfBucket,
  parseKeychainEntry,
  withStoredCredentials,
} from '../../backups/sources/s3/stored-credentials.ts';
import { isFile, tryReadText } from '../../base/files/file-access.ts';
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import { readHostKeys } from '../../audit-log/journal/host-keys.ts';
import { storeOf } from '../../runbooks/kit/kit-layout.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { isOverSsh, parseRepositoryAddress, type RepositoryAddress } from '../../../contract/repository-address.ts';
import { entryOfRepository, findLogin } from '../../backups/sources/repository/repository-login.ts';
import {
  formatLogin,
  hasSecret,
  isTemporaryLogin,
  secretsOfLogin,
  userInfoOf,
} from '../../backups/sources/repository/login-text.ts';
import { fileLocationOf } from '../../backups/sources/repository/file-location.ts';
import { isSecretVariable } from '../../../contract/secret-names.ts';

export interface StorageAccess {
  /** The content of the kit's file. Null if there are no credentials that would work on another laptop. */
  text: string | null;
  /** The secrets in `text`. */
  values: string[];
  /** The files and the entries of the credential store that it may come from. */
  files: string[];
  entries: string[];
  /** Lines for `known_hosts`. */
  hostKeys: string[];
  /** What is missing and what follows from that, as sentences. */
  problems: string[];
  /** Unlike a problem, a note does not keep another laptop from reading the backup. */
  notes?: string[];
  /** The credentials could not be read. Personal ones, such as a login, are left out on purpose. */
  isUnreadable?: true;
}

interface Request {
  backup: NamedBackup;
  /** The runbook's secrets. */
  store: SecretStore;
  /** The runbook's folder. */
  base: string;
}

const NOTHING: StorageAccess = { text: null, values: [], files: [], entries: [], hostKeys: [], problems: [] };
const NEEDS_OWN = 'Another laptop needs its own credentials to read this backup.';

const leftOut = (why: string): StorageAccess => ({
  ...NOTHING,
  problems: [`The storage credentials are not in the kit. ${toSentence(why)} ${NEEDS_OWN}`],
});
const NO_KEY_FILE = leftOut(
  'No key file is named, and your personal SSH key may open other hosts. Name a key under credentials.',
);
const missing = (why: string): StorageAccess => ({ ...leftOut(why), isUnreadable: true });

export async function readStorageAccess(folder: DataFolder, request: Request): Promise<StorageAccess> {
  const { backup, store, base } = request;
  const given = {
    secrets: store,
    keychain: folder.credentials,
    redactor: createRedactor([]),
    env: {},
    credentialsEnv: folder.options.env,
    resolve: (path: string) => resolve(base, path),
  };
  const { kind, name = '' } = storeOf(backup.at) ?? {};
  const address = parseRepositoryAddress(backup.at);
  try {
    if (address !== null) return await readRepository(folder, request, address, given);
    return await withStoredCredentials(backup, given, async (context) => {
      if (kind === 's3') return readS3(folder, backup, name, context);
      const carried = readFromKit(context);
      return kind === 'sftp' ? readSftp(folder, request, carried) : readRclone(folder, name, carried);
    });
  } catch (thrown) {
    if (thrown instanceof InconclusiveError) return missing(thrown.message);
    throw thrown;
  }
}

async function readRepository(
  folder: DataFolder,
  request: Request,
  address: RepositoryAddress,
  context: Parameters<typeof findLogin>[2],
): Promise<StorageAccess> {
  const { at, credentials = '' } = request.backup;
  const login = await findLogin(request.backup, address.backend, context);
  if (isTemporaryLogin(login)) return leftOut('They are temporary, because they come from a login.');
  const info = address.backend === 'rest' ? { REST_LOGIN: userInfoOf(address, login) } : {};
  const access = {
    ...NOTHING,
    // The commands in the README read this file even if there is no login.
    text: formatLogin({ ...login, ...info }) || '# No credentials\n',
    values: secretsOfLogin(login),
    files: [context.resolve(credentials)].filter(isFile),
    entries: [parseKeychainEntry(credentials) ?? entryOfRepository(at)],
  };
  if (isOverSsh(address)) {
    const problems = hasSecret(login) ? [] : NO_KEY_FILE.problems;
    return withHostKeys(folder, { ...access, problems }, address);
  }
  if (hasSecret(login) || address.backend === 'rest') return access;
  const files = fileLocationOf(at, address);
  if (files === null) return missing('None are stored on this laptop.');
  return readStorageAccess(folder, { ...request, backup: { ...request.backup, ...files } });
}

function readS3(
  { options }: DataFolder,
  { credentials: named }: NamedBackup,
  bucket: string,
  context: Parameters<typeof findS3Access>[1],
): StorageAccess {
  const own = findS3Access(named, context);
  const text = readFromKit(context);
  const carried = text === null ? null : parseKitAccess(text);
  const isTemporary = own.login !== undefined || own.credentials?.sessionToken !== undefined;
  const access = isTemporary ? carried : own;
  if (access === null) return leftOut(`They are temporary, because they come from a login (${own.source}).`);
  const { credentials: keys, source } = access;
  if (keys === null) return NOTHING;
  const isReplaced = source !== KIT_ENTRY && carried !== null && carried.credentials?.accessKeyId !== keys.accessKeyId;
  const file = context.resolve(named ?? '');
  const entry = parseKeychainEntry(named);
  return {
    ...NOTHING,
    text: formatKitAccess(keys, access),
    values: [keys.secretAccessKey],
    files: isFile(file) ? [file] : profileFiles(options.env).filter(isFile),
    entries: entry === null ? [bucket, 'default'].map(entryOfBucket) : [entry],
    notes: isReplaced ? [`The access keys on this laptop (${source}) replace those of the imported kit.`] : [],
  };
}

function readSftp(folder: DataFolder, { backup, base }: Request, carried: string | null): StorageAccess {
  const { env } = folder.options;
  const file = findSftpKey(backup.credentials, env, (path) => resolve(base, path));
  const access = backup.credentials === undefined || file === undefined ? NO_KEY_FILE : readKeyFile(file, carried);
  return withHostKeys(folder, { ...access, files: file === undefined ? [] : [file] }, readSftpAddress(backup.at));
}

type SshServer = Pick<RepositoryAddress, 'host' | 'port'>;

/** Returns lines for `known_hosts`. */
export function listHostKeys(folder: DataFolder, { host, port = '22' }: SshServer): string[] {
  const name = knownHostName(host.replace(/[[\]]/gu, ''), port);
  const accepted = readHostKeys(folder.journal).map((key) => `${key.host} ${key.type} ${key.key}`);
  const [own = [], carried = [], latest = []] = [
    tryReadText(ownKnownHosts(folder.options.env)),
    tryReadText(folder.credentials.kit?.knownHosts ?? ''),
    accepted.join('\n'),
  ].map((text) => findKnownHost(text ?? '', name));
  return [...new Set([...(own.length > 0 ? own : carried), ...latest])];
}

function withHostKeys(folder: DataFolder, access: StorageAccess, server: SshServer): StorageAccess {
  const hostKeys = listHostKeys(folder, server);
  const name = knownHostName(server.host.replace(/[[\]]/gu, ''), server.port ?? '22');
  const unknown = `The host key is not in the kit, because ${name} is not in ~/.ssh/known_hosts.`;
  return { ...access, hostKeys, problems: [...access.problems, ...(hostKeys.length === 0 ? [unknown] : [])] };
}

function readKeyFile(file: string, carried: string | null): StorageAccess {
  const text = tryReadText(file) ?? carried;
  return text === null ? missing(`The key file ${file} cannot be read.`) : { ...NOTHING, text, values: [text] };
}

function readRclone({ options: { env } }: DataFolder, name: string, carried: string | null): StorageAccess {
  const remotes = readRemotes(name, env);
  const file = findRcloneConfig(env);
  if (remotes.size === 0 && carried !== null) return { ...NOTHING, text: carried };
  if (remotes.size === 0) return missing(`The remote ${name} is not defined in ${file}, or that file is encrypted.`);
  const options = [...remotes.values()].flatMap((remote) => [...remote]);
  return {
    ...NOTHING,
    text: formatRemotes(remotes),
    values: options.flatMap(([key, value]) => (isSecretVariable(key) ? value : [])),
    files: [file],
    problems: options.flatMap(([key, value]) =>
      key.endsWith('_file')
        ? `The remote uses the file ${value}, which is not in the kit. Another laptop needs it at the same path.`
        : [],
    ),
  };
}
