/** Files that are whole or absent, whatever happens to the power. */
import { EngineError } from '../../../contract/errors.ts';
import { fsyncSync, mkdirSync, openSync, renameSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { namesInFolder, withFile } from './file-access.ts';
import { errorCode } from '../platform/attempt.ts';

const ErrorWithCode = z.object({ code: z.string(), message: z.string() });

const WORDS_FOR: Readonly<Record<string, [message: string, hint: string]>> = {
  ENOSPC: ['The disk is full.', 'Free some space and try again. No recorded work is lost.'],
  EDQUOT: ['The disk quota is used up.', 'Free some space and try again. No recorded work is lost.'],
  EROFS: ['The disk is read-only.', 'Check the disk; it may have been remounted read-only after an error.'],
  EIO: ['The disk reports a read or write error.', 'Copy the data folder to another disk and continue there.'],
  EACCES: ['This account may not write to the data folder.', 'Check the owner and the permissions of the folder.'],
};

/** With these the disk itself is in order. */
const WRONG_PATH: Readonly<Record<string, string>> = {
  EISDIR: 'A file is needed, but the path names a folder.',
  ENOTDIR: 'A part of the path is a file, not a folder.',
  EEXIST: 'A file or folder of that name is in the way.',
  ENOENT: 'A file or folder does not exist.',
};

const SQLITE_CODE: readonly [RegExp, string][] = [
  [/^SQLITE_FULL/u, 'ENOSPC'],
  [/^SQLITE_IOERR_SHMSIZE/u, 'ENOSPC'], // the index of the WAL could not grow
  [/^SQLITE_IOERR/u, 'EIO'],
  [/^SQLITE_READONLY/u, 'EROFS'],
  [/^SQLITE_CANTOPEN/u, 'EACCES'],
];

/** Puts an operating system's or SQLite's failure into words. Anything else comes back as it is. */
export function toDiskError(thrown: unknown, doing: string): unknown {
  const parsed = ErrorWithCode.safeParse(thrown);
  if (thrown instanceof EngineError || !parsed.success) return thrown;
  const { code, message } = parsed.data;
  const known = WORDS_FOR[SQLITE_CODE.find(([pattern]) => pattern.test(code))?.[1] ?? code];
  if (known === undefined && !/^(?:E[A-Z]+|SQLITE_(?:CORRUPT|NOTADB|BUSY|PROTOCOL|NOLFS)[A-Z_]*)$/u.test(code))
    return thrown;
  // Node also says ENOENT when a failing disk refuses a folder that is made with its parents.
  const wrongPath = code === 'ENOENT' && message.includes(', mkdir ') ? undefined : WRONG_PATH[code];
  if (wrongPath !== undefined)
    return new EngineError('disk', `${wrongPath} It happened while ${doing}.`, {
      hint: `Check the path (${message}).`,
      cause: thrown,
    });
  const [said, hint] = known ?? [
    `The disk failed (${message}).`,
    'Check the disk and the permissions of the data folder.',
  ];
  return new EngineError('disk', `${said} It happened while ${doing}.`, { hint, cause: thrown });
}

/** Runs `act` and turns what the disk threw into an EngineError `disk`. */
export function withDiskErrors<T>(doing: string, act: () => T): T {
  try {
    return act();
  } catch (thrown) {
    throw toDiskError(thrown, doing);
  }
}

/** Makes names in a folder durable. Windows has no such call and keeps names with the file. */
export function syncFolder(folder: string): void {
  if (process.platform === 'win32') return;
  withFile(openSync(folder, 'r'), fsyncSync);
}

/** Windows syncs only a file that is open for writing. */
export function syncFile(path: string): void {
  withFile(openSync(path, process.platform === 'win32' ? 'r+' : 'r'), fsyncSync);
}

const RENAME_PAUSES_MS = [10, 20, 50, 100, 200, 400, 800];

/** Windows refuses a rename while a reader or a virus scanner has the file open, so it is tried again for a moment. */
export function renamePatiently(from: string, to: string, platform: NodeJS.Platform = process.platform): void {
  for (const pause of platform === 'win32' ? RENAME_PAUSES_MS : []) {
    try {
      return renameSync(from, to);
    } catch (thrown) {
      if (!['EPERM', 'EACCES', 'EBUSY'].includes(errorCode(thrown))) throw thrown;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pause);
    }
  }
  renameSync(from, to);
}

/** As `createFolderDurably`, for its owner alone. */
export function createPrivateFolder(folder: string): void {
  createFolderDurably(folder, 0o700);
}

/** Makes a folder with every parent that is missing, and makes the names durable. */
export function createFolderDurably(folder: string, mode = 0o777): void {
  const made = mkdirSync(folder, { recursive: true, mode });
  if (made === undefined) return;
  for (let at = folder; at.length >= made.length; at = dirname(at)) syncFolder(dirname(at));
}

/**
 * Temporary file, fsync, rename, fsync of the folder: a reader sees the old content or the new.
 *
 * @param nearby folder on the same disk for the temporary file, which a crash may leave behind
 */
export function writeFileDurably(path: string, bytes: Uint8Array | string, mode = 0o600, nearby = dirname(path)): void {
  const temporary = join(nearby, `.${process.pid}-${crypto.randomUUID()}.tmp`);
  const handle = openSync(temporary, 'wx', mode);
  try {
    withFile(handle, () => {
      writeAll(handle, typeof bytes === 'string' ? Buffer.from(bytes) : bytes);
      fsyncSync(handle);
    });
    renamePatiently(temporary, path);
  } catch (thrown) {
    rmSync(temporary, { force: true });
    throw thrown;
  }
  syncFolder(dirname(path));
}

/** Of a share that cannot sync a folder, and of a folder that takes files but may not be read. */
const CANNOT_SYNC = ['EINVAL', 'ENOTSUP', 'EACCES'];

/** A new file for its owner alone. It has no temporary file, in which a crash would leave the secret unnoticed. */
export function writeSecretDurably(path: string, bytes: Uint8Array | string): void {
  writeFileSync(path, bytes, { flag: 'wx', mode: 0o600, flush: true });
  try {
    syncFolder(dirname(path));
  } catch (thrown) {
    if (!CANNOT_SYNC.includes(errorCode(thrown))) throw thrown;
  }
}

export const isTemporaryName = (name: string): boolean => /^\.\d+-[0-9a-f-]{36}\.tmp$/u.test(name);

/** Temporary files of `writeFileDurably` in a folder: left by a crash, or being written now. */
export function listTemporaryFiles(folder: string): string[] {
  return namesInFolder(folder)
    .filter(isTemporaryName)
    .map((name) => join(folder, name));
}

function writeAll(handle: number, bytes: Uint8Array): void {
  for (let written = 0; written < bytes.length;)
    written += writeSync(handle, bytes, written, bytes.length - written, written);
}
