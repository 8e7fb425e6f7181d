/** The `pgbackrest` format: detects a repository, its stanzas and its encryption. */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { KnownAnswer } from '../../../../contract/known-answer.ts';
import type { BackupSource, RecognisedBackup } from '../../../../contract/restore-test.ts';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { POSTGRES_TABLES } from '../server/dialect.ts';
import type { RepositoryFormat } from '../../../backups/formats/format.ts';
import { detectEncryption } from '../../../backups/layers/detect-encryption.ts';
import type { BackupLocation } from '../../../backups/sources/location.ts';
import { isS3Address, readS3Address } from '../../../backups/sources/s3/s3-address.ts';
import { withLocalMirror, withReadableRepository } from '../../../backups/sources/with-local-mirror.ts';
import { RECOVERED_FOLDER } from '../replay/start-data-files.ts';
import type { CheckVerdict } from '../../../backups/core/outcome.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';
import { startCommands, stopOf } from '../replay/start-commands.ts';
import type { StockCommand, StockCommandInputs } from '../../../backups/commands/stock-command.ts';
import { listPgBackRest, readPgBackRest } from './pgbackrest.ts';

const INDEX = /(?:\.info(?:\.copy)?|backup\.manifest(?:\.copy)?|backup\.history\/.*)$/u;

// Builds the pgBackRest commands for a manual restore.

/** pgBackRest only connects to an object store over TLS. */
const canReadBucket = (at: string, endpoint = 'https://s3.amazonaws.com'): boolean =>
  isS3Address(at) && URL.parse(endpoint)?.protocol === 'https:';

function pgBackRestCommands(inputs: StockCommandInputs): StockCommand[] {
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

export const pgbackrest: RepositoryFormat = {
  title: ({ major }) => `pgBackRest backup of PostgreSQL ${major}`,
  marks: { folder: /\/backup\/[^/]+\/backup\.info$/u, ownsInnerFolders: true },
  content: POSTGRES_TABLES,
  stockCommands: pgBackRestCommands,
  ...RECOVERED_FOLDER,
  mayHoldDatabases: true,
  repository: {
    title: 'pgBackRest repository',
    isAlwaysEncrypted: false,
    marksIn: (path) =>
      namesInFolder(`${path}/backup`)
        .map((stanza) => `${path}/backup/${stanza}/backup.info`)
        .filter((index) => existsSync(index)),
    isReadInPlace: canReadBucket,
    look: readStanzas,
    indexOf: (paths) => paths.filter((path) => INDEX.test(path)),
    copies: (spec, context) =>
      isS3Address(spec.at)
        ? withLocalMirror(spec, context, { index: INDEX, work: listPgBackRest })
        : withReadableRepository(spec, context, { work: listPgBackRest }),
    read(task) {
      const { spec, context, reading } = task;
      const work = (local: BackupSpec, here: BackupContext): Promise<CheckVerdict | null> =>
        readPgBackRest({ ...task, spec: local, context: here });
      return isS3Address(spec.at)
        ? withLocalMirror(spec, context, { index: INDEX, reading, work })
        : withReadableRepository(spec, context, { reading, work });
    },
  },
};

/** @param indexes The backup.info file of each stanza. */
async function readStanzas(
  source: BackupSource,
  indexes: readonly string[],
  place: BackupLocation,
  context: BackupContext,
): Promise<Pick<RecognisedBackup, 'source' | 'cipher' | 'other_stanzas'>> {
  const stanzas = indexes.map((index) => posix.basename(posix.dirname(index)));
  const stanza = source.stanza ?? stanzas[0] ?? '';
  const index = indexes[stanzas.indexOf(stanza)];
  if (index === undefined)
    throw new EngineError('not-found', `Stanza ${stanza} was not found in the repository.`, {
      hint: `Specify one of: ${stanzas.join(', ')}.`,
    });
  const isEncrypted = await removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    await place.copyBeginning(index, 16, join(folder, 'index'));
    return detectEncryption(join(folder, 'index')) !== null;
  });
  return {
    source: { ...source, stanza },
    other_stanzas: source.stanza === undefined ? stanzas.slice(1) : [],
    ...(isEncrypted ? { cipher: KnownAnswer.parse({ kind: 'openssl-enc', kdf: 'bytes-to-key', digest: 'sha1' }) } : {}),
  };
}
