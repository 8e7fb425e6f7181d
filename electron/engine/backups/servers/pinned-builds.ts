/**
 * The installable server builds from conda-forge, with every package pinned. `scripts/pin-servers.mjs` generates the
 * tables.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import mysql from './mysql-packages.json' with { type: 'json' };
import postgres from './postgres-packages.json' with { type: 'json' };

export type ServerName = 'postgres' | 'mysql';

interface PinnedServer {
  title: string;
  /** The package that determines the server version. */
  main: string;
  /** Matches the part of the version that the user specifies. */
  series: RegExp;
  /** `bin` is added to the PATH of runbooks, so a dependency's openssl binary must not shadow the system one. */
  isProgram(packageName: string, path: string): boolean;
  table: Record<string, string[]>;
}

export const SERVERS: Readonly<Record<ServerName, PinnedServer>> = {
  postgres: {
    title: 'PostgreSQL',
    main: 'postgresql',
    series: /^\d+/u,
    isProgram: (name) => name === 'postgresql',
    table: postgres,
  },
  mysql: {
    title: 'MySQL',
    main: 'mysql-server',
    series: /^\d+\.\d+/u,
    isProgram: (_, path) => /^bin\/mysql(?:d|dump)?$/u.test(path),
    table: mysql,
  },
};

export const SERVER_NAMES: readonly ServerName[] = ['postgres', 'mysql'];

/** Returns "16" for PostgreSQL 16.4 and "8.4" for MySQL 8.4.2. */
export const seriesOf = (server: ServerName, version: string): string =>
  SERVERS[server].series.exec(version)?.[0] ?? '';

export interface PinnedPackage {
  /** Path relative to the channel URL, such as `linux-64/libpq-16.14-h3c8a8f5_0.conda`. */
  path: string;
  size: number;
  sha256: string;
}

export interface PinnedBuild {
  name: ServerName;
  major: number;
  version: string;
  packages: readonly PinnedPackage[];
}

/** Returns the builds, oldest first. The list is empty on an unsupported platform. */
export function pinnedBuilds(server: ServerName): PinnedBuild[] {
  const { main, table } = SERVERS[server];
  const rows = (table[`${process.platform}-${process.arch}`] ?? []).map((row) => {
    const [path = '', size, sha256 = '', series = ''] = row.split(' ');
    return { pinned: { path, size: Number(size), sha256 }, series: series.split(',') };
  });
  return rows
    .map(({ pinned }) => splitPackageName(pinned))
    .filter(({ name }) => name === main)
    .map(({ version }) => {
      const packages = rows
        .filter(({ series }) => series.includes(seriesOf(server, version)))
        .map(({ pinned }) => pinned);
      return { name: server, major: Number.parseInt(version, 10), version, packages };
    });
}

/** Returns the builds whose packages are all in the kit, as saved by `kit add --save KIT/servers`. */
export function listBuildsIn(kit: string): PinnedBuild[] {
  return SERVER_NAMES.flatMap(pinnedBuilds).filter(({ packages }) =>
    packages.every(({ path }) => existsSync(join(kit, 'servers', path))),
  );
}

export function splitPackageName({ path }: PinnedPackage): { name: string; version: string; build: string } {
  const [, name = '', version = '', build = ''] = /([^/]+)-([^-]+)-([^-]+)\.conda$/u.exec(path) ?? [];
  return { name, version, build };
}
