/** The `pgbackrest` format: detects a repository, its stanzas and its encryption. */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { KnownAnswer } from '../../../../contract/known-answer.ts';
import type { BackupSource, RecognisedBackup } from '../../../../contract/prove.ts';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../core/context.ts';
import { POSTGRES_TABLES } from '../../contents/content.ts';
import type { RepositoryFormat } from '../format.ts';
import { detectEncryption } from '../../layers/detect-encryption.ts';
import type { BackupLocation } from '../../sources/location.ts';
import { isS3Address } from '../../sources/s3/s3-address.ts';
import { listPgBackRest, readPgBackRest } from './pgbackrest.ts';
import { withLocalMirror, withReadableRepository } from '../../sources/with-local-mirror.ts';
import { RECOVERED_FOLDER } from '../../contents/postgres-files/start-data-files.ts';
import { canReadBucket, pgBackRestCommands } from './pgbackrest-commands.ts';
import type { CheckVerdict } from '../../core/outcome.ts';
import type { BackupSpec } from '../../core/spec.ts';

const INDEX = /(?:\.info(?:\.copy)?|backup\.manifest(?:\.copy)?|backup\.history\/.*)$/u;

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
        : withReadableRepository(spec, context, listPgBackRest),
    read(task) {
      const { spec, context, reading } = task;
      const work = (local: BackupSpec, here: BackupContext): Promise<CheckVerdict | null> =>
        readPgBackRest({ ...task, spec: local, context: here });
      return isS3Address(spec.at)
        ? withLocalMirror(spec, context, { index: INDEX, reading, work })
        : withReadableRepository(spec, context, work);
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
