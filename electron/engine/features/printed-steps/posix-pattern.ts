/** Translates the regular expression of an action for bash, which applies it to one line at a time. */

const CLASSES: Readonly<Record<string, string>> = { d: '0-9', w: 'A-Za-z0-9_', s: '[:space:]' };
const TOKEN = /\[(?:\\.|[^\]\\])*\]|\\.|[(*+?}]\?|./gsu;

function translateToken(token: string): string | null {
  if (token.startsWith('[')) {
    const set = token.replace(/\\(.)/gu, (escape, letter: string) => CLASSES[letter] ?? escape);
    return /\\|^\[\^?\]$/u.test(set) ? null : set;
  }
  if (token.startsWith('\\')) {
    const members = CLASSES[token.slice(1)];
    if (members !== undefined) return `[${members}]`;
    return /\w/u.test(token) ? null : token;
  }
  const isLazyOrSpecialGroup = token.length === 2 && token.endsWith('?');
  return isLazyOrSpecialGroup || token === '\n' ? null : token;
}

/** Returns null if POSIX has no equivalent. */
export function toPosixPattern(pattern: string): string | null {
  const tokens = (pattern.match(TOKEN) ?? []).map(translateToken);
  return tokens.includes(null) ? null : tokens.join('');
}
