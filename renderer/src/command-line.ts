/** Formats argv for display, with minimal quoting, highlighted secrets and parameters, and line wrapping. */
import { escapeInvisible } from '../../electron/contract/escape-invisible.ts';
import { shellWord, shellCommand, quoteValue } from '../../electron/contract/quoting.ts';
import { scriptOf } from '../../electron/contract/run/checklist.ts';
import { withoutUnsetSshOptions } from '../../electron/contract/ssh-target.ts';

export interface CommandPiece {
  kind: 'text' | 'secret' | 'param';
  text: string;
}

/**
 * A placeholder is shown without quotes, so it must not contain shell syntax. A field of a Go template, as in
 * `docker inspect --format={{.Id}}`, is literal text.
 */
const PLACEHOLDER_PATTERN =
  /(‹secret [\w./-]+(?:, \d+ bytes)?›|\{\{ *(?:secret_file: *)?\w[\w./-]*(?:\|[a-z]+)* *\}\})/u;
/** Number of characters that fit next to the step list in a 1280 px window. */
const WIDTH = 74;

function pieceOf(part: string): CommandPiece {
  if (!PLACEHOLDER_PATTERN.test(part)) return { kind: 'text', text: escapeInvisible(part) };
  if (part.startsWith('‹secret ')) return { kind: 'secret', text: part.slice(8, -1).replace(/^[^,]*, /u, 'secret, ') };
  const template = part.slice(2, -2).trim();
  if (template.startsWith('secret_file:'))
    return { kind: 'secret', text: `file containing ${escapeInvisible(template.slice(12))}` };
  return { kind: 'param', text: escapeInvisible(template.replace(/\|.*/u, '')) };
}

/** Splits an argument into text and placeholder segments, and adds quotes if a shell would need them. */
function argumentPieces(argument: string): CommandPiece[] {
  const parts = argument.split(PLACEHOLDER_PATTERN).filter((part) => part !== '');
  const literal = parts.filter((part) => !PLACEHOLDER_PATTERN.test(part)).join('');
  const pieces = parts.map(pieceOf);
  if (argument === '') return [{ kind: 'text', text: "''" }];
  if (literal === '' || shellWord(literal) === literal) return pieces;
  const quoted = pieces.map((piece): CommandPiece =>
    piece.kind === 'text' ? { ...piece, text: quoteValue(piece.text, 'sh') } : piece,
  );
  return [{ kind: 'text', text: "'" }, ...quoted, { kind: 'text', text: "'" }];
}

function length(pieces: readonly CommandPiece[]): number {
  return pieces.reduce((sum, piece) => sum + piece.text.length + (piece.kind === 'text' ? 0 : 2), 0);
}

/** Wraps a command into lines. Every line but the last ends in a backslash, and continuation lines are indented. */
export function commandLines(argv: readonly string[]): CommandPiece[][] {
  const script = scriptOf([argv]);
  if (script !== null) return script.split('\n').map((line) => line.split(PLACEHOLDER_PATTERN).map(pieceOf));
  const lines: CommandPiece[][] = [[]];
  let used = 0;
  for (const argument of withoutUnsetSshOptions(argv)) {
    const pieces = argumentPieces(argument);
    const wide = length(pieces);
    const line = lines.at(-1);
    if (line === undefined) continue;
    if (used > 0 && used + 1 + wide > WIDTH) {
      line.push({ kind: 'text', text: ' \\' });
      lines.push([{ kind: 'text', text: '    ' }, ...pieces]);
      used = 4 + wide;
    } else {
      if (used > 0) line.push({ kind: 'text', text: ' ' });
      line.push(...pieces);
      used += wide + (used > 0 ? 1 : 0);
    }
  }
  return lines;
}

export function formatOneLine(argv: readonly string[]): string {
  return escapeInvisible(shellCommand(withoutUnsetSshOptions(argv)));
}

/**
 * Formats commands for pasting into a shell on another host, with environment variables first and long lines wrapped.
 */
export function formatShellScript(
  commands: readonly (readonly string[])[],
  env: Readonly<Record<string, string>>,
): string {
  const given = Object.entries(env).map(([name, value]) => `${name}=${shellWord(value)}`);
  return commands
    .map((argv, stage) => wrapped([...(stage === 0 ? given : []), ...withoutUnsetSshOptions(argv).map(shellWord)]))
    .join(' |\n');
}

function wrapped(words: readonly string[]): string {
  return words.reduce((text, word) => {
    const line = text.slice(text.lastIndexOf('\n') + 1);
    if (text === '') return word;
    return line.length + 1 + word.length > WIDTH ? `${text} \\\n    ${word}` : `${text} ${word}`;
  }, '');
}
