/** Detects the format of an imported file and parses it. */
import { hash } from 'node:crypto';
import { basename } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { COUNT_LIMITS, SIZE_LIMITS } from '../../../contract/limits.ts';
import type { ImportedDocument } from '../../../contract/plan-import.ts';
import { nullIfTooDeep } from '../../base/files/nesting.ts';
import { decodeTextOrThrow, readBytesWithLimit } from '../../base/files/read-text-file.ts';
import { isRunbookText } from '../own-runbooks/needs-import.ts';
import { readPlainText } from './formats/plain-text.ts';
import { lacksLineBreaks, restoreLineBreaks } from './formats/restore-line-breaks.ts';
import { wordToHtml } from './formats/word.ts';
import { readHtml } from './formats/html.ts';
import { readMarkdown } from './formats/markdown.ts';
import { looksLikeCommands } from './formats/recognise-words.ts';
import { isRundeckJob, readRundeck } from './formats/rundeck.ts';
import { isWikiMarkup, readWiki } from './formats/wiki.ts';
import { removeSecrets } from './remove-secrets.ts';
import { type Source, tooDeepToImport } from './source.ts';

export type ReadDocument = Source & { name: string; digest: string };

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

function refuseLong(length: number): void {
  if (length > COUNT_LIMITS.importedCharacters)
    throw new EngineError('refused', 'This file is too large for one runbook.', {
      hint: 'Split the file and import each part separately.',
    });
}

function readScript(text: string): Source {
  const message = 'The original script continued after a failed command. The runbook stops and prompts you instead.';
  return {
    format: 'shell script',
    title: null,
    pieces: [{ kind: 'commands', text, line: 1, language: 'sh', runsIn: 'script' }],
    notes: /^(?:set|#!\S+) -(?:\w*e|o errexit)/mu.test(text) ? [] : [{ kind: 'changed', line: null, message }],
  };
}

const MARKDOWN = /^ *(?:```|~~~|[-*] `[^`\n]+`)|^#{2,6} \S|\]\([^)\s]+\)|\*\*\S|^\|? *:?-{3,}:? *\||^---\n\w+:/mu;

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
  if (/^\s*#!/u.test(text) || (/\.(?:ba|z|k)?sh$/iu.test(name) && !hasFence)) return readScript(text);
  if (isMarkdown && MARKDOWN.test(text)) return readMarkdown(text);
  if (/\.(?:ya?ml|json|xml)$/iu.test(name) || (isRundeckJob(text) && !hasFence)) return readRundeck(text);
  if (isWikiMarkup(text)) return readWiki(text);
  if (looksLikeCommands(text) && !hasFence) return readScript(text);
  return isMarkdown || MARKDOWN.test(text) ? readMarkdown(text) : readPlainText(text);
}

function readWithoutLineBreaks(text: string): Source {
  const { pieces, notes, ...page } = readMarkdown(restoreLineBreaks(text));
  const message = 'The text has no line breaks, so they were guessed. Check where each command starts and ends.';
  return {
    ...page,
    pieces: pieces.map((piece) => ({ ...piece, line: null })),
    notes: [{ kind: 'changed', line: null, message }, ...notes.map((note) => ({ ...note, line: null }))],
  };
}

/** @throws EngineError `not-found`, or `refused` if the document cannot be imported. */
export async function readDocument(document: ImportedDocument): Promise<ReadDocument> {
  const name = 'path' in document ? basename(document.path) : 'pasted text';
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
  const unplaced = <T>(items: T[]): T[] => items.map((item) => ({ ...item, line: null }));
  const ofWord = isWord && { format: 'Word file', pieces: unplaced(source.pieces), notes: unplaced(source.notes) };
  return { ...source, ...ofWord, name, digest: hash('sha256', bytes) };
}

function readSource(text: string, name: string): Source {
  const source = readFormat(text.replace(HIDDEN, '').replace(/(data:image\/[\w+]+;base64,)[\w+/=]+/gu, '$1'), name);
  refuseLong(source.pieces.reduce((sum, piece) => sum + piece.text.length, 0));
  // In HTML, these characters can also be encoded as entities.
  if ([text, ...source.pieces.map((piece) => piece.text)].some((one) => one.search(HIDDEN) >= 0))
    source.notes.push({ kind: 'left-out', line: null, message: 'Invisible characters were removed.' });
  return removeSecrets({
    ...source,
    pieces: source.pieces.map((piece) => ({ ...piece, text: piece.text.replace(HIDDEN, '') })),
  });
}
