/**
 * A temporary server has two folders: one for its data, and one with a short path for its socket (socket paths are
 * limited to 107 bytes).
 */
import { chmodSync, chownSync, linkSync, lstatSync, mkdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { removeTree } from '../../base/files/remove-tree.ts';
import { makeOwnedFolder } from '../../base/tool/owned-folder.ts';
import { removeLeftoverFolders } from '../../base/tool/temporary-folder.ts';
import type { SystemAccount } from './account.ts';

const PREFIX = 'bs-pg';
/** Covers all server types, so that any check can clean up after any crash. */
const PREFIXES = [PREFIX, 'bs-my', 'bs-mo', 'bs-re'] as const;
const SOCKET_BYTES = 103; // The limit is 103 on macOS and 107 on Linux.
/** Longest possible name of a process-owned folder. */
const MAX_NAME_LENGTH = `${PREFIX}-4194304-${'9'.repeat(10)}-XXXXXX`;

export interface TempServerFolder {
  base: string;
  socketDir: string;
  dataDir: string;
  log: string;
  remove(): void;
}

/** @param dataParent parent folder for the data; ignored if the server's account cannot access it */
export function makeTempServerFolder(
  account: SystemAccount | null,
  dataParent?: string,
  prefix: (typeof PREFIXES)[number] = PREFIX,
): TempServerFolder {
  const base = makeOwnedFolder(shortTemp(), prefix);
  const parent =
    dataParent !== undefined && reachable(dataParent, account) ? makeOwnedFolder(dataParent, prefix) : join(base, 'd');
  mkdirSync(parent, { recursive: true });
  const folder = { base, socketDir: join(base, 's'), dataDir: join(parent, 'data'), log: join(base, 'log') };
  for (const path of [folder.socketDir, folder.dataDir]) mkdirSync(path, { mode: 0o700 });
  if (account !== null) {
    for (const path of [base, parent]) chmodSync(path, 0o711);
    for (const path of [folder.socketDir, folder.dataDir]) chownSync(path, account.uid, account.gid);
  }
  return {
    ...folder,
    remove: () => [parent, base].forEach((path) => removeTree(path)),
  };
}

/**
 * Stops servers and removes folders left behind by earlier processes.
 * @param dataParent additional folder to search for their data
 * @returns the number of folders removed
 */
export function removeLeftoverServerFolders(dataParent?: string): number {
  const parents = [shortTemp(), ...(dataParent === undefined ? [] : [dataParent])];
  return parents
    .flatMap((parent) => PREFIXES.map((prefix) => removeLeftoverFolders(parent, prefix)))
    .reduce((sum, count) => sum + count, 0);
}

/**
 * A confined server could replace its socket with a link to a real server, so clients use a hard link that it cannot
 * change.
 * @returns the path of that link, which has the socket's file name
 */
export function pinSocket({ base }: TempServerFolder, socket: string): string {
  const pinned = join(base, 'c', basename(socket));
  mkdirSync(dirname(pinned), { mode: 0o700 });
  // Clients inside a container run as the server's account.
  const { uid, gid } = statSync(dirname(socket));
  chownSync(dirname(pinned), uid, gid);
  linkSync(socket, pinned);
  if (lstatSync(pinned).isSocket()) return pinned;
  throw new EngineError('refused', 'The temporary server replaced its socket with another file.', {
    hint: 'Check the backup and the database image for tampering.',
  });
}

function shortTemp(): string {
  if (process.platform === 'win32') return tmpdir(); // Windows has no /tmp and uses no socket.
  const fits = (folder: string): boolean =>
    Buffer.byteLength(join(folder, MAX_NAME_LENGTH, 's', '.s.PGSQL.5432')) <= SOCKET_BYTES;
  const folder = [tmpdir(), '/tmp'].find(fits);
  if (folder === undefined) {
    throw new EngineError('refused', `The temporary folder path ${tmpdir()} is too long for a server socket.`, {
      hint: 'Set TMPDIR to a short path, such as /tmp.',
    });
  }
  return folder;
}

function reachable(folder: string, account: SystemAccount | null): boolean {
  if (account === null) return true;
  for (let at = folder; ; at = dirname(at)) {
    if ((statSync(at).mode & 0o001) === 0) return false;
    if (at === dirname(at)) return true;
  }
}
