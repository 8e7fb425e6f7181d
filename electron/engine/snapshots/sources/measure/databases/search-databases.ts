/** Searches the databases of a rebuilt site for addresses. It learns where they are, and never a row's content. */
import { isIP } from 'node:net';
import { z } from 'zod';
import type { AddressInDatabase } from '../../../../../contract/rebuild.ts';
import type { Deployment } from '../../../../../contract/snapshot.ts';
import { parseJson } from '../../../../base/platform/attempt.ts';
import { engineOfServer } from '../../../../databases/registry.ts';
import type { ProductionHost } from '../../production-host.ts';
import type { HostAnswer } from '../../script/read-script.ts';
import type { DatabaseAccess } from './measure-databases.ts';
import { FIND_ADDRESSES, NO_DATABASE } from './verbs.ts';

export interface SearchRequest {
  deployment: Deployment;
  addresses: readonly string[];
}

export interface DatabaseSearch {
  found: AddressInDatabase[];
  /** The servers and files that were not searched to their end. */
  incomplete: string[];
}

const Place = z.tuple([z.string(), z.string(), z.string()]);
const MAX_BYTES = 16 * 1024 ** 2;
/** A script is silent while it reads a table, and gives up by itself on one that is locked. */
const SILENCE_MS = 6 * 3_600_000;

/** It matches whole addresses, means the same in every engine, and needs no quoting in SQL. */
export function addressPattern(addresses: readonly string[]): string {
  const each = addresses.map((address) =>
    isIP(address) === 4
      ? `(^|[^0-9.])${address.replaceAll('.', '[.]')}($|[^0-9.]|[.]($|[^0-9]))`
      : `(^|[^0-9a-f:])${address}($|[^0-9a-f:])`,
  );
  return each.join('|');
}

/** @param holder The server or the file. */
export function parseSearch(holder: string, output: string): DatabaseSearch {
  const lines = output.trim().split('\n');
  const found = [...new Set(lines)].flatMap((line) => {
    const [database, table = '', column = ''] = Place.safeParse(parseJson(line)).data ?? [];
    return database === undefined ? [] : { holder, database, table, column };
  });
  return { found, incomplete: lines.at(-1) === 'done' && !lines.includes('cut') ? [] : [holder] };
}

export async function searchDatabases(
  host: ProductionHost,
  access: DatabaseAccess,
  { deployment, addresses: given }: SearchRequest,
): Promise<DatabaseSearch> {
  const addresses = given.filter((address) => isIP(address) !== 0 && !address.includes('%'));
  const args = [addressPattern(addresses), ...addresses];
  const limits = { maxBytes: MAX_BYTES, timeoutMs: SILENCE_MS };
  const results: DatabaseSearch[] = [];
  const add = (holder: string, answer: HostAnswer | null): void =>
    void results.push(parseSearch(holder, answer?.stdout.toString() ?? ''));
  // A standby has what its primary has.
  for (const server of deployment.database_servers) {
    if (server.standby_of !== undefined || server.persistence === 'none') continue;
    const { id, measuring } = engineOfServer(server);
    const canSearch = measuring.searchScript !== undefined;
    add(server.id, canSearch ? await access.ask(server, id, [FIND_ADDRESSES, ...args], limits) : null);
  }
  for (const { name, file } of deployment.data) {
    if (file === undefined) continue;
    const holder = deployment.data.find(({ id }) => id === file.holder);
    const folder = holder === undefined ? null : access.pathOf(holder);
    const asked = [`${folder}/${file.path}`, file.engine, ...args];
    const answer = folder === null ? null : await host.ask('search_database_file', asked, limits);
    if (answer?.status !== NO_DATABASE) add(name, answer);
  }
  return { found: results.flatMap(({ found }) => found), incomplete: results.flatMap(({ incomplete }) => incomplete) };
}
