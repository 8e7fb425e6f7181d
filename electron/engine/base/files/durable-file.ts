/** Atomic, durable file writes. After a power loss, a file is either complete or absent. */
import { EngineError } from '../../../contract/errors.ts';
import { fsyncSync, mkdirSync, openSync, renameSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { namesInFolder, withFile } from './file-access.ts';
import { errorCode } from '../platform/attempt.ts';

const ErrorWithCode = z.object({ code: z.string(), message: z.string() });

const DISK_ERRORS: Readonly<Record<string, [message: string, hint: string]>> = {
  ENOSPC: ['The disk is full.', 'Free up disk space and try again. No recorded work was lost.'],
  EDQUOT: ['The disk quota is exceeded.', 'Free up disk space and try again. No recorded work was lost.'],
  EROFS: ['The disk is read-only.', 'Check the disk. It may have been remounted read-only after an error.'],
  EIO: ['The disk reported an I/O error.', 'Copy the data folder to another disk and continue there.'],
  EACCES: [
    'This account does not have write permission for the data folder.',
    "Check the folder's owner and permissions.",
  ],
};

/** These errors indicate a wrong path, not a disk problem. */
const WRONG_PATH: Readonly<Record<string, string>> = {
  EISDIR: 'The path is a folder, but a file is required.',
  ENOTDIR: 'A component of the path is a file, not a folder.',
  EEXIST: 'A file or folder with that name already exists.',
  ENOENT: 'A file or folder was not found.',
};

const SQLITE_CODE: readonly [RegExp, string][] = [
  [/^SQLITE_FULL/u, 'ENOSPC'],
  [/^SQLITE_IOERR_SHMSIZE/u, 'ENOSPC'], // The WAL index could not grow.
  [/^SQLITE_IOERR/u, 'EIO'],
  [/^SQLITE_READONLY/u, 'EROFS'],
  [/^SQLITE_CANTOPEN/u, 'EACCES'],
];

/** Converts an OS or SQLite error to an EngineError. Other errors are returned unchanged. */
export function toDiskError(thrown: unknown, doing: string): unknown {
  const parsed = ErrorWithCode.safeParse(thrown);
  if (thrown instanceof EngineError || !parsed.success) return thrown;
  const { code, message } = parsed.data;
  const known = DISK_ERRORS[SQLITE_CODE.find(([pattern]) => pattern.test(code))?.[1] ?? code];
  if (known === undefined && !/^(?:E[A-Z]+|SQLITE_(?:CORRUPT|NOTADB|BUSY|PROTOCOL|NOLFS)[A-Z_]*)$/u.test(code))
    return thrown;
  // Node also reports ENOENT when a recursive mkdir fails on a faulty disk.
  const wrongPath = code === 'ENOENT' && message.includes(', mkdir ') ? undefined : WRONG_PATH[code];
  if (wrongPath !== undefined)
    return new EngineError('disk', `Error while ${doing}. ${wrongPath}`, {
      hint: `Check the path (${message}).`,
      cause: thrown,
    });
  const [said, hint] = known ?? [
    `A disk operation failed (${message}).`,
    'Check the disk and the permissions of the data folder.',
  ];
  return new EngineError('disk', `Error while ${doing}. ${said}`, { hint, cause: thrown });
}

/** Runs `act` and converts disk errors to EngineError `disk`. */
export function withDiskErrors<T>(doing: string, act: () => T): T {
  try {
    return act();
  } catch (thrown) {
    throw toDiskError(thrown, doing);
  }
}

/** Fsyncs a folder to persist its entries. Windows has no equivalent and persists the name with the file. */
export function syncFolder(folder: string): void {
  if (process.platform === 'win32') return;
  withFile(openSync(folder, 'r'), fsyncSync);
}

/** On Windows, fsync requires a file that is open for writing. */
export function syncFile(path: string): void {
  withFile(openSync(path, process.platform === 'win32' ? 'r+' : 'r'), fsyncSync);
}

const RENAME_PAUSES_MS = [10, 20, 50, 100, 200, 400, 800];

/** Retries briefly on Windows, where a rename fails while a reader or virus scanner has the file open. */
export function renameWithRetry(from: string, to: string): void {
  for (const pause of process.platform === 'win32' ? RENAME_PAUSES_MS : []) {
    try {
      return renameSync(from, to);
    } catch (thrown) {
      if (!['EPERM', 'EACCES', 'EBUSY'].includes(errorCode(thrown))) throw thrown;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pause);
    }
  }
  renameSync(from, to);
}

/** Like `createFolderDurably`, but accessible only to the owner. */
export function createPrivateFolder(folder: string): void {
  createFolderDurably(folder, 0o700);
}

/** Creates a folder and any missing parents, and fsyncs the new entries. */
export function createFolderDurably(folder: string, mode = 0o777): void {
  const made = mkdirSync(folder, { recursive: true, mode });
  if (made === undefined) return;
  for (let at = folder; at.length >= made.length; at = dirname(at)) syncFolder(dirname(at));
}

/**
 * Writes a temporary file, fsyncs it, renames it and fsyncs the folder. Readers see either the old or the new content.
 *
 * @param nearby folder on the same file system for the temporary file, which a crash may leave behind
 */
export function writeFileDurably(path: string, bytes: Uint8Array | string, mode = 0o600, nearby = dirname(path)): void {
  const temporary = join(nearby, `.${process.pid}-${crypto.randomUUID()}.tmp`);
  const handle = openSync(temporary, 'wx', mode);
  try {
    withFile(handle, () => {
      writeAll(handle, typeof bytes === 'string' ? Buffer.from(bytes) : bytes);
      fsyncSync(handle);
    });
    renameWithRetry(temporary, path);
  } catch (thrown) {
    rmSync(temporary, { force: true });
    throw thrown;
  }
  syncFolder(dirname(path));
}

/** Errors from a network share that cannot fsync a folder, or from a folder that is writable but not readable. */
const CANNOT_SYNC = ['EINVAL', 'ENOTSUP', 'EACCES'];

/**
 * Creates a file that only the owner can read. No temporary file is used, because a crash could leave the secret in it
 * unnoticed.
 */
export function writeSecretDurably(path: string, bytes: Uint8Array | string): void {
  writeFileSync(path, bytes, { flag: 'wx', mode: 0o600, flush: true });
  try {
    syncFolder(dirname(path));
  } catch (thrown) {
    if (!CANNOT_SYNC.includes(errorCode(thrown))) throw thrown;
  }
}

export const isTemporaryName = (name: string): boolean => /^\.\d+-[0-9a-f-]{36}\.tmp$/u.test(name);

/**
 * Lists the temporary files of `writeFileDurably` in a folder. They are either left from a crash or still being
 * written.
 */
export function listTemporaryFiles(folder: string): string[] {
  return namesInFolder(folder)
    .filter(isTemporaryName)
    .map((name) => join(folder, name));
}

/** Writes at the file's current position. */
export function writeAll(handle: number, bytes: Uint8Array): void {
  for (let written = 0; written < bytes.length;) written += writeSync(handle, bytes, written);
}
