/** Computes the stored counts from the restored files. */
import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type RestoredFiles, commonFolder, isAvailable } from '../../backups/core/restored-files.ts';
import { findSettingsFiles } from '../../backups/core/settings-files.ts';
import { seriesPattern } from '../../backups/names/series.ts';
import { isInTransientFolder, isTransientFile } from '../../backups/names/transient-data.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import type { FileCounts, FolderCount } from './counts.ts';
import { ContentTally, measureContent } from './measure-content.ts';

const MAX_FOLDERS = 1000;
const MAX_LEVELS = 4;

/** The files directly in each folder. Null for a folder that is not counted. */
type OwnFolders = Map<string, Omit<FolderCount, 'name'> | null>;

/**
 * @param parts files and folders that are counted separately
 * @param key HMAC key for fingerprints
 */
export async function measureFiles(files: RestoredFiles, parts: readonly string[], key: Buffer): Promise<FileCounts> {
  const common = commonFolder(files.list);
  const isInPart = insideOneOf(parts);
  const settings = findSettingsFiles(files.list).filter(({ name }) => !isInPart(name) && isAvailable(files, name));
  const folder = await files.onDisk(settings.map(({ name }) => name));
  const isOwn = ({ name }: { name: string }): boolean => !isTransientFile(name) && !isInPart(name);
  const folderOf = ({ name }: { name: string }): string => name.slice(common.length, name.lastIndexOf('/') + 1);
  const own: OwnFolders = new Map();
  const tally = new ContentTally();
  for (const file of files.list) {
    if (!isOwn(file)) continue;
    const path = folderOf(file);
    let count = own.get(path);
    if (count === undefined) {
      count = isInTransientFolder(path) ? null : { files: 0, bytes: 0, empty: 0 };
      own.set(path, count);
    }
    if (count === null) continue;
    count.files += 1;
    count.bytes += file.size;
    count.empty += Number(file.size === 0);
    tally.add(file);
  }
  const sample = files.sample().filter((file) => isOwn(file) && !isInTransientFolder(folderOf(file)));
  return {
    common,
    ...countFolders(own, common),
    settings: settings.map(({ name, size }) => ({
      name,
      size,
      fingerprint: createHmac('sha256', key)
        .update(readFileSync(join(folder, name)))
        .digest('hex'),
    })),
    ...(await measureContent(tally, sample)),
  };
}

function insideOneOf(parts: readonly string[]): (name: string) => boolean {
  const names = new Set(parts);
  if (names.size === 0 || names.has('.')) return () => names.size > 0;
  const isInside = (name: string): boolean => name !== '' && (names.has(name) || isInside(parentOf(name)));
  return isInside;
}

/** Folders whose names differ only by date count as one. */
function countFolders(own: OwnFolders, common: string): Pick<FileCounts, 'levels' | 'folders'> {
  const byLevel = Array.from({ length: MAX_LEVELS + 1 }, () => new Map<string, FolderCount>());
  for (const [path, count] of own) {
    if (count === null) continue;
    const { files, bytes, empty } = count;
    const steps = seriesPattern(path).match(/[^/]*\//gu) ?? [];
    for (const [level, folders] of byLevel.slice(0, steps.length + 1).entries()) {
      if (folders.size > MAX_FOLDERS) break;
      const name = `${common}${steps.slice(0, level).join('')}`;
      const sum = folders.get(name) ?? { files: 0, bytes: 0, empty: 0 };
      folders.set(name, { name, files: sum.files + files, bytes: sum.bytes + bytes, empty: sum.empty + empty });
    }
  }
  const tooFull = byLevel.findIndex(({ size }) => size > MAX_FOLDERS);
  const whole = tooFull < 0 ? byLevel : byLevel.slice(0, tooFull);
  return { levels: whole.length - 1, folders: whole.flatMap((folders) => [...folders.values()]) };
}
