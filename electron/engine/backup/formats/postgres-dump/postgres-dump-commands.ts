/** How psql and pg_restore restore a dump. */
import { PG_RESTORE, PSQL } from '../../../runbooks/format/system/restore/load-commands.ts';
import { createDatabase } from '../../contents/postgres/postgres-client.ts';
import type { Format } from '../format.ts';
import {
  feed,
  type StockCommand,
  type StockInput,
  type StockPlaces,
  type StockProgram,
} from '../../stock/stock-command.ts';

/** Everything then belongs to the user who restores. */
function restoreArchive(input: StockInput, database: string, options: string[]): StockProgram {
  const restore = [...PG_RESTORE, '--no-owner', '--no-privileges', '--no-tablespaces'];
  const argv = [...restore, `--dbname=${database}`, ...options];
  return input.stages.length > 0 ? feed(input, argv) : { run: [...argv, input.file] };
}

/** @param dropsFirst sed leaves out what the dump removes first, because a new database does not have it */
function restoreSql(input: StockInput, database: string, dropsFirst: boolean): StockProgram {
  const once = [...PSQL, '--single-transaction', `--dbname=${database}`, '--file=-'];
  return dropsFirst ? feed(input, ['sed', '-E', '1,/^CREATE /{/^(DROP|ALTER .* DROP) /d;}'], once) : feed(input, once);
}

/** Of a dump that names its own databases. sed leaves out what fails on a new server. */
export function restoreServerSql(input: StockInput, user: string): StockProgram {
  return feed(
    input,
    ['sed', '-E', '-e', '1,/^.connect /{/ template1;/b', '-e', `/^(DROP |CREATE ROLE "?${user}"?;)/d;}`],
    [...PSQL, '--dbname=postgres'],
  );
}

function commandsOf(loadOriginal: NonNullable<Format['loadOriginal']>): Pick<Format, 'loadOriginal' | 'stockCommands'> {
  return {
    loadOriginal,
    stockCommands: ({ input, database, evidence }) => [
      { run: createDatabase(database) },
      loadOriginal.program(input, database, evidence),
    ],
  };
}

export const ARCHIVE_COMMANDS = commandsOf({
  keepsOwners: false,
  program: (input, database) => restoreArchive(input, database, ['--single-transaction']),
});

export const SQL_COMMANDS = commandsOf({
  keepsOwners: true,
  program: (input, database, evidence) => restoreSql(input, database, evidence.drops_first === true),
});

export const serverSqlCommands = ({ input }: StockPlaces): StockCommand[] => [
  { comment: 'The dump names its own databases and would overwrite them. Use an empty server.' },
  restoreServerSql(input, 'postgres'),
];
