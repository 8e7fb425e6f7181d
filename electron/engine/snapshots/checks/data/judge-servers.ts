/** Checks that the database server of a snapshot has the version and the extensions that a dump needs. */
import type { DatabaseServer, Snapshot } from '../../../../contract/snapshot.ts';
import { SERVER_PRODUCTS } from '../../../../contract/databases.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import { failed, type Statement, notChecked, passed, warned } from '../statement.ts';
import { serversOf } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import type { RestoredSample } from './sample-database.ts';
import { findMissingExtensions, type ServerHost, softwareOf, versionOf } from './server-software.ts';

type Needs = Pick<RestoredSample, 'into' | 'dumpedFrom' | 'extensions'>;

export async function judgeServers(
  snapshot: Snapshot,
  databases: readonly Needs[],
  host: ServerHost,
): Promise<Statement[]> {
  const findings: Statement[] = [];
  for (const needs of databases) {
    // A server that is not part of the snapshot, such as a managed one, is not rebuilt either.
    const servers = serversOf(snapshot, needs.into);
    const server = servers.find((one) => one.databases.some(({ name }) => name === needs.into.name)) ?? servers[0];
    if (server === undefined) continue;
    findings.push(
      server.placement === undefined ? await judgeServer(snapshot, server, needs, host) : describeNeeds(needs),
    );
  }
  return findings;
}

/** A person provides such a server for the rebuild, so there is no software to compare. */
function describeNeeds({ into, dumpedFrom, extensions }: Needs): Statement {
  const wanted = [...new Set(extensions)].filter((name) => name !== 'plpgsql');
  const needs =
    dumpedFrom === undefined
      ? ''
      : ` It needs ${dumpedFrom} or later${wanted.length === 0 ? '' : `, with ${listSome(wanted)}`}.`;
  return passed(`A rebuild does not create the server of ${into.name}.${needs}`);
}

/** Returns [16] for PostgreSQL 16.4, [9, 6] for 9.6.3, and [10, 11] for MariaDB 10.11.6. */
export function seriesOf(version: string, engine: DatabaseServer['engine']): number[] {
  const numbers = (/\d+(?:\.\d+)?/u.exec(version)?.[0].split('.') ?? []).map(Number);
  return numbers.slice(0, engineOfServer({ engine }).server.versions.seriesLength(numbers[0] ?? 0));
}

const isNewer = ([major = 0, minor = 0]: number[], [otherMajor = 0, otherMinor = minor]: number[]): boolean =>
  major === otherMajor ? minor > otherMinor : major > otherMajor;

async function judgeServer(
  snapshot: Snapshot,
  server: DatabaseServer,
  { into, dumpedFrom = '', extensions }: Needs,
  host: ServerHost,
): Promise<Statement> {
  const software = softwareOf(snapshot, server);
  const fix = 'Refresh the snapshot while production runs the right software.';
  const wanted = [...new Set(extensions)].filter((name) => name !== 'plpgsql');
  const missing = wanted.length === 0 ? [] : await findMissingExtensions(snapshot, server, wanted, host);
  if (missing !== null && missing.length > 0)
    return failed(
      `The dump of ${into.name} needs the ${missing.length === 1 ? 'extension' : 'extensions'} ${listSome(missing)}, which ${software} does not have. ${fix}`,
      { missing_extensions: missing },
    );
  const has = seriesOf(versionOf(snapshot, server, host) ?? '', server.engine);
  const needs = seriesOf(dumpedFrom, server.engine);
  const product = `${SERVER_PRODUCTS[server.engine].title} ${has.join('.')}`;
  if (has.length === 0 && (needs.length > 0 || engineOfServer(server).sql !== undefined))
    return notChecked(
      'not-read',
      `The database version of ${software} is unknown, so it was not compared with the dump.`,
    );
  const mismatch = `The dump of ${into.name} is from ${dumpedFrom}, but ${software} has ${product}. ${fix}`;
  const isOtherProduct = needs.length > 0 && !dumpedFrom.startsWith(SERVER_PRODUCTS[server.engine].title);
  const { rejectsNewerDumps } = engineOfServer(server).server.versions;
  if (isOtherProduct || isNewer(needs, has)) return rejectsNewerDumps ? failed(mismatch) : warned(mismatch);
  if (missing === null)
    return notChecked(
      'not-read',
      `The dump of ${into.name} needs ${listSome(wanted)}, but the extensions of ${software} are unknown.`,
    );
  if (needs.length === 0) return passed(`The dump of ${into.name} does not state its version.`);
  return passed(`${product}${wanted.length === 0 ? '' : ` with ${listSome(wanted)}`} fits the dump of ${into.name}.`);
}
