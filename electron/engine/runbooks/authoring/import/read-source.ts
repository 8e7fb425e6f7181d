/** Detects the format of an imported file and parses it. */
import { basename } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { EngineError } from '../../../../contract/errors.ts';
import { COUNT_LIMITS, SIZE_LIMITS } from '../../../../contract/limits.ts';
import { nullIfTooDeep } from '../../../base/files/nesting.ts';
import { decodeTextOrThrow, readBytesWithLimit } from '../../../base/files/read-text-file.ts';
import { isRunbookText } from '../../own-runbooks/needs-import.ts';
import { readPlainText } from './formats/plain-text.ts';
import { lacksLineBreaks, restoreLineBreaks } from './formats/restore-line-breaks.ts';
import { wordToHtml } from './formats/word.ts';
import { readHtml } from './formats/html.ts';
import { readMarkdown } from './formats/markdown.ts';
import { looksLikeCommands } from './formats/recognise-code.ts';
import { isRundeckJob, readRundeck } from './formats/rundeck.ts';
import { isWikiMarkup, readWiki } from './formats/wiki.ts';
import { leavesOf, type Source, tooDeepToImport, withoutLines } from './source.ts';

export type ImportedDocument = { path: string } | { text: string };

export const PASTED = 'pasted text';

const OTHER_FORMATS = [
  {
    mark: '%PDF-',
    what: 'a PDF',
    hint: 'Import the Word file or the page that it was made from. Or copy its text from a PDF viewer, and paste that.',
  },
  { mark: '\u00D0\u00CF\u0011', what: 'an old or encrypted Word file', hint: 'Save it as .docx without a password.' },
  { mark: '{\\rtf', what: 'an RTF file', hint: 'Save it as .docx, or paste its text.' },
];

/** Control characters, invisible characters and bidirectional overrides. */
const HIDDEN = /(?![\n\t])[\p{Cc}\p{Cf}]/gu;

export const tooLargeToImport = (): EngineError =>
  new EngineError('refused', 'This file is too large for one runbook.', {
    hint: 'Split the file and import each part separately.',
  });

function refuseLong(length: number): void {
  if (length > COUNT_LIMITS.importedCharacters) throw tooLargeToImport();
}

/** Without a shebang, the text is a list of commands as they are typed. */
function readScript(text: string, runsIn: 'script' | 'terminal'): Source {
  const title = runsIn === 'script' ? 'Run the script' : undefined;
  const pieces = [{ kind: 'code', text: text.trimEnd(), line: 1, language: 'sh', runsIn, title } as const];
  return { format: 'shell script', title: null, pieces, notes: [] };
}

const MARKDOWN =
  /^ *(?:```|~~~|[-*] `[^`\n]+`)|^#{2,6} \S|\]\([^)\s]+\)|\*\*\S|^(?:\| *:?-+| *:?-{3,}):? *\||^---\n\w+:/mu;

/** The content decides. The name only settles what the content leaves open. */
function readFormat(text: string, name: string): Source {
  const isMarkdown = /\.(?:md|mdx|markdown)$/iu.test(name);
  const isPage = /^\s*(?:<\?xml[^>]*>\s*)?<(?:!doctype html|html)\b/iu.test(text);
  const startsWithTag = /^\s*<(?:meta|body|div|h\d|p|ac:)\b/iu.test(text);
  if (isPage || (!isMarkdown && (startsWithTag || (/\.x?html?$/iu.test(name) && /<\w+[ >]/u.test(text)))))
    return readHtml(text);
  refuseLong(text.length);
  if (lacksLineBreaks(text)) return readWithoutLineBreaks(text);
  const hasFence = /^ *```/mu.test(text);
  if (/^\s*#!/u.test(text) || (/\.(?:ba|z|k)?sh$/iu.test(name) && !hasFence)) return readScript(text, 'script');
  if (isMarkdown && MARKDOWN.test(text)) return readMarkdown(text);
  if (/\.(?:ya?ml|json|xml)$/iu.test(name) || (isRundeckJob(text) && !hasFence)) return readRundeck(text);
  if (isWikiMarkup(text)) return readWiki(text);
  if (looksLikeCommands(text) && !hasFence) return readScript(text, 'terminal');
  return isMarkdown || MARKDOWN.test(text) ? readMarkdown(text) : readPlainText(text);
}

function readWithoutLineBreaks(text: string): Source {
  const page = withoutLines(readMarkdown(restoreLineBreaks(text)));
  const message = 'The text has no line breaks, so they were guessed. Check where each command starts and ends.';
  return { ...page, notes: [{ kind: 'changed', line: null, message }, ...page.notes] };
}

/** @throws EngineError `not-found`, or `refused` if the document cannot be imported. */
export async function readDocument(document: ImportedDocument): Promise<Source & { name: string }> {
  const name = 'path' in document ? basename(document.path) : PASTED;
  const bytes =
    'path' in document
      ? readBytesWithLimit(document.path, { largest: SIZE_LIMITS.document })
      : Buffer.from(document.text);
  const head = bytes.toString('latin1', 0, 8);
  const other = OTHER_FORMATS.find(({ mark }) => head.startsWith(mark));
  if (other !== undefined)
    throw new EngineError('refused', `${name} is ${other.what}, which cannot be imported.`, { hint: other.hint });
  const isWord = head.startsWith('PK\u0003\u0004');
  const text = isWord
    ? `<html><body>${await wordToHtml(bytes, name)}`
    : decodeTextOrThrow(bytes, 'path' in document ? document.path : null);
  if (isRunbookText(text))
    throw new EngineError('refused', `The file ${name} is already a runbook.`, {
      hint: 'Add it with "blackstart runbook add".',
    });
  // Each of the parsers overflows the stack at a different nesting depth.
  const source = nullIfTooDeep(() => readSource(text, name));
  if (source === null) throw tooDeepToImport();
  return isWord ? { ...withoutLines(source), format: 'Word file', name } : { ...source, name };
}

function readSource(text: string, name: string): Source {
  // Terminals add colour codes, and editors no-break spaces. Neither is meant, and both break a command.
  const plain = stripVTControlCharacters(text)
    .replace(HIDDEN, '')
    .replace(/\p{Zs}/gu, ' ');
  const source = readFormat(plain.replace(/(data:image\/[\w+]+;base64,)[\w+/=]+/gu, '$1'), name);
  const leaves = leavesOf(source.pieces);
  refuseLong(leaves.reduce((sum, piece) => sum + piece.text.length, 0));
  // In HTML, these characters can also be encoded as entities.
  if ([text, ...leaves.map((piece) => piece.text)].some((one) => one.search(HIDDEN) >= 0))
    source.notes.push({ kind: 'left-out', line: null, message: 'Invisible characters were removed.' });
  for (const piece of leaves) piece.text = piece.text.replace(HIDDEN, '');
  return source;
}
