/** The registry of database engines. An id in the contract without an entry here does not compile. */
import type { BackupFormatId } from '../../contract/check.ts';
import type { Target } from '../../contract/system.ts';
import {
  type DatabaseId,
  type DatabaseTarget,
  type DatabaseLogin,
  ADDRESSING,
  SERVER_PRODUCTS,
  EVERY_DATABASE,
} from '../../contract/databases.ts';
import type { DatabaseServer } from '../../contract/snapshot.ts';
import { mongodb } from './mongodb/engine.ts';
import { mysql } from './mysql/engine.ts';
import { postgres } from './postgres/engine.ts';
import { vault } from './vault/engine.ts';
import { redis } from './redis/engine.ts';
import { sqlite } from './sqlite/engine.ts';
import type { DatabaseEngine } from './engine.ts';
import type { ServerEngine } from './server-engine.ts';

const REGISTRY = { postgres, mysql, mongodb, sqlite, redis, vault } satisfies {
  [K in DatabaseId]: DatabaseEngine<DatabaseTarget<K>> & { id: K };
};

export type EngineWithServer = DatabaseEngine & { server: ServerEngine };

export const ENGINES: readonly DatabaseEngine[] = Object.values(REGISTRY);
export const SERVER_ENGINES = ENGINES.filter((engine): engine is EngineWithServer => engine.server !== undefined);

export const engineOf = (id: DatabaseId): DatabaseEngine => REGISTRY[id];

/** Returns undefined for a kind of target that is no database. */
export const engineOfKind = (kind: string | undefined): DatabaseEngine | undefined =>
  ENGINES.find(({ id }) => id === kind);

export const engineOfServer = ({ engine }: Pick<DatabaseServer, 'engine'>): EngineWithServer =>
  REGISTRY[SERVER_PRODUCTS[engine].engine];

export const engineOfFamily = (family: string | null): EngineWithServer | undefined =>
  SERVER_ENGINES.find((engine) => engine.family === family);

export function engineOfUnit(unit: string): EngineWithServer | undefined {
  const stem = unit.replace(/@.*|\.\w+$/u, '');
  return SERVER_ENGINES.find(({ server }) => server.detect.units.test(stem));
}

export const engineOfFormat = (format: BackupFormatId): DatabaseEngine | undefined =>
  ENGINES.find(({ formats }) => formats.includes(format));

/** A database target together with its engine. */
export interface BoundDatabase {
  engine: DatabaseEngine;
  target: DatabaseTarget & DatabaseLogin;
  /** The value of the identifying field, and what kind of value that is. */
  address: string;
  by: (typeof ADDRESSING)[DatabaseId]['by'];
}

const isDatabaseTarget = (target: Target | undefined): target is DatabaseTarget =>
  typeof target === 'object' && ENGINES.some(({ id }) => id in target);

export function databaseOf(target: DatabaseTarget): BoundDatabase;
export function databaseOf(target: Target | undefined): BoundDatabase | undefined;
export function databaseOf(target: Target | undefined): BoundDatabase | undefined {
  if (!isDatabaseTarget(target)) return undefined;
  const engine = ENGINES.find(({ id }) => id in target);
  return engine && { engine, target, address: String(Reflect.get(target, engine.id)), by: ADDRESSING[engine.id].by };
}

/** Returns the path of a target that is a database file. */
export function databasePathOf(target: Target | undefined): string | undefined {
  const database = databaseOf(target);
  return database?.by === 'path' ? database.address : undefined;
}

/** Returns the database that a restore replaces on a server, or `EVERY_DATABASE`. Returns undefined for any other target. */
export function replacedDatabaseOf(place: Target | undefined): string | undefined {
  const database = databaseOf(place);
  if (database?.engine.server === undefined || database.engine.loading.onlyAdds?.(database.target) === true)
    return undefined;
  return database.by === 'name' ? database.address : (database.target.database ?? EVERY_DATABASE);
}

/** Returns true if dumps are the usual backup of this family. `withDataDirectories` marks the files of the others. */
export function needsDumps(family: string | null): boolean {
  const server = engineOfFamily(family)?.server;
  return server !== undefined && server.directory === undefined;
}

export const isAuxiliary = (family: string | null): boolean =>
  engineOfFamily(family)?.server.detect.isAuxiliary === true;

/** Says whether a target of this kind is a database that holds an application's records, unlike a cache or a queue. */
export function isMainDatabase(kind: string): boolean {
  const engine = engineOfKind(kind);
  return engine !== undefined && !isAuxiliary(engine.family);
}
