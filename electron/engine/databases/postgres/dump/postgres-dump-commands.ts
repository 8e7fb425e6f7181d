/** Builds the standard commands that prepare a PostgreSQL dump for psql or pg_restore. */
import { PG_RESTORE } from '../clients.ts';
import { through } from '../../../backups/commands/layer-commands.ts';
import { loadedByClient } from '../../load-commands.ts';

const into = 'postgres';
const caution = 'The roles that own objects in the dump must already exist.';

/** A directory cannot be piped, so pg_restore converts it to SQL. */
export const ARCHIVE_COMMANDS = loadedByClient(({ input, isFolder }) =>
  isFolder
    ? { into, caution, form: 'sql', input: through(input, [...PG_RESTORE, '--no-tablespaces', '--file=-']) }
    : { into, caution, form: 'archive', input },
);

/** Strips the leading DROP statements, because those objects do not exist in a new database. */
const WITHOUT_DROPS = ['sed', '-E', '1,/^CREATE /{/^(DROP|ALTER .* DROP) /d;}'];

export const SQL_COMMANDS = loadedByClient(({ input, evidence }) => ({
  into,
  caution,
  form: 'sql',
  input: evidence.drops_first === true ? through(input, WITHOUT_DROPS) : input,
}));

/** Strips the statements that fail on a new server. */
const FOR_NEW_SERVER = [
  'sed',
  '-E',
  '-e',
  '1,/^.connect /{/ template1;/b',
  '-e',
  '/^(DROP |CREATE ROLE "?postgres"?;)/d;}',
];

export const SERVER_COMMANDS = loadedByClient(({ input }) => ({
  into,
  form: 'sql',
  isWholeServer: true,
  caution: 'The dump specifies its own database names and would overwrite those databases. Use an empty server.',
  input: through(input, FOR_NEW_SERVER),
}));
