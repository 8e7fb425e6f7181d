/** Builds the standard commands that restore a PostgreSQL data directory. */
import { existsSync } from 'node:fs';
import { shellWord } from '../../../../contract/quoting.ts';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { appendSettings, configureRecovery, startCommands } from '../../contents/postgres-files/start-commands.ts';
import { fetchCommands } from '../../commands/fetch-commands.ts';
import { copyFolder, feed, type StockCommand, type StockCommandInputs } from '../../commands/stock-command.ts';

export function postgresFilesCommands(inputs: StockCommandInputs): StockCommand[] {
  return [...unpackCommands(inputs), ...recoveryCommands(inputs), ...startCommands(inputs.folder)];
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
