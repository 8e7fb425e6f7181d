/**
 * Lets the tests of a night or an addition read a small SFTP repository from one copy. restic waits for each answer
 * before its next request, so listing its 256 pack folders alone takes a thousand round trips.
 */
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { pipeThroughProgram } from '../../../base/tool/pipe-through.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../../base/tool/temporary-folder.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { digestSecret, type KeptRead, type SharedReads } from '../../core/shared-reads.ts';
import { readUnlessStalled } from '../../core/stall-watch.ts';
import { hasRoom } from '../../core/with-free-space.ts';
import { SftpReader } from '../../sources/repository/sftp-reader.ts';
import type { Backend } from '../../sources/repository/with-backend.ts';
import { factsOfFetch } from '../../sources/stored-file.ts';
import { copyRepository, listFolder } from './copy-repository.ts';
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
