/** Sends requests to the SQLite child process, and exposes a private SQLite file as a restored backup. */
import { rmSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { capitalize } from '../../../../contract/wording.ts';
import { createTemporaryFolder } from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { SqliteRequest, SqliteResponse } from './sqlite-protocol.ts';
import { SqliteReader } from './sqlite-reader.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { type RestoredBackup, QueryFailed, RestoreFailed } from '../../../backups/core/restored.ts';

interface MadeDatabase {
  copy: string;
  /** Notes for the user. */
  notes?: readonly string[];
  /** Advice to show if the database is corrupt. */
  advice?: string;
}

/**
 * @param how Describes the restore method, such as "as a copy".
 * @param make Writes the database into a new directory.
 */
export async function restoreSqlite(
  context: BackupContext,
  how: string,
  make: (folder: string) => Promise<MadeDatabase>,
): Promise<RestoredBackup> {
  const folder = createTemporaryFolder(context.scratchDir);
  const reader = new SqliteReader(context);
  const stop = async (): Promise<void> => {
    await reader.close();
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    const { copy, notes: earlier = [], advice } = await make(folder);
    context.progress('checking database integrity');
    const answer = await reader.ask({ ask: 'integrity', path: copy });
    if (answer.said !== 'integrity') throw new RestoreFailed(faultText(answer));
    if (answer.problems[0] !== undefined)
      throw new RestoreFailed(
        `the integrity check failed: ${answer.problems[0]}${advice === undefined ? '' : `. ${advice}`}`,
      );
    const notes = [...earlier, ...answer.notes];
    return {
      query: (sql) => rowsOf(copy, sql, reader),
      stop,
      exported: { database: 'main', isNamed: false, write: (file, _, table) => writeCopy(copy, file, table, reader) },
      detail: `${how}; SQLite found no corruption`,
      ...(notes.length === 0 ? {} : { warning: summarizeNotes(notes) }),
    };
  } catch (thrown) {
    await stop();
    throw thrown;
  }
}

/** The integrity check has already checkpointed the WAL into the copy, so the main file is complete. */
async function writeCopy(path: string, into: string, table: string | null, reader: SqliteReader): Promise<void> {
  if (table === null) return copyFile(path, into);
  const answer = await reader.ask({ ask: 'table', path, table, into });
  if (answer.said !== 'rows')
    throw new InconclusiveError(
      'unsupported',
      `The table cannot be copied on its own (${faultText(answer)}). Restore the whole database.`,
    );
}

function summarizeNotes([first = '', ...others]: readonly string[]): string {
  return `${capitalize(first)}${others.length === 0 ? '' : ` (and ${others.length} similar)`}`;
}

/** Throws QueryFailed with SQLite's error message. */
async function rowsOf(path: string, sql: string, reader: SqliteReader): Promise<string> {
  const answer = await reader.ask({ ask: 'query', path, sql });
  if (answer.said === 'rows') return answer.text;
  if (answer.said === 'fault' && answer.missing)
    throw new InconclusiveError(
      'unsupported',
      `The query requires an application-defined function (${answer.message}). Use a query that runs on plain SQLite.`,
    );
  throw new QueryFailed(faultText(answer));
}

/** Sends a single request, to a process of its own. */
export async function askSqlite(request: SqliteRequest, context: BackupContext): Promise<SqliteResponse> {
  const reader = new SqliteReader(context);
  try {
    return await reader.ask(request);
  } finally {
    await reader.close();
  }
}

export function faultText(answer: SqliteResponse): string {
  return answer.said === 'fault' ? answer.message : 'the SQLite reader process returned an unexpected response';
}
