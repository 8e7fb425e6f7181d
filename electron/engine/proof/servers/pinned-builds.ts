/** The builds of PostgreSQL that can be added: conda-forge's, each package pinned. `scripts/pin-servers.mjs` makes the table. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import table from './postgres-packages.json' with { type: 'json' };

export interface PinnedPackage {
  /** Below the address of the channel: `linux-64/libpq-16.14-h3c8a8f5_0.conda`. */
  path: string;
  size: number;
  sha256: string;
}

export interface PinnedBuild {
  major: number;
  version: string;
  packages: readonly PinnedPackage[];
}

/** Oldest first; none for a platform that the table does not have. */
export function pinnedBuilds(platform = `${process.platform}-${process.arch}`): PinnedBuild[] {
  const rows = (new Map(Object.entries(table)).get(platform) ?? []).map((row) => {
    const [path = '', size, sha256 = '', majors = ''] = row.split(' ');
    return { pinned: { path, size: Number(size), sha256 }, majors: majors.split(',').map(Number) };
  });
  return rows
    .map(({ pinned }) => splitPackageName(pinned))
    .filter(({ name }) => name === 'postgresql')
    .map(({ version }) => {
      const major = Number.parseInt(version, 10);
      const packages = rows.filter(({ majors }) => majors.includes(major)).map(({ pinned }) => pinned);
      return { major, version, packages };
    });
}

/** The builds of which a kit has every package, as `kit add --save KIT/servers` leaves them. */
export function listBuildsIn(kit: string): PinnedBuild[] {
  return pinnedBuilds().filter(({ packages }) => packages.every(({ path }) => existsSync(join(kit, 'servers', path))));
}

export function splitPackageName({ path }: PinnedPackage): { name: string; version: string; build: string } {
  const [, name = '', version = '', build = ''] = /([^/]+)-([^-]+)-([^-]+)\.conda$/u.exec(path) ?? [];
  return { name, version, build };
}
