/** `kit add postgres@16`: fetched, compared with the pins, unpacked, and put in place by a rename. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { createPrivateFolder, toDiskError, writeFileDurably } from '../../base/files/durable-file.ts';
import { ADDED_NOTE, serversFolder, type AddedServer } from './added-servers.ts';
import { downloadByConda } from './download-by-conda.ts';
import { fetchPackage, savePackage, type FetchContext } from './fetch-package.ts';
import { installPostgresAdvice } from './install-advice.ts';
import { pinnedBuilds, splitPackageName, type PinnedBuild, type PinnedPackage } from './pinned-builds.ts';
import { putInPlace } from './put-in-place.ts';
import { unpackPackage } from './unpack-package.ts';

/** What only compilers and readers of manuals need. */
const UNUSED =
  /^(?:info|include|sbin|man|lib\/(?:pgxs|pkgconfig|cmake|terminfo)|share\/(?:doc|man|info|terminfo))(?:\/|$)|\.a$/u;

export interface AddServerRequest extends FetchContext {
  dataDir: string;
  /** A channel or a folder; without it an installed conda downloads. */
  from?: URL | string | undefined;
  /** A folder that gets a copy of the packages, for laptops without a network. */
  save?: string | undefined;
  progress(doing: string): void;
}

/** @throws EngineError `not-found` with what to install in its place */
export function requirePinnedBuild(major: number): PinnedBuild {
  const builds = pinnedBuilds();
  const build = builds.find((one) => one.major === major);
  if (build !== undefined) return build;
  const offer =
    builds.length === 0 ? '' : ` It has ${builds.map((one) => one.major).join(', ')}; each also takes older dumps.`;
  throw new EngineError('not-found', `Blackstart has no build of PostgreSQL ${major} for this system.${offer}`, {
    hint: installPostgresAdvice(major),
  });
}

/** Replaces the same major version, so that a second call repairs it. */
export async function addPostgres(build: PinnedBuild, request: AddServerRequest): Promise<AddedServer> {
  try {
    createPrivateFolder(serversFolder(request.dataDir));
    const folder = join(realpathSync(serversFolder(request.dataDir)), `postgres-${build.major}`);
    const note = { major: build.major, version: build.version, prefix: folder };
    await putInPlace(folder, async (into, work) => {
      const from = request.from ?? (await downloadByConda(build, work, request));
      for (const [index, pinned] of build.packages.entries()) {
        request.signal.throwIfAborted();
        request.progress(`${index + 1} of ${build.packages.length}: ${splitPackageName(pinned).name}`);
        const bytes = await fetchPackage(from, pinned, request);
        if (request.save !== undefined) savePackage(request.save, pinned, bytes);
        await unpackPackage(bytes, { into, prefix: folder, isWanted: (path) => isWanted(pinned, path) });
      }
      writeFileDurably(join(into, ADDED_NOTE), JSON.stringify(note));
    });
    return { ...note, folder };
  } catch (thrown) {
    throw toDiskError(thrown, `adding PostgreSQL ${build.major}`);
  }
}

/** `bin` goes on the PATH of runbooks, where the openssl of a library's package must not hide the system's. */
function isWanted(pinned: PinnedPackage, path: string): boolean {
  return path.startsWith('bin/') ? splitPackageName(pinned).name === 'postgresql' : !UNUSED.test(path);
}
