/**
 * Moves staged files into the copy of added runbooks. The journal entry is the commit point, and only names a staging
 * folder once it is fully on disk. After a crash, a recorded staging folder is rolled forward and any other is deleted.
 */
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { namesInFolder } from '../../base/files/file-access.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { addedFolder, folderOf, readAdditions, readRecordedFiles } from './added-state.ts';
import { moveFiles, removeFiles } from '../../base/files/staged-files.ts';

type Source = Pick<JournalReader, 'events' | 'blobs'>;

const STAGING = 'staging';

export function newStagingName(): string {
  return `${STAGING}-${randomBytes(6).toString('hex')}`;
}

/** The caller must hold the data folder lock. */
export function finishCopy(journal: Source, dataDir: string, name: string): void {
  const staging = join(addedFolder(dataDir), name);
  const addition = readAdditions(journal).find((one) => one.staging === name);
  if (addition !== undefined) {
    const files = readRecordedFiles(journal, addition);
    const folder = folderOf(addition, dataDir);
    const former = addition.replaces === null ? [] : readRecordedFiles(journal, { files: addition.replaces });
    const kept = new Set(files.map(({ path }) => path));
    removeFiles(
      former.filter(({ path }) => !kept.has(path)),
      folder,
    );
    moveFiles(staging, files, folder);
  }
  rmSync(staging, { recursive: true, force: true });
}

/** Never throws, because an unfinished copy must not block a recovery. It is retried on the next call. */
export function recoverCopies(journal: Source, dataDir: string): void {
  for (const name of namesInFolder(addedFolder(dataDir)))
    if (name.startsWith(STAGING)) attempt(() => finishCopy(journal, dataDir, name));
}
