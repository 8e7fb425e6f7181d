/** The `sqlite` format: a database file. A copy of it is inspected in a separate child process. */
import { existsSync } from 'node:fs';
import { pluralize } from '../../../../contract/wording.ts';
import { notListed, type FileFormat } from '../format.ts';
import { levelVerified, levelUnverified } from '../../core/ladder.ts';
import { askSqlite, faultText, restoreSqlite } from './ask-sqlite.ts';
import { copySqliteFiles } from './sqlite-copy.ts';
import { checkSqliteHeader, usesWriteAheadLog } from './sqlite-header.ts';
import { hasLostCommits } from './sqlite-log.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import { faultCorrupt, faultEmpty } from '../../core/fault.ts';
import { SQLITE_TABLES } from '../../contents/content.ts';
import { writePlain } from '../../commands/stock-command.ts';
import type { RestoredBackup } from '../../core/restored.ts';

const COPY_SAFELY =
  'If the database was copied while the application was running, include its -wal and -journal files, or create the backup with: sqlite3 FILE ".backup COPY"';

export const sqlite: FileFormat = {
  title: () => 'SQLite database',
  marks: { bytes: /^SQLite format 3\0/u },
  content: SQLITE_TABLES,
  stockCommands: ({ input, database }) => [
    writePlain(input, database),
    { comment: 'If there is a -wal or -journal file next to the backup, copy it too.' },
    { run: ['sqlite3', database, 'PRAGMA integrity_check'] },
  ],
  isRestoredFirst: true,
  needsPlainFile: true,
  beside: ['-wal', '-journal', '-shm'],

  async inspect(path, context) {
    const fault = checkSqliteHeader(path);
    if (fault !== null) return notListed(fault, 'header');
    return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
      const answer = await askSqlite({ ask: 'list', path: copySqliteFiles(path, folder) }, context);
      if (answer.said !== 'list')
        return notListed(faultCorrupt(`the schema cannot be read: ${faultText(answer)}`), 'schema');
      if (answer.tables === 0) return notListed(faultEmpty('the database is empty: it contains no tables'), 'schema');
      return {
        listed: levelVerified('schema and page count', pluralize(answer.tables, 'table', 'tables')),
        intact: levelUnverified('the format', 'not checked: the backup has no checksum'),
      };
    });
  },

  restore: async (path, context) => ({
    ...(existsSync(`${path}-wal`) ? await describeLog(path, context.signal) : describeMissingLog(path)),
    ...(await restoreSqlite(context, 'as a copy', async (folder) => ({
      copy: copySqliteFiles(path, folder),
      advice: COPY_SAFELY,
    }))),
  }),
};

async function describeLog(path: string, signal: AbortSignal): Promise<Pick<RestoredBackup, 'warning'>> {
  if (!(await hasLostCommits(`${path}-wal`, signal))) return {};
  return {
    warning:
      'The -wal file is corrupt, so SQLite discarded the changes after the corrupt frame. Create the backup with: sqlite3 FILE ".backup COPY"',
  };
}

/**
 * A `.backup` copy looks the same as a file copied without its WAL. Only a `-shm` file shows that the database was
 * open.
 */
function describeMissingLog(path: string): Pick<RestoredBackup, 'warning' | 'note'> {
  if (!usesWriteAheadLog(path)) return {};
  return existsSync(`${path}-shm`)
    ? { warning: `The -shm file is present, but the -wal file with the latest changes is missing. ${COPY_SAFELY}` }
    : {
        note: 'If the database file was copied while the application was running, the latest changes in its -wal file are not included.',
      };
}
