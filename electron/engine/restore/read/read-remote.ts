/** Reads a backup on an SFTP server, another rclone remote or a recovery kit's drive. */
import { mkdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { isCompanionFile } from '../../base/files/is-companion-file.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { findRestorePoints, type FoundRestorePoint } from '../../detection/restore-points/find-restore-points.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import type { Format } from '../../backups/formats/format.ts';
import { readLatest } from './read-latest.ts';
import { withFreeSpace } from '../../backups/core/with-free-space.ts';
import { joinPieces, type TakenBackup, type TakenFile, type TakenFolder } from './taken-backup.ts';
import { openRemote } from '../../backups/sources/remote/open-remote.ts';
import { isRemoteAddress } from '../../backups/sources/remote/remote-address.ts';
import type { RemoteFiles } from '../../backups/sources/stored-folder.ts';
import { emptyBackupFacts } from '../../backups/core/spec.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';
import type { ReadTask } from '../../backups/core/reading.ts';
import type { StoredFile } from '../../backups/sources/stored-file.ts';
import type { ListedFile } from '../../backups/sources/location.ts';
import { folderOnRemote } from '../../backups/sources/remote/remote-folder.ts';

/** Returns a verdict if there is nothing to read, or null otherwise. */
export async function readRemote(task: ReadTask, format: Format): Promise<CheckVerdict | null> {
  const { spec, context, reading } = task;
  const place = openRemote(spec.at, spec.credentials, context);
  const found = await findRestorePoints(spec.at, place, spec);
  const take = (copy: FoundRestorePoint): TakenBackup =>
    (copy.folder === undefined ? takeFile : takeFolder)(copy, spec.credentials);
  if (!('repository' in format)) return readLatest(task, { place, found, take }, format);
  const repository = found.copies.find(({ folder }) => folder !== undefined);
  if (repository === undefined)
    return backupFailed('missing', `No backup found at ${spec.at}.`, emptyBackupFacts(spec));
  if (format.repository.readsRemotes === true && isRemoteAddress(spec.at)) return format.repository.read(task);
  const taken = takeFolder(repository, spec.credentials);
  return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    const { path, facts } = await taken.fetch(folder, context);
    reading.note({ ...facts, path: repository.at });
    const refusal = await format.repository.read({ ...task, spec: { ...spec, at: path } });
    return refusal && { ...refusal, evidence: { ...refusal.evidence, path: repository.at } };
  });
}

function takeFolder({ at, size }: FoundRestorePoint, credentials: string | undefined): TakenFolder {
  return {
    kind: 'folder',
    facts: { path: at, size },
    open: (context) => folderOnRemote(at, credentials, context),
    async fetch(folder, context) {
      context.progress('fetching the backup');
      const start = context.clock.uptime();
      const path = join(folder, 'fetched', posix.basename(at));
      await withFreeSpace(context, size, (guarded) => openRemote(at, credentials, guarded).copyFolder(at, path));
      return { path, proof: null, facts: { fetch_ms: Math.round(context.clock.uptime() - start) } };
    },
  };
}

function takeFile(copy: FoundRestorePoint, credentials: string | undefined): TakenFile {
  const { at, size, split } = copy;
  return {
    kind: 'file',
    facts: { path: at, size },
    async open(parent, context) {
      const folder = join(parent, 'fetched');
      mkdirSync(folder, { mode: 0o700 });
      const toStored = (file: ListedFile): StoredFile => remoteFile(file, folder, credentials);
      if (split !== undefined) return joinPieces(split, split.pieces.map(toStored), folder);
      await fetchCompanions(at, folder, openRemote(at, credentials, context));
      return toStored(copy);
    },
  };
}

function remoteFile(file: ListedFile, folder: string, credentials: string | undefined): StoredFile {
  const name = posix.basename(file.at);
  let passes = 0;
  return {
    name,
    size: file.size,
    mtimeMs: file.mtimeMs,
    path: join(folder, name),
    isRemote: true,
    read(context) {
      passes += 1;
      return openRemote(file.at, credentials, context).read(file, passes > 1);
    },
  };
}

/** Downloads the file's checksums and journal. */
async function fetchCompanions(at: string, folder: string, place: RemoteFiles): Promise<void> {
  const name = posix.basename(at);
  const belongs = (other: string): boolean =>
    isCompanionFile(other) && (other.startsWith(name.replace(/\.[^.]*$/u, '')) || /SUMS|\.sha\d+/u.test(other));
  const others = (await place.neighbours(at)).map((other) => posix.basename(other));
  const companions = others.filter((other) => other !== name && belongs(other));
  if (companions.length > 0) await place.copyFolder(posix.dirname(at), folder, companions);
}
