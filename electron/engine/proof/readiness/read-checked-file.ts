/** A certificate or a login that a check names. */
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { readBytesWithLimit, TooLargeError } from '../../base/files/read-text-file.ts';

/** @returns its bytes, or why the check fails */
export function readCheckedFile(path: string, name = path): Buffer | string {
  try {
    return readBytesWithLimit(path, { largest: SIZE_LIMITS.text, name });
  } catch (thrown) {
    return thrown instanceof TooLargeError ? thrown.message : `${name} does not exist or cannot be read.`;
  }
}
