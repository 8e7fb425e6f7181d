/** How pgBackRest itself restores a backup. */
import type { StockCommand, StockPlaces } from '../../stock/stock-command.ts';

/** @param repository null for the one in pgbackrest.conf @param folder has the empty folders `data` and `tablespaces` */
export function pgBackRestRestore(repository: string | null, stanza: string, folder: string, set?: string): string[] {
  return [
    'pgbackrest',
    ...(repository === null ? [] : ['--no-config', `--repo1-path=${repository}`]),
    `--stanza=${stanza}`,
    ...(set === undefined ? [] : [`--set=${set}`]),
    `--pg1-path=${folder}/data`,
    `--tablespace-map-all=${folder}/tablespaces`,
    '--archive-mode=off',
    '--log-level-file=off',
    'restore',
  ];
}

export function pgBackRestCommands({ input, source, folder, copy, keyFile }: StockPlaces): StockCommand[] {
  const variables = { PGBACKREST_REPO1_CIPHER_TYPE: 'aes-256-cbc', PGBACKREST_REPO1_CIPHER_PASS: 'PASSPHRASE' };
  return [
    ...(keyFile === null ? [] : [{ variables }]),
    { run: ['mkdir', '-m', '700', `${folder}/data`, `${folder}/tablespaces`] },
    { run: pgBackRestRestore(input.file, source.stanza ?? '', folder, copy) },
    { run: ['pg_ctl', `--pgdata=${folder}/data`, 'start'] },
  ];
}
