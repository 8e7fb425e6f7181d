/**
 * The commands for pgBackRest, Barman and base backups. As in a run, a temporary server replays the WAL, so the target
 * needs no access to the backups.
 */
import { posix } from 'node:path';
import { isCloudBucket } from '../../backups/formats/barman/barman-commands.ts';
import { FORMATS } from '../../backups/formats/formats.ts';
import { fetchCommands } from '../../backups/commands/fetch-commands.ts';
import { feed, type StockCommand, type StockCommandInputs } from '../../backups/commands/stock-command.ts';
import type { OpenLevel } from './backup-shape.ts';
import { BARMAN_CONFIG, BARMAN_SERVER, CONFIGURE_BARMAN, COPY_WAL, UNPACK_BASE_BACKUP } from './postgres-scripts.ts';
import type { Procedure } from './procedure.ts';
import { PWD, showWord } from './shell-syntax.ts';
import { NoPrintedCommand } from './printed-step.ts';

/** A downloaded repository has a relative path, which these tools refuse. */
const pathOf = ({ input }: StockCommandInputs): string => input.file.replace(/^\.\//u, `${PWD}/`);

/** Omits the format's advice and its command that starts the server, because `replay_wal` does that. */
function commandsOfFormat({ level, places }: OpenLevel, folder: string): StockCommand[] {
  return FORMATS[level.engine]
    .stockCommands({ ...places, folder, input: { file: pathOf(places), stages: [] } })
    .filter((one) => 'variables' in one || (!('comment' in one) && one.run?.[0] !== 'pg_ctl'));
}

const argvOf = (commands: readonly StockCommand[], program: string): string[] =>
  commands.flatMap((one) => ('run' in one && one.run?.[0] === program ? one.run : []));

/** The configuration of the Barman server is not in its repository. */
function withBarman(procedure: Procedure, { places }: OpenLevel, verb: string, ...args: string[]): StockCommand[] {
  if (places.evidence.barman_cloud === true)
    throw new NoPrintedCommand(
      `${showWord(posix.basename(places.input.file))} was written by barman-cloud, whose tools only read a bucket. Upload it to one, and restore it with barman-cloud-restore.`,
    );
  return [
    { run: [procedure.define('configure_barman', () => CONFIGURE_BARMAN), pathOf(places)] },
    { run: ['barman', '-c', BARMAN_CONFIG, verb, BARMAN_SERVER, ...args] },
  ];
}

const isInCloud = ({ places }: OpenLevel): boolean => isCloudBucket(places.input.file, places.evidence);

/**
 * Lists the backups in a repository, with the options of the format's restore command.
 * @throws NoPrintedCommand
 */
export function listPhysicalBackups(procedure: Procedure, opened: OpenLevel): StockCommand[] {
  const { level, places } = opened;
  if (level.engine === 'barman' && !isInCloud(opened)) return withBarman(procedure, opened, 'list-backups');
  const commands = commandsOfFormat(opened, '');
  const variables = commands.filter((one) => 'variables' in one);
  if (level.engine === 'barman') {
    const server = argvOf(commands, 'barman-cloud-restore').slice(1, -2);
    return [...variables, { run: ['barman-cloud-backup-list', ...server] }];
  }
  if (places.source.stanza === undefined)
    throw new NoPrintedCommand('The stanza of this pgBackRest repository is unknown. Add it to the system file.');
  const options = argvOf(commands, 'pgbackrest').filter((word) => /^--(?:no-config|repo1-|stanza=)/u.test(word));
  return [...variables, { run: ['pgbackrest', ...options, 'info'] }];
}

function unpackBaseBackup(procedure: Procedure, { places }: OpenLevel, folder: string): StockCommand[] {
  const { input, isFolder, source } = places;
  const files = isFolder
    ? { run: [procedure.define('unpack_base_backup', () => UNPACK_BASE_BACKUP), input.file, folder] }
    : feed(input, ['tar', '-xf', '-', '-C', `${folder}/data`]);
  if (source.wal === undefined) return [files];
  const { commands, file } = fetchCommands(source.wal, true, source);
  return [files, ...commands, { run: [procedure.define('copy_wal', () => COPY_WAL), file, folder] }];
}

/**
 * Writes the data directory to `folder/data`.
 * @throws NoPrintedCommand
 */
export function unpackPhysicalBackup(procedure: Procedure, opened: OpenLevel, folder: string): StockCommand[] {
  const { level, places } = opened;
  const data = `${PWD}/${folder}/data`;
  if (level.engine === 'pgbackrest')
    return [
      { run: ['mkdir', '-m', '700', folder] },
      // The server reads the WAL from the repository.
      ...(places.input.file.startsWith('./') ? [{ run: ['chown', '-hR', 'postgres', places.input.file] }] : []),
      ...commandsOfFormat(opened, `${PWD}/${folder}`),
    ];
  const commands =
    level.engine !== 'barman'
      ? unpackBaseBackup(procedure, opened, folder)
      : isInCloud(opened)
        ? commandsOfFormat(opened, data)
        : withBarman(procedure, opened, 'recover', places.copy, data);
  return [{ run: ['mkdir', '-m', '700', folder, `${folder}/data`] }, ...commands];
}
