/** Prefers a local run over an imported run with the same name. */
import { EngineError } from '../../../contract/errors.ts';

/**
 * @param imported Fallback for when `own` cannot find the run. If it also fails to find it, the error from `own` is
 * thrown.
 */
export async function readOwnOrImported<T>(own: () => T | Promise<T>, imported: () => Promise<T>): Promise<T> {
  try {
    return await own();
  } catch (thrown) {
    if (!(thrown instanceof EngineError) || thrown.code !== 'not-found') throw thrown;
    try {
      return await imported();
    } catch (other) {
      throw other instanceof EngineError && other.code === 'not-found' ? thrown : other;
    }
  }
}
