/** Puts a report where the person wants it, so that a power cut or a pulled stick leaves the old file or the new one. */
import { accessSync, constants, lstatSync, writeFileSync } from 'node:fs';
import { EngineError } from '../../../contract/errors.ts';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import { isFile } from '../../base/files/file-access.ts';
import { hintForWriting } from '../../base/files/path-hint.ts';
import { errorCode } from '../../base/platform/attempt.ts';

/** Of a folder that takes no new file, a file that is mounted by itself, a share that cannot sync a folder. */
const CANNOT_REPLACE = ['EACCES', 'EPERM', 'EROFS', 'EBUSY', 'EINVAL', 'ENOTSUP'];

/** @throws EngineError `disk` when the file cannot be written there */
export function writeReport(file: string, content: string): void {
  try {
    if (!tryReplace(file, content)) writeFileSync(file, content, { flush: isFile(file) });
  } catch (cause) {
    throw new EngineError('disk', `The file could not be written to ${file}.`, {
      hint: hintForWriting(cause),
      cause,
    });
  }
}

/** False where it has to be written in place; so are links, pipes and devices such as `/dev/stdout`. */
function tryReplace(file: string, content: string): boolean {
  const old = lstatSync(file, { throwIfNoEntry: false });
  if (old?.isFile() === false) return false;
  try {
    if (old !== undefined) accessSync(file, constants.W_OK); // a rename would not ask
    writeFileDurably(file, content, (old?.mode ?? 0o666) & 0o777);
    return true;
  } catch (thrown) {
    if (CANNOT_REPLACE.includes(errorCode(thrown))) return false;
    throw thrown;
  }
}
