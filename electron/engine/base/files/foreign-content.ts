/**
 * Detects non-text files by their magic bytes, for when the user picks the wrong file or an editor saves in its own
 * format.
 */

export interface ForeignContent {
  /** File type with its article, such as "a PDF". */
  what: string;
  fix: string;
}

const AS_TEXT = 'Save it as plain text (.txt or .md, UTF-8), or copy the text into a new file.';
const UNPACK = 'Extract it and specify the text file that it contains.';

/** A key share or base64 key can start with any letters, so a signature must be more than a few letters. */
const BEGINNINGS: readonly (readonly [begin: string | RegExp, what: string, fix: string])[] = [
  ['PK\u0003\u0004', 'a ZIP archive or an office document (.docx, .odt, .xlsx)', AS_TEXT],
  ['%PDF-', 'a PDF', AS_TEXT],
  ['{\\rtf', 'a rich text document (RTF)', AS_TEXT],
  ['\u00d0\u00cf\u0011\u00e0', 'a legacy office document (.doc, .xls)', AS_TEXT],
  ['bplist00', 'a macOS property list', AS_TEXT],
  [
    'PGDMP\u0001',
    'a PostgreSQL dump',
    'Specify the text file instead. To use a dump, reference it in a check of kind backup.',
  ],
  [
    'SQLite format 3',
    'an SQLite database',
    'Specify the text file instead. To use a database, reference it in a check of kind backup.',
  ],
  ['\u001f\u008b', 'a gzip-compressed file', UNPACK],
  [/^BZh[1-9]1AY&SY/u, 'a bzip2-compressed file', UNPACK],
  ['\u00fd7zXZ', 'an xz-compressed file', UNPACK],
  ['\u0028\u00b5\u002f\u00fd', 'a Zstandard-compressed file', UNPACK],
  ['7z\u00bc\u00af', 'a 7-Zip archive', UNPACK],
  ['\u0089PNG', 'a picture', AS_TEXT],
  ['\u00ff\u00d8\u00ff', 'a picture', AS_TEXT],
  ['\u007fELF', 'a program', 'Specify the text file instead.'],
];

export function detectForeignContent(bytes: Uint8Array): ForeignContent | null {
  const start = Buffer.from(bytes.subarray(0, 16)).toString('latin1');
  const found = BEGINNINGS.find(([begin]) => (typeof begin === 'string' ? start.startsWith(begin) : begin.test(start)));
  return found === undefined ? null : { what: found[1], fix: found[2] };
}
