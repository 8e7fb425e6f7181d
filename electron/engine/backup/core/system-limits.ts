/** What a check cannot do on macOS or Windows. It says nothing about the backup, so the result is unknown. */
import { EngineError } from '../../../contract/errors.ts';
import { isStorableName } from '../../base/platform/paths.ts';
import { InconclusiveError } from './outcome.ts';

const USE_WSL = 'Run Blackstart in WSL, or on Linux, for this backup.';

/** Scratch servers listen only on a private Unix socket, which Node cannot reach on Windows. Null where they work. */
export function scratchServerLimit(server: string, platform: NodeJS.Platform = process.platform): EngineError | null {
  if (platform !== 'win32') return null;
  return new EngineError('not-found', `Blackstart cannot start a scratch ${server} server on Windows.`, {
    hint: USE_WSL,
  });
}

/**
 * For files that were read from a backup and did not arrive in a folder. macOS and Windows take `a` and `A` for one name,
 * Windows refuses links and many names, and the tar of macOS merges `._` files. Null on Linux: there the backup is to blame.
 */
export function fileSystemLimit(fault: string, platform: NodeJS.Platform = process.platform): InconclusiveError | null {
  if (platform === 'linux') return null;
  return new InconclusiveError(
    'unsupported',
    `The files could not be restored on this laptop (${fault}). Its file system cannot store all names and links that Linux can. Check this backup on Linux.`,
  );
}

/** @throws InconclusiveError for the name of an object that no file can have here */
export function requireStorableName(name: string, platform: NodeJS.Platform = process.platform): string {
  if (isStorableName(name, platform)) return name;
  throw new InconclusiveError('unsupported', `Windows cannot store a file named "${name.slice(0, 100)}". ${USE_WSL}`);
}
