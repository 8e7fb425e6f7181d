/**
 * Escaping filters such as `{{name|sh}}`. They keep a value literal when it appears inside quotes in another language.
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
export type Quoting = keyof typeof QUOTINGS;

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
