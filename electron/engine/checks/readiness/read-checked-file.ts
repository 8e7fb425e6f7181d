/** Reads a certificate or credential file that a check refers to. */
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { readBytesWithLimit, TooLargeError } from '../../base/files/read-text-file.ts';

/** Returns the file contents, or a failure message. */
export function readCheckedFile(path: string, name = path): Buffer | string {
  try {
    return readBytesWithLimit(path, { largest: SIZE_LIMITS.text, name });
  } catch (thrown) {
    return thrown instanceof TooLargeError ? thrown.message : `${name} does not exist or cannot be read.`;
  }
}
