/**
 * The `mongodump` format: an archive, or a directory with one subdirectory per database, optionally gzipped. Structure
 * and checksums are validated without a server.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { pluralize } from '../../../../contract/wording.ts';
import { listFiles } from '../../../base/files/file-access.ts';
import { mongoSeries, restoreMongodump, folderOptions } from './restore-mongodump.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { BsonFault, DocumentStream, readDocument } from './bson.ts';
import { levelVerified, levelUnverified } from '../../../backups/core/levels.ts';
import { type CollectionReading, type MongoReading, MongoArchive } from './read-mongo-archive.ts';
import { dataFileNames, parseMongoMetadata, type MongoMetadata } from './mongo-metadata.ts';
import {
  intactByCompression,
  readOrDescribeFault,
  readCompressed,
  type CompressionFacts,
} from '../../../backups/layers/read-compressed.ts';
import { type BackupInspection, notListed, type SequentialFormat, originBy } from '../../../backups/formats/format.ts';
import { faultCorrupt, faultEmpty, type FoundFault, prefixFault } from '../../../backups/core/fault.ts';
import { MONGO_COLLECTIONS } from '../server/collections.ts';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { writeMongodump } from './write-mongodump.ts';
import { loadedByClient } from '../../load-commands.ts';
import { requireListed } from '../../../backups/core/inspection.ts';
import { openContent } from '../../../backups/layers/open-content.ts';
import { peekContent, PREVIEW_FROM_BYTES, previewOf } from '../../../backups/formats/dump-preview.ts';
import { type BackupInput, folderOfInput, sizeOfInput } from '../../../backups/core/backup-input.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import { type DumpPass, type DumpSelection, ExportNeeded } from '../../../backups/formats/dump-pass.ts';
import { OPLOG } from './oplog.ts';
import { createTemporaryFolder } from '../../../base/tool/temporary-folder.ts';
import { mongoPass } from './mongo-pass.ts';

const CAUTION = 'The dump specifies its own database names and adds to any existing data. Use an empty server.';
const ARCHIVE = loadedByClient(({ input }) => ({
  into: 'mongodb',
  form: 'archive',
  input,
  caution: `${CAUTION} If it was made with --oplog, add --oplogReplay.`,
}));

const PART = /\.(?:bson|metadata\.json)(?:\.gz)?$/u;
/** Metadata files are only a few kilobytes, so a huge file cannot be metadata. */
const METADATA_BYTES = 16 * 1024 * 1024;
/** mongodump writes these files without metadata. */
const BARE = /(?:^|\/)(?:oplog|system\.[^/]*|\$admin[^/]*)\.bson/u;

export const mongodump: SequentialFormat = {
  title: ({ series }) => `MongoDB ${series} dump`,
  marks: {
    bytes: /^\x6d\xe2\x99\x81/u,
    folder: /\/[^/]+\/[^/]+\.metadata\.json(?:\.gz)?$/u,
    folderOfCheck: /\/(?:oplog\.bson|[^/]+\/(?!oplog\.bson)[^/]+\.(?:bson|metadata\.json))(?:\.gz)?$/u,
    members: /\.[bj]son(?:\.gz)?$/u,
    likeness(names) {
      if (names.some((name) => /\.bson(?:\.gz)?$/u.test(name))) return 'sure';
      return names.every((name) => /(?:\.metadata|prelude)\.json(?:\.gz)?$/u.test(name)) ? 'doubtful' : 'chance';
    },
  },
  mayHoldDatabases: true,
  origin: originBy(/server_version\0.{4}([\w.-]+)/su),
  content: MONGO_COLLECTIONS,
  stockCommands: (places) =>
    places.isFolder
      ? [{ comment: CAUTION }, { run: ['mongorestore', ...folderOptions(places.input.file)] }]
      : ARCHIVE.stockCommands(places),
  writeAllDatabases: writeMongodump,

  isSequential: true,

  async preview(input, context) {
    if (folderOfInput(input) !== null || sizeOfInput(input) < PREVIEW_FROM_BYTES) return null;
    const archive = new MongoArchive();
    await peekContent(input, context, (head) => archive.push(head));
    const series = mongoSeries(archive.soFar.version);
    return series === null ? null : previewOf({ name: 'MongoDB', series });
  },

  inspect(input, context) {
    const folder = folderOfInput(input);
    return folder === null ? inspectArchive(input, context) : inspectFolder(folder, context);
  },

  async transfer(input, context, work) {
    if (folderOfInput(input) !== null) throw new ExportNeeded();
    const oplogFor = ({ kind }: DumpSelection): string | undefined =>
      kind === 'none' ? undefined : join(createTemporaryFolder(context.scratchDir), 'oplog.bson');
    return work((selection) => openPass(input, context, oplogFor(selection))).catch((thrown: unknown) => {
      if (!(thrown instanceof BsonFault)) throw thrown;
      throw new RestoreFailed(describeBsonFault(thrown).detail, thrown.fault);
    });
  },

  async restore(input, context, options) {
    const dump = folderOfInput(input) ?? {
      open: () => openPass(input, context),
      hasOplog: await hasOplog(input, context),
    };
    return restoreMongodump(dump, context, options);
  },
};

async function hasOplog(input: BackupInput, context: BackupContext): Promise<boolean> {
  const archive = new MongoArchive();
  await peekContent(
    input,
    context,
    (head) => archive.push(head),
    () => archive.hasHeader,
  );
  return archive.hasDocuments(OPLOG);
}

async function openPass(input: BackupInput, context: BackupContext, oplog?: string): Promise<DumpPass> {
  const opened = await openContent(input, context);
  return mongoPass(opened.content, (reading) => requireListed(judgeArchive(reading, opened)), oplog);
}

async function inspectArchive(input: BackupInput, context: BackupContext): Promise<BackupInspection> {
  const archive = new MongoArchive();
  const read = await readDump(async () => {
    const wrapped = await readCompressed(input, { take: (chunk) => archive.push(chunk) }, context);
    return judgeArchive(archive.end(), wrapped);
  }, context);
  return 'fault' in read ? notListed(read) : read;
}

function judgeArchive(reading: MongoReading, wrapped: CompressionFacts): BackupInspection {
  return listedOf(reading, () =>
    reading.checksummed
      ? levelVerified('CRC-64', 'all collections match the CRC-64 recorded by mongodump')
      : intactByCompression(wrapped, 'this archive has no checksums'),
  );
}

async function inspectFolder(path: string, context: BackupContext): Promise<BackupInspection> {
  const reading: MongoReading = { collections: new Map(), checksummed: true, version: null };
  const files = listFiles(path).filter((file) => PART.test(file.path));
  for (const file of files) {
    const name = relative(path, file.path).replaceAll('\\', '/');
    if (!/\.bson(?:\.gz)?$/u.test(name)) {
      const read = await readDump(async () => ({ metadata: await readMetadata(file.path, context) }), context);
      if ('fault' in read) return notListed(prefixFault(name, read));
      const collection = basename(name).replace(/\.metadata\.json(?:\.gz)?$/u, '');
      const places = dataFileNames(collection, read.metadata).flatMap((one) =>
        ['.bson', '.bson.gz'].map((end) => join(dirname(file.path), `${one}${end}`)),
      );
      if (places.length > 0 && !places.some((place) => existsSync(place)))
        return notListed(
          faultCorrupt(
            `the dump is incomplete: the documents of ${name.replace(/\.metadata.*$/u, '').replace('/', '.')} are missing`,
          ),
          'metadata',
        );
      continue;
    }
    if (
      !BARE.test(name) &&
      !['', '.gz'].some((end) => existsSync(file.path.replace(/\.bson(?:\.gz)?$/u, `.metadata.json${end}`)))
    )
      return notListed(faultCorrupt(`the dump is incomplete: the metadata file for ${name} is missing`), 'metadata');
    const read = await readDump(() => readCollection(file.path, file.size, context), context);
    if ('fault' in read) return notListed(prefixFault(name, read));
    reading.collections.set(name.replace(/\.bson(?:\.gz)?$/u, '').replace('/', '.'), read.collection);
    if (!read.wrapped.checksummed && file.size > 0) reading.checksummed = false;
  }
  const bare = levelUnverified(
    'the format',
    'BSON has no checksum, so corruption could go undetected; set `sums`, or dump with --gzip or --archive',
  );
  return listedOf(reading, () =>
    reading.checksummed ? levelVerified('gzip checksum', 'all gzip checksums match') : bare,
  );
}

function listedOf(reading: MongoReading, intact: () => NonNullable<BackupInspection['intact']>): BackupInspection {
  const collections = [...reading.collections.values()];
  const documents = collections.reduce((sum, one) => sum + one.documents, 0);
  const facts: BackupFacts = {
    collections: collections.length,
    documents,
    sent_bytes: collections.reduce((sum, one) => sum + one.bytes, 0),
    mongodb: reading.version,
    judged: 'structure and checksums only',
  };
  const counted = pluralize(collections.length, 'collection', 'collections');
  if (collections.length === 0)
    return { ...notListed(faultEmpty('the dump is empty: it contains no collections')), facts };
  if (documents === 0) return { ...notListed(faultEmpty(`the dump is empty: ${counted}, no documents`)), facts };
  const listed = levelVerified('every document read', `${counted}, ${pluralize(documents, 'document', 'documents')}`);
  return { listed, intact: intact(), facts, dumpedFrom: { name: 'MongoDB', series: mongoSeries(reading.version) } };
}

async function readCollection(
  path: string,
  size: number,
  context: BackupContext,
): Promise<{ wrapped: CompressionFacts; collection: CollectionReading }> {
  const collection: CollectionReading = { documents: 0, bytes: 0 };
  if (size === 0) return { wrapped: { wrapping: 'none', checksummed: false }, collection };
  const stream = new DocumentStream((document) => {
    readDocument(document);
    collection.documents += 1;
    collection.bytes += document.length;
  });
  const wrapped = await readCompressed(path, { take: (chunk) => stream.push(chunk) }, context);
  stream.end();
  return { wrapped, collection };
}

async function readMetadata(path: string, context: BackupContext): Promise<MongoMetadata> {
  const chunks: Buffer[] = [];
  let size = 0;
  const take = (chunk: Buffer): void => {
    size += chunk.length;
    if (size > METADATA_BYTES) throw new BsonFault('a metadata file is too large');
    chunks.push(chunk);
  };
  await readCompressed(path, { take }, context);
  const metadata = parseMongoMetadata(Buffer.concat(chunks).toString('utf8'));
  if (metadata === null) throw new BsonFault(`${basename(path)} is not valid JSON`);
  return metadata;
}

const describeBsonFault = (found: BsonFault): FoundFault =>
  prefixFault(`the dump is ${found.fault === 'cut-off' ? 'truncated' : 'corrupt'}`, found);

async function readDump<T>(read: () => Promise<T>, context: BackupContext): Promise<T | FoundFault> {
  try {
    return await readOrDescribeFault(read, context.signal);
  } catch (thrown) {
    if (thrown instanceof BsonFault) return describeBsonFault(thrown);
    throw thrown;
  }
}
