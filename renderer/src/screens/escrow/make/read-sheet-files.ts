/** Reads one sheet from images of its pages or from a text file with its lines. */
import { readChosenShareFile } from '../ceremony/read-file.ts';

export async function readSheetFiles(files: readonly File[]): Promise<Uint8Array<ArrayBuffer>> {
  const pages: Uint8Array<ArrayBuffer>[] = [];
  try {
    for (const file of files) pages.push(await readChosenShareFile(file, 'ssss'));
    return Uint8Array.from(pages.flatMap((page) => [...page, 0x0a]));
  } finally {
    for (const page of pages) page.fill(0);
  }
}
