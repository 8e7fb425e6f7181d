/** Paths inside a volume or folder, whose top has the empty path. */
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import { ENGINES } from '../../databases/registry.ts';
import { inFolderOf } from '../../backups/names/folders.ts';

export const fileNameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
export const endingOf = (path: string): string => /(?<=[^/])\.[a-z]\w{0,9}$/iu.exec(path)?.[0].toLowerCase() ?? '';
export const below = (folder: string, path: string): string => (folder === '' ? path : `${folder}/${path}`);
export const isWithin = (path: string, folder: string): boolean =>
  folder === '' || (path.startsWith(folder) && (path.length === folder.length || path[folder.length] === '/'));

/** Every volume's folder is named _data, so only the folder above it tells them apart. */
export const ownNameOf = (path: string): string => fileNameOf(path.replace(/\/_data$/u, ''));

/** A name that is not UTF-8 is decoded with losses. It cannot be sent back to the host, and may stand for several files. */
export const isLossy = (path: string): boolean => path.includes('\uFFFD');

/** Returns the path and the folders above it, outermost first, without the top. */
export function lineageOf(path: string): string[] {
  const lineage: string[] = [];
  for (let at = path; at !== ''; at = parentOf(at)) lineage.push(at);
  return lineage.toReversed();
}

const DATABASE_ENDINGS = new Set(ENGINES.flatMap(({ file }) => file?.endings ?? []));
export const isDatabaseFile = (path: string): boolean => DATABASE_ENDINGS.has(endingOf(path));

// These run for every file. A pattern of limited length without the flag u is only tried at the end of the path.
const UNFINISHED = /(?:\.(?:te?mp|part|partial|sw[op])|-(?:wal|shm|journal))$/;
const DELETED_ON_NFS = /(?:^|\/)\.nfs[\da-f]{8,}$/u;
const LOCK = /(?:^|[./_-])(?:lock|lck|pid|sock|socket)$/i;
/** A larger file with such a name has content, as yarn.lock does. */
const LOCK_BYTES = 1024;

/** Whether the file only has a meaning for the process that wrote it. */
export function isRuntimeFile({ path, size }: { path: string; size: number }): boolean {
  if (path.includes('.nfs') && DELETED_ON_NFS.test(path)) return true;
  return UNFINISHED.test(path) || (size <= LOCK_BYTES && LOCK.test(path));
}

const TOOL_CACHE = /(?:^|\/)(?:\.(?:cache|npm|thumbnails|pnpm-store|node-gyp|\w+[_-]cache)|__pycache__|_cacache)\//u;
const WORK_FOLDER = /(?:^|\/)(?:caches?|te?mp)\//u;
const LOG_FOLDER = /(?:^|\/)_?logs?\/$/u;
const LOG_FILE = /[._]log(?:[.-][\d.-]{1,30})?(?:\.(?:gz|xz|zst|old))?$/u;
/** Databases and message brokers call their data a log too, and an audit log is a record. */
const DATA_LOG =
  /(?:^|\/)\d+\.log$|(?<![a-z])(?:audit|wal|redo|bin|commit|raft|journal|transactions?|txn?|db)(?:log)?(?![a-z])/iu;
const DOCUMENT = /\.(?:pdf|docx?|xlsx?|pptx?|od[tsp])$/iu;
const OF_USERS = inFolderOf('users');

/** @param path A file, or a folder with a trailing slash if the names of its files are unknown. */
export function isCacheOrLog(path: string): boolean {
  if (TOOL_CACHE.test(path)) return true;
  // People give their own folders such names too.
  if (OF_USERS.test(path) || DOCUMENT.test(path) || isDatabaseFile(path.replace(/-wal$/u, ''))) return false;
  return WORK_FOLDER.test(path) || ((LOG_FILE.test(path) || LOG_FOLDER.test(path)) && !DATA_LOG.test(path));
}

/** Returns the folders inside an item that are data items of their own, and are measured as such. */
export function nestedItemsOf({ data }: Pick<Deployment, 'data'>, { path: top }: DataItem): string[] {
  if (top === null) return [];
  return data.flatMap(({ path }) => (path?.startsWith(`${top}/`) === true ? path.slice(top.length + 1) : []));
}
