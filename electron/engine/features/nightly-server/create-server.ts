/** On the laptop: creates the kit repository, uploads a first kit, and writes the server's setup file. */
import { randomBytes } from 'node:crypto';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { isCluster } from '../../../contract/cluster-address.ts';
import { isOverSsh, isRemoteLocation, parseRepositoryAddress } from '../../../contract/repository-address.ts';
import { hasSecret, isTemporaryLogin, parseLogin, pickLogin } from '../../backups/sources/repository/login-text.ts';
import { withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { formatSigningKey, generateSeed, parseSigningKey } from '../../base/signed-note/note.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../../data-folder/open/own-system-files.ts';
import { readNightlyServer, SERVER_CREATED, SERVER_REMOVED } from '../../runbooks/kit/nightly-server-events.ts';
import { hostOfSite, LAPTOP_SITE, siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { keyPathOf } from '../../snapshots/sources/host-access.ts';
import { readOnlyLoginOf } from '../../snapshots/sources/source-request.ts';
import { listHostKeys } from '../kit/read-storage-access.ts';
import {
  listRepositoryHostKeys,
  readRepositoryAccess,
  REPOSITORY_CREDENTIAL,
  type RepositoryAccess,
} from '../kit/repository-access.ts';
import { requireSnapshotKey } from '../refresh/snapshot-key.ts';
import { recordKnownFiles } from './known-files.ts';
import { withKitRepository } from './kit-repository.ts';
import { packForRepository } from './pack-for-repository.ts';
import type { SetupFile } from './setup-file.ts';

export interface CreateRequest {
  /** A restic address without a password, or an absolute path. */
  repository: string;
  /** An SSH key, an rclone configuration or restic's variables. Without it, the environment is read. */
  loginText: string | undefined;
  setupFile: string;
  by: string;
  signal: AbortSignal;
}

/** @throws EngineError `usage` unless the login also works on another machine */
export function findRepositoryLogin(
  { repository, loginText }: Pick<CreateRequest, 'repository' | 'loginText'>,
  env: DataFolder['options']['env'],
): RepositoryAccess['login'] {
  const address = parseRepositoryAddress(repository);
  if (address === null && !isRemoteLocation(repository)) return {};
  if (address?.program !== 'restic')
    throw new EngineError('usage', `${repository} is not the address of a restic repository.`, {
      hint: 'Use the form that restic takes, such as sftp:kit@nas.example.com:/srv/kit.',
    });
  const { backend } = address;
  const login =
    loginText === undefined ? pickLogin(backend, { ...env, SSH_PRIVATE_KEY: '' }) : parseLogin(backend, loginText);
  if ((hasSecret(login) || backend === 'rest') && !isTemporaryLogin(login)) return login;
  throw new EngineError('usage', `The nightly server needs a permanent login for ${repository}.`, {
    hint: `Pass a file with ${isOverSsh(address) ? 'an SSH key that has no passphrase' : 'restic’s variables for this store'} as --credentials.`,
  });
}

function collectProductionAccess(folder: DataFolder): Pick<SetupFile, 'logins' | 'host_keys'> {
  const access: Pick<SetupFile, 'logins' | 'host_keys'> = { logins: {}, host_keys: [] };
  for (const { path, definition, runbooks } of listOwnSystemFiles(folder.library)) {
    const { system, snapshot: settings } = definition;
    const baseDir = dirname(path);
    const named = settings && readOnlyLoginOf(folder, { settings, definition, baseDir });
    const login = named === undefined ? null : tryReadText(keyPathOf({ folder, baseDir }, named));
    if (login !== null) access.logins[system] = login;
    const site = siteOfSystem(runbooks) ?? LAPTOP_SITE;
    if (site !== LAPTOP_SITE && !isCluster(site))
      access.host_keys.push(...listHostKeys(folder, { host: hostOfSite(site), port: /:(\d+)$/u.exec(site)?.[1] }));
  }
  return access;
}

/**
 * The kits of an earlier nightly server no longer count afterwards.
 * @returns What the first kit lacks, as sentences.
 */
export async function createNightlyServer(folder: DataFolder, request: CreateRequest): Promise<string[]> {
  const { journal, credentials, dataDir, options } = folder;
  const { repository, setupFile, by, signal } = request;
  const login = findRepositoryLogin(request, options.env);
  const earlier = readNightlyServer(folder);
  const kept = earlier?.repository === repository ? await readRepositoryAccess(folder, earlier) : null;
  const access = { password: kept?.password ?? randomBytes(32).toString('base64url'), login };
  const publishingKey = formatSigningKey('nightly-server', generateSeed());
  const signer = parseSigningKey(publishingKey);
  const { vkey } = signer;
  const snapshotKey = await requireSnapshotKey(folder, by);
  try {
    return await withKitRepository(folder, { repository, vkey, access, signal, mayBeMissing: true }, async (store) => {
      await store.create();
      await credentials.set(REPOSITORY_CREDENTIAL, Buffer.from(JSON.stringify(access)), `person/${by}`);
      journal.append({ type: SERVER_CREATED, run: null, actor: `person/${by}`, data: { repository, vkey, by } });
      const gaps = await removeAfter(createTemporaryFolder(join(dataDir, 'scratch')), async (to) => {
        const packed = await packForRepository(folder, { to, number: 1, signer, by, results: null, signal });
        recordKnownFiles(folder, to, packed.kit.root, by);
        await store.upload(to, 1);
        return packed.gaps;
      });
      const production = collectProductionAccess(folder);
      const setup: SetupFile = {
        blackstart_nightly_server: 1,
        repository,
        access,
        publishing_key: publishingKey,
        snapshot_key: Buffer.from(snapshotKey).toString(),
        logins: production.logins,
        host_keys: [...new Set([...production.host_keys, ...listRepositoryHostKeys(folder, repository)])],
      };
      withDiskErrors('writing the setup file', () => writeFileDurably(setupFile, JSON.stringify(setup), 0o600));
      return gaps;
    });
  } finally {
    snapshotKey.fill(0);
  }
}

/** The snapshots that were fetched stay, and so does the repository's password. Returns false if there was no server. */
export function removeNightlyServer(folder: DataFolder, by: string): boolean {
  if (readNightlyServer(folder) === null) return false;
  folder.journal.append({ type: SERVER_REMOVED, run: null, actor: `person/${by}`, data: { by } });
  return true;
}
