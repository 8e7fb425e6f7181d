/** Turns what the reader selected or dropped into something that can be inspected. */
import { inspectFile } from '../inspect-file.ts';
import { inspectPack } from '../inspect-pack.ts';
import type { SourceFile } from '../pack-source.ts';
import type { Inspection } from '../verdict.ts';

export interface SelectedFile {
  path: string;
  file: File;
}

function toSourceFile({ path, file }: SelectedFile): SourceFile {
  return {
    path,
    size: file.size,
    isRegular: true,
    read: async (take) => take(new Uint8Array(await file.arrayBuffer())),
  };
}

export function inspectSelection(files: readonly SelectedFile[]): Promise<Inspection> {
  const [only] = files;
  return files.length === 1 && only !== undefined && !only.path.includes('/')
    ? inspectFile(only.file, only.path)
    : inspectPack({ files: files.map(toSourceFile) });
}

export function listChosen(files: FileList | null): SelectedFile[] {
  return Array.from(files ?? [], (file) => ({ path: file.webkitRelativePath || file.name, file }));
}

const isFolder = (entry: FileSystemEntry): entry is FileSystemDirectoryEntry => entry.isDirectory;
const isFile = (entry: FileSystemEntry): entry is FileSystemFileEntry => entry.isFile;

async function listEntry(entry: FileSystemEntry): Promise<SelectedFile[]> {
  if (isFile(entry))
    return [{ path: entry.fullPath.slice(1), file: await new Promise((done, fail) => entry.file(done, fail)) }];
  if (!isFolder(entry)) return [];
  const reader = entry.createReader();
  const found: SelectedFile[] = [];
  // Each call returns only a part of a large folder.
  for (;;) {
    const entries = await new Promise<FileSystemEntry[]>((done, fail) => reader.readEntries(done, fail));
    if (entries.length === 0) return found;
    for (const one of entries) found.push(...(await listEntry(one)));
  }
}

/**
 * Must be called during the drop event, after which the browser empties the list. Chromium rejects a folder on a
 * `file://` page. Its file system handles would work, but they omit some names, and could so hide an added file.
 */
export async function listDropped({ items, files }: DataTransfer): Promise<SelectedFile[]> {
  const entries = Array.from(items).flatMap((item) => item.webkitGetAsEntry() ?? []);
  return entries.some(isFolder) ? (await Promise.all(entries.map(listEntry))).flat() : listChosen(files);
}
