/**
 * Writes a report atomically, so that a power loss or an unplugged USB drive leaves either the old file or the new one.
 */
import { accessSync, constants, lstatSync, writeFileSync } from 'node:fs';
import { EngineError } from '../../../contract/errors.ts';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import { isFile } from '../../base/files/file-access.ts';
import { hintForWriting } from '../../base/files/path-hint.ts';
import { errorCode } from '../../base/platform/attempt.ts';

/** Error codes for an unwritable folder, a bind-mounted file, or a network share that cannot fsync a folder. */
const CANNOT_REPLACE = ['EACCES', 'EPERM', 'EROFS', 'EBUSY', 'EINVAL', 'ENOTSUP'];

/** @throws EngineError `disk` if the file cannot be written. */
export function writeReport(file: string, content: string | Uint8Array): void {
  try {
    if (!tryReplace(file, content)) writeFileSync(file, content, { flush: isFile(file) });
  } catch (cause) {
    throw new EngineError('disk', `Failed to write ${file}.`, {
      hint: hintForWriting(cause),
      cause,
    });
  }
}

/**
 * Returns false if the file must be written in place, which includes symlinks, pipes and devices such as `/dev/stdout`.
 */
function tryReplace(file: string, content: string | Uint8Array): boolean {
  const old = lstatSync(file, { throwIfNoEntry: false });
  if (old?.isFile() === false) return false;
  try {
    if (old !== undefined) accessSync(file, constants.W_OK); // A rename would bypass the file's permissions.
    writeFileDurably(file, content, (old?.mode ?? 0o666) & 0o777);
    return true;
  } catch (thrown) {
    if (CANNOT_REPLACE.includes(errorCode(thrown))) return false;
    throw thrown;
  }
}
