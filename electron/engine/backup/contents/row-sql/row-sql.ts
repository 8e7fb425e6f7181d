/** The SQL that differs between database engines when rows are sampled. */

export const HASH_BITS = 31;
/** Only the start of a binary value is read, because it can be a whole file. */
export const BINARY_BYTES = 4096;

export interface RowSql {
  /** Statements that run before the query. */
  prelude: string;
  /** Returns an expression for the column's value as text. */
  text(column: string, type: string): string;
  /** Returns an expression for a fast hash of a text. It has `HASH_BITS` bits and is the same in every server version. */
  hash(text: string): string;
  /** Returns an expression for a JSON array of texts, on one line. */
  array(texts: readonly string[]): string;
}
