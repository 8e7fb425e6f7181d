/**
 * Detects non-text files by their magic bytes, for when the user picks the wrong file or an editor saves in its own
 * format.
 */

export interface ForeignContent {
  /** File type with its article, such as "a PDF". */
  what: string;
  fix: string;
}

const AS_TEXT = 'Save it as plain text (.txt or .md, UTF-8), or copy its text into a new file.';
const UNPACK = 'Unpack it and give the text file inside.';

/** A key share or base64 key can start with any letters, so a signature must be more than a few letters. */
const BEGINNINGS: readonly (readonly [begin: string | RegExp, what: string, fix: string])[] = [
  ['PK\u0003\u0004', 'a zip archive or an office document (.docx, .odt, .xlsx)', AS_TEXT],
  ['%PDF-', 'a PDF', AS_TEXT],
  ['{\\rtf', 'a document with formatting (RTF)', AS_TEXT],
  ['\u00d0\u00cf\u0011\u00e0', 'an old office document (.doc, .xls)', AS_TEXT],
  ['bplist00', 'a property list of macOS', AS_TEXT],
  ['PGDMP\u0001', 'a PostgreSQL dump', 'Give the text file; a dump is named by a check of kind backup.'],
  ['SQLite format 3', 'an SQLite database', 'Give the text file; a database is named by a check of kind backup.'],
  ['\u001f\u008b', 'a file compressed by gzip', UNPACK],
  [/^BZh[1-9]1AY&SY/u, 'a file compressed by bzip2', UNPACK],
  ['\u00fd7zXZ', 'a file compressed by xz', UNPACK],
  ['\u0028\u00b5\u002f\u00fd', 'a file compressed by Zstandard', UNPACK],
  ['7z\u00bc\u00af', 'a 7-Zip archive', UNPACK],
  ['\u0089PNG', 'a picture', AS_TEXT],
  ['\u00ff\u00d8\u00ff', 'a picture', AS_TEXT],
  ['\u007fELF', 'a program', 'Give the text file.'],
];

export function detectForeignContent(bytes: Uint8Array): ForeignContent | null {
  const start = Buffer.from(bytes.subarray(0, 16)).toString('latin1');
  const found = BEGINNINGS.find(([begin]) => (typeof begin === 'string' ? start.startsWith(begin) : begin.test(start)));
  return found === undefined ? null : { what: found[1], fix: found[2] };
}
