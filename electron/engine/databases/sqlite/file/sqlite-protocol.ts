/** The protocol between the engine and the SQLite child process: one request about one file, as JSON on stdin. */
import { z } from 'zod';

export const SqliteRequest = z.discriminatedUnion('ask', [
  /** Reads the schema and counts the tables. */
  z.object({ ask: z.literal('list'), path: z.string() }),
  /**
   * Runs `PRAGMA integrity_check` and checks foreign keys. Falls back to per-table checks if application-defined
   * functions are missing.
   */
  z.object({ ask: z.literal('integrity'), path: z.string() }),
  z.object({ ask: z.literal('query'), path: z.string(), sql: z.string() }),
  /** Copies one table and its indexes into a new database. The response is the row count. */
  z.object({ ask: z.literal('table'), path: z.string(), table: z.string(), into: z.string() }),
  /** Applies the WAL files to the database in order, and consumes them. */
  z.object({ ask: z.literal('replay'), path: z.string(), logs: z.array(z.string()) }),
  /** Reads an SQL dump to the end, and loads it into a new database if `into` is set. */
  z.object({ ask: z.literal('text'), path: z.string(), into: z.string().nullable() }),
]);
export type SqliteRequest = z.infer<typeof SqliteRequest>;

export const SqliteResponse = z.discriminatedUnion('said', [
  z.object({ said: z.literal('list'), tables: z.int(), pages: z.int(), page_size: z.int() }),
  z.object({ said: z.literal('integrity'), problems: z.array(z.string()), notes: z.array(z.string()) }),
  z.object({ said: z.literal('rows'), text: z.string() }),
  z.object({ said: z.literal('text'), tables: z.int(), notes: z.array(z.string()) }),
  z.object({ said: z.literal('bad-text'), fault: z.enum(['damaged', 'cut-off']), detail: z.string() }),
  /** `whole` is the number of WAL files that were fully applied before the first failure. */
  z.object({ said: z.literal('replayed'), whole: z.int() }),
  /** `missing` is true if the error was caused by a feature that only the source application provides. */
  z.object({ said: z.literal('fault'), message: z.string(), missing: z.boolean() }),
]);
export type SqliteResponse = z.infer<typeof SqliteResponse>;
