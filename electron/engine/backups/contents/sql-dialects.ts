/** The SQL with which each database lists its tables and reads their timestamps. */
import type { RowSql } from './row-sql.ts';
import type { ServerClient } from './server-client.ts';

export interface SqlDialect {
  /** Undefined for SQLite, which has no server. */
  client?: ServerClient;
  /**
   * Query that returns table, column, 1 for a column of the primary key, and type. Names are JSON-encoded because they
   * can contain tabs or newlines.
   */
  columns: string;
  rows: RowSql;
  /** Query that counts at least the tables in `columns`. It is kept short enough to show in a runbook. */
  tableCount: string;
  quote(name: string): string;
  /** Returns a string literal. */
  text(value: string): string;
  /** Returns an expression that converts the column to a timestamp, or null if its type cannot hold one. */
  instant(column: string, type: string): string | null;
  /** Like `instant` for a numeric or text column that is known to hold timestamps, but short enough for a system file. */
  briefInstant(column: string): string;
  now: string;
  /** Returns an expression for the first characters of a value of any type, as a JSON string. */
  json(value: string, characters: number): string;
  /** Returns an expression that converts a timestamp to Unix seconds. */
  seconds(instant: string): string;
}

/** Accepts Unix times from 2001 to 2286 in seconds, milliseconds or microseconds. */
export const asSeconds = (column: string): string =>
  `CASE WHEN ${column} BETWEEN 1e9 AND 1e10 THEN ${column} WHEN ${column} BETWEEN 1e12 AND 1e13 THEN ${column} / 1000 WHEN ${column} BETWEEN 1e15 AND 1e16 THEN ${column} / 1000000 END`;
