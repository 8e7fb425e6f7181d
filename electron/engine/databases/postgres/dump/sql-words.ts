/**
 * Tokenizes an SQL statement just enough to determine its kind and the names it references. Full parsing is left to the
 * server.
 */
export interface SqlToken {
  kind: 'word' | 'name' | 'text' | 'sign';
  /** The normalised value: keywords are lower-cased, and identifiers and strings are unquoted. */
  value: string;
  /** The original text. */
  raw: string;
  start: number;
  end: number;
}

export const MAX_TOKENS = 5_000;

const TOKEN =
  /(?<space>\s+|--[^\n\r]*)|(?<dollar>\$(?:[A-Za-z_\u0080-\u00ff][\w\u0080-\u00ff]*)?\$)|(?<text>[eE]'(?:[^'\\]+|\\[^]|'')*'|(?:[bBxXnN]|[uU]&)?'[^']*(?:''[^']*)*')|(?<name>(?:[uU]&)?"[^"]*(?:""[^"]*)*")|(?<word>[A-Za-z_\u0080-\u00ff][\w$\u0080-\u00ff]*)|(?<sign>[0-9][\w.]*|[^])/uy;

/**
 * @param sql Decoded as Latin-1, so string offsets equal byte offsets.
 * @param most Maximum number of tokens to return.
 */
export function tokenizeSql(sql: string, most = MAX_TOKENS): SqlToken[] {
  const words: SqlToken[] = [];
  for (let at = 0; at < sql.length && words.length < most;) {
    if (sql.startsWith('/*', at)) {
      at = endOfComment(sql, at);
      continue;
    }
    TOKEN.lastIndex = at;
    const match = TOKEN.exec(sql);
    if (match === null) return words;
    const end = match.groups?.['dollar'] === undefined ? TOKEN.lastIndex : endOfDollar(sql, at, match[0]);
    const word = wordOf(match.groups ?? {}, sql.slice(at, end), match[0]);
    if (word !== null) words.push({ ...word, raw: sql.slice(at, end), start: at, end });
    at = end;
  }
  return words;
}

function wordOf(
  groups: Record<string, string | undefined>,
  raw: string,
  opening: string,
): Pick<SqlToken, 'kind' | 'value'> | null {
  if (groups['space'] !== undefined) return null;
  if (groups['dollar'] !== undefined) return { kind: 'text', value: raw.slice(opening.length, -opening.length) };
  if (groups['text'] !== undefined)
    return { kind: 'text', value: raw.slice(raw.indexOf("'") + 1, -1).replaceAll("''", "'") };
  if (groups['name'] !== undefined)
    return { kind: 'name', value: raw.slice(raw.indexOf('"') + 1, -1).replaceAll('""', '"') };
  return { kind: groups['word'] === undefined ? 'sign' : 'word', value: raw.toLowerCase() };
}

function endOfDollar(sql: string, at: number, tag: string): number {
  const end = sql.indexOf(tag, at + tag.length);
  return end < 0 ? sql.length : end + tag.length;
}

function endOfComment(sql: string, from: number): number {
  let depth = 0;
  for (let at = from; at < sql.length; at += 1) {
    if (sql.startsWith('/*', at)) depth += 1;
    else if (sql.startsWith('*/', at)) depth -= 1;
    else continue;
    at += 1;
    if (depth === 0) return at + 1;
  }
  return sql.length;
}
