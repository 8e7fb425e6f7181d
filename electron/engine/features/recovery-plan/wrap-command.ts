/**
 * Breaks a shell command into lines that fit on paper. Each break is the shell's own line continuation, so the lines
 * mean the same as the command if they are typed or pasted exactly as printed.
 */

type Context = 'plain' | 'double' | 'single';

interface Break {
  /** The line ends before this character. */
  at: number;
  context: Context;
  /** Higher is easier to read. */
  rank: number;
}

/**
 * Quoting is not tracked beyond a line break, a comment, a here-document, a backquote, $'…', quotes within ${…}, or the
 * unbalanced ")" of a case.
 */
const UNTRACKED: Readonly<Record<Context, RegExp>> = {
  plain: /^(?:\n|\s#|<<(?!<)|`|\$'|\$\{[^}]*["']|\$?[\s(]case\s)/u,
  double: /^(?:\n|`|\$\{[^}]*["']|\$\(case\s)/u,
  single: /^\n/u,
};
/** An escaped character, a variable, or the operator of a here-string. */
const UNBREAKABLE = /^(?:\\.|\$\{[^}]*\}?|\$\w+|<<<)/su;
const OPENED_BY = new Map<string | undefined, Context[]>([
  ['(', ['plain']],
  ['"', ['double']],
  ["'", ['single']],
]);
const LOOK_AHEAD = 200;
const WIDE = /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\uff00-\uff60\u{1f300}-\u{3fffd}]/u;
const RANK = { operator: 4, word: 3, quotedSpace: 2, separator: 1, anywhere: 0 };
const INDENT = '  ';

const widthOf = (characters: readonly string[]): number =>
  characters.reduce((sum, character) => sum + (WIDE.test(character) ? 2 : 1), 0);

/** Returns null where a break would hide a space, or split an operator or an expansion. */
function rankOf(context: Context, before: string, ahead: string): number | null {
  if (ahead.startsWith(' ')) {
    if (context !== 'plain' || ahead.startsWith('  ') || before === ' ') return null;
    return /^ (?:&&|\|\|?) /u.test(ahead) || before === ';' ? RANK.operator : RANK.word;
  }
  if (before === ' ') return context === 'plain' ? null : RANK.quotedSpace;
  if (before === '/' || before === ',') return RANK.separator;
  return /^[\p{L}\p{N}]{2}/u.test(before + ahead) ? RANK.anywhere : null;
}

/** Opens or closes a context, and returns the number of characters that must stay together. */
function scan(open: Context[], ahead: string): number {
  const context = open.at(-1) ?? 'plain';
  const character = ahead[0];
  if (context === 'single') {
    if (character === "'") open.pop();
    return 1;
  }
  const unbreakable = UNBREAKABLE.exec(ahead)?.[0];
  if (unbreakable !== undefined) return Array.from(unbreakable).length;
  if (ahead.startsWith('$(')) {
    open.push('plain');
    return 2;
  }
  if (character === (context === 'double' ? '"' : ')')) open.pop();
  else if (context === 'plain') open.push(...(OPENED_BY.get(character) ?? []));
  return 1;
}

function listBreaks(characters: readonly string[]): Break[] {
  const breaks: Break[] = [];
  const open: Context[] = [];
  for (let at = 0; at < characters.length;) {
    const context = open.at(-1) ?? 'plain';
    const ahead = characters.slice(at, at + LOOK_AHEAD).join('');
    if (UNTRACKED[context].test(ahead)) break;
    const rank = at === 0 ? null : rankOf(context, characters[at - 1] ?? '', ahead);
    if (rank !== null) breaks.push({ at, context, rank });
    at += scan(open, ahead);
  }
  return breaks;
}

function wrapComment(comment: string, columns: number): string[] {
  const lines = ['#'];
  for (const word of comment.slice(1).trim().split(/\s+/u)) {
    const last = lines.pop() ?? '#';
    lines.push(...(last !== '#' && last.length + word.length >= columns ? [last, `# ${word}`] : [`${last} ${word}`]));
  }
  return lines;
}

/** A line is only longer than `columns` if it has no safe break. */
export function wrapCommand(command: string, columns: number): string[] {
  if (command.startsWith('#')) return wrapComment(command, columns);
  const characters = Array.from(command);
  const breaks = listBreaks(characters);
  const lines: string[] = [];
  let start = 0;
  let prefix = '';
  const widthTo = (end: number): number => prefix.length + widthOf(characters.slice(start, end));
  while (widthTo(characters.length) > columns) {
    const near = breaks.filter(({ at }) => at > start && at <= start + columns);
    const fitting = near.filter(({ at }) => widthTo(at) + 2 <= columns);
    // An operator early in the line would waste the rest of it.
    const scoreOf = ({ at, rank }: Break): number =>
      rank === RANK.operator && widthTo(at) < columns / 3 ? RANK.word : rank;
    const best = fitting.toSorted((a, b) => scoreOf(b) - scoreOf(a) || b.at - a.at)[0];
    // A word is only split if it fills the line.
    if (best === undefined || (best.rank === RANK.anywhere && widthTo(best.at) < columns / 2)) break;
    const isSpace = best.rank >= RANK.word;
    const quote = best.context === 'single' ? "'" : '';
    lines.push(`${prefix}${characters.slice(start, best.at).join('')}${isSpace ? ' ' : quote}\\`);
    [start, prefix] = isSpace ? [best.at + 1, INDENT] : [best.at, quote];
  }
  return [...lines, `${prefix}${characters.slice(start).join('')}`];
}
