/** Reads a folder on this laptop as a pass. Symlinks are never followed. */
import { chmodSync, closeSync, constants, lstatSync, openSync, readdirSync, readlinkSync, readSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import type { BackupContext } from '../core/context.ts';
import type { EntryVisitor, FilePass, PassedEntry } from '../core/file-pass.ts';
import { InconclusiveError } from '../core/outcome.ts';
import type { FileOwners } from '../core/restored-files.ts';
import { bytesOfName, nameOfBytes, namesOf } from './exact-names.ts';

const CHUNK_BYTES = 1024 * 1024;
/** Reads are synchronous, so yield to the event loop at this interval to handle signals and timers. */
const PAUSE_EVERY_MS = 50;

/**
 * Lists everything below `top`, except for devices and pipes.
 * @param isExtracted Whether the folder is our own copy, which is then made readable. Its hard links are kept, whereas
 * those in a backup folder may only save space.
 */
export function listTree(top: string, isExtracted: boolean): PassedEntry[] {
  const entries: PassedEntry[] = [];
  const firstNames = new Map<bigint, string>();
  const folders = [''];
  const describe = (name: string): void => {
    const path = bytesOfName(`${top}/${name}`);
    const state = lstatSync(path);
    const mode = state.mode & 0o7777;
    const owner = { uid: state.uid, gid: state.gid, mode };
    const add = (type: PassedEntry['type'], target = '', size = 0): void =>
      void entries.push({ ...namesOf(name, target), type, size, stored: size, mtimeMs: state.mtimeMs, mode, owner });
    if (state.isSymbolicLink()) return add('symlink', nameOfBytes(readlinkSync(path, 'buffer')));
    if (!state.isFile() && !state.isDirectory()) return;
    const readable = mode | (state.isFile() ? 0o400 : 0o700);
    if (isExtracted && readable !== mode) chmodSync(path, readable);
    if (state.isDirectory()) {
      folders.push(`${name}/`);
      return add('folder');
    }
    if (isExtracted && state.nlink > 1) {
      const { ino } = lstatSync(path, { bigint: true });
      if (firstNames.has(ino)) return add('link', firstNames.get(ino));
      firstNames.set(ino, name);
    }
    add('file', '', state.size);
  };
  for (const folder of folders)
    for (const name of readdirSync(bytesOfName(`${top}/${folder}`), 'buffer')) describe(folder + nameOfBytes(name));
  return entries;
}

export const topEntry = (owner: PassedEntry['owner']): PassedEntry => ({
  name: '',
  type: 'folder',
  target: '',
  size: 0,
  stored: 0,
  mtimeMs: Number.NaN,
  mode: 0o700,
  owner,
});

/** @param owners Those in the backup, which the extracted files may not have. */
export function passOverExtracted(top: string, owners: FileOwners = new Map()): FilePass {
  const entries = [topEntry(undefined), ...listTree(top, true)];
  for (const entry of entries) entry.owner = owners.get(entry.name);
  const pass: FilePass = (visit, context) => readEntries({ top, entries, readsAll: false }, visit, context);
  pass.listing = () => entries;
  pass.hasUnreadAttributes = owners.hasUnreadAttributes === true;
  return pass;
}

interface ListedTree {
  top: string;
  entries: readonly PassedEntry[];
  /** Whether to read the files that the visitor skips too. */
  readsAll: boolean;
}

export async function readEntries(
  { top, entries, readsAll }: ListedTree,
  visit: EntryVisitor,
  { signal, clock, progress }: BackupContext,
): Promise<void> {
  const buffer = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  let pausedAt = clock.uptime();
  for (const [index, entry] of entries.entries()) {
    const { name, rawName, type, size } = entry;
    const sink = visit(entry);
    if (visit.ready !== undefined) await visit.ready();
    if (type !== 'file' || (!readsAll && sink === null)) continue;
    const path = rawName === undefined ? `${top}/${name}` : Buffer.concat([Buffer.from(`${top}/`), rawName]);
    const handle = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW);
    try {
      for (let at = 0; at < size;) {
        const read = readSync(handle, buffer, 0, Math.min(CHUNK_BYTES, size - at), at);
        if (read === 0) throw new InconclusiveError('changed', 'A file was truncated while it was read. Try again.');
        sink?.(buffer.subarray(0, read), at);
        if (visit.ready !== undefined) await visit.ready();
        at += read;
        if (clock.uptime() - pausedAt < PAUSE_EVERY_MS) continue;
        progress('reading all files', index, entries.length, 'items');
        await setImmediate();
        signal.throwIfAborted();
        pausedAt = clock.uptime();
      }
    } finally {
      closeSync(handle);
    }
  }
}
