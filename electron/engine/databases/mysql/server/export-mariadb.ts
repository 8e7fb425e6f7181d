/** Exports a database or table from a temporary server as SQL without database or account names. */
import { dirname } from 'node:path';
import type { BackupContext } from '../../../backups/core/context.ts';
import { lastErrorLine, runProgram } from '../../../backups/core/run-program.ts';
import { MARIADB_CLIENT } from './mariadb-client.ts';
import type { TempMariaDb } from './temp-mariadb.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import type { DatabaseExport } from '../../../backups/core/restored.ts';

/**
 * Strips definers so that views and routines run as the restoring user, and drops the first line of newer dumps, which
 * breaks other clients. Row data is unchanged.
 */
const PORTABLE = String.raw`1{/999999\\-/d;};/^ALTER DATABASE /d;/^(\/\*!5[0-9]{4} |CREATE DEFINER)/s/DEFINER=${'`[^`]*`(@`[^`]*`)?'} ?//`;

export function exportMariaDb(
  scratch: TempMariaDb,
  context: BackupContext,
  about: Pick<DatabaseExport, 'database' | 'isNamed'>,
): DatabaseExport {
  return {
    ...about,
    async write(file, database, table) {
      const [, ...words] = MARIADB_CLIENT.dump(database, table);
      const options = [
        `--defaults-file=${scratch.options}`,
        '--max-allowed-packet=1G',
        '--default-character-set=utf8mb4',
      ];
      const dump = scratch.dumpCommand([...options, ...words]);
      const outcome = await runProgram(context, {
        before: [dump.argv, ['sed', '-E', PORTABLE]],
        argv: ['dd', 'bs=65536', `of=${file}`],
        env: { ...dump.env, LC_ALL: 'C' },
        cwd: dirname(file),
      });
      if (!outcome.ok)
        throw new InconclusiveError(
          'not-exported',
          `Failed to export the data from the temporary server: ${lastErrorLine(outcome)}.`,
        );
    },
  };
}
