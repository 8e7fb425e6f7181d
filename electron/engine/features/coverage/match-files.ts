/** Finds a file or folder in a backup, by content if it is readable locally and otherwise by full path. */
import { statSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { pluralize } from '../../../contract/wording.ts';
import { listFiles } from '../../base/files/file-access.ts';
import { hashFile } from '../../base/files/hash-file.ts';
import { attempt } from '../../base/platform/attempt.ts';

/** Keyed by path without a leading slash. Only candidate matches have a digest. */
export type Members = ReadonlyMap<string, { size: number; sha256?: string }>;

export interface LocalContent {
  isFolder: boolean;
  /** `tail` is the path relative to the folder, with a leading slash. It is empty for a single file. */
  files: { tail: string; mtimeMs: number }[];
  /** Sample files that identify the folder when the backup stores it under a different path. */
  samples: { tail: string; size: number; sha256: string }[];
}

export interface FileMatch {
  isWhole: boolean;
  /** Completes the sentence "Backup NAME …". */
  words: string;
}

const SAMPLES = 5;

/** Returns null if the path does not exist on this machine or is not readable. */
export async function readLocalContent(path: string): Promise<LocalContent | null> {
  const state = attempt(() => statSync(path));
  if (state === null || path === sep || !(state.isFile() || state.isDirectory())) return null;
  const isFolder = state.isDirectory();
  const found = isFolder ? attempt(() => listFiles(path)) : [{ path, size: state.size, mtimeMs: state.mtimeMs }];
  if (found === null) return null;
  const files = found.map((file) => ({
    ...file,
    tail: isFolder ? `/${relative(path, file.path).split(sep).join('/')}` : '',
  }));
  const samples: LocalContent['samples'] = [];
  // The oldest files are the least likely to have changed since the backup.
  for (const file of files
    .filter(({ size }) => size > 0)
    .sort((a, b) => a.mtimeMs - b.mtimeMs)
    .slice(0, SAMPLES)) {
    const digest = await hashFile(file.path).catch(() => null);
    if (digest !== null) samples.push({ tail: file.tail, ...digest });
  }
  return { isFolder, files, samples };
}

export function matchFiles(
  members: Members,
  madeMs: number,
  serverPath: string,
  local: LocalContent | null,
): FileMatch | null {
  const { isFolder = false, files = [], samples = [] } = local ?? {};
  const places = new Set<string>();
  let below = 0;
  for (const [name, { size, sha256 }] of members) {
    const path = `/${name}`;
    if (serverPath !== '' && size > 0 && `${path}/`.startsWith(`${serverPath}/`)) below += 1;
    for (const sample of samples)
      if (sample.sha256 === sha256 && path.endsWith(sample.tail))
        places.add(path.slice(0, path.length - sample.tail.length));
  }
  if (samples.length === 0)
    return below === 0
      ? null
      : {
          isWhole: true,
          words: `contains ${pluralize(below, 'file', 'files')} at ${serverPath} (content not compared)`,
        };
  if (!isFolder) {
    const [place] = places;
    if (place !== undefined) return { isWhole: true, words: `contains an identical file at ${place.slice(1)}` };
    return below === 0 ? null : { isWhole: false, words: 'contains a different version of this file' };
  }
  const [absent] = (below > 0 ? [serverPath] : [...places])
    .map((place) => files.filter(({ tail }) => !members.has(`${place}${tail}`.slice(1))))
    .sort((a, b) => a.length - b.length);
  if (absent === undefined) return null;
  const older = absent.filter(({ mtimeMs }) => mtimeMs <= madeMs).length;
  const held = `${files.length - absent.length} of ${pluralize(files.length, 'file', 'files')}`;
  // Unrelated folders can share a boilerplate file, so one match is not enough.
  if (older > 0 || absent.length * 2 >= files.length) return { isWhole: false, words: `contains only ${held}` };
  return {
    isWhole: true,
    words: `contains ${held}${absent.length === 0 ? '' : '; the rest are newer than the backup'}`,
  };
}
