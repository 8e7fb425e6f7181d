/** A script that dumps each database of a server also dumps its roles, and the databases that every server has. */
import type { CountedTable } from '../../../../contract/prove.ts';
import type { ProbeResult } from '../../../../contract/readiness.ts';
import { pass } from '../../examine/probe.ts';
import { backupName } from '../copies/series.ts';

const ROLES = /globals|roles/iu;
/** The whole name: "shop-postgres" is the dump of a shop. */
const MAINTENANCE = /^(?:postgres|template[01]|mysql|sys)$/iu;
const OF_MYSQL = ['tables_priv', 'proxies_priv', 'time_zone_name'];
/** The database mysql has fewer in every version. */
const MOST_OF_MYSQL = 40;

export const ONLY_SERVERS_OWN = 'It holds only what every server has, and no data of an application.';

export const hasServersOwnName = (name: string): boolean =>
  ROLES.test(backupName(name)) || MAINTENANCE.test(backupName(name));

export function holdsOnlyServersOwn(tables: readonly CountedTable[], name: string): boolean {
  if (tables.length === 0) return ROLES.test(name);
  const isOfMysql = OF_MYSQL.every((one) => tables.some((table) => table.name === one));
  return isOfMysql && tables.length < MOST_OF_MYSQL && tables.every(({ part }) => part === undefined);
}

/** For a dump without an application's rows, beside one of the same kind of server that has some. Alone, it is of the wrong database. */
export function excuseServersOwn(result: ProbeResult, name: string): ProbeResult {
  const { fault, ...evidence } = result.evidence;
  const hasNoData = result.outcome === 'warn' || (result.outcome === 'fail' && fault === 'empty');
  return hasNoData && hasServersOwnName(name) ? pass(ONLY_SERVERS_OWN, evidence) : result;
}
