/**
 * Implements `kit add postgres@16` and `mysql@8.4`: downloads the packages, verifies the pinned digests, extracts them
 * and installs them with an atomic rename.
 */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { createPrivateFolder, toDiskError, writeFileDurably } from '../../base/files/durable-file.ts';
import { ADDED_NOTE, serversFolder, type AddedServer } from './added-servers.ts';
import { downloadByConda } from './download-by-conda.ts';
import { fetchPackage, savePackage, type FetchContext } from './fetch-package.ts';
import { installPostgresAdvice, mariaDbAdvice } from './install-advice.ts';
import {
  pinnedBuilds,
  seriesOf,
  type ServerName,
  SERVERS,
  splitPackageName,
  type PinnedBuild,
  type PinnedPackage,
} from './pinned-builds.ts';
import { putInPlace } from './put-in-place.ts';
import { unpackPackage } from './unpack-package.ts';

/** Development files and documentation are not needed at run time. */
const UNUSED =
  /^(?:info|include|sbin|man|lib\/(?:pgxs|pkgconfig|cmake|terminfo)|share\/(?:doc|man|info|terminfo))(?:\/|$)|\.a$/u;

export interface AddServerRequest extends FetchContext {
  dataDir: string;
  /** A channel URL or a local directory. If unset, an installed conda client downloads the packages. */
  from?: URL | string | undefined;
  /** Directory that receives a copy of the packages for offline installation. */
  save?: string | undefined;
  progress(doing: string): void;
}

/**
 * Throws EngineError `not-found`, with an alternative to install, if there is no such build.
 * @param series For MySQL, a major version is also accepted and selects its latest build.
 */
export function requirePinnedBuild(server: ServerName, series: string): PinnedBuild {
  const builds = pinnedBuilds(server);
  const build = builds.findLast(({ version }) => version.startsWith(`${series}.`));
  if (build !== undefined) return build;
  const all = builds.map(({ version }) => seriesOf(server, version)).join(', ');
  const offer = builds.length === 0 ? '' : ` Available versions: ${all}. Each can also restore older dumps.`;
  throw new EngineError(
    'not-found',
    `No ${SERVERS[server].title} ${series} build is available for this platform.${offer}`,
    {
      hint:
        server === 'postgres'
          ? installPostgresAdvice(Number(series))
          : `MariaDB can be used instead. ${mariaDbAdvice()}`,
    },
  );
}

/** Replaces an existing installation of the same series, so running it again repairs the installation. */
export async function addServer(build: PinnedBuild, request: AddServerRequest): Promise<AddedServer> {
  const series = seriesOf(build.name, build.version);
  try {
    createPrivateFolder(serversFolder(request.dataDir));
    const folder = join(realpathSync(serversFolder(request.dataDir)), `${build.name}-${series}`);
    const note = { major: build.major, version: build.version, prefix: folder };
    await putInPlace(folder, async (into, work) => {
      const from = request.from ?? (await downloadByConda(build, work, request));
      for (const [index, pinned] of build.packages.entries()) {
        request.signal.throwIfAborted();
        request.progress(`${index + 1} of ${build.packages.length}: ${splitPackageName(pinned).name}`);
        const bytes = await fetchPackage(from, pinned, request);
        if (request.save !== undefined) savePackage(request.save, pinned, bytes);
        await unpackPackage(bytes, { into, prefix: folder, isWanted: (path) => isWanted(build, pinned, path) });
      }
      writeFileDurably(join(into, ADDED_NOTE), JSON.stringify(note));
    });
    return { ...note, folder };
  } catch (thrown) {
    throw toDiskError(thrown, `adding ${SERVERS[build.name].title} ${series}`);
  }
}

function isWanted({ name }: PinnedBuild, pinned: PinnedPackage, path: string): boolean {
  return path.startsWith('bin/') ? SERVERS[name].isProgram(splitPackageName(pinned).name, path) : !UNUSED.test(path);
}
