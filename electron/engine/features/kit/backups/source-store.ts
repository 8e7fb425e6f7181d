/** Reads the stored bytes of a backup from this laptop, a bucket or a remote, with the secrets of its runbook. */
import { resolve } from 'node:path';
import { storeSettingsOf, type BackupSource } from '../../../../contract/restore-test.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import type { NamedBackup } from '../../../detection/recognise/recognise-named.ts';
import { THIS_LAPTOP } from '../../../detection/restore-points/this-laptop.ts';
import type { BackupLocation, ListedFile } from '../../../backups/sources/location.ts';
import { isReadAsRemote, openRemote } from '../../../backups/sources/remote/open-remote.ts';
import { isS3Address, readS3Address } from '../../../backups/sources/s3/s3-address.ts';
import { placeInStore } from '../../../backups/sources/s3/s3-location.ts';
import { openS3, type S3Store } from '../../../backups/sources/s3/s3-store.ts';
import { headOfListed, storedObject } from '../../../backups/sources/s3/s3-stored-file.ts';
import { withStoredCredentials } from '../../../backups/sources/s3/stored-credentials.ts';
import { localFile } from '../../../backups/sources/stored-file.ts';
import type { FolderTree } from '../../../backups/sources/stored-folder.ts';
import { listTree } from '../../../backups/transfer/pass-over-tree.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { withRunbookSecrets } from '../../../data-folder/open/run-readiness-checks.ts';
import { runbookFolder } from '../../../recovery/run/manager/start.ts';
import { hostsOfSystem } from '../../../snapshots/store/catalog.ts';
import { parseRepositoryAddress } from '../../../../contract/repository-address.ts';
import { fileLocationOf } from '../../../backups/sources/repository/file-location.ts';
import { hasSecret } from '../../../backups/sources/repository/login-text.ts';
import { listTrustedKeys } from '../../../backups/sources/repository/ssh-command.ts';
import { withBackend } from '../../../backups/sources/repository/with-backend.ts';
import { keyOfBackup } from '../../../checks/restore-test/test-context.ts';

export interface SourceStore {
  context: BackupContext;
  place: BackupLocation;
  listTree(at: string): Promise<FolderTree>;
  read(file: ListedFile): AsyncIterable<Buffer>;
}

/** A file that the kit gets. `name` is relative to the folder of the copy. */
export interface SourceFile {
  name: string;
  size: number;
  mtimeMs: number;
  version: string;
  read(store: SourceStore): AsyncIterable<Buffer>;
}

export interface Origin {
  runbook: Runbook;
  source: NamedBackup;
}

/** The links that a backup tool maintains for convenience, and does not need for a restore. */
const ALIAS = /(?:^|\/)latest$|\/pg_data\/pg_tblspc\/\d+$/u;

export function withSourceContext<T>(
  folder: DataFolder,
  { runbook, source }: Origin,
  signal: AbortSignal,
  work: (context: BackupContext) => Promise<T>,
): Promise<T> {
  const hosts = hostsOfSystem(folder.dataDir, runbook.system?.definition);
  return withRunbookSecrets(folder, runbook, (secrets) =>
    folder.proofs.withContext(
      { at: source.at },
      { ...keyOfBackup(runbook, source), secrets, signal, hosts },
      (context) =>
        work({
          ...context,
          hidesData: true,
          resolve: (path) => resolve(runbookFolder(runbook), path),
        }),
    ),
  );
}

export function withSourceStore<T>(
  source: NamedBackup,
  given: BackupContext,
  work: (store: SourceStore) => Promise<T>,
): Promise<T> {
  const address = parseRepositoryAddress(source.at);
  if (address === null) return withFileStore(source, given, work);
  const files = { ...source, ...requireFileLocation(source.at) };
  return withBackend(source, address, given, ({ context, login, env, keyFile, write }) => {
    const trusted = listTrustedKeys(context.keychain).map(({ host, type, key }) => `${host} ${type} ${key}`);
    const knownHosts = write('known_hosts', trusted.join('\n'));
    const credentials = hasSecret(login) ? keyFile : source.credentials;
    return withFileStore(
      { ...files, credentials },
      { ...context, knownHosts, credentialsEnv: { ...context.credentialsEnv, ...env } },
      work,
    );
  });
}

/** A kit has the files of a repository, which restic and Borg do not hand out. */
export function requireFileLocation(at: string): Pick<BackupSource, 'at' | 'endpoint'> {
  const address = parseRepositoryAddress(at);
  const files = address === null ? { at } : fileLocationOf(at, address);
  if (files !== null) return files;
  throw new InconclusiveError(
    'unsupported',
    `The files of ${at} cannot be copied. Add its folder or an rclone: address as the second location.`,
  );
}

function withFileStore<T>(
  source: NamedBackup,
  given: BackupContext,
  work: (store: SourceStore) => Promise<T>,
): Promise<T> {
  return withStoredCredentials(source, given, async (context) => {
    if (isReadAsRemote(source.at)) return work(onRemote(source, context));
    if (!isS3Address(source.at)) return work(onLaptop(context));
    const store = await openS3({ bucket: readS3Address(source.at).bucket, ...storeSettingsOf(source) }, context);
    return work(inBucket(store, context)).finally(() => store.close());
  });
}

function onRemote({ at, credentials }: NamedBackup, context: BackupContext): SourceStore {
  const place = openRemote(at, credentials, context);
  return { context, place, listTree: (top) => place.listTree(top), read: (file) => place.read(file, false) };
}

function onLaptop(context: BackupContext): SourceStore {
  return {
    context,
    place: THIS_LAPTOP,
    async listTree(top) {
      const entries = listTree(top, false).map((entry) => ({ ...entry, at: `${top}/${entry.name}` }));
      const { file: files = [], folder: folders = [], symlink = [] } = Object.groupBy(entries, ({ type }) => type);
      const link = symlink.find(({ name }) => !ALIAS.test(name));
      if (link !== undefined)
        throw new InconclusiveError('unsupported', `${link.at} is a symbolic link, which a kit cannot carry.`);
      return { files, folders };
    },
    read: ({ at }) => localFile(at).read(context),
  };
}

function inBucket(store: S3Store, context: BackupContext): SourceStore {
  const place = placeInStore(store, context);
  return {
    context,
    place,
    async listTree(top) {
      const inside = (await place.list(top)).filter(({ at }) => at.startsWith(`${top}/`));
      return { files: inside.map((file) => ({ ...file, name: file.at.slice(top.length + 1) })), folders: [] };
    },
    async *read({ at, size }) {
      const { key } = readS3Address(at);
      const object = await storedObject(store, await headOfListed(store, { key, size }), key);
      yield* object.read(context);
      const proof = object.proof?.();
      if (proof?.ok === false) throw new InconclusiveError('mismatch', `${at}: ${proof.detail}.`);
    },
  };
}
