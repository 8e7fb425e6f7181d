/** Sends files from a store to the target as one tar archive. The target gets no access to the store. */
import { posix } from 'node:path';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { ByteSource } from '../../../backups/layers/byte-source.ts';
import {
  COMPRESSION_HEAD_BYTES,
  detectCompression,
  skippableFrameLength,
} from '../../../backups/layers/compression.ts';
import { ContentFault } from '../../../backups/layers/content-fault.ts';
import { openContent } from '../../../backups/layers/open-content.ts';
import { changedWhileRead } from '../../../backups/sources/stored-file.ts';
import type { FolderMember, StoredFolder } from '../../../backups/sources/stored-folder.ts';
import { tarHeaders, tarPadding } from '../../../backups/transfer/write-tar.ts';
import type { HostCommands } from './host-commands.ts';
import { mayBeCompressed, type PlaceFile } from './relayed-files.ts';

const RECEIVE = scriptFile(new URL('./receive.sh', import.meta.url));
const SMALL_BYTES = 2 ** 20;
const BATCH_FILES = 64;
const PART_BYTES = 32 * 2 ** 20;

export interface RelayedFolder {
  folder: StoredFolder;
  place: PlaceFile;
}

interface Relay {
  /** The compressions for which the target has a program. */
  decompresses: readonly string[];
  context: BackupContext;
}

const listWanted = ({ folder, place }: RelayedFolder): FolderMember[] =>
  folder.files.filter(({ name }) => place(name) !== null);

export const sizeOfRelayed = (folders: readonly RelayedFolder[]): number =>
  folders.flatMap(listWanted).reduce((sum, { size }) => sum + size, 0);

const headersOf = (name: string, size: number): Buffer =>
  tarHeaders({
    uid: 0,
    gid: 0,
    mode: 0o600,
    flag: '0',
    mtime: 0,
    target: Buffer.alloc(0),
    name: Buffer.from(name),
    size,
  });

/** A tar entry starts with its size, which is only known at the end. So the content becomes a folder of parts. */
async function* packInParts(name: string, content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const source = new ByteSource(content);
  try {
    for (let number = 0; ; number += 1) {
      const part = await source.peek(PART_BYTES);
      yield headersOf(`${name}/${String(number).padStart(9, '0')}`, part.length);
      yield part;
      yield tarPadding(part.length);
      if (part.length < PART_BYTES) return;
      await source.skip(PART_BYTES);
    }
  } finally {
    await source.close();
  }
}

async function* readWhole(file: FolderMember, chunks: AsyncIterable<Buffer> | Buffer[]): AsyncGenerator<Buffer> {
  let size = 0;
  for await (const chunk of chunks) {
    size += chunk.length;
    if (size <= file.size) yield chunk;
  }
  if (size !== file.size) throw changedWhileRead(file.name);
}

/** This laptop removes a compression for which the target has no program. */
async function* packFile(name: string, size: number, source: ByteSource, relay: Relay): AsyncGenerator<Buffer> {
  const head = mayBeCompressed(name) ? await source.peek(COMPRESSION_HEAD_BYTES) : Buffer.alloc(0);
  const compression = detectCompression(head);
  const isReadable = compression === null ? skippableFrameLength(head) === 0 : relay.decompresses.includes(compression);
  if (isReadable) {
    yield headersOf(name, size);
    yield* source.rest();
    yield tarPadding(size);
    return;
  }
  const onDisk = (): Promise<string> => Promise.reject(new Error(`${name} is only available as a stream`));
  try {
    const { content } = await openContent({ name, size, mtimeMs: 0, open: () => source.rest(), onDisk }, relay.context);
    yield* packInParts(name, content);
  } catch (thrown) {
    if (!(thrown instanceof ContentFault)) throw thrown;
    // The replay may stop before a corrupt WAL segment. Otherwise it ends early, and that is reported.
    if (!name.startsWith('wal/')) throw new FaultError(`${posix.basename(name)} is corrupt or truncated`);
  }
}

async function* packFolder(relayed: RelayedFolder, relay: Relay): AsyncGenerator<Buffer> {
  const { folder, place } = relayed;
  const wanted = listWanted(relayed);
  for (let first = 0; first < wanted.length; first += BATCH_FILES) {
    const batch = wanted.slice(first, first + BATCH_FILES);
    const small = batch.filter(({ size }) => size > 0 && size <= SMALL_BYTES);
    const contents = small.length === 0 ? undefined : await folder.readSmall(small, relay.context);
    for (const file of batch) {
      const content = file.size === 0 ? Buffer.alloc(0) : contents?.get(file);
      const chunks = readWhole(file, content === undefined ? folder.read(file, relay.context) : [content]);
      yield* packFile(place(file.name) ?? '', file.size, new ByteSource(chunks), relay);
    }
  }
}

/** Yields one tar archive. */
export async function* packFolders(
  folders: readonly RelayedFolder[],
  { decompresses, context }: Relay,
): AsyncGenerator<Buffer> {
  const total = sizeOfRelayed(folders);
  const quiet = { decompresses, context: { ...context, progress: () => {} } };
  let sent = 0;
  for (const folder of folders)
    for await (const chunk of packFolder(folder, quiet)) {
      sent += chunk.length;
      context.progress('relaying the backup', Math.min(sent, total), total, 'bytes');
      yield chunk;
    }
  yield Buffer.alloc(1024);
}

/** @throws TargetUnable, or the fault of a file that is corrupt in its store */
export async function relayFiles(
  folders: readonly RelayedFolder[],
  commands: HostCommands,
  relay: Relay,
): Promise<void> {
  const input = { stream: packFolders(folders, relay), isSelfChecking: true };
  await commands.ask({ title: 'Relay the base backup and its WAL to the target', script: RECEIVE, args: [], input });
}
