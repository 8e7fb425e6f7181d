/** The commands that load a dump into a database server. */
import type { StageRequest } from '../../../contract/stage-request.ts';
import { FORMATS } from '../../backups/formats/formats.ts';
import { through } from '../../backups/commands/layer-commands.ts';
import type { StockDump } from '../../backups/commands/load-commands.ts';
import { feed, type PrintedInput } from '../../backups/commands/stock-command.ts';
import type { ResolvedTarget } from '../../runbooks/system-file/targets/target-behaviour.ts';
import { machineOf } from '../../runbooks/system-file/resolved-targets.ts';
import { MONGORESTORE_OPTIONS } from '../../databases/core/clients.ts';
import { LOAD_FOLDER } from '../../databases/mongodb/load.ts';
import { script } from '../../databases/core/load-target.ts';
import { isDataFolder } from '../system-plan/offer-parts.ts';
import {
  createScript,
  emptyMysqlScript,
  maintenanceDatabase,
  mysqlFilter,
  NEW_DATABASE,
  postgresFilter,
  swapScript,
} from './database-scripts.ts';
import type { OpenLevel } from './backup-shape.ts';
import type { BackupOpener } from './open-backup.ts';
import { DUMP_DATABASE } from './postgres-scripts.ts';
import type { Procedure } from './procedure.ts';
import { hasVariable, quoteAll, showWord, toIdentifier, variable } from './shell-syntax.ts';
import { NoPrintedCommand, type StepList } from './printed-step.ts';

export interface Restore {
  procedure: Procedure;
  list: StepList;
  opener: BackupOpener;
  place: ResolvedTarget;
  /** The name of the database, or the path. */
  target: string;
  /** Empty if the target has none. */
  owner: string;
  /** Names the step's files and functions. */
  label: string;
  request: StageRequest;
}

type Dump = Pick<StockDump, 'input' | 'form'> & { isWholeServer: boolean };

export const mysqlClientOf = ({ definition }: ResolvedTarget): string =>
  (typeof definition === 'object' && 'mysql' in definition ? definition.client : undefined) ?? 'mariadb';

const MYSQL_LOAD = ['--binary-mode', '--max-allowed-packet=1G'];
const PSQL_LOAD = ['-v', 'ON_ERROR_STOP=1', '-o', '/dev/null', '-f', '-'];

const EMPTY_SERVER = 'The dump writes to the databases that it names, so the server must be empty.';

const clientOf =
  ({ procedure, place }: Restore) =>
  (...argv: string[]): string[] =>
    procedure.targets.on(place, argv);

/** @throws NoPrintedCommand */
export function loadDatabase(restore: Restore, opened: OpenLevel, depth: number): void {
  const { request, target, owner } = restore;
  const { level, places } = opened;
  if (request.into === 'mongodb') return loadMongoDb(restore, opened);
  const dump = FORMATS[level.engine].stockDump?.(places);
  if (request.all_databases === true) return loadServer(restore, dump);
  if (hasVariable(`${target}${owner}${restore.opener.database ?? ''}`))
    throw new NoPrintedCommand(
      "The name or owner of this database is only known in the incident. Load the backup with the database's own client.",
    );
  const isWholeServer = dump?.isWholeServer === true;
  // The filter in the kit replaces that of the format.
  const source =
    dump === undefined
      ? dumpFromFiles(restore, opened, depth)
      : { form: dump.form, input: level.isFolder ? dump.input : places.input, isWholeServer };
  if (request.into === 'postgres') loadPostgres(restore, source);
  else loadMysql(restore, source);
}

/**
 * A physical backup is not a dump, and cannot be loaded into a server that runs.
 * @throws NoPrintedCommand
 */
function dumpFromFiles({ procedure, list, opener, place, target }: Restore, opened: OpenLevel, depth: number): Dump {
  const name = opener.database ?? target;
  const { engine } = opened.level;
  if (isDataFolder(engine)) {
    const folder = opener.unpack(list, opened, depth);
    const user = procedure.values.fill(place.behaviour.fields['user'] ?? '') || 'postgres';
    const dump = [procedure.define('dump_database', () => DUMP_DATABASE), folder, user, name];
    list.say(
      `dump_database starts that server again, and runs pg_dump on the database ${name} as the role ${showWord(user)}.`,
    );
    return { form: 'archive', input: { file: folder, stages: [dump] }, isWholeServer: false };
  }
  if (engine !== 'mariabackup')
    throw new NoPrintedCommand(`Load the database ${name} from this ${engine} backup with the tool that created it.`);
  list.say(
    `This backup is not a dump. After these commands, start a temporary server of the same major version on its files, as an account other than root. Wait until it has recovered, and dump the database ${name} from it with mariadb-dump --routines --events.`,
  );
  opener.unpack(list, opened, depth);
  list.ask('DUMP', 'the path of that dump');
  return { form: 'sql', input: { file: variable('DUMP'), stages: [] }, isWholeServer: false };
}

const filtered = ({ procedure, label }: Restore, input: PrintedInput, script: string): PrintedInput =>
  through(input, ['env', 'LC_ALL=C', 'sed', '-Ef', procedure.file(`${label}.sed`, () => script)]);

function loadPostgres(restore: Restore, { input, form, isWholeServer }: Dump): void {
  const { procedure, list, opener, target, owner, label } = restore;
  const on = clientOf(restore);
  const runFile = (database: string, name: string, sql: string): string =>
    procedure.line({
      run: on('psql', '-Xq', '-d', database),
      stdin: { file: procedure.file(`${label}-${name}.sql`, () => sql) },
    });
  const load =
    form === 'archive'
      ? feed(input, on('pg_restore', '--single-transaction', '--no-tablespaces', '-d', NEW_DATABASE))
      : feed(
          filtered(restore, input, postgresFilter(isWholeServer ? (opener.database ?? target) : null)),
          on('psql', '-Xq1', '-d', NEW_DATABASE, ...PSQL_LOAD),
        );
  list.say(
    `The dump is loaded into a new database, which the last command renames to ${target}. If the load fails, start again at the command that runs ${label}-create.sql.${procedure.isRebuild ? '' : ' Create any role that it reports as missing first.'}`,
  );
  list.run(
    runFile(maintenanceDatabase(target), 'create', createScript(target, owner)),
    procedure.line(load),
    runFile(NEW_DATABASE, 'swap', swapScript(target)),
  );
  list.expect(
    'The last command prints “The database is restored.”, and the name under which it keeps a database that existed before.',
  );
}

function loadMysql(restore: Restore, { input }: Dump): void {
  const { procedure, list, opener, place, target, label } = restore;
  const on = clientOf(restore);
  const client = mysqlClientOf(place);
  if (!procedure.isRebuild) {
    const dump = on(client === 'mysql' ? 'mysqldump' : 'mariadb-dump', '--hex-blob', '--routines', '--', target);
    const kept = `${procedure.runbook.front.system}-${place.name}-before`;
    list.say(
      'The command that writes to your home folder saves the current data, which the next one deletes. Skip it only if the database no longer exists.',
    );
    list.run(`${procedure.line(dump)} > ~/${kept}-$(date +%s).sql`);
  }
  const only = opener.database ?? (opener.shape.databases.length > 1 ? target : null);
  const empty = procedure.file(`${label}-empty.sql`, () => emptyMysqlScript(target));
  list.run(
    procedure.line({ run: on(client, '-D', 'information_schema'), stdin: { file: empty } }),
    procedure.line(feed(filtered(restore, input, mysqlFilter(only)), on(client, ...MYSQL_LOAD))),
    procedure.line(on(client, '-e', 'SHOW TABLES')),
  );
  list.expect("The application's tables.");
}

function loadServer(restore: Restore, dump: StockDump | undefined): void {
  if (dump === undefined)
    throw new NoPrintedCommand(
      'Copy the backup to the new database server, and restore it with the tool that created it.',
    );
  const { procedure, list, place, request } = restore;
  const on = clientOf(restore);
  const client = mysqlClientOf(place);
  list.say(EMPTY_SERVER);
  if (request.into === 'postgres')
    list.run(procedure.line(feed(dump.input, on('psql', '-Xq', '-d', 'postgres', ...PSQL_LOAD))));
  else
    list.run(
      procedure.line(feed(dump.input, on(client, '-D', 'information_schema', ...MYSQL_LOAD))),
      procedure.line(on(client, '-D', 'information_schema', '-e', 'FLUSH PRIVILEGES')),
    );
}

function loadMongoDb(restore: Restore, { level, places: { input } }: OpenLevel): void {
  const { procedure, list, place, label } = restore;
  const argv = ['mongorestore', ...MONGORESTORE_OPTIONS];
  list.say(EMPTY_SERVER);
  if (level.isFolder) {
    const login = procedure.values.fillAll(place.behaviour.enter({ argv, env: {} }).argv);
    const load = procedure.targets.on(machineOf(place), script(LOAD_FOLDER, ...login));
    if (load[0] !== 'on') procedure.needs('mongorestore');
    const name = procedure.define(`load_${toIdentifier(label)}`, () => [
      '_folder=$(cd -- "$1" && pwd) _member=.',
      // mongorestore skips collections that are not in the folder of a database.
      'if ls "$_folder"/*.metadata.json* >/dev/null 2>&1; then _member=./${_folder##*/} _folder=${_folder%/*}/; fi',
      `tar -chf - -C "$_folder" "$_member" | ${quoteAll(load)}`,
    ]);
    list.say(`${name} copies the folder to the target, and runs mongorestore there.`);
    list.run(procedure.line([name, input.file]));
  } else list.run(procedure.line(feed(input, clientOf(restore)(...argv, '--archive'))));
  // mongorestore exits with 0 even if it has skipped every file.
  list.expect('The last line reports more than 0 documents restored, and 0 failed.');
}
