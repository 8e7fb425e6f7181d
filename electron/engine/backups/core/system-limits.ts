/** Platform limitations on macOS and Windows. They do not reflect on the backup, so the outcome is unknown. */
import { EngineError } from '../../../contract/errors.ts';
import { isStorableName } from '../../base/platform/paths.ts';
import { InconclusiveError } from './outcome.ts';

const USE_WSL = 'Run Blackstart in WSL or on Linux for this backup.';

/**
 * Temporary servers only listen on a private Unix socket, which Node cannot connect to on Windows. Returns null on
 * other platforms.
 */
export function tempServerLimit(server: string, platform: NodeJS.Platform = process.platform): EngineError | null {
  if (platform !== 'win32') return null;
  return new EngineError('not-found', `Temporary ${server} servers are not supported on Windows.`, {
    hint: USE_WSL,
  });
}

/**
 * Explains why files read from a backup could not be extracted. macOS and Windows are case-insensitive, Windows rejects
 * links and many names, and macOS tar merges `._` files. Returns null on Linux, where the backup is at fault.
 */
export function fileSystemLimit(fault: string, platform: NodeJS.Platform = process.platform): InconclusiveError | null {
  if (platform === 'linux') return null;
  return new InconclusiveError(
    'unsupported',
    `The files could not be restored on this laptop (${fault}). Its file system does not support all Linux file names and links. Test this backup on Linux.`,
  );
}

/** @throws InconclusiveError if the object name is not a valid file name on this platform */
export function requireStorableName(name: string, platform: NodeJS.Platform = process.platform): string {
  if (isStorableName(name, platform)) return name;
  throw new InconclusiveError('unsupported', `Windows cannot store a file named "${name.slice(0, 100)}". ${USE_WSL}`);
}
