/**
 * Downloads Electron for an npm installation. The official build is pinned by digest and stored in the user's programs
 * folder.
 */
import { buffer } from 'node:stream/consumers';
import { fromBufferPromise } from 'yauzl';
import { EngineError } from '../../../contract/errors.ts';
import { fetchPackage, savePackage, type FetchContext } from '../../backups/servers/fetch-package.ts';
import type { PinnedPackage } from '../../backups/servers/pinned-builds.ts';
import { putInPlace } from '../../backups/servers/put-in-place.ts';
import { writeMember } from '../../backups/servers/write-member.ts';
import builds from './electron-builds.json' with { type: 'json' };
import { electronFolder } from './find-window.ts';

export const ELECTRON_RELEASES = 'https://github.com/electron/electron/releases/download';
/** Electron publishes digests but not sizes. This limit is well above the size of any build. */
const LARGEST_BYTES = 400 * 1024 * 1024;
const FILE_TYPE = 0o170000;
const SYMBOLIC_LINK = 0o120000;

export interface AddElectronRequest extends FetchContext {
  programsDir: string;
  from: URL | string;
  /** Folder in which to save a copy of the download, for offline laptops. */
  save?: string | undefined;
}

/** @throws EngineError `not-found` if there is no build for this platform. */
export function requirePinnedElectron(system = `${process.platform}-${process.arch}`): PinnedPackage {
  const sha256 = new Map(Object.entries(builds.sha256)).get(system);
  if (sha256 !== undefined)
    return { path: `v${builds.version}/electron-v${builds.version}-${system}.zip`, size: LARGEST_BYTES, sha256 };
  throw new EngineError('not-found', `The desktop window is not supported on this platform (${system}).`, {
    hint: 'Use the command line instead. To list the commands, run: blackstart --help',
  });
}

/**
 * @throws EngineError `not-found` if the download is unavailable, `refused` if it does not match the pinned digest, or
 * `disk`.
 */
export async function addElectron(pinned: PinnedPackage, request: AddElectronRequest): Promise<void> {
  const addressHint =
    'To install offline, download the file on another laptop with --save FOLDER, then use --from FOLDER.';
  const bytes = await fetchPackage(request.from, pinned, { ...request, addressHint });
  await putInPlace(electronFolder(request.programsDir), async (into) => {
    if (request.save !== undefined) savePackage(request.save, pinned, bytes);
    const zip = await fromBufferPromise(bytes, { lazyEntries: true });
    for await (const entry of zip.eachEntry()) {
      request.signal.throwIfAborted();
      if (entry.fileName.endsWith('/')) continue;
      const content = await buffer(await zip.openReadStreamPromise(entry));
      const mode = entry.externalFileAttributes >>> 16;
      const isLink = (mode & FILE_TYPE) === SYMBOLIC_LINK;
      const linkname = isLink ? content.toString() : '';
      writeMember(into, { name: entry.fileName, type: isLink ? 'symlink' : 'file', linkname, mode }, content);
    }
  });
}
