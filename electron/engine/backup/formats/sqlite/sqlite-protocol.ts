/** What the engine asks its database child: one question about one SQLite file, as JSON on standard input. */
import { z } from 'zod';

export const SqliteQuestion = z.discriminatedUnion('ask', [
  /** Reads the schema: does the file list what it holds? */
  z.object({ ask: z.literal('list'), path: z.string() }),
  /** `PRAGMA integrity_check`, table by table where one needs what only its application has, and foreign keys. */
  z.object({ ask: z.literal('integrity'), path: z.string() }),
  z.object({ ask: z.literal('query'), path: z.string(), sql: z.string() }),
  /** Writes one table with its indexes into a new database. It is answered with the number of its rows. */
  z.object({ ask: z.literal('table'), path: z.string(), table: z.string(), into: z.string() }),
  /** Writes these write-ahead logs into the database, in order, and uses them up. */
  z.object({ ask: z.literal('replay'), path: z.string(), logs: z.array(z.string()) }),
  /** Reads SQL text to its end, and loads it into a new database if one is named. */
  z.object({ ask: z.literal('text'), path: z.string(), into: z.string().nullable() }),
]);
export type SqliteQuestion = z.infer<typeof SqliteQuestion>;

export const SqliteAnswer = z.discriminatedUnion('said', [
  z.object({ said: z.literal('list'), tables: z.int(), pages: z.int(), page_size: z.int() }),
  z.object({ said: z.literal('integrity'), problems: z.array(z.string()), notes: z.array(z.string()) }),
  z.object({ said: z.literal('rows'), text: z.string() }),
  z.object({ said: z.literal('text'), tables: z.int(), notes: z.array(z.string()) }),
  z.object({ said: z.literal('bad-text'), fault: z.enum(['damaged', 'cut-off']), detail: z.string() }),
  /** `whole`: how many logs SQLite took to their end, before the first that it did not. */
  z.object({ said: z.literal('replayed'), whole: z.int() }),
  /** `missing`: what this program has not, and the application that wrote the database has, is to blame. */
  z.object({ said: z.literal('fault'), message: z.string(), missing: z.boolean() }),
]);
export type SqliteAnswer = z.infer<typeof SqliteAnswer>;
