/** `sqlite`: a database file, examined as a copy in a child process of its own. */
import { capitalize } from '../../../../../contract/wording.ts';
import { rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { EngineError } from '../../../../../contract/errors.ts';
import { type ProbeContext, InconclusiveError, QueryFailed } from '../../../examine/probe.ts';
import { lastErrorLine, runProgram } from '../../../examine/run-program.ts';
import { type RestoredBackup, RestoreFailed, notListed, type FileFormat } from '../../format.ts';
import { levelProven, levelUnprovable } from '../../levels/ladder.ts';
import { copySqliteFiles } from './sqlite-copy.ts';
import { checkSqliteHeader } from './sqlite-header.ts';
import { type SqliteQuestion, SqliteAnswer } from './sqlite-protocol.ts';
import { createTemporaryFolder, removeAfter } from '../../../../base/tool/temporary-folder.ts';
import { faultDamaged, faultEmpty } from '../../fault.ts';
import { SQLITE_TABLES } from '../../contents/content.ts';

/** An integrity check reads the whole database. */
const CHILD_MS = 30 * 60_000;
/** Source in a checkout, a bundle in the package. */
const CHILD = fileURLToPath(new URL('./sqlite-child.ts', import.meta.url));
const COPY_SAFELY =
  'If it was copied while the application was running, copy its -wal and -journal files with it, or make the copy with: sqlite3 FILE ".backup COPY"';

export const sqlite: FileFormat = {
  title: () => 'SQLite database',
  marks: { bytes: /^SQLite format 3\0/u },
  content: SQLITE_TABLES,
  needsPlainFile: true,
  beside: ['-wal', '-journal'],

  async inspect(path, context) {
    const fault = checkSqliteHeader(path);
    if (fault !== null) return notListed(fault, 'header');
    return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
      const answer = await ask({ ask: 'list', path: copySqliteFiles(path, folder) }, context);
      if (answer.said !== 'list')
        return notListed(faultDamaged(`its schema cannot be read: ${faultText(answer)}`), 'schema');
      if (answer.tables === 0) return notListed(faultEmpty('the database is empty: it has no table'), 'schema');
      return {
        listed: levelProven('schema and page count', `${answer.tables} tables`),
        intact: levelUnprovable('the format', 'not tested: no checksum was saved with this backup'),
      };
    });
  },

  async restore(path, context): Promise<RestoredBackup> {
    const folder = createTemporaryFolder(context.scratchDir);
    const stop = async (): Promise<void> => rmSync(folder, { recursive: true, force: true });
    try {
      const copy = copySqliteFiles(path, folder);
      context.progress('checking the integrity of the database');
      const answer = await ask({ ask: 'integrity', path: copy }, context);
      if (answer.said !== 'integrity') throw new RestoreFailed(faultText(answer));
      if (answer.problems[0] !== undefined)
        throw new RestoreFailed(`the integrity check found: ${answer.problems[0]}. ${COPY_SAFELY}`);
      return {
        query: (sql) => rowsOf(copy, sql, context),
        stop,
        detail: 'as a copy, and SQLite finds no damage in it',
        ...(answer.notes.length === 0 ? {} : { warning: spokenNotes(answer.notes) }),
      };
    } catch (thrown) {
      await stop();
      throw thrown;
    }
  },
};

function spokenNotes([first = '', ...others]: readonly string[]): string {
  return `${capitalize(first)}${others.length === 0 ? '' : ` (and ${others.length} more of this kind)`}`;
}

/** QueryFailed with SQLite's words. */
async function rowsOf(path: string, sql: string, context: ProbeContext): Promise<string> {
  const answer = await ask({ ask: 'query', path, sql }, context);
  if (answer.said === 'rows') return answer.text;
  if (answer.said === 'fault' && answer.missing)
    throw new InconclusiveError(
      'unsupported',
      `The query needs a function that only the application has (${answer.message}). Use a query that SQLite itself can answer.`,
    );
  throw new QueryFailed(faultText(answer));
}

/** One child a question: a file that brings the library down takes only its own answer with it. */
async function ask(question: SqliteQuestion, context: ProbeContext): Promise<SqliteAnswer> {
  const outcome = await runProgram(context, {
    argv: [context.nodePath, '--disable-warning=ExperimentalWarning', CHILD],
    cwd: context.scratchDir,
    timeoutMs: CHILD_MS,
    keepBytes: 40 * 1024 * 1024,
    stdin: { bytes: Buffer.from(JSON.stringify(question), 'utf8') },
  });
  if (!outcome.ok)
    throw new EngineError(
      'internal',
      `The program that reads the database ended without an answer: ${lastErrorLine(outcome)}.`,
    );
  return SqliteAnswer.parse(JSON.parse(outcome.stdout.text));
}

function faultText(answer: SqliteAnswer): string {
  return answer.said === 'fault'
    ? answer.message
    : 'the program that reads the database gave an answer to another question';
}
