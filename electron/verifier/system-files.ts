/** Recognises the files that Windows and macOS add to a folder or zip. A name alone would be a place to hide a page. */
import { readSmallFile, type SourceFile } from './pack-source.ts';
import { toLatin1 } from './signed-note.ts';

const KIB = 1024;
const PAGE_OR_ZIP_ENTRY = /<(?:!doctype html|html|body|script)|PK\x03\x04/iu;
const ANY_TAG = /<[a-z][a-z0-9]*(?:[\s/][^>]*)?>/iu;

const SYSTEM_FILES = [
  { name: /^\.DS_Store$/u, start: /^\0\0\0\x01Bud1/u, limit: 1024 * KIB },
  { name: /^Thumbs\.db$/iu, start: /^\xD0\xCF\x11\xE0\xA1\xB1\x1A\xE1/u, limit: 4096 * KIB },
  { name: /^desktop\.ini$/iu, start: /^(?:\xFF\xFE|\xEF\xBB\xBF)?[\s\0]*\[/u, limit: 4 * KIB },
  // An AppleDouble file keeps the extension of the file that it describes, so a browser would open it.
  { name: /^\._/u, start: /^\0\x05\x16\x07\0\x02\0\0/u, limit: 8 * KIB, forbidden: ANY_TAG },
];
/** Limits the work that a zip full of such files can cause. */
export const MAX_SYSTEM_BYTES = 64 * 1024 * KIB;

export async function isSystemFile(file: SourceFile): Promise<boolean> {
  const kind = SYSTEM_FILES.find(({ name }) => name.test(file.path.slice(file.path.lastIndexOf('/') + 1)));
  const bytes = kind === undefined || !file.isRegular ? null : await readSmallFile(file, kind.limit);
  if (kind === undefined || bytes === null) return false;
  const content = toLatin1(bytes);
  return kind.start.test(content) && !PAGE_OR_ZIP_ENTRY.test(content) && kind.forbidden?.test(content) !== true;
}
