/** Sends requests to the SQLite child process, and exposes a private SQLite file as a restored backup. */
import { rmSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { EngineError } from '../../../../contract/errors.ts';
import { capitalize } from '../../../../contract/wording.ts';
import { createTemporaryFolder } from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../core/context.ts';
import { lastErrorLine, runProgram } from '../../core/run-program.ts';
import { type SqliteRequest, SqliteResponse } from './sqlite-protocol.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { type RestoredBackup, QueryFailed, RestoreFailed } from '../../core/restored.ts';

/** An integrity check reads the whole database. */
const CHILD_MS = 30 * 60_000;
/** Resolves to the source file in a checkout and to a bundle in the packaged app. */
const CHILD = fileURLToPath(new URL('./sqlite-child.ts', import.meta.url));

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
  const stop = async (): Promise<void> => rmSync(folder, { recursive: true, force: true });
  try {
    const { copy, notes: earlier = [], advice } = await make(folder);
    context.progress('checking database integrity');
    const answer = await askSqlite({ ask: 'integrity', path: copy }, context);
    if (answer.said !== 'integrity') throw new RestoreFailed(faultText(answer));
    if (answer.problems[0] !== undefined)
      throw new RestoreFailed(
        `the integrity check failed: ${answer.problems[0]}${advice === undefined ? '' : `. ${advice}`}`,
      );
    const notes = [...earlier, ...answer.notes];
    return {
      query: (sql) => rowsOf(copy, sql, context),
      stop,
      exported: { database: 'main', isNamed: false, write: (file, _, table) => writeCopy(copy, file, table, context) },
      detail: `${how}; SQLite found no corruption`,
      ...(notes.length === 0 ? {} : { warning: summarizeNotes(notes) }),
    };
  } catch (thrown) {
    await stop();
    throw thrown;
  }
}

/** The integrity check has already checkpointed the WAL into the copy, so the main file is complete. */
async function writeCopy(path: string, into: string, table: string | null, context: BackupContext): Promise<void> {
  if (table === null) return copyFile(path, into);
  const answer = await askSqlite({ ask: 'table', path, table, into }, context);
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
async function rowsOf(path: string, sql: string, context: BackupContext): Promise<string> {
  const answer = await askSqlite({ ask: 'query', path, sql }, context);
  if (answer.said === 'rows') return answer.text;
  if (answer.said === 'fault' && answer.missing)
    throw new InconclusiveError(
      'unsupported',
      `The query requires an application-defined function (${answer.message}). Use a query that runs on plain SQLite.`,
    );
  throw new QueryFailed(faultText(answer));
}

/** Spawns one child process per request, so a file that crashes the library only fails that request. */
export async function askSqlite(question: SqliteRequest, context: BackupContext): Promise<SqliteResponse> {
  const outcome = await runProgram(context, {
    argv: [context.nodePath, '--disable-warning=ExperimentalWarning', CHILD],
    cwd: context.scratchDir,
    env: { SQLITE_TMPDIR: context.scratchDir },
    timeoutMs: CHILD_MS,
    keepBytes: 40 * 1024 * 1024,
    stdin: { bytes: Buffer.from(JSON.stringify(question), 'utf8') },
  });
  if (!outcome.ok)
    throw new EngineError(
      'internal',
      `The SQLite reader process exited without a response: ${lastErrorLine(outcome)}.`,
    );
  return SqliteResponse.parse(JSON.parse(outcome.stdout.text));
}

export function faultText(answer: SqliteResponse): string {
  return answer.said === 'fault' ? answer.message : 'the SQLite reader process returned an unexpected response';
}
