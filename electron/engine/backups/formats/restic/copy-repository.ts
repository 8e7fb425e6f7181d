/** Copies a restic repository from an SFTP server. Every file but the config is verified against its name. */
import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import type { RemoteEntry, SftpReader } from '../../sources/repository/sftp-reader.ts';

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

export async function listFolder(sftp: SftpReader, folder: string, wanted = ID): Promise<RemoteEntry[]> {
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
export async function copyRepository(sftp: SftpReader, request: CopyRequest): Promise<number> {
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
