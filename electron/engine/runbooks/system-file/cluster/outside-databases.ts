/** Finds the targets of a cluster's databases that run outside it. */
import { isOnCluster, type Target, type SystemFile } from '../../../../contract/system.ts';
import type { DatabaseId } from '../../../../contract/databases.ts';
import { engineOf, databaseOf } from '../../../databases/registry.ts';
import type { ResolvedTarget } from '../targets/target-behaviour.ts';
import { parentNameOf } from '../targets/parent-name.ts';

/** All texts are templates. */
export interface OutsideDatabase {
  place: string;
  engine: DatabaseId;
  database: string;
  /** The target and its field that have the server's address. `login` is what precedes the host there. */
  holder: string;
  field: 'ssh' | 'host';
  login: string;
  host: string;
}

const asName = (holder: string): string => holder.replaceAll('-', '_').slice(0, 50);

/** In a live rebuild, this parameter has the host from the system file. */
export const hostParam = (holder: string): string => `${asName(holder)}_host`;
/** That host after the parameter `addresses` has been applied. */
export const addressCapture = (holder: string): string => `${asName(holder)}_address`;

type System = Pick<SystemFile, 'places' | 'snapshot'>;

export function listOutsideDatabases({ places = {}, snapshot }: System): OutsideDatabase[] {
  if (!isOnCluster(snapshot)) return [];
  const chainOf = (name: string | undefined, depth = 0): [string, Target][] => {
    const place = places[name ?? ''];
    return place === undefined || depth > 8 ? [] : [[name ?? '', place], ...chainOf(parentNameOf(place), depth + 1)];
  };
  return Object.entries(places).flatMap(([name, definition]): OutsideDatabase[] => {
    const database = databaseOf(definition);
    if (database?.engine.server?.remote === undefined) return [];
    const { target: place } = database;
    const chain = chainOf(name);
    if (chain.some(([one]) => one === snapshot.on)) return [];
    const own = { place: name, engine: database.engine.id, database: database.address };
    const [holder = name, root] = chain.at(-1) ?? [];
    const isLocal = /^(?:$|localhost$|127\.0\.0\.1$|\/)/u.test(place.host ?? '');
    if (!isLocal || typeof root !== 'object' || !('ssh' in root))
      return place.host === undefined ? [] : [{ ...own, holder: name, field: 'host', login: '', host: place.host }];
    const login = root.ssh.slice(0, root.ssh.lastIndexOf('@') + 1);
    return [{ ...own, holder, field: 'ssh', login, host: root.ssh.slice(login.length) }];
  });
}

/** Returns a command that prints one line each: the version, 1 if the database exists, and where the server listens. */
export function inspectServer({ behaviour }: ResolvedTarget, { engine, database }: OutsideDatabase): string[] {
  const catalog = engineOf(engine).sql?.catalog;
  if (catalog === undefined) throw new Error(`${engine} has no catalog`);
  const statements = [catalog.version, catalog.countDatabases(database), catalog.listenAddresses];
  return [...(behaviour.ask?.(statements) ?? []), catalog.maintenance.option];
}
