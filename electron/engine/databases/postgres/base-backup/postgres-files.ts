/**
 * The `postgres-files` format: a pg_basebackup backup (plain or tar) or a copied data directory. It includes its own
 * WAL, unless `wal` names an archive.
 */
import { existsSync } from 'node:fs';
import { POSTGRES_TABLES } from '../server/dialect.ts';
import { startDataFiles, RECOVERED_FOLDER } from '../replay/start-data-files.ts';
import { FaultError, faultCorrupt } from '../../../backups/core/fault.ts';
import {
  type BackupInspection,
  type BackupReader,
  type FileFormat,
  notListed,
} from '../../../backups/formats/format.ts';
import { levelVerified } from '../../../backups/core/levels.ts';
import { LIVE_POSTGRES_COPY } from '../../../backups/formats/copied-directory.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { appendSettings, configureRecovery, startCommands } from '../replay/start-commands.ts';
import { fetchCommands } from '../../../backups/commands/fetch-commands.ts';
import {
  copyFolder,
  feed,
  type StockCommand,
  type StockCommandInputs,
} from '../../../backups/commands/stock-command.ts';
import { combineArguments } from '../replay/combine-increments.ts';
import { findChainFiles } from './backup-pieces.ts';
import { inspectChain, unpackChain } from './base-chain.ts';
import { type EarlierBase, findEarlierBases } from './find-increments.ts';
import { readWithWal } from './read-with-wal.ts';

/** There are several markers, so a backup that is missing one is still detected and then fails the test. */
const MARK = /\/(?:global\/pg_(?:control|filenode\.map)|backup_manifest|pg_wal\.tar(?:\.\w+)*)$/u;

export const postgresFiles: FileFormat = {
  title: ({ major }) => `PostgreSQL ${major} data files`,
  marks: { folder: MARK },
  content: POSTGRES_TABLES,
  stockCommands: postgresFilesCommands,
  ...RECOVERED_FOLDER,
  mayHoldDatabases: true,
  ...readerOf([]),

  async findChain(path, source, context) {
    const earlier = await findEarlierBases(path, source, context);
    if ('fault' in earlier) return earlier;
    return earlier.length === 0 ? null : { dependsOn: earlier.map(({ link }) => link), reader: readerOf(earlier) };
  },
};

function readerOf(earlier: readonly EarlierBase[]): BackupReader {
  return {
    readWithWal: (task, path) => readWithWal(task, path, earlier),

    async inspect(path, context): Promise<BackupInspection> {
      try {
        const found = await inspectChain(await findChainFiles(path, earlier, context), context);
        const { firstSegment, madeMs } = found;
        if (firstSegment !== null && !found.ownSegments.includes(firstSegment))
          return notListed(
            faultCorrupt(
              `PostgreSQL cannot start from the backup: WAL segment ${firstSegment} is missing. If pg_wal.tar is next to the backup, specify the folder that contains both. Otherwise, specify the WAL archive with --wal, or run pg_basebackup with -X stream`,
            ),
          );
        return {
          listed: levelVerified('reading the data files', found.detail),
          intact: found.intact,
          restoredSize: found.size,
          facts: { data_files: true, ...(found.isUnannounced && { is_live_copy: true }) },
          dumpedFrom: { name: 'PostgreSQL', series: String(found.major) },
          ...(madeMs === null ? {} : { madeAt: { at: madeMs, by: 'pg_control' } }),
        };
      } catch (thrown) {
        if (thrown instanceof FaultError) return notListed(thrown);
        throw thrown;
      }
    },

    restore: (path, context, { database, dumpedFrom }) =>
      startDataFiles(context, {
        major: Number(dumpedFrom?.series),
        database,
        async write(cluster) {
          const { isUnannounced, chain } = await unpackChain(
            await findChainFiles(path, earlier, context),
            cluster,
            context,
          );
          return { chain, warning: isUnannounced ? LIVE_POSTGRES_COPY : undefined };
        },
      }),
  };
}

/** Builds the standard commands that restore a PostgreSQL data directory. */
function postgresFilesCommands(inputs: StockCommandInputs): StockCommand[] {
  const data = inputs.earlier.length === 0 ? unpackCommands(inputs) : combineCommands(inputs);
  return [...data, ...recoveryCommands(inputs), ...startCommands(inputs.folder)];
}

function combineCommands(inputs: StockCommandInputs): StockCommand[] {
  const commands: StockCommand[] = [];
  const folders = [...inputs.earlier, inputs.input].map((input, index) => {
    if (existsSync(`${input.file}/PG_VERSION`)) return input.file;
    const folder = `${inputs.folder}-base-${index + 1}`;
    commands.push({ run: ['mkdir', '-m', '700', folder] }, ...unpackCommands({ ...inputs, input, folder }));
    return folder;
  });
  return [
    ...commands,
    { comment: 'The backup is incremental. For each tablespace, add --tablespace-mapping=OLD=NEW.' },
    { run: ['pg_combinebackup', ...combineArguments(folders, inputs.folder)] },
  ];
}

function unpackCommands({ input, isFolder, folder, source }: StockCommandInputs): StockCommand[] {
  // `isFolder` is not set if the restore stopped early.
  if (!isFolder && namesInFolder(input.file).length === 0)
    return [feed(input, ['tar', '--extract', '--file=-', `--directory=${folder}`]), { run: ['chmod', '700', folder] }];
  const find = (start: string): string | undefined => namesInFolder(input.file).find((one) => one.startsWith(start));
  if (find('base.tar') === undefined) {
    const advice = {
      comment: 'If the folder contains base.tar, extract it instead, and extract pg_wal.tar into pg_wal.',
    };
    const copy = [copyFolder(input.file, folder), { run: ['chmod', '700', folder] }];
    // A directory inside an archive or on a remote host cannot be inspected here.
    return existsSync(input.file) ? copy : [advice, ...copy];
  }
  const unpack = (name: string, into: string): StockCommand => ({
    run: ['tar', '--extract', `--file=${input.file}/${find(name) ?? name}`, `--directory=${into}`],
  });
  return [
    unpack('base.tar', folder),
    ...(source.wal !== undefined && find('pg_wal.tar') === undefined ? [] : [unpack('pg_wal.tar', `${folder}/pg_wal`)]),
    { comment: 'Extract any other tar files to the locations listed in tablespace_map.' },
  ];
}

function recoveryCommands({ folder, source, evidence }: StockCommandInputs): StockCommand[] {
  if (source.wal === undefined) return [appendSettings(folder)];
  // PostgreSQL runs restore_command in the data folder.
  const fetched = fetchCommands(source.wal, true, source);
  const moved = fetched.commands.length === 0 ? [] : [{ run: ['mv', fetched.file, `${folder}/archived_wal`] }];
  const archive = shellWord(moved.length === 0 ? source.wal : 'archived_wal').replaceAll('%', '%%');
  return [
    ...fetched.commands,
    ...moved,
    { comment: 'If the WAL files are compressed, change restore_command to decompress them.' },
    ...configureRecovery(folder, `cp ${archive}/%f %p`, evidence),
  ];
}
