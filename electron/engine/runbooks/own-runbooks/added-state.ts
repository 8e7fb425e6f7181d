/** Derives the list of added runbooks from the journal. */
import { dirname, join, relative, sep } from 'node:path';
import { z } from 'zod';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';

export const RUNBOOKS_ADDED = 'runbooks.added';
export const RUNBOOKS_REMOVED = 'runbooks.removed';

const Blob = z.object({ sha256: z.string(), size: z.int() });
const AddedEvent = z.object({
  from: z.string(),
  file: z.string().nullable(), // File name, or null for a folder.
  copy: z
    .string()
    .regex(/^[0-9a-f]{12}$/u)
    .nullable(), // Folder in DATA/added, or null for a link.
  by: z.string(),
  files: Blob, // `RecordedFile[]`
  signature: Blob.nullable(), // Signed note.
  supersedes: z.array(z.string()).optional(), // The `from` of earlier additions whose runbooks are all included in this one.
  staging: z.string().optional(), // Folder in DATA/added that holds the files until they are moved into the copy.
});
/** `replaces` is the file list of the previous version of the same copy. */
export type Addition = z.infer<typeof AddedEvent> & { at: string; replaces: z.infer<typeof Blob> | null };

/** `sha256` is null for data files. */
const RecordedFile = z.object({ path: z.string(), size: z.int(), sha256: z.string().nullable() });
export type RecordedFile = z.infer<typeof RecordedFile>;

export function readAdditions(journal: Pick<JournalReader, 'events'>): Addition[] {
  const additions = new Map<string, Addition>();
  for (const { type, data, wall } of journal.events({ types: [RUNBOOKS_ADDED, RUNBOOKS_REMOVED] })) {
    const from = z.string().parse(data['from']);
    if (type === RUNBOOKS_REMOVED) additions.delete(from);
    else {
      const added = AddedEvent.parse(data);
      const former = additions.get(from);
      for (const other of added.supersedes ?? []) additions.delete(other);
      additions.set(from, { ...added, at: wall, replaces: former?.copy === added.copy ? former.files : null });
    }
  }
  return [...additions.values()];
}

export function readRecordedFiles(
  { blobs }: Pick<JournalReader, 'blobs'>,
  { files }: Pick<Addition, 'files'>,
): RecordedFile[] {
  return z.array(RecordedFile).parse(JSON.parse(readBlobText(blobs, files.sha256) ?? '[]'));
}

/**
 * Returns a function that tells when a runbook was first added, or null if it is read from a folder that was never added.
 * Adding it again, for example to sign it, keeps that time.
 */
export function createAddedAtLookup(
  journal: Pick<JournalReader, 'events' | 'blobs'>,
  dataDir: string,
): (path: string) => string | null {
  const firstAdded = new Map<string, string>();
  for (const { data, wall } of journal.events({ types: [RUNBOOKS_ADDED] })) {
    const added = AddedEvent.parse(data);
    const source = folderOf({ ...added, copy: null }, dataDir);
    for (const { path } of readRecordedFiles(journal, added))
      if (!firstAdded.has(join(source, path))) firstAdded.set(join(source, path), wall);
  }
  const additions = readAdditions(journal);
  return (path) => {
    const around = additions.filter((addition) => path.startsWith(folderOf(addition, dataDir) + sep));
    const recorded = around.flatMap((addition) => firstAdded.get(originalPath(addition, path, dataDir)) ?? []);
    // A file that no addition lists has appeared in a linked folder since.
    return recorded[0] ?? around.find(({ file }) => file === null)?.at ?? null;
  };
}

export function addedFolder(dataDir: string): string {
  return join(dataDir, 'added');
}

/** Returns the folder that the runbooks are read from. It is stable across updates, because open runs refer to it. */
export function folderOf({ from, file, copy }: Pick<Addition, 'from' | 'file' | 'copy'>, dataDir: string): string {
  if (copy !== null) return join(addedFolder(dataDir), copy);
  return file === null ? from : dirname(from);
}

/** Returns the source path of an added file. */
export function originalPath(addition: Addition, path: string, dataDir: string): string {
  return join(folderOf({ ...addition, copy: null }, dataDir), relative(folderOf(addition, dataDir), path));
}
