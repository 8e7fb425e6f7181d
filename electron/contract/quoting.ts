/** `{{name|sh}}`: a value that stands between quotes of another language stays text there. */
const QUOTINGS = {
  /** Between single quotes of a POSIX shell. */
  sh: (text: string) => text.replaceAll("'", String.raw`'\''`),
  /** Between the single quotes of SQL, and between its double quotes. */
  sql: (text: string) => text.replaceAll("'", "''"),
  sqlname: (text: string) => text.replaceAll('"', '""'),
  /** The same for MySQL, whose names stand between backticks. */
  mysql: (text: string) => text.replaceAll('\\', '\\\\').replaceAll("'", "''"),
  mysqlname: (text: string) => text.replaceAll('`', '``'),
  /** Changes no text. An argument in which such a value is empty is left out. */
  optional: (text: string) => text,
} as const;
export type Quoting = keyof typeof QUOTINGS;

export const isQuoting = (word: string): word is Quoting => Object.hasOwn(QUOTINGS, word);

/** The name of a table, a database or a role, with its quotes. */
export const sqlName = (name: string): string => `"${QUOTINGS.sqlname(name)}"`;
export const mysqlName = (name: string): string => `\`${QUOTINGS.mysqlname(name)}\``;

/** A text in SQL, with its quotes. */
export const sqlText = (text: string): string => `'${QUOTINGS.sql(text)}'`;

/** @param marks as they follow the name, such as `|sql|sh` */
export function quoteValue(value: string, marks: string): string {
  return marks
    .split('|')
    .filter(isQuoting)
    .reduce((text, quoting) => QUOTINGS[quoting](text), value);
}

/** A text with templates as it has to stand between those quotes: its own characters now, its values when they are filled in. */
export function quoteTemplate(text: string, marks: string): string {
  return text.replace(/\{\{\{\{|\{\{([^{}]+)\}\}|[^{]+/gu, (whole, name: string | undefined) => {
    if (name === undefined) return quoteValue(whole, marks);
    return name.startsWith('secret_file:') ? whole : `{{${name}${marks}}}`;
  });
}

/** For people who read a command before it has values. */
export function withoutQuotingMarks(text: string): string {
  return text.replace(/(\{\{[\w.-]+)(?:\|[a-z]+)+\}\}/gu, '$1}}');
}
