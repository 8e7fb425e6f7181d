import { delimiter, dirname, join } from 'node:path';
import { installMongoDb } from '../mongodb.ts';
import { buildOnce, contentsOf, supportFile } from './cache.ts';

const SUITES = { 12: 'bookworm', 13: 'trixie', sid: 'sid' };
export type DebianVersion = keyof typeof SUITES;

/**
 * The index of sid expires within days, so a mirror of an earlier day only works with this machine's settings.
 * A package named as NAME/SUITE adds that suite, with a priority that keeps the other packages from following.
 */
const BUILD_ROOT = `mkdir -p files/etc/apt/apt.conf.d
apt-config dump Acquire::Check-Valid-Until Acquire::Check-Date >files/etc/apt/apt.conf.d/dates
for suite in $(printf '%s\\n' "$@" | sed -n 's|^[a-z][^/]*/||p' | sort -u); do
  mkdir -p files/etc/apt/sources.list.d files/etc/apt/preferences.d
  awk -v suite="$suite" '{ $3 = suite; print }' "$1/files/etc/apt/sources.list" >"files/etc/apt/sources.list.d/$suite.list"
  printf 'Package: *\\nPin: release n=%s\\nPin-Priority: 100\\n' "$suite" >"files/etc/apt/preferences.d/$suite"
done
bash "$0" "$PWD" "$@"
# An upgrade of the SSH server creates host keys.
rm -f files/etc/ssh/ssh_host_*`;

/** Builds a Debian root with these packages, and returns it as the `lowerdir` option of an overlay mount. */
export async function debianRoot(version: DebianVersion, packages: readonly string[]): Promise<string> {
  const suite = SUITES[version];
  const script = supportFile('build-root.sh');
  const build = (name: string, args: readonly string[]): Promise<string> =>
    buildOnce(name, [contentsOf(script), ...args], ['sh', '-ec', BUILD_ROOT, script, ...args]);
  const base = await build(suite, [suite]);
  const layers = packages.length === 0 ? [base] : [await build(`${suite}-${packages[0]}`, [base, ...packages]), base];
  return layers.map((layer) => join(layer, 'files')).join(':');
}

export type CondaProgram = 'coredns' | 'docker-compose' | 'gitea' | 'minio' | 'mongodb' | 'traefik';

/** Returns the path of a program from conda-forge. All but MongoDB are written in Go, and need only libc. */
export async function condaProgram(name: CondaProgram): Promise<string> {
  if (name === 'mongodb') return mongoDbFolder();
  const suffix = name === 'minio' ? '-server' : '';
  const script = `micromamba create -qy -p "$PWD/env" -c conda-forge "$0${suffix}"; cp -L "env/bin/$0" .; rm -rf env`;
  return join(await buildOnce(name, [script], ['sh', '-ec', script, name]), name);
}

/** Returns a folder with `bin` and `lib`. The programs find their libraries relative to themselves. */
async function mongoDbFolder(): Promise<string> {
  const { server, tools } = await installMongoDb();
  const script = `mkdir -p mongodb/bin mongodb/lib
    cp "$0/mongod" "$0/mongo" "$1/mongodump" "$1/mongorestore" "$1/mongoexport" mongodb/bin
    ldd "$0/mongod" "$0/mongo" | grep -o "$0/[.][.][^ ]*" | while read -r file; do cp -L "$file" mongodb/lib; done`;
  return join(await buildOnce('mongodb', [script], ['sh', '-ec', script, server, tools]), 'mongodb');
}

/** Returns a PATH on which a rehearsal finds Compose 2. Debian 12 has only version 1. */
export async function pathWithCompose(): Promise<string> {
  return [dirname(await condaProgram('docker-compose')), process.env['PATH']].join(delimiter);
}
