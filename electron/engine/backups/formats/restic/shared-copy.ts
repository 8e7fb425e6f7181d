/**
 * Lets the tests of a night or an addition read a small SFTP repository from one copy. restic waits for each answer
 * before its next request, so listing its 256 pack folders alone takes a thousand round trips.
 */
import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { pipeThroughProgram } from '../../../base/tool/pipe-through.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../../base/tool/temporary-folder.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { digestSecret, type KeptRead, type SharedReads } from '../../core/shared-reads.ts';
import { readUnlessStalled } from '../../core/stall-watch.ts';
import { hasRoom } from '../../core/with-free-space.ts';
import { SftpReader, type RemoteEntry } from '../../sources/repository/sftp-reader.ts';
import type { Backend } from '../../sources/repository/with-backend.ts';
import { factsOfFetch } from '../../sources/stored-file.ts';
import { type ResticLocation, sftpCommandOf } from './remote-location.ts';

interface SftpStore {
  at: string;
  backend: Backend;
  command: readonly string[];
}

/** Returns null after any error but a hung store. restic then reads the store itself, and tells what is wrong. */
async function trySftp<T>(store: SftpStore, work: (sftp: SftpReader) => Promise<T>): Promise<T | null> {
  const { context, env } = store.backend;
  const [program = '', ...args] = store.command;
  const stop = new AbortController();
  const stoppable = { ...context, signal: AbortSignal.any([context.signal, stop.signal]) };
  const sftp = new SftpReader((requests) =>
    readUnlessStalled({ at: store.at, progress: context.progress }, stoppable, async function* (host) {
      yield* pipeThroughProgram(requests, program, args, { cwd: context.scratchDir, env, host });
    }),
  );
  try {
    await sftp.start();
    return await work(sftp);
  } catch (thrown) {
    context.signal.throwIfAborted();
    if (thrown instanceof InconclusiveError) throw thrown;
    return null;
  } finally {
    sftp.close();
    stop.abort();
  }
}

/** It holds the files as they are stored, so every test needs its own password. */
class SharedCopy implements KeptRead {
  users = 0;
  diskBytes = 0;
  readonly folder: string;
  /** Resolves to the transfer statistics, or to null if there is no copy. */
  readonly copied: Promise<BackupFacts | null>;

  constructor(store: SftpStore, fits: (bytes: number) => boolean) {
    this.folder = createTemporaryFolder(store.backend.context.scratchDir);
    this.copied = this.#copy(store, fits);
  }

  async release(): Promise<void> {
    await Promise.allSettled([removeRestoredFolder(this.folder)]);
  }

  async #copy(store: SftpStore, fits: (bytes: number) => boolean): Promise<BackupFacts | null> {
    const { address, context } = store.backend;
    const start = context.clock.uptime();
    const onProgress = (done: number, total: number): void =>
      context.progress('copying the repository', done, total, 'bytes');
    const request = { from: address.path, into: this.folder, fits, onProgress };
    const bytes = await trySftp(store, (sftp) => copyRepository(sftp, request));
    if (bytes === null) await this.release();
    this.diskBytes = bytes ?? 0;
    return bytes === null ? null : factsOfFetch(bytes, context.clock.uptime() - start);
  }
}

/** The user may make a new backup during an addition, whereas a night keeps to the state that it found first. */
async function findState(store: SftpStore, { rotation }: SharedReads): Promise<unknown> {
  if (rotation?.purpose === 'night') return [];
  return trySftp(store, (sftp) => listFolder(sftp, `${store.backend.address.path}/snapshots`));
}

/** Returns null, without calling `work`, if restic must read the store itself. */
export async function withSharedCopy<T>(
  at: string,
  backend: Backend,
  work: (copy: ResticLocation) => Promise<T>,
): Promise<{ result: T } | null> {
  const { context, login } = backend;
  const { reads } = context;
  const command = sftpCommandOf(backend);
  if (command === null || reads?.rotation === undefined) return null;
  const { fromBytes } = reads.rotation;
  const store = { at, backend, command };
  const state = await findState(store, reads);
  if (state === null) return null;

  // The store must accept each test's own login.
  const key = `copy ${digestSecret(Buffer.from(JSON.stringify([at, login, state])))}`;
  const fits = (bytes: number): boolean => bytes < fromBytes && reads.hasRoomFor(bytes) && hasRoom(context, bytes);
  const kept = reads.find(key);
  const copy = kept instanceof SharedCopy ? kept : new SharedCopy(store, fits);
  reads.keep(key, copy);
  copy.users += 1;
  try {
    // A store that hung for an earlier test may be back.
    const facts = await (copy === kept ? copy.copied.catch(() => null) : copy.copied);
    return facts && { result: await work({ repository: copy.folder, env: {}, options: [], facts }) };
  } finally {
    copy.users -= 1;
  }
}

// Copies a restic repository from an SFTP server. Every file but the config is verified against its name.

const ID = /^[\da-f]{64}$/u;
const PACK_FOLDER = /^[\da-f]{2}$/u;
const AT_ONCE = 32;
/** Bounds the listing of a server that names empty files without end. */
const MAX_ENTRIES = 100_000;

interface CopyRequest {
  /** The repository's path on the server. */
  from: string;
  into: string;
  fits(bytes: number): boolean;
  onProgress(done: number, total: number): void;
}

async function forEachAtOnce<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const queue = items.values();
  const failures: unknown[] = [];
  const lane = async (): Promise<void> => {
    for (const item of queue) if (failures.length === 0) await work(item).catch((thrown) => failures.push(thrown));
  };
  await Promise.all(Array.from({ length: AT_ONCE }, lane));
  if (failures.length > 0) throw failures[0];
}

async function listFolder(sftp: SftpReader, folder: string, wanted = ID): Promise<RemoteEntry[]> {
  const entries: RemoteEntry[] = [];
  let seen = 0;
  for await (const entry of sftp.list(folder)) {
    if (++seen > MAX_ENTRIES) throw new Error('The folder has too many entries.');
    if (wanted.test(entry.name)) entries.push(entry);
  }
  return entries;
}

/**
 * A backup writes packs, then the index, then the snapshot. The listing takes the opposite order, so it has all that
 * its snapshots need. A prune removes index files first, so their download fails if it has removed a pack meanwhile.
 */
async function listRepository(sftp: SftpReader, { from, fits }: CopyRequest): Promise<RemoteEntry[]> {
  const files: RemoteEntry[] = [];
  let bytes = 0;
  const add = async (folder: string, wanted = ID): Promise<void> => {
    for (const { name, size } of await listFolder(sftp, posix.join(from, folder), wanted)) {
      files.push({ name: posix.join(folder, name), size });
      bytes += size;
    }
    if (!fits(bytes) || files.length > MAX_ENTRIES) throw new Error('The repository is too large to copy.');
  };
  await Promise.all([add('.', /^config$/u), add('keys'), add('snapshots')]);
  await add('index');
  const folders = await listFolder(sftp, posix.join(from, 'data'), PACK_FOLDER);
  await forEachAtOnce(folders, ({ name }) => add(`data/${name}`));
  return files;
}

/** Returns the number of bytes. Throws unless the copy is exactly what the server has listed. */
async function copyRepository(sftp: SftpReader, request: CopyRequest): Promise<number> {
  const { from, into, onProgress } = request;
  const files = await listRepository(sftp, request);
  if (!files.some(({ name, size }) => name === 'config' && size > 0)) throw new Error('The repository has no config.');
  const total = files.reduce((sum, { size }) => sum + size, 0);
  let done = 0;
  for (const folder of ['data', 'index', 'keys', 'locks', 'snapshots']) mkdirSync(join(into, folder));
  await forEachAtOnce(files, async ({ name, size }) => {
    const path = join(into, name);
    const digest = createHash('sha256');
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, '');
    for await (const chunk of sftp.read(posix.join(from, name), size)) {
      appendFileSync(path, chunk);
      digest.update(chunk);
      done += chunk.length;
      onProgress(done, total);
    }
    if (name !== 'config' && digest.digest('hex') !== posix.basename(name))
      throw new Error('A file does not match its name.');
  });
  return total;
}
