/**
 * Escaping filters such as `{{name|sh}}`. They keep a value literal when it appears inside quotes in another language.
 * This file also has the only POSIX shell quoter.
 */
const QUOTINGS = {
  /** For a single-quoted POSIX shell string. */
  sh: (text: string) => text.replaceAll("'", String.raw`'\''`),
  /** `sql` is for a single-quoted SQL string, and `sqlname` for a double-quoted identifier. */
  sql: (text: string) => text.replaceAll("'", "''"),
  sqlname: (text: string) => text.replaceAll('"', '""'),
  /** The MySQL equivalents. MySQL quotes identifiers with backticks. */
  mysql: (text: string) => text.replaceAll('\\', '\\\\').replaceAll("'", "''"),
  mysqlname: (text: string) => text.replaceAll('`', '``'),
  /** Does not change the text. If the value is empty, the argument that contains it is omitted. */
  optional: (text: string) => text,
} as const;
type Quoting = keyof typeof QUOTINGS;

export const isQuoting = (word: string): word is Quoting => Object.hasOwn(QUOTINGS, word);

/** Quotes a table, database or role name as an SQL identifier. */
export const sqlName = (name: string): string => `"${QUOTINGS.sqlname(name)}"`;
export const mysqlName = (name: string): string => `\`${QUOTINGS.mysqlname(name)}\``;

/** Quotes text as an SQL string literal. */
export const sqlText = (text: string): string => `'${QUOTINGS.sql(text)}'`;

/** Quotes any text as one word for a POSIX shell. */
export const shellText = (text: string): string => `'${QUOTINGS.sh(text)}'`;
/** Like `shellText`, but a plain word stays unquoted, so that the line is easier to read. */
export const shellWord = (text: string): string => (/^[\w@%+=:,./-]+$/u.test(text) ? text : shellText(text));

/**
 * Formats a command for a POSIX shell, so that the program receives exactly these arguments.
 * @param quote Quotes a word that is not plain.
 */
export function shellCommand(argv: readonly string[], quote = shellText): string {
  // A first word with an equals sign would be read as an assignment.
  const isPlain = (word: string, index: number): boolean =>
    shellWord(word) === word && (index > 0 || !word.includes('='));
  return argv.map((word, index) => (isPlain(word, index) ? word : quote(word))).join(' ');
}

/** @param gap Follows each pipe. A line break before the pipe would end the command. */
export const shellPipeline = (stages: readonly (readonly string[])[], gap = ' '): string =>
  stages.map((argv) => shellCommand(argv)).join(` |${gap}`);

/** @param marks the filters that follow the name, such as `|sql|sh` */
export function quoteValue(value: string, marks: string): string {
  return marks
    .split('|')
    .filter(isQuoting)
    .reduce((text, quoting) => QUOTINGS[quoting](text), value);
}

/**
 * Escapes a template for use inside quotes. Literal text is escaped now, and values are escaped when they are
 * substituted.
 */
export function quoteTemplate(text: string, marks: string): string {
  return text.replace(/\{\{\{\{|\{\{([^{}]+)\}\}|[^{]+/gu, (whole, name: string | undefined) => {
    if (name === undefined) return quoteValue(whole, marks);
    return name.startsWith('secret_file:') ? whole : `{{${name}${marks}}}`;
  });
}

/** Removes the escaping filters from an unresolved command for display. */
export function withoutQuotingMarks(text: string): string {
  return text.replace(/(\{\{[\w.-]+)(?:\|[a-z]+)+\}\}/gu, '$1}}');
}

/** Quotes an argument for cmd.exe on Windows, and for a POSIX shell elsewhere. */
export function quoteArgument(text: string, platform: string): string {
  if (platform !== 'win32') return shellWord(text);
  if (/^[\w+=:./\\-]+$/u.test(text)) return text;
  // cmd.exe expands %NAME% even inside quotes, so percent signs are escaped outside them.
  return text === '' ? '""' : text.replace(/%|[^%]+/gu, (part) => (part === '%' ? '^%' : inDoubleQuotes(part)));
}

/**
 * Windows programs only treat backslashes as escapes before a quote. Quotes are doubled to keep cmd.exe in its quoted
 * state.
 */
function inDoubleQuotes(text: string): string {
  return `"${text.replace(/\\+(?="|$)/gu, '$&$&').replaceAll('"', '""')}"`;
}
