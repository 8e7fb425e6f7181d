/**
 * Parses the output of `mongodump --archive`: a magic number, a header, the metadata of all collections, and then
 * segments of documents, each with a header and a terminator. The last header of a collection contains the CRC-64 of
 * its documents. See "The Mongodump archive format specification" in mongo-tools.
 */
import { Crc64, CRC64_XZ_POLYNOMIAL } from '../../../backups/core/crc.ts';
import { dataFileNames, parseMongoMetadata } from './mongo-metadata.ts';
import { OPLOG } from './oplog.ts';
import { BsonFault, DocumentStream, readDocument, type BsonValue } from './bson.ts';

const ARCHIVE_MAGIC = 0x8199e26d;
const TERMINATOR = -1;

export interface CollectionReading {
  documents: number;
  bytes: number;
}

export interface MongoReading {
  collections: Map<string, CollectionReading>;
  /** True if every collection has a CRC-64 and all of them matched. */
  checksummed: boolean;
  version: string | null; // Server version.
}

interface Namespace extends CollectionReading {
  crc: Crc64;
  /** CRC recorded in the archive, or null until the end of the collection has been read. */
  said: bigint | null;
}

export class MongoArchive {
  readonly #stream = new DocumentStream(
    (document) => {
      this.#document(document);
    },
    (bytes) => this.#between(bytes),
  );
  readonly #namespaces = new Map<string, Namespace>();
  /** For each collection declared in the archive, the names under which its documents may appear. */
  readonly #announced: string[][] = [];
  #place: 'magic' | 'header' | 'metadata' | 'segment' | 'documents' = 'magic';
  #current: Namespace | null = null;
  #version: string | null = null;
  readonly #onOplogEntry: (document: Buffer) => void;

  /** @param onOplogEntry The document is only valid during the call. */
  constructor(onOplogEntry: (document: Buffer) => void = () => {}) {
    this.#onOplogEntry = onOplogEntry;
  }

  get soFar(): Pick<MongoReading, 'collections' | 'version'> {
    return { collections: this.#namespaces, version: this.#version };
  }

  /** True once the list of collections has been read. */
  get hasHeader(): boolean {
    return this.#place === 'segment' || this.#place === 'documents';
  }

  /** Returns false for a view. */
  hasDocuments(name: string): boolean {
    return this.#announced.some((names) => names.includes(name));
  }

  /** Throws BsonFault if the archive is malformed. */
  push(chunk: Buffer): void {
    this.#stream.push(chunk);
  }

  /** Throws BsonFault if the archive is truncated or a checksum does not match. */
  end(): MongoReading {
    this.#stream.end();
    if (this.#place !== 'segment')
      throw new BsonFault('the archive ends before all collections are complete', 'cut-off');
    const hasEnded = (name: string): boolean => (this.#namespaces.get(name)?.said ?? null) !== null;
    const open =
      [...this.#namespaces.keys()].find((name) => !hasEnded(name)) ??
      this.#announced.find((names) => names.length > 0 && !names.some(hasEnded))?.at(-1);
    if (open !== undefined) throw new BsonFault(`the end of ${open} is missing`, 'cut-off');
    const sums = [...this.#namespaces.values()].filter(({ documents }) => documents > 0);
    const none = sums.every(({ said }) => said === 0n);
    const wrong = none
      ? undefined
      : [...this.#namespaces].find(
          ([, { crc, said, documents }]) => documents > 0 && BigInt.asUintN(64, said ?? 0n) !== crc.value(),
        );
    if (wrong !== undefined) throw new BsonFault(`${wrong[0]} does not match the CRC-64 recorded by mongodump`);
    return { collections: this.#namespaces, checksummed: !none && sums.length > 0, version: this.#version };
  }

  #between(bytes: Buffer): number {
    const word = bytes.readInt32LE(0);
    if (this.#place === 'magic') {
      if (word >>> 0 !== ARCHIVE_MAGIC) throw new BsonFault('the file is not a mongodump archive');
      this.#place = 'header';
      return 4;
    }
    if (word !== TERMINATOR || this.#place === 'header') return 0;
    this.#place = 'segment';
    return 4;
  }

  #document(document: Buffer): void {
    switch (this.#place) {
      case 'header': {
        const version = readDocument(document).get('server_version');
        this.#version = typeof version === 'string' ? version : null;
        this.#place = 'metadata';
        return;
      }
      case 'metadata':
        return this.#announce(readDocument(document));
      case 'segment':
        return this.#open(readDocument(document));
      case 'documents':
        return this.#take(document);
      case 'magic':
        throw new BsonFault('the file is not a mongodump archive');
    }
  }

  #announce(header: Map<string, BsonValue>): void {
    const [database, collection, text, type] = ['db', 'collection', 'metadata', 'type'].map((name) => header.get(name));
    if (typeof database !== 'string' || typeof collection !== 'string')
      throw new BsonFault('a header has no collection name');
    const metadata = typeof text === 'string' && text !== '' ? parseMongoMetadata(text) : {};
    if (metadata === null) throw new BsonFault(`the metadata of ${database}.${collection} is not valid JSON`);
    this.#announced.push(
      dataFileNames(collection, typeof type === 'string' && type !== '' ? { ...metadata, type } : metadata).map(
        (name) => `${database}.${name}`,
      ),
    );
  }

  #open(header: Map<string, BsonValue>): void {
    if (header.has('metadata')) throw new BsonFault('the list of collections ends too early');
    const namespace = this.#namespaceOf(header);
    const crc = header.get('CRC');
    if (header.get('EOF') === true) namespace.said = typeof crc === 'bigint' ? crc : 0n;
    else if (namespace.said !== null) throw new BsonFault('unexpected documents after the end of a collection');
    this.#current = namespace;
    this.#place = 'documents';
  }

  #take(document: Buffer): void {
    const namespace = this.#current;
    if (namespace === null || namespace.said !== null)
      throw new BsonFault('unexpected documents after the end of a collection');
    readDocument(document);
    namespace.crc.update(document);
    namespace.documents += 1;
    namespace.bytes += document.length;
    if (namespace === this.#namespaces.get(OPLOG)) this.#onOplogEntry(document);
  }

  #namespaceOf(header: Map<string, BsonValue>): Namespace {
    const database = header.get('db');
    const collection = header.get('collection');
    if (typeof database !== 'string' || typeof collection !== 'string')
      throw new BsonFault('a header has no collection name');
    const name = `${database}.${collection}`;
    const namespace = this.#namespaces.get(name) ?? {
      documents: 0,
      bytes: 0,
      crc: new Crc64(CRC64_XZ_POLYNOMIAL),
      said: null,
    };
    this.#namespaces.set(name, namespace);
    return namespace;
  }
}
