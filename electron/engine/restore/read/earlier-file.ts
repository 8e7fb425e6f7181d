/** An earlier backup in a chain. Like the tested one, it is verified and decrypted while it is read. */
import { posix } from 'node:path';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import type { BackupInput } from '../../backups/core/backup-input.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { faultEmpty, type FoundFault } from '../../backups/core/fault.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import type { ReadTask } from '../../backups/core/reading.ts';
import type { EarlierBackup } from '../../backups/formats/chain.ts';
import type { ByteSource } from '../../backups/layers/byte-source.ts';
import { detectEncryptionIn, firstBytes, SIGNATURE_BYTES } from '../../backups/layers/detect-encryption.ts';
import { decryptStream } from '../../backups/layers/open-seal.ts';
import { chainName, levelInName } from '../../backups/names/chain-names.ts';
import type { FoundRestorePoint } from '../../detection/restore-points/find-restore-points.ts';
import { type FileSums, prepareFileSums } from './file-sums.ts';
import type { CopyLocation } from './taken-backup.ts';
import { type Decrypt, VerifiedStream } from './verified-stream.ts';

/** A chain can have hundreds of links. */
const HEAD_BYTES = 512 * 1024;

export class EarlierFile implements EarlierBackup {
  readonly at: string;
  readonly name: string;
  readonly isRelated: boolean;
  stream: VerifiedStream | null = null;
  readonly #task: ReadTask;
  readonly #location: CopyLocation;
  readonly #copy: FoundRestorePoint;
  #folder: string | null = null;

  constructor(task: ReadTask, location: CopyLocation, copy: FoundRestorePoint, top: string) {
    this.#task = task;
    this.#location = location;
    this.#copy = copy;
    this.at = copy.at;
    this.name = copy.name;
    const chainOf = ({ at, split }: FoundRestorePoint): string =>
      chainName((split === undefined ? at : `${posix.dirname(at)}/${split.name}`).slice(top.length + 1));
    const own = chainOf(copy);
    const tested = chainOf(location.copy);
    this.isRelated = own === tested || own === '' || (tested === '' && levelInName(copy.name) === 0);
  }

  async open(): Promise<BackupInput | FoundFault> {
    if (this.#copy.size === 0) return faultEmpty('the file is empty');
    this.stream ??= await this.#createStream();
    return this.stream;
  }

  async suspend(): Promise<void> {
    await this.stream?.suspend();
  }

  async close(): Promise<void> {
    await this.stream?.close();
    this.stream = null;
    if (this.#folder !== null) await removeRestoredFolder(this.#folder);
    this.#folder = null;
  }

  async #createStream(): Promise<VerifiedStream> {
    const { spec, context } = this.#task;
    const taken = await this.#location.take(this.#copy);
    if ('outcome' in taken)
      throw new InconclusiveError('archived', `The backup may depend on ${this.name}. ${taken.summary}`);
    if (taken.kind !== 'file') throw new Error('A folder cannot be part of a chain.');
    if (taken.isInPlace !== true) this.#folder = createTemporaryFolder(context.scratchDir);
    const file = await taken.open(this.#folder ?? '', context);
    const sums = allowUnlisted(prepareFileSums({ sums: spec.sums }, file, context));
    const isPlain = file.isInPlace === true && !this.#isEncrypted(firstBytes(file.path));
    const decrypt: Decrypt | null = isPlain ? null : (source, own) => this.#decrypt(source, own);
    return new VerifiedStream(file, { sums, decrypt, headBytes: HEAD_BYTES }, context);
  }

  /** A raw AEAD file has no signature. */
  #isEncrypted(head: Buffer): boolean {
    return detectEncryptionIn(head) !== null || this.#task.spec.cipher?.answer?.kind === 'aead';
  }

  async *#decrypt(source: ByteSource, context: BackupContext): ReturnType<Decrypt> {
    const { cipher } = this.#task.spec;
    if (!this.#isEncrypted(await source.peek(SIGNATURE_BYTES))) {
      yield* source.rest();
      return null;
    }
    if (cipher !== undefined) return yield* decryptStream(cipher, source, context);
    throw new InconclusiveError(
      'secret-missing',
      `The backup may depend on ${this.name}, which is encrypted. Provide its key.`,
    );
  }
}

/** The check's checksum file may list only the latest backup. */
function allowUnlisted(sums: FileSums): FileSums {
  return {
    ...sums,
    judge(digests) {
      const result = sums.judge(digests);
      return result?.ok === false && result.fault === 'unproven' ? null : result;
    },
  };
}
