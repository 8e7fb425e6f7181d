/** Builds the pgBackRest commands for a manual restore. */
import { startCommands, stopOf } from '../../contents/postgres-files/start-commands.ts';
import { isS3Address, readS3Address } from '../../sources/s3/s3-address.ts';
import type { StockCommand, StockCommandInputs } from '../../commands/stock-command.ts';

/** pgBackRest only connects to an object store over TLS. */
export const canReadBucket = (at: string, endpoint = 'https://s3.amazonaws.com'): boolean =>
  isS3Address(at) && URL.parse(endpoint)?.protocol === 'https:';

export function pgBackRestCommands(inputs: StockCommandInputs): StockCommand[] {
  const { input, source, folder, copy, keyFile, evidence } = inputs;
  const cipher = { PGBACKREST_REPO1_CIPHER_TYPE: 'aes-256-cbc', PGBACKREST_REPO1_CIPHER_PASS: 'PASSPHRASE' };
  const keys = { PGBACKREST_REPO1_S3_KEY: 'ACCESS_KEY_ID', PGBACKREST_REPO1_S3_KEY_SECRET: 'SECRET_ACCESS_KEY' };
  const isInBucket = isS3Address(input.file);
  const stop = stopOf(evidence);
  return [
    ...(keyFile === null ? [] : [{ variables: cipher }]),
    ...(isInBucket ? [{ variables: keys }] : []),
    { run: ['mkdir', '-m', '700', `${folder}/data`, `${folder}/tablespaces`] },
    ...(stop?.why ?? []),
    {
      run: [
        'pgbackrest',
        '--no-config',
        ...(isInBucket ? bucketOptions(inputs) : [`--repo1-path=${input.file}`]),
        `--stanza=${source.stanza ?? ''}`,
        `--set=${copy}`,
        `--pg1-path=${folder}/data`,
        `--tablespace-map-all=${folder}/tablespaces`,
        ...(stop === null ? [] : [`--type=${stop.type}`, `--target=${stop.value}`, '--target-action=promote']),
        ...(evidence.timeline === undefined ? [] : [`--target-timeline=${evidence.timeline}`]),
        '--archive-mode=off',
        '--log-level-file=off',
        'restore',
      ],
    },
    ...startCommands(`${folder}/data`),
  ];
}

function bucketOptions({ input, source: { endpoint, region = 'us-east-1', ca } }: StockCommandInputs): string[] {
  const { bucket, key } = readS3Address(input.file);
  const { hostname, port } = new URL(endpoint ?? `https://s3.${region}.amazonaws.com`);
  return [
    '--repo1-type=s3',
    `--repo1-s3-bucket=${bucket}`,
    `--repo1-path=/${key.replace(/\/+$/u, '')}`,
    `--repo1-s3-endpoint=${hostname}`,
    `--repo1-s3-region=${region}`,
    ...(endpoint === undefined ? [] : ['--repo1-s3-uri-style=path']),
    ...(port === '' ? [] : [`--repo1-storage-port=${port}`]),
    ...(ca === undefined ? [] : [`--repo1-storage-ca-file=${ca}`]),
  ];
}
