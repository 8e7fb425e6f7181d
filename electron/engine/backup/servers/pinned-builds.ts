/** The builds of servers that can be added: conda-forge's, each package pinned. `scripts/pin-servers.mjs` makes the tables. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import mysql from './mysql-packages.json' with { type: 'json' };
import postgres from './postgres-packages.json' with { type: 'json' };

export type ServerName = 'postgres' | 'mysql';

interface PinnedServer {
  title: string;
  /** The package whose version is that of the server. */
  main: string;
  /** The part of a version that a person names. */
  series: RegExp;
  /** `bin` goes on the PATH of runbooks, where the openssl of a library's package must not hide the system's. */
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

/** "16" of PostgreSQL 16.4, "8.4" of MySQL 8.4.2. */
export const seriesOf = (server: ServerName, version: string): string =>
  SERVERS[server].series.exec(version)?.[0] ?? '';

export interface PinnedPackage {
  /** Below the address of the channel: `linux-64/libpq-16.14-h3c8a8f5_0.conda`. */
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

/** Oldest first; none for a platform that the table does not have. */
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

/** The builds of which a kit has every package, as `kit add --save KIT/servers` leaves them. */
export function listBuildsIn(kit: string): PinnedBuild[] {
  return SERVER_NAMES.flatMap(pinnedBuilds).filter(({ packages }) =>
    packages.every(({ path }) => existsSync(join(kit, 'servers', path))),
  );
}

export function splitPackageName({ path }: PinnedPackage): { name: string; version: string; build: string } {
  const [, name = '', version = '', build = ''] = /([^/]+)-([^-]+)-([^-]+)\.conda$/u.exec(path) ?? [];
  return { name, version, build };
}
