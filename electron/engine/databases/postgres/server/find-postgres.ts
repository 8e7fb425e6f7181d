/** Locates the PostgreSQL binaries. Distributions install them outside PATH, in one folder per major version. */
import { openSync, realpathSync } from 'node:fs';
import { delimiter, dirname, isAbsolute, join } from 'node:path';
import { namesInFolder, readAt, withFile } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { listPostgresImages, type PostgresImage } from '../../../backups/servers/added-images.ts';
import { listAddedServers, readAddedServer } from '../../../backups/servers/added-servers.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';

export interface PostgresPrograms {
  folder: string;
  major: number;
}

const VERSIONED = [
  { root: '/usr/lib/postgresql', bin: 'bin' }, // Debian, Ubuntu
  { root: '/usr', bin: 'bin', prefix: 'pgsql-' }, // PGDG on Red Hat
  { root: '/opt/homebrew/opt', bin: 'bin', prefix: 'postgresql@' },
  { root: '/usr/local/opt', bin: 'bin', prefix: 'postgresql@' },
  { root: '/Applications/Postgres.app/Contents/Versions', bin: 'bin' },
  { root: 'C:\\Program Files\\PostgreSQL', bin: 'bin' },
];

/**
 * Finds the folder with the server binaries. No client is needed, because Blackstart parses dumps itself and loads them
 * over the wire protocol.
 * @param major required major version; defaults to the latest, because newer servers can load older dumps
 */
export function findPostgres(env: Readonly<Record<string, string>>, major?: number): PostgresPrograms | null {
  const found = [...onPath(env), ...versioned()].filter((programs) => complete(programs.folder));
  const fitting =
    major === undefined ? found : found.filter((programs) => programs.major === major || programs.major === 0);
  // Prefer a system installation, because it has the extensions that the user installed.
  const isAdded = ({ folder }: PostgresPrograms): number => Number(readAddedServer(dirname(folder)) !== null);
  return fitting.toSorted((a, b) => b.major - a.major || isAdded(a) - isAdded(b))[0] ?? null;
}

/** Returns the version that produced the dump, falling back to the latest. */
export function findPostgresForDump(env: Readonly<Record<string, string>>, major?: number): PostgresPrograms | null {
  const same = findPostgres(env, major);
  return same?.major === major ? same : findPostgres(env);
}

/**
 * Returns the added images for the version selected by the same rule. They take precedence over a local server of that
 * version.
 */
export function findImagesForDump(
  { env, dataDir }: { env: Readonly<Record<string, string>>; dataDir: string },
  major?: number,
): PostgresImage[] {
  const images = listPostgresImages(dataDir);
  if (images.length === 0) return [];
  const majors = [findPostgresForDump(env, major)?.major ?? 0, ...images.map((image) => image.major)];
  const chosen = majors.find((one) => one === major) ?? Math.max(...majors);
  return images.filter((image) => image.major === chosen);
}

/**
 * Returns PATH entries ordered so that the latest pg_restore is found first, because older versions cannot read newer
 * dumps.
 */
export function withAddedServers(path: string, dataDir: string): string[] {
  const added = listAddedServers(dataDir, 'postgres');
  const mysql = listAddedServers(dataDir, 'mysql').map(({ folder }) => join(folder, 'bin'));
  const own = [...(path === '' ? [] : [path]), ...mysql];
  if (added[0] === undefined) return own;
  const installed = Math.max(0, ...[...onPath({ PATH: path }), ...versioned()].map(({ major }) => major));
  const folders = added.map(({ folder }) => join(folder, 'bin'));
  return added[0].major > installed ? [...folders, ...own] : [...own, ...folders];
}

function complete(folder: string): boolean {
  return ['postgres', 'initdb'].every((name) => findProgramPath(name, { PATH: folder }) !== null);
}

function versioned(): PostgresPrograms[] {
  return VERSIONED.flatMap(({ root, bin, prefix = '' }) =>
    namesInFolder(root)
      .filter((name) => name.startsWith(prefix) && /^\d+$/u.test(name.slice(prefix.length)))
      .map((name) => ({ folder: join(root, name, bin), major: Number(name.slice(prefix.length)) })),
  );
}

function onPath(env: Readonly<Record<string, string>>): PostgresPrograms[] {
  return (env['PATH'] ?? '')
    .split(delimiter)
    .flatMap((folder) => (isAbsolute(folder) ? (findProgramPath('initdb', { PATH: folder }) ?? []) : []))
    .map((program) => dirname(realpathSync(program))) // A symlink on PATH does not reveal the version.
    .map((folder) => ({ folder, major: majorOf(folder) }));
}

/**
 * Reads the major version from postgres.bki or from a path such as `…/16/bin`. Returns 0 if unknown, so that known
 * versions sort first.
 */
function majorOf(folder: string): number {
  for (const share of ['share', 'share/postgresql', 'share/pgsql']) {
    const catalogue = join(dirname(folder), share, 'postgres.bki');
    const head = attempt(() => withFile(openSync(catalogue, 'r'), (file) => readAt(file, 0, 32).toString()));
    const stated = /^# PostgreSQL (\d+)/u.exec(head ?? '')?.[1];
    if (stated !== undefined) return Number(stated);
  }
  const inPath = /(?:^|[\\/@-])(\d{1,2})(?=[\\/]|$)/u.exec(dirname(folder));
  if (inPath?.[1] !== undefined) return Number(inPath[1]);
  const library = namesInFolder(join(dirname(folder), 'share', 'postgresql'));
  return library.map((name) => Number(/^(\d+)$/u.exec(name)?.[1] ?? 0)).find((value) => value > 0) ?? 0;
}
