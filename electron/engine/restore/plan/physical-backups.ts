/**
 * The commands for pgBackRest, Barman and base backups. As in a run, a temporary server replays the WAL, so the target
 * needs no access to the backups.
 */
import { EngineError } from '../../../contract/errors.ts';
import { PHYSICAL_BACKUP_SCRIPT } from '../../databases/postgres/physical-backup.ts';
import { isCloudBucket } from '../../databases/postgres/barman/barman-commands.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { fetchCommands } from '../../backups/commands/fetch-commands.ts';
import { feed, type StockCommand, type StockCommandInputs } from '../../backups/commands/stock-command.ts';
import type { OpenLevel } from './plan-open.ts';

/** The shell into which the operator types the commands. */
export interface OperatorShell {
  /** A word for its working folder. */
  pwd: string;
  defineCommand(script: { name: string; text: string }, command: string): string;
}

const fromScript = (shell: OperatorShell, command: string): string =>
  shell.defineCommand(PHYSICAL_BACKUP_SCRIPT, command);

/** A downloaded repository has a relative path, which these tools refuse. */
const pathOf = (shell: OperatorShell, { input }: StockCommandInputs): string =>
  input.file.replace(/^\.\//u, `${shell.pwd}/`);

/** Omits the format's advice and its command that starts the server, because `replay_wal` does that. */
function commandsOfFormat(shell: OperatorShell, { level, places }: OpenLevel, folder: string): StockCommand[] {
  return FORMATS[level.engine]
    .stockCommands({ ...places, folder, input: { file: pathOf(shell, places), stages: [] } })
    .filter((one) => 'variables' in one || (!('comment' in one) && one.run?.[0] !== 'pg_ctl'));
}

const argvOf = (commands: readonly StockCommand[], program: string): string[] =>
  commands.flatMap((one) => ('run' in one && one.run?.[0] === program ? one.run : []));

/** The configuration of the Barman server is not in its repository. */
function withBarman(shell: OperatorShell, { places }: OpenLevel, verb: string, ...args: string[]): StockCommand[] {
  if (places.evidence.barman_cloud === true)
    throw new EngineError(
      'refused',
      'This backup was written by barman-cloud, whose tools only read a bucket. Upload it to one, and restore it with barman-cloud-restore.',
    );
  return [
    { run: [fromScript(shell, 'configure_barman'), pathOf(shell, places)] },
    { run: ['barman', '-c', 'barman.conf', verb, 'backup', ...args] },
  ];
}

const isInCloud = ({ places }: OpenLevel): boolean => isCloudBucket(places.input.file, places.evidence);

/**
 * Lists the backups in a repository, with the options of the format's restore command.
 * @throws EngineError `refused`
 */
export function listPhysicalBackups(shell: OperatorShell, opened: OpenLevel): StockCommand[] {
  const { level, places } = opened;
  if (level.engine === 'barman' && !isInCloud(opened)) return withBarman(shell, opened, 'list-backups');
  const commands = commandsOfFormat(shell, opened, '');
  const variables = commands.filter((one) => 'variables' in one);
  if (level.engine === 'barman') {
    const server = argvOf(commands, 'barman-cloud-restore').slice(1, -2);
    return [...variables, { run: ['barman-cloud-backup-list', ...server] }];
  }
  if (places.source.stanza === undefined)
    throw new EngineError('refused', 'The stanza of this pgBackRest repository is unknown. Add it to the system file.');
  const options = argvOf(commands, 'pgbackrest').filter((word) => /^--(?:no-config|repo1-|stanza=)/u.test(word));
  return [...variables, { run: ['pgbackrest', ...options, 'info'] }];
}

function unpackBaseBackup(shell: OperatorShell, { places }: OpenLevel, folder: string): StockCommand[] {
  const { input, isFolder, source } = places;
  const files = isFolder
    ? { run: [fromScript(shell, 'unpack_base_backup'), input.file, folder] }
    : feed(input, ['tar', '-xf', '-', '-C', `${folder}/data`]);
  if (source.wal === undefined) return [files];
  const { commands, file } = fetchCommands(source.wal, true, source);
  return [files, ...commands, { run: [fromScript(shell, 'copy_wal'), file, folder] }];
}

/**
 * Writes the data directory to `folder/data`.
 * @throws EngineError `refused`
 */
export function unpackPhysicalBackup(shell: OperatorShell, opened: OpenLevel, folder: string): StockCommand[] {
  const { level, places } = opened;
  const data = `${shell.pwd}/${folder}/data`;
  if (level.engine === 'pgbackrest')
    return [
      { run: ['mkdir', '-m', '700', folder] },
      // The server reads the WAL from the repository.
      ...(places.input.file.startsWith('./') ? [{ run: ['chown', '-hR', 'postgres', places.input.file] }] : []),
      ...commandsOfFormat(shell, opened, `${shell.pwd}/${folder}`),
    ];
  const create = { run: ['mkdir', '-m', '700', folder, `${folder}/data`] };
  if (level.engine !== 'barman') return [create, ...unpackBaseBackup(shell, opened, folder)];
  if (isInCloud(opened)) return [create, ...commandsOfFormat(shell, opened, data)];
  return [create, ...withBarman(shell, opened, 'recover', places.copy, data)];
}

/** Returns the command that makes the unpacked data directory consistent, with the text for the operator. */
export function replayLog(
  shell: OperatorShell,
  { level, places }: OpenLevel,
  { folder, isLocal }: { folder: string; isLocal: boolean },
): { run: string[]; text: string[]; expect: string; hasArchive: boolean } {
  const access = level.engine === 'pgbackrest' && isLocal ? ', which must be able to read the repository' : '';
  const text = [
    `replay_wal runs a temporary server on this computer, as the account postgres${access}. Install the PostgreSQL server of production's major version first. These commands do not restore tablespaces.`,
  ];
  const hasArchive = places.source.wal !== undefined || level.engine !== 'postgres-files';
  return {
    run: [fromScript(shell, 'replay_wal'), folder],
    text,
    hasArchive,
    expect:
      'The messages of the backup tool, the time of the last replayed transaction if there is one, and “The WAL is replayed.” Check that time, because recovery also ends at a WAL file that is missing.',
  };
}

export const DATA_DIRECTORY_NOTE = 'The data directory has WAL archiving off, and no ALTER SYSTEM settings.';

/** Returns the command that prints a dump of one database from the replayed data directory. */
export function dumpDatabase(shell: OperatorShell, folder: string, user: string, database: string): string[] {
  return [fromScript(shell, 'dump_database'), folder, user || 'postgres', database];
}

/** For a physical backup whose temporary server the operator has to start, the command that dumps a database from it. */
export const manualDumpCommand = ({ level }: OpenLevel): string | null =>
  level.engine === 'mariabackup' ? 'mariadb-dump --routines --events' : null;
