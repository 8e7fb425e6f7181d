/** Hints for read and write errors on user-supplied paths. */
import { messageOf } from '../../../contract/errors.ts';
import { errorCode } from '../platform/attempt.ts';

const HINTS: Readonly<Record<string, string>> = {
  EISDIR: 'This is a folder. Add the name of a file to the path.',
  ENOTDIR: 'A part of the path is a file, not a folder. Correct the path.',
  EACCES: 'This account has no permission for it. Check the owner and the permissions.',
  EROFS: 'The disk is read-only. Choose another disk.',
  ENOSPC: 'The disk is full. Free some space, or choose another disk.',
};

export function hintForReading(path: string, cause: unknown): string {
  if (errorCode(cause) === 'ENOENT') return hintForMissing(path);
  return HINTS[errorCode(cause)] ?? `Check the file and its disk (${messageOf(cause)}).`;
}

export function hintForWriting(cause: unknown): string {
  if (errorCode(cause) === 'ENOENT') return 'Its folder does not exist. Create the folder, or correct the path.';
  return HINTS[errorCode(cause)] ?? `Choose another place (${messageOf(cause)}).`;
}

export function hintForMissing(path: string): string {
  return `Nothing is at ${path}. Check the path, and that its disk is mounted.`;
}
