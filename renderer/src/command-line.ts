/** Formats argv for display, with minimal quoting, highlighted secrets and parameters, and line wrapping. */
import { escapeInvisible } from '../../electron/contract/escape-invisible.ts';
import { withoutUnsetSshOptions } from '../../electron/contract/ssh-place.ts';

export interface CommandPiece {
  kind: 'text' | 'secret' | 'param';
  text: string;
}

const PLAIN = /^[\p{L}\p{N}_@%+=:,./{}‹›-]+$/u;
/** A field of a Go template, as in `docker inspect --format={{.Id}}`, is literal text. */
const PLACEHOLDER_PATTERN = /(‹secret [^›]*›|\{\{\s*secret_file:[^}]*\}\}|\{\{(?!(?:[^{}]*\s)?\.)[^{}]*\}\})/u;
/** Number of characters that fit next to the step list in a 1280 px window. */
const WIDTH = 74;

function pieceOf(part: string): CommandPiece {
  if (part.startsWith('‹secret ')) return { kind: 'secret', text: part.slice(8, -1).replace(/^[^,]*, /u, 'secret, ') };
  const template = PLACEHOLDER_PATTERN.test(part) ? /^\{\{\s*(.*?)\s*\}\}$/u.exec(part)?.[1] : undefined;
  if (template === undefined) return { kind: 'text', text: escapeInvisible(part) };
  if (template.startsWith('secret_file:'))
    return { kind: 'secret', text: `file containing ${escapeInvisible(template.slice(12))}` };
  return { kind: 'param', text: escapeInvisible(template.replace(/\|.*/u, '')) };
}

/** Splits an argument into text and placeholder segments, and adds quotes if a shell would need them. */
export function argumentPieces(argument: string): CommandPiece[] {
  const parts = argument.split(PLACEHOLDER_PATTERN).filter((part) => part !== '');
  const literal = parts.filter((part) => !PLACEHOLDER_PATTERN.test(part)).join('');
  const pieces = parts.map(pieceOf);
  if (argument === '') return [{ kind: 'text', text: "''" }];
  if (literal === '' || PLAIN.test(literal)) return pieces;
  // SQL and remote commands contain single quotes of their own, so they are more readable in double quotes.
  if (literal.includes(" '") && !/["$`\\!]/u.test(literal))
    return [{ kind: 'text', text: '"' }, ...pieces, { kind: 'text', text: '"' }];
  const quoted = pieces.map((piece): CommandPiece =>
    piece.kind === 'text' ? { ...piece, text: piece.text.replaceAll("'", "'\\''") } : piece,
  );
  return [{ kind: 'text', text: "'" }, ...quoted, { kind: 'text', text: "'" }];
}

function length(pieces: readonly CommandPiece[]): number {
  return pieces.reduce((sum, piece) => sum + piece.text.length + (piece.kind === 'text' ? 0 : 2), 0);
}

/** Wraps a command into lines. Every line but the last ends in a backslash, and continuation lines are indented. */
export function commandLines(argv: readonly string[]): CommandPiece[][] {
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

/** Quotes an argument for a shell. Secret placeholders are left for the user to replace. */
function shellWord(argument: string): string {
  const literal = argument
    .split(PLACEHOLDER_PATTERN)
    .filter((part) => !PLACEHOLDER_PATTERN.test(part))
    .join('');
  if (argument === '') return "''";
  return literal === '' || PLAIN.test(literal) ? argument : `'${argument.replaceAll("'", "'\\''")}'`;
}

export function formatOneLine(argv: readonly string[]): string {
  return escapeInvisible(withoutUnsetSshOptions(argv).map(shellWord).join(' '));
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
