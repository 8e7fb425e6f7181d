import { delimiter, dirname, join } from 'node:path';
import { buildOnce, contentsOf, supportFile } from './cache.ts';

const SUITES = { 12: 'bookworm', 13: 'trixie' };
export type DebianVersion = keyof typeof SUITES;

/** Builds a Debian root with these packages, and returns it as the `lowerdir` option of an overlay mount. */
export async function debianRoot(version: DebianVersion, packages: readonly string[]): Promise<string> {
  const suite = SUITES[version];
  const script = supportFile('build-root.sh');
  const build = (name: string, args: readonly string[]): Promise<string> =>
    buildOnce(name, [contentsOf(script), ...args], ['sh', '-c', 'exec bash "$0" "$PWD" "$@"', script, ...args]);
  const base = await build(suite, [suite]);
  const layers = packages.length === 0 ? [base] : [await build(`${suite}-${packages[0]}`, [base, ...packages]), base];
  return layers.map((layer) => join(layer, 'files')).join(':');
}

export type CondaProgram = 'coredns' | 'docker-compose' | 'gitea' | 'minio' | 'traefik';

/** Returns the path of a Go program from conda-forge. These need no library other than libc. */
export async function condaProgram(name: CondaProgram): Promise<string> {
  const suffix = name === 'minio' ? '-server' : '';
  const script = `micromamba create -qy -p "$PWD/env" -c conda-forge "$0${suffix}"; cp -L "env/bin/$0" .; rm -rf env`;
  return join(await buildOnce(name, [script], ['sh', '-ec', script, name]), name);
}

/** Returns a PATH on which a rehearsal finds Compose 2. Debian 12 has only version 1. */
export async function pathWithCompose(): Promise<string> {
  return [dirname(await condaProgram('docker-compose')), process.env['PATH']].join(delimiter);
}
