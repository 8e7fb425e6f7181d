/**
 * Finds and verifies the earlier backups that an incremental backup depends on. They must be at the same
 * location.
 */
import { lstatSync, realpathSync } from 'node:fs';
import { posix } from 'node:path';
import { countOf } from '../../../contract/wording.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import { findRestorePoints, type FoundRestorePoint } from '../../detection/restore-points/find-restore-points.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { ReadTask } from '../../backups/core/reading.ts';
import { brokenLink, type Chain, type EarlierBackup } from '../../backups/formats/chain.ts';
import type { BackupReader } from '../../backups/formats/format.ts';
import { chainName, levelInName, mayBeInChain } from '../../backups/names/chain-names.ts';
import { escapePattern, isDated } from '../../backups/names/series.ts';
import { DEEPEST } from '../../backups/sources/location.ts';
import type { CopyLocation } from './taken-backup.ts';
import type { BackupInput } from '../../backups/core/backup-input.ts';
import { RejectedFile, VerifiedStream, type Decrypt } from './verified-stream.ts';
import { faultEmpty, type FoundFault } from '../../backups/core/fault.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import type { ByteSource } from '../../backups/layers/byte-source.ts';
import { detectEncryptionIn, firstBytes, SIGNATURE_BYTES } from '../../backups/layers/detect-encryption.ts';
import { decryptStream } from '../../backups/layers/open-seal.ts';
import { type FileSums, prepareFileSums } from './file-sums.ts';

/** Enough for YEAR/MONTH/DAY. */
const MAX_FOLDERS_UP = 3;

export interface VerifiedChain extends Chain<BackupReader<BackupInput>> {
  streams: VerifiedStream[];
}

/**
 * If the chain is broken, records a failure and does not call `work`.
 * @param work receives null if the backup is standalone
 */
export async function withChain(
  task: ReadTask & { reader: BackupReader<BackupInput>; input: BackupInput },
  given: CopyLocation,
  work: (chain: VerifiedChain | null) => Promise<void>,
): Promise<void> {
  const { reader, input, context, reading } = task;
  if (reader.findChain === undefined) return work(null);
  const location = followLink(given);
  const top = folderOfChain(location.copy.at);
  const folders: string[] = [];
  let earlier: (EarlierFile | EarlierFolder)[] = [];
  const source = {
    name: location.copy.at.slice(top.length + 1),
    isPart: location.isPart,
    async listEarlier() {
      earlier = (await listEarlier(task, location, top)).map((copy) =>
        copy.folder === undefined
          ? new EarlierFile(task, location, copy, top)
          : new EarlierFolder(context, location, copy, top),
      );
      return earlier;
    },
    createFolder() {
      const folder = createTemporaryFolder(context.scratchDir);
      folders.push(folder);
      return folder;
    },
  };
  try {
    const chain = await reader.findChain(input, source, context);
    if (chain === null) return await work(null);
    if ('fault' in chain) return reading.fail('listed', 'backup chain', chain);
    const links = chain.dependsOn.flatMap((link) => earlier.filter((one) => one === link));
    if (links.length > 0) reading.note({ is_increment: true, depends_on: links.map(({ at }) => at) });
    const note = [describeLinks(links), chain.note ?? ''].join(' ').trim();
    if (note !== '') reading.note({ note });
    const files = links.filter((link) => link instanceof EarlierFile);
    const [attempt] = await Promise.allSettled([
      work({ ...chain, streams: files.flatMap(({ stream }) => stream ?? []) }),
    ]);
    const broken = files.find(({ stream }) => stream?.failure != null);
    if (broken !== undefined) return failLink(task, broken);
    if (attempt.status === 'rejected') throw attempt.reason;
  } finally {
    await Promise.all([...earlier.map((one) => one.close()), ...folders.map(removeRestoredFolder)]);
  }
}

/** A link's checksum, key or connection decides the result, whatever the reader has made of the error. */
function failLink({ reading }: ReadTask, link: EarlierFile): void {
  const thrown = link.stream?.failure?.thrown;
  reading.withdraw('listed');
  if (!(thrown instanceof RejectedFile)) throw thrown;
  reading.fail('listed', 'backup chain', brokenLink(link, thrown.result));
}

/** A git bundle cannot contain LFS objects, so backup jobs store them next to it. */
export function lfsStoreBeside({ copy, place, isPart }: CopyLocation): BackupContext['lfsStore'] {
  const pattern = `${escapePattern(posix.dirname(copy.at))}/*lfs*`;
  const list = async () =>
    (await place.list(pattern, { depth: DEEPEST })).flatMap(({ at, size }) =>
      at === copy.at ? [] : [{ name: at, size }],
    );
  return { isPart, list };
}

function describeLinks([first, ...rest]: readonly EarlierBackup[]): string {
  if (first === undefined) return '';
  const more = rest.length === 0 ? '' : ` and ${countOf(rest.length, 'later incremental', 'later incrementals')}`;
  return `This incremental backup was tested together with ${first.name}${more}.`;
}

/** Resolves a symlink such as latest.tar.gz, whose own name does not identify the series. */
function followLink(location: CopyLocation): CopyLocation {
  const { copy, place, isPart } = location;
  const isLink = place.isLocal && !isPart && lstatSync(copy.at, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink ? { ...location, copy: { ...copy, at: toSlashes(realpathSync(copy.at)) } } : location;
}

/** A chain can span folders that are named by date or level. */
function folderOfChain(at: string): string {
  let folder = posix.dirname(at);
  for (let up = 0; up < MAX_FOLDERS_UP; up += 1) {
    const name = posix.basename(folder);
    const parent = posix.dirname(folder);
    const isOfChain = chainName(name) === '' && !/^backups?$/iu.test(name);
    if (!isOfChain || /^(?:[^/]*:\/*|\/|\.)$/u.test(parent)) break;
    folder = parent;
  }
  return folder;
}

async function listEarlier(
  { spec }: ReadTask,
  { copy, place }: CopyLocation,
  top: string,
): Promise<FoundRestorePoint[]> {
  const found = new Map<string, FoundRestorePoint>();
  const depth = copy.at.slice(top.length + 1).split('/').length;
  for (let level = 1; level <= depth + 1; level += 1) {
    const { copies, aliases } = await findRestorePoints(`${escapePattern(top)}${'/*'.repeat(level)}`, place, {
      engine: spec.engine,
    });
    for (const one of [...copies, ...aliases]) found.set(one.at, { ...one, name: one.at.slice(top.length + 1) });
  }
  const own = found.get(copy.at) ?? { ...copy, name: copy.at.slice(top.length + 1) };
  // The content of a folder names its predecessor, which may look later if copying has changed the times.
  if (copy.folder !== undefined)
    return [...found.values()]
      .filter(({ at, folder }) => at !== own.at && folder?.engine === spec.engine)
      .toSorted((a, b) => Number(byAge(b, own) < 0) - Number(byAge(a, own) < 0) || byAge(b, a));
  const isCandidate = ({ at, name, folder, split }: FoundRestorePoint): boolean =>
    at !== own.at &&
    folder === undefined &&
    (mayBeInChain(split?.name ?? name) || chainName(name) === chainName(own.name));
  return [...found.values()].filter((one) => isCandidate(one) && byAge(one, own) < 0).toSorted((a, b) => byAge(b, a));
}

/** Copying changes file timestamps, so for undated names the backup level is more reliable. */
function byAge(a: FoundRestorePoint, b: FoundRestorePoint): number {
  const levels = (levelInName(a.name) ?? Number.NaN) - (levelInName(b.name) ?? Number.NaN) || 0;
  const byTime = a.madeMs - b.madeMs || a.mtimeMs - b.mtimeMs;
  const order = isDated(a.name) || isDated(b.name) ? byTime || levels : levels || byTime;
  return order || a.name.localeCompare(b.name, 'en', { numeric: true });
}

/** A chain can have hundreds of links. */
const HEAD_BYTES = 512 * 1024;

/** An earlier backup in a chain. Like the tested one, it is verified and decrypted while it is read. */
class EarlierFile implements EarlierBackup {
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

/** An earlier backup in a chain that is a folder, such as a PostgreSQL base backup. */
class EarlierFolder implements EarlierBackup {
  readonly at: string;
  readonly name: string;
  readonly isRelated: boolean;
  readonly folder: NonNullable<EarlierBackup['folder']>;
  readonly #context: BackupContext;
  readonly #location: CopyLocation;
  readonly #copy: FoundRestorePoint;
  #download: string | null = null;

  constructor(context: BackupContext, location: CopyLocation, copy: FoundRestorePoint, top: string) {
    this.#context = context;
    this.#location = location;
    this.#copy = copy;
    this.at = copy.at;
    this.name = copy.name;
    this.isRelated = chainName(copy.name) === chainName(location.copy.at.slice(top.length + 1));
    this.folder = { at: copy.at, place: location.place };
  }

  async open(): Promise<string | FoundFault> {
    const taken = await this.#location.take(this.#copy);
    if ('outcome' in taken)
      throw new InconclusiveError('archived', `The backup depends on ${this.name}. ${taken.summary}`);
    if (taken.kind !== 'folder') throw new Error('A file was listed as a folder.');
    await this.close();
    if (taken.isInPlace !== true) this.#download = createTemporaryFolder(this.#context.scratchDir);
    const { path, proof } = await taken.fetch(this.#download ?? '', this.#context);
    return proof?.ok === false ? proof : path;
  }

  async suspend(): Promise<void> {}

  async close(): Promise<void> {
    if (this.#download !== null) await removeRestoredFolder(this.#download);
    this.#download = null;
  }
}
