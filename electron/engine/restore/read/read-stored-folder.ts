/** Reads a folder of plain files from its bucket or remote, without a mirror on this laptop. */
import type { BackupContext } from '../../backups/core/context.ts';
import { FaultError } from '../../backups/core/fault.ts';
import type { EntryVisitor, FilePass, PassedEntry } from '../../backups/core/file-pass.ts';
import { folder as localFormat, inspectFiles } from '../../backups/formats/folder.ts';
import { type BackupInspection, type BackupReader, notListed } from '../../backups/formats/format.ts';
import type { FolderMember, StoredFolder } from '../../backups/sources/stored-folder.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import { RestoreFailed } from '../../backups/core/restored.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import type { FetchedFolder } from './taken-backup.ts';

const BATCH_BYTES = 32 * 1024 * 1024;
const BATCH_FILES = 4096;
const BATCH_GROWTH = 8;
const NO_METADATA = 'This location does not provide owners, modes or symbolic links, so they are not restored.';

function toEntry({ name, size, mtimeMs }: FolderMember, type: PassedEntry['type']): PassedEntry {
  return { name, type, target: '', size, stored: size, mtimeMs };
}

/** @param fetch Only used if the files cannot be streamed, such as for `full_size`. */
export function readerOfStoredFolder(
  { sums }: BackupSpec,
  folder: StoredFolder,
  fetch: (context: BackupContext) => Promise<FetchedFolder>,
): BackupReader {
  if (sums !== undefined)
    throw new InconclusiveError(
      'unsupported',
      'The field sums requires a folder on this laptop. Remove it, or mount the folder.',
    );
  const pass = passOverStoredFolder(folder);
  return {
    inspect: (_, context) => pass(() => null, context, false),
    stream: () => pass,
    async restore(_, context, options) {
      const { path, proof } = await fetch(context);
      if (proof?.ok === false) throw new RestoreFailed(proof.detail, proof.fault);
      return localFormat.restore(path, context, options);
    },
  };
}

function passOverStoredFolder(folder: StoredFolder): FilePass<BackupInspection> {
  const folders = folder.folders.map((one) => toEntry({ ...one, size: 0 }, 'folder'));
  const pass: FilePass<BackupInspection> = async (visit, context, isRepeated) => {
    for (const entry of folders) {
      visit(entry);
      await visit.ready?.();
    }
    try {
      await readFiles(folder, visit, context, isRepeated);
    } catch (thrown) {
      if (isRepeated || !(thrown instanceof FaultError)) throw thrown;
      return notListed({ fault: thrown.fault, detail: thrown.detail });
    }
    const { listed, intact, facts } = inspectFiles(folder.files);
    return { listed, intact: folder.proof?.() ?? intact, facts: { ...facts, note: NO_METADATA } };
  };
  pass.listing = () => [...folders, ...folder.files.map((file) => toEntry(file, 'file'))];
  return pass;
}

async function readFiles(
  folder: StoredFolder,
  visit: EntryVisitor,
  context: BackupContext,
  isRepeated: boolean,
): Promise<void> {
  const { files } = folder;
  const total = files.reduce((sum, { size }) => sum + size, 0);
  let batch = { end: 0, contents: new Map<FolderMember, Buffer>() };
  // A later pass may want only a few files, so its batches grow while it takes every file.
  let batchFiles = isRepeated ? 1 : BATCH_FILES;
  let done = 0;
  for (const [index, file] of files.entries()) {
    const sink = visit(toEntry(file, 'file'));
    await visit.ready?.();
    done += file.size;
    if (isRepeated && sink === null) {
      batchFiles = 1;
      continue;
    }
    if (index >= batch.end && file.size <= BATCH_BYTES) {
      const small = takeBatch(files.slice(index, index + batchFiles));
      batch = { end: index + small.length, contents: await folder.readSmall(small, context) };
      batchFiles = Math.min(batchFiles * BATCH_GROWTH, BATCH_FILES);
    }
    const content = batch.contents.get(file);
    let offset = 0;
    for await (const chunk of content === undefined ? folder.read(file, context) : [content]) {
      if (chunk.length > 0) sink?.(chunk, offset);
      await visit.ready?.();
      offset += chunk.length;
      context.progress('reading the backup', done - file.size + offset, total, 'bytes');
    }
  }
}

function takeBatch(files: readonly FolderMember[]): readonly FolderMember[] {
  let bytes = 0;
  for (const [index, { size }] of files.entries()) {
    bytes += size;
    if (bytes > BATCH_BYTES) return files.slice(0, index);
  }
  return files;
}
