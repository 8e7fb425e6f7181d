/**
 * The `folder` format: plain files, as written by rsync or rsnapshot. They are read in place, and a restore copies
 * them.
 */
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { relative } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { countOf, formatBytes } from '../../../contract/wording.ts';
import { type FoundFile, isFolder, listFiles } from '../../base/files/file-access.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import { FILES } from '../contents/content.ts';
import { ownersWithAttributes } from './tar/folder-attributes.ts';
import { copyFiles } from '../contents/copy-files.ts';
import { restoreIntoFolder } from '../contents/restore-into-folder.ts';
import { faultCorrupt } from '../core/fault.ts';
import { type BackupInspection, type FileFormat, notListed } from './format.ts';
import { levelVerified, levelUnverified } from '../core/ladder.ts';
import { copyFolder } from '../commands/stock-command.ts';
import { copyTree } from '../contents/copy-tree.ts';
import { NotStreamable } from '../streamed/entry-tree.ts';
import type { FilePass } from '../core/file-pass.ts';
import { outlineOnDisk } from '../core/restored-files.ts';

const CHUNK_BYTES = 1024 * 1024;
/** Reads are synchronous, so yield to the event loop at this interval to handle signals and timers. */
const PAUSE_EVERY_MS = 50;

export const folder: FileFormat = {
  title: () => 'folder',
  // A folder has no signature. `copies/dated-folders.ts` and `copies/plain-folders.ts` detect it by exclusion.
  marks: {},
  content: FILES,
  stockCommands: ({ input, folder: to }) => [copyFolder(input.file, to)],
  async inspect(path) {
    if (!isFolder(path)) return notListed(faultCorrupt('expected a folder but found a file'));
    return inspectFiles(listFiles(path));
  },
  stream: (path) => Object.assign(passOverFolder(path), { outline: () => outlineOnDisk(path) }),
  async restore(path, context) {
    const restored = await restoreIntoFolder(
      context,
      (target) => (context.keepsFiles === true ? copyTree : copyFiles)(path, target, context.signal),
      () => ownersWithAttributes(path, context),
    );
    // The copy for a restore test has neither links nor empty folders.
    if (restored.files !== undefined) restored.files.outline = () => outlineOnDisk(path);
    return restored;
  },
};

function inspectFiles(files: readonly FoundFile[]): BackupInspection {
  const bytes = files.reduce((sum, { size }) => sum + size, 0);
  return {
    listed: levelVerified('listing', `${countOf(files.length, 'file', 'files')}, ${formatBytes(bytes)}`),
    intact: levelUnverified(
      'the format',
      'plain files have no checksums, so a modified or missing file would not be detected; set `sums`',
    ),
    facts: { files: files.length },
  };
}

/** The first pass caches the file list for all later passes. */
function passOverFolder(top: string): FilePass<BackupInspection> {
  let files: FoundFile[] | null = null;
  return async (visit, { signal, clock, progress }, isRepeated) => {
    files ??= listFiles(top);
    const buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    let pausedAt = clock.uptime();
    for (const [index, { path, size, mtimeMs }] of files.entries()) {
      const sink = visit({
        name: toSlashes(relative(top, path)),
        type: 'file',
        target: '',
        size,
        stored: size,
        mtimeMs,
      });
      if (isRepeated && sink === null) continue;
      const handle = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW);
      try {
        for (let at = 0; at < size;) {
          const read = readSync(handle, buffer, 0, Math.min(CHUNK_BYTES, size - at), at);
          if (read === 0) throw new NotStreamable('A file was truncated while it was being read.');
          sink?.(buffer.subarray(0, read), at);
          at += read;
          if (clock.uptime() - pausedAt < PAUSE_EVERY_MS) continue;
          progress('reading all files', index, files.length, 'items');
          await setImmediate();
          signal.throwIfAborted();
          pausedAt = clock.uptime();
        }
      } finally {
        closeSync(handle);
      }
    }
    return inspectFiles(files);
  };
}
