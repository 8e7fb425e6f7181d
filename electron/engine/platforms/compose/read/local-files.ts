/** Presents a copy of a project on this laptop as the files of the host that it is deployed on. */
import { lstatSync, readdirSync, readFileSync, statSync, type Stats } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import { SNAPSHOT_LIMITS } from '../../../../contract/snapshot.ts';
import { errorCode } from '../../../base/platform/attempt.ts';
import {
  type HostEntry,
  type HostFiles,
  isInside,
  type Listing,
  type Unreadable,
} from '../../../snapshots/sources/host-files.ts';

export interface LocalProject {
  /** The project's folder on this laptop, and on the host. */
  here: string;
  there: string;
  /** Paths that are read from the same place on this laptop. */
  include: readonly string[];
}

const OUTSIDE: Unreadable = { fault: 'outside', detail: '' };

/**
 * Other absolute paths mean files of the host, so this laptop's own are never read in their place. Links are replaced
 * by the files that they point to, and this laptop's user ids by root's.
 */
export function localFiles({ here, there, include }: LocalProject): HostFiles {
  const locate = (path: string): string | null => {
    if (isInside(path, there)) return join(here, posix.relative(there, path));
    return include.some((one) => isInside(path, one)) ? resolve(path) : null;
  };
  const list = (path: string, depth: number): Listing => {
    const listing: Listing = { entries: [], isTruncated: false, problem: null };
    const visit = (one: string, local: string, level: number): void => {
      listing.isTruncated ||= listing.entries.length >= SNAPSHOT_LIMITS.files;
      if (listing.isTruncated) return;
      try {
        const state = statSync(local);
        listing.entries.push(entryOf(one, state));
        if (level < depth && state.isDirectory() && (level === 0 || !lstatSync(local).isSymbolicLink()))
          for (const name of readdirSync(local)) visit(`${one}/${name}`, join(local, name), level + 1);
      } catch (thrown) {
        listing.problem = faultOf(thrown);
      }
    };
    const local = locate(path);
    if (local === null) return { ...listing, problem: OUTSIDE };
    visit(path, local, 0);
    return { ...listing, entries: listing.entries.sort((a, b) => compareCodeUnits(a.path, b.path)) };
  };
  return {
    list: async (path, depth) => list(path, depth),
    folders: async (paths) => paths.flatMap((path) => list(path, 0).entries),
    async read(path) {
      const local = locate(path);
      try {
        return local === null ? OUTSIDE : readFileSync(local);
      } catch (thrown) {
        return faultOf(thrown);
      }
    },
    link: async () => OUTSIDE,
    size: async () => null,
    // Data beside a copy of the project is not production's.
    search: async () => [],
  };
}

function entryOf(path: string, state: Stats): HostEntry {
  const kind = state.isDirectory() ? 'folder' : state.isFile() ? 'file' : 'other';
  // Windows reports no execute permission for folders.
  const mode = process.platform === 'win32' ? (kind === 'folder' ? 0o755 : 0o644) : state.mode & 0o777;
  return { path, kind, uid: 0, gid: 0, mode, size: state.size, modifiedMs: state.mtimeMs };
}

function faultOf(thrown: unknown): Unreadable {
  const code = errorCode(thrown);
  return { fault: ['ENOENT', 'ENOTDIR'].includes(code) ? 'missing' : 'failed', detail: code };
}
