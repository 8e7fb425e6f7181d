/** The SQL that differs between database engines when rows are sampled. */

export const HASH_BITS = 31;
/** A CRC is linear, so consecutive IDs would be sampled unevenly without a multiplication by this odd number. */
export const CRC_MIXER = 1_540_483_477;
/** Only the start of a binary value is read, because it can be a whole file. */
export const BINARY_BYTES = 4096;

export interface RowSql {
  /** Statements that run before the query. */
  prelude: string;
  /** Returns an expression for the column's value as text. */
  text(column: string, type: string): string;
  /** Returns an expression for a fast hash of a text. It has `HASH_BITS` bits and is the same in every server version. */
  hash(text: string): string;
  /** Returns a faster salted hash of one column, or null if its type has none. All integer types must hash alike. */
  hashColumn?(column: string, type: string, salt: number): string | null;
  /** Returns an expression for a JSON array of texts, on one line. */
  array(texts: readonly string[]): string;
}
