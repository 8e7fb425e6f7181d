/** Builds the pgBackRest commands for a manual restore. */
import type { StockCommand, StockCommandInputs } from '../../stock/stock-command.ts';

export function pgBackRestCommands({ input, source, folder, copy, keyFile }: StockCommandInputs): StockCommand[] {
  const variables = { PGBACKREST_REPO1_CIPHER_TYPE: 'aes-256-cbc', PGBACKREST_REPO1_CIPHER_PASS: 'PASSPHRASE' };
  return [
    ...(keyFile === null ? [] : [{ variables }]),
    { run: ['mkdir', '-m', '700', `${folder}/data`, `${folder}/tablespaces`] },
    {
      run: [
        ...['pgbackrest', '--no-config', `--repo1-path=${input.file}`, `--stanza=${source.stanza ?? ''}`],
        ...[`--set=${copy}`, `--pg1-path=${folder}/data`, `--tablespace-map-all=${folder}/tablespaces`],
        ...['--archive-mode=off', '--log-level-file=off', 'restore'],
      ],
    },
    { run: ['pg_ctl', `--pgdata=${folder}/data`, 'start'] },
  ];
}
