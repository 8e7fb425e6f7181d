/** Detects the format of an imported file and parses it. */
import { EngineError } from '../../../contract/errors.ts';
import { COUNT_LIMITS } from '../../../contract/limits.ts';
import { readHtml } from './formats/html.ts';
import { readMarkdown } from './formats/markdown.ts';
import { looksLikeCommands } from './formats/recognise-words.ts';
import { isRundeckJob, readRundeck } from './formats/rundeck.ts';
import { isWikiMarkup, readWiki } from './formats/wiki.ts';
import { removeSecrets } from './remove-secrets.ts';
import type { Source } from './source.ts';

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

function readFormat(text: string, name: string): Source {
  const isMarkdown = /\.(?:md|mdx|markdown)$/iu.test(name);
  if (
    /\.x?html?$/iu.test(name) ||
    (!isMarkdown && /^\s*<(?:!doctype html|html|meta|body|div|h\d|p|ac:)\b/iu.test(text))
  )
    return readHtml(text);
  refuseLong(text.length);
  if (isMarkdown) return readMarkdown(text);
  if (/^\s*#!/u.test(text) || /\.(?:ba|z|k)?sh$/iu.test(name)) return readScript(text);
  if (/\.(?:ya?ml|json|xml)$/iu.test(name) || isRundeckJob(text)) return readRundeck(text);
  if (isWikiMarkup(text)) return readWiki(text);
  if (/\.(?!txt$|text$|wiki$)\w+$/iu.test(name) || /^\.\w+$/u.test(name))
    throw new EngineError('refused', `The format of ${name} is not supported.`, {
      hint: 'Choose a Markdown, wiki or HTML page, a shell script or a Rundeck job.',
    });
  return looksLikeCommands(text) && !text.includes('```') ? readScript(text) : readMarkdown(text);
}

export function readSource(text: string, name: string): Source {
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
