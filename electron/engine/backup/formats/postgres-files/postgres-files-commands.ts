/** Builds the standard commands that restore a PostgreSQL data directory. */
import { existsSync } from 'node:fs';
import { copyFolder, type StockCommand, type StockCommandInputs } from '../../stock/stock-command.ts';
import { namesInFolder } from '../../../base/files/file-access.ts';

export function postgresFilesCommands({ input, folder }: StockCommandInputs): StockCommand[] {
  const start = { run: ['pg_ctl', `--pgdata=${folder}`, 'start'] };
  if (!namesInFolder(input.file).some((name) => name.startsWith('base.tar'))) {
    const advice = {
      comment: 'If the folder contains base.tar, extract it instead, and extract pg_wal.tar into pg_wal.',
    };
    const copy = [copyFolder(input.file, folder), { run: ['chmod', '700', folder] }, start];
    // A directory inside an archive or on a remote host cannot be inspected here.
    return existsSync(input.file) ? copy : [advice, ...copy];
  }
  const unpack = (name: string, into: string): StockCommand => {
    const file = namesInFolder(input.file).find((one) => one.startsWith(name)) ?? name;
    return { run: ['tar', '--extract', `--file=${input.file}/${file}`, `--directory=${into}`] };
  };
  return [
    unpack('base.tar', folder),
    unpack('pg_wal.tar', `${folder}/pg_wal`),
    { comment: 'Extract any other tar files to the locations listed in tablespace_map.' },
    start,
  ];
}
