/** Decides which tests can share one read of a file repository's restore point, an archive or a dump. */
import { utimesSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';
import type { ReadTask } from '../../backups/core/reading.ts';
import { digestSecret, type KeptRead, type SharedReads } from '../../backups/core/shared-reads.ts';
import { BACKUP_SECRET, isListed } from '../../backups/core/spec.ts';
import { FORMATS, isFileRepository } from '../../detection/formats/registry.ts';
import { type Read, SuspendedRead } from './suspended-read.ts';
import type { CopyLocation } from './taken-backup.ts';
import { hasRoom } from '../../backups/core/with-free-space.ts';
import { type StoredFile, factsOfFetch, localFile } from '../../backups/sources/stored-file.ts';
import type { CountedDump } from './read-dump.ts';
import type { VerifiedStream } from './verified-stream.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../backups/core/context.ts';

/** The tests of several systems share one read of these. Any other format is read once for each. */
const ARCHIVES: ReadonlySet<BackupFormatId> = new Set(['tar', 'zip', '7z', 'folder']);
const MIN_COPIED_BYTES = 1024 ** 2;
/** A smaller dump loads about as fast as its server starts. */
const MIN_KEPT_LOADED_BYTES = 4 * 1024 ** 2;
/** Each has a running server. */
const MAX_KEPT_LOADED = 3;

/** Other formats also read the files next to theirs. */
const isDump = (engine: BackupFormatId): boolean =>
  'isSequential' in FORMATS[engine] && FORMATS[engine].content.isFiles !== true;

/** Only the rows of an SQL dump can be compared with production without a server. */
export const isLoadDeferred = ({ spec: { engine }, context }: ReadTask): boolean =>
  context.defersLoad === true && isDump(engine) && FORMATS[engine].content.dialect !== undefined;

function findOpen(reads: SharedReads, key: string): SuspendedRead | undefined {
  const kept = reads.find(key);
  return kept instanceof SuspendedRead && !kept.isReleased ? kept : undefined;
}

/** A listing does not test the key of an archive, so only tests with the same key may share it. */
function digestSecrets({ spec: { engine, cipher }, context }: ReadTask): (string | null)[] {
  const names = cipher === undefined ? [] : [cipher.secret, passphraseSecretOf(cipher.secret)];
  if (engine !== 'tar') names.push(context.passwordSecret ?? BACKUP_SECRET);
  return names.map((name) => {
    const secret = context.secrets.get(name);
    return secret && digestSecret(secret.bytes());
  });
}

/** Returns null if the read cannot be shared. */
function keyOf(task: ReadTask, reads: SharedReads, location: CopyLocation | undefined): string | null {
  const { spec, context, reading } = task;
  if (!reading.wants('restored')) return null;
  // The listing has shown that this test's own key opens the repository.
  if (isFileRepository(spec.engine) && isListed(spec))
    return JSON.stringify([spec.at, spec.endpoint, spec.restore?.set, spec.full_size]);
  if (location === undefined || !ARCHIVES.has(spec.engine)) return null;
  const timed = testKeyOf(task, location);
  // A read without a restore time cannot serve a test that needs one.
  return context.streamsFiles === true && findOpen(reads, timed) === undefined ? `${timed} untimed` : timed;
}

const fileKeyOf = ({ spec }: ReadTask, { copy }: CopyLocation): string =>
  JSON.stringify([copy.at, copy.size, copy.mtimeMs, spec.engine, spec.endpoint, spec.credentials]);

function testKeyOf(task: ReadTask, location: CopyLocation): string {
  const { spec, context } = task;
  const sums = [spec.sha256, spec.sums && context.resolve(spec.sums)];
  return JSON.stringify([fileKeyOf(task, location), spec.full_size, sums, spec.cipher?.answer, digestSecrets(task)]);
}

type SharedCount = CountedDump & Pick<VerifiedStream, 'facts' | 'proof'>;

/** A dump that this laptop does not load gives every test the same result. */
class KeptCount implements KeptRead {
  readonly users = 0;
  readonly diskBytes = 0;
  readonly count: SharedCount;

  constructor(count: SharedCount) {
    this.count = count;
  }

  async release(): Promise<void> {}
}

export function shareCount(task: ReadTask, location: CopyLocation, count: SharedCount): void {
  if (!location.isPart || count.obstacle === 'rehearsal')
    task.context.reads?.keep(testKeyOf(task, location), new KeptCount(count));
}

export function findSharedCount(task: ReadTask, location: CopyLocation): SharedCount | undefined {
  if (!task.reading.wants('restored') || task.sendDump !== undefined) return undefined;
  const kept = task.context.reads?.find(testKeyOf(task, location));
  const count = kept instanceof KeptCount ? kept.count : undefined;
  return count?.obstacle === 'rehearsal' && !isLoadDeferred(task) ? undefined : count;
}

/**
 * Returns a verdict if there is nothing to read, or null otherwise.
 * @param location The file that the test has selected from its series. A repository has none.
 */
export async function readShared(task: ReadTask, read: Read, location?: CopyLocation): Promise<CheckVerdict | null> {
  const { reads } = task.context;
  if (reads === undefined) return read(task);
  if (location?.isPart === true) return readPart(task, read, reads, location);
  const key = keyOf(task, reads, location);
  if (key !== null) await findOpen(reads, key)?.complete(task);
  if (key === null || findOpen(reads, key) === undefined) await reads.makeRoom();
  if (key === null) return read(task);
  const kept = findOpen(reads, key) ?? new SuspendedRead(task, read);
  reads.keep(key, kept);
  return kept.serve(task);
}

/** An addition first searches a backup, and then checks it for each system. All those tests query one load of its dumps. */
function readPart(task: ReadTask, read: Read, reads: SharedReads, location: CopyLocation): ReturnType<Read> {
  const { spec, reading } = task;
  const isWorthKeeping = isDump(spec.engine) && location.copy.size >= MIN_KEPT_LOADED_BYTES;
  if (reads.rotation?.purpose !== 'addition' || !isWorthKeeping || !reading.wants('restored')) return read(task);
  // The path is in the folder of the enclosing read, so no other restore point has it.
  const key = testKeyOf(task, location);
  const kept = findOpen(reads, key);
  if (kept !== undefined) return kept.serve(task);
  if (isLoadDeferred(task) || reads.loadedDumps >= MAX_KEPT_LOADED) return read(task);
  const started = new SuspendedRead(task, read);
  reads.loadedDumps += 1;
  reads.keep(key, started);
  return started.serve(task);
}

/** Gives `work` a shared copy of a dump if there is room for one, or else the file itself. */
export async function withSharedDump(
  task: ReadTask,
  location: CopyLocation,
  file: StoredFile,
  work: (file: StoredFile) => Promise<void>,
): Promise<void> {
  const { spec, context, reading } = task;
  const { reads } = context;
  if (reads === undefined || location.isPart || !isDump(spec.engine) || !reading.wants('restored')) return work(file);
  const key = fileKeyOf(task, location);
  const isFirst = reads.find(key) === undefined;
  if (isFirst && file.size >= MIN_COPIED_BYTES && reads.hasRoomFor(file.size) && hasRoom(context, 2 * file.size))
    reads.keep(key, new CopiedDump(file, context));
  const copy = reads.find(key);
  if (!(copy instanceof CopiedDump)) return work(file);
  copy.users += 1;
  try {
    const [copied] = await Promise.allSettled([copy.copied]);
    if (copied.status === 'fulfilled') reading.note(copied.value);
    else if (isFirst) throw copied.reason;
    await work(copied.status === 'fulfilled' ? copy.replace(file) : file);
  } finally {
    copy.users -= 1;
  }
}

/**
 * Each test loads a dump into its own server, so tests that share their reads get a copy of it on this laptop. It holds
 * the bytes as they are stored. Every test verifies and decrypts them itself.
 */
class CopiedDump implements KeptRead {
  users = 0;
  readonly diskBytes: number;
  /** Resolves to the transfer statistics. */
  readonly copied: Promise<BackupFacts>;
  readonly #original: StoredFile;
  readonly #folder: string;
  readonly #path: string;

  constructor(original: StoredFile, context: BackupContext) {
    this.diskBytes = original.size;
    this.#original = original;
    this.#folder = createTemporaryFolder(context.scratchDir);
    this.#path = join(this.#folder, basename(original.path));
    this.copied = this.#copy(context);
  }

  /** @param file The same file as a test has opened it, with its checksum files next to it. */
  replace({ name, path, listedAs = path }: StoredFile): StoredFile {
    return { ...localFile(this.#path), name, listedAs, proof: () => this.#original.proof?.() ?? null };
  }

  async release(): Promise<void> {
    await Promise.allSettled([removeRestoredFolder(this.#folder)]);
  }

  async #copy(context: BackupContext): Promise<BackupFacts> {
    const { size, mtimeMs, isRemote } = this.#original;
    const start = context.clock.uptime();
    await writeFile(this.#path, this.#read(context), { mode: 0o600 });
    utimesSync(this.#path, mtimeMs / 1000, mtimeMs / 1000);
    return isRemote === true ? factsOfFetch(size, context.clock.uptime() - start) : {};
  }

  async *#read(context: BackupContext): AsyncGenerator<Buffer> {
    let done = 0;
    for await (const chunk of this.#original.read(context)) {
      done += chunk.length;
      context.progress('copying the backup', done, this.diskBytes, 'bytes');
      yield chunk;
    }
  }
}
