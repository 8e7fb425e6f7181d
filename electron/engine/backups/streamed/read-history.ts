/**
 * Remembers what the tests of a large repository have read, in `reads/` in the data folder. Without a history,
 * everything is read again. A history has names and the first bytes of files, so it is encrypted with a key that only
 * the repository provides.
 */
import { createCipheriv, createDecipheriv, hash, randomBytes, scryptSync } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { BackupFault } from '../../../contract/readiness.ts';
import { createPrivateFolder, writeFileDurably } from '../../base/files/durable-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { FILE_FLAWS, SCAN_KINDS } from '../core/file-scan.ts';

const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const OPENED = '.opened';

const Bytes = z.codec(z.string(), z.instanceof(Buffer), {
  decode: (text) => Buffer.from(text, 'base64'),
  encode: (bytes) => bytes.toString('base64'),
});
const Scan = z.object({
  flaw: z.enum(FILE_FLAWS).nullable(),
  checkedAs: z.enum(SCAN_KINDS).nullable(),
  head: Bytes,
  refersTo: z.array(z.string()),
});
const Fault = z.object({ fault: BackupFault, detail: z.string() });

/** What the checks need of a file's content. */
const FileNotes = z.object({
  head: Bytes.optional(),
  scan: Scan.optional(),
  decompressed: z.union([Scan, Fault]).optional(),
  digest: z.string().optional(),
  /** The target of a symlink. */
  target: z.string().optional(),
});
export type FileNotes = z.infer<typeof FileNotes>;

const StoredRecord = z.object({
  /** When the snapshot was created. */
  madeMs: z.number(),
  /** When each part of the rotation was last read. */
  partsMs: z.array(z.number()),
  notes: z.array(z.tuple([z.string(), FileNotes])),
});
export type ReadRecord = z.infer<typeof StoredRecord> & {
  /** The `FileVersions` of the snapshot. They follow the JSON and a newline, because a text would be copied often. */
  versions: Float64Array;
};

const folderOf = (dataDir: string, address: string): string =>
  join(dataDir, 'reads', hash('sha256', address).slice(0, 32));

/** After a fault, no earlier read of the repository counts. */
export function forgetReads(dataDir: string, address: string): void {
  rmSync(folderOf(dataDir, address), { recursive: true, force: true });
}

export class ReadHistory {
  readonly #folder: string;
  readonly #path: string;
  readonly #key: Buffer;

  /** @param secret It must have a random value that only a reader of the repository knows. */
  constructor(dataDir: string, address: string, series: string, secret: Uint8Array) {
    this.#folder = folderOf(dataDir, address);
    this.#path = join(this.#folder, hash('sha256', series).slice(0, 32));
    this.#key = scryptSync(secret, `read history of ${series}`, 32);
  }

  load(): ReadRecord | null {
    return attempt(() => {
      const plain = this.#decrypt(this.#path);
      const end = plain.indexOf('\n');
      const versions = new Float64Array(new Uint8Array(plain.subarray(end + 1)).buffer);
      return { ...StoredRecord.parse(JSON.parse(plain.toString('utf8', 0, end))), versions };
    });
  }

  /** If the data folder cannot be written, the next test only reads more. */
  save({ versions, ...record }: ReadRecord): void {
    attempt(() => {
      createPrivateFolder(this.#folder);
      this.#encrypt(this.#path, [`${JSON.stringify(StoredRecord.encode(record))}\n`, versions]);
    });
  }

  /** Returns the files that the checks have opened. */
  loadOpened(): string[] {
    const load = () => z.array(z.string()).parse(JSON.parse(this.#decrypt(this.#path + OPENED).toString()));
    return attempt(load) ?? [];
  }

  /** Does not bring back a folder that a fault has removed meanwhile. */
  saveOpened(opened: readonly string[]): void {
    attempt(() => this.#encrypt(this.#path + OPENED, [JSON.stringify(opened)]));
  }

  #decrypt(path: string): Buffer {
    const stored = readFileSync(path);
    const decipher = createDecipheriv('aes-256-gcm', this.#key, stored.subarray(0, NONCE_BYTES));
    decipher.setAuthTag(stored.subarray(-TAG_BYTES));
    const plain = decipher.update(stored.subarray(NONCE_BYTES, -TAG_BYTES));
    // In GCM, this only verifies the tag.
    decipher.final();
    return plain;
  }

  #encrypt(path: string, pieces: readonly (string | Float64Array)[]): void {
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv('aes-256-gcm', this.#key, nonce);
    const sealed = [...pieces.map((piece) => cipher.update(piece)), cipher.final()];
    writeFileDurably(path, Buffer.concat([nonce, ...sealed, cipher.getAuthTag()]));
  }
}
