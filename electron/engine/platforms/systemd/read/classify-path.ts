/** Decides how something that a service uses comes back in a rebuild. No side effects. */
import { posix } from 'node:path';
import { STANDARD_FOLDER } from '../../../snapshots/sources/config-files.ts';
import { type HostEntry, isInside } from '../../../snapshots/sources/host-files.ts';
import { CRON_FILE, HOST_FILE, VOLATILE } from './operating-system.ts';
import type { Use } from './references.ts';
import { isGroupFolder } from '../../../snapshots/store/unencrypted-data.ts';

/**
 * A `folder` is created empty, and a `package` is installed by the operator. Programs are stored unencrypted, so what is
 * `doubtful` is data, unless it turns out to be inside a program.
 */
export interface Disposition {
  as: 'config' | 'program' | 'data' | 'doubtful' | 'folder' | 'package';
  path: string;
}

export interface PathUser {
  /** Null if the account is not known. */
  uid: number | null;
  gids: readonly number[];
  /** The real path of the working directory. */
  cwd: string | null;
}

export const LOGS = /^\/var\/(?:log|cache)\/|\/(?:logs?|cache|tmp)$/u;
export const DATABASE_FILE = /\.(?:db|sqlite3?)(?:-wal|-shm|-journal)?$/u;
const LOG_FILE = /\.(?:log|pid|lock)$/u;
const SETTINGS = /^(?:\/usr\/local)?\/etc\//u;
const CODE = /\.(?:[cm]?js|ts|py|rb|php|pl|jar|war|dll|sh)$/u;
const PROJECT_FILE = /\/(?:package\.json|composer\.json|Gemfile|pyproject\.toml|requirements\.txt|go\.mod|mix\.exs)$/u;
const SOFTWARE = /^\/usr\/(?:local\/)?(?:s?bin|lib(?:exec|64)?)\/|\.so(?:\.\d+)*$/u;
const SHARED_BIN =
  /^(?:\/usr(?:\/local)?|\/opt|\/root|\/home\/[^/]+)?(?:\/\.local)?\/(?:s?bin|lib(?:exec|64)?(?:\/\w+-linux-\w+)?)$/u;
const APPLICATION =
  /^\/(?:opt|srv|var\/www|usr(?:\/local)?\/(?:lib(?:exec)?|share)|usr\/local|home\/[^/]+|root)\/[^/]+(?=\/)/u;
/** Other software keeps its own files here too. */
const SHARED =
  /^\/(?:etc\/(?:pki(?:\/tls(?:\/\w+)?)?|letsencrypt|init\.d)|usr\/(?:local\/)?(?:libexec|include|src)|var\/(?:backups|cache|lib\/private|local|mail|spool))$/u;
const LARGEST_CONFIG = 4 * 1024 ** 2;

export const isShared = (folder: string): boolean => STANDARD_FOLDER.test(folder) || SHARED.test(folder);

/** A restore replaces all of a data folder, which must not take the new host's own files or logins with it. */
export const canBeData = (folder: string): boolean =>
  ![STANDARD_FOLDER, VOLATILE, HOST_FILE, CRON_FILE].some((pattern) => pattern.test(folder));

export const isCode = (path: string): boolean => CODE.test(path) || PROJECT_FILE.test(path);

/** Returns the folder that holds the whole application, or the file itself if it stands alone. */
export function applicationOf(file: string, cwd: string | null): string {
  const folder = posix.dirname(file);
  if (SHARED_BIN.test(folder)) return file;
  if (cwd !== null && isInside(file, cwd) && !isShared(cwd)) return cwd;
  const root = APPLICATION.exec(file)?.[0] ?? folder.replace(/\/s?bin$/u, '');
  return isShared(root) ? file : root;
}

/** Root can write anywhere, so for root only the location tells. */
export function isWritable({ path, uid, gid, mode }: HostEntry, user: PathUser): boolean {
  if (user.uid === 0) return !/^\/(?:usr|opt)\//u.test(path);
  return uid === user.uid || (user.gids.includes(gid) && (mode & 0o020) !== 0) || (user.uid === null && uid !== 0);
}

/** Returns null for what belongs to the host, or does not need to come back. */
export function classifyPath(entry: HostEntry, use: Use, isPackaged: boolean, user: PathUser): Disposition | null {
  const { path, kind } = entry;
  if (kind === 'other' || [VOLATILE, HOST_FILE, CRON_FILE].some((pattern) => pattern.test(path))) return null;
  if (kind === 'folder') return isShared(path) ? null : { path, as: classifyFolder(entry, use, isPackaged, user) };
  const folder = posix.dirname(path);
  if (use !== 'config' && (LOG_FILE.test(path) || LOGS.test(folder) || LOGS.test(path)))
    return isShared(folder) ? null : { as: 'folder', path: folder };
  if (SETTINGS.test(path) && !DATABASE_FILE.test(path)) return { as: 'config', path };
  if (isPackaged) return { as: 'package', path };
  if (use === 'written' || use === 'writable' || DATABASE_FILE.test(path)) return { as: 'data', path: folder };
  const isRun = use === 'program' || use === 'library' || (use === 'argument' && CODE.test(path));
  if (isRun) return { as: 'program', path: applicationOf(path, user.cwd) };
  return entry.size <= LARGEST_CONFIG || use === 'config' ? { as: 'config', path } : classifyLargeFile(entry);
}

function classifyLargeFile({ path, mode }: HostEntry): Disposition {
  const folder = posix.dirname(path);
  const isSoftware = CODE.test(path) || SOFTWARE.test(path) || (path.startsWith('/opt/') && (mode & 0o111) !== 0);
  if (isSoftware) return { as: 'program', path };
  return isShared(folder) ? { as: 'config', path } : { as: 'doubtful', path: folder };
}

function classifyFolder(entry: HostEntry, use: Use, isPackaged: boolean, user: PathUser): Disposition['as'] {
  if (use === 'state') return 'data';
  if (use === 'config' || SETTINGS.test(entry.path)) return 'config';
  if (LOGS.test(entry.path)) return 'folder';
  if (isPackaged && /^\/(?:usr|opt)\//u.test(entry.path)) return 'package';
  if (use === 'program') return 'program';
  if (use === 'writable' || isWritable(entry, user) || isGroupFolder(entry)) return 'data';
  return SOFTWARE.test(entry.path) ? 'program' : 'doubtful';
}
