/** A standby needs no backup, and is none. It depends on its primary, from which a rebuild seeds it. */
import { createNeed, formatHostPort, type Need, needsOf } from '../../../../contract/links.ts';
import type { DatabaseServer } from '../../../../contract/snapshot.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { ADDRESSING } from '../../../../contract/databases.ts';
import type { DatabaseReading } from '../../../databases/core/database-reading.ts';
import { script } from '../../../databases/core/load-target.ts';
import { databaseOf, engineOfServer } from '../../../databases/registry.ts';
import { replaceAddresses, addressesOf } from '../../../rebuild/addresses.ts';
import { isOnHostOf } from '../../../snapshots/links/provides.ts';
import { type Address, isLocal } from '../../links/server-map.ts';
import { initialiseServers } from '../rebuild/initialise-databases.ts';
import { isJobsOnly } from '../rebuild/jobs-only.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { textInput, RebuildProblem } from '../../../rebuild/host.ts';
import { ENVIRONMENT } from '../rebuild/call-merge.ts';

const SOURCE = 'the settings of its standby';

function isRestored(server: DatabaseServer, places: SystemFile['places'] = {}): boolean {
  const { id } = engineOfServer(server);
  return Object.values(places).some((place) => {
    const database = databaseOf(place);
    const port = database !== undefined && 'port' in database.target ? database.target.port : undefined;
    return database?.engine.id === id && Number(port ?? ADDRESSING[id].port) === server.port;
  });
}

/** A system file that restores dumps into the standby keeps doing so. */
export function asStandby<Read extends DatabaseReading>(read: Read, places: SystemFile['places']): Read {
  const { server, standby } = read;
  if (standby === undefined || server.data_directory === undefined || isRestored(server, places)) return read;
  return {
    ...read,
    server: { ...server, databases: [], accounts: [], has_jobs: undefined, standby_of: standby.primary },
    accounts: { sql: '', hashes: {}, settings: standby.settings },
    data: [],
  };
}

export function listPrimaries(servers: readonly DatabaseServer[]): Need[] {
  return servers.flatMap(({ standby_of: primary }) => {
    if (primary === undefined || isLocal(primary.host)) return [];
    const at = { ...primary, addresses: [] };
    return createNeed({ kind: 'database', name: primary.host, at, found_by: 'setting', settings: [SOURCE] });
  });
}

/** A rehearsal only has the servers that are systems. */
function hasPrimary({ store, snapshot }: RebuildContext, host: string): boolean {
  const need = needsOf(snapshot()).find(({ at }) => 'host' in at && at.host === host);
  const systems = store.systems().flatMap((system) => store.latest(system) ?? []);
  return isLocal(host) || (need !== undefined && systems.some((other) => isOnHostOf(need, snapshot(), other)));
}

async function seed(context: RebuildContext, server: DatabaseServer, primary: Address): Promise<void> {
  const { open, host, print, isLive } = context;
  const { id } = server;
  await context.begin(`Seed the standby ${id} from its primary`);
  const adapt = (text: string): string => replaceAddresses(text, addressesOf(context));
  const address = adapt(formatHostPort(primary));
  if (!isLive && !hasPrimary(context, primary.host)) {
    print(`The standby ${id} stays empty, because ${address} is not part of this rehearsal.`);
    return initialiseServers(context, [server]);
  }
  const settings = (await open()).values.database_accounts[id]?.settings ?? '';
  const seeding = engineOfServer(server).server.packaged?.seedStandby?.(server, settings, adapt) ?? '';
  const { ok, error } = await host.try(script([...ENVIRONMENT, 'sh -s']), textInput(`{\n${seeding}\n} </dev/null`));
  if (!ok)
    throw new RebuildProblem(
      `The standby ${id} could not be seeded from ${address}. ${error} Let the primary admit this server, then retry.`,
    );
  print(`The standby ${id} streams from ${address}.`);
}

export async function seedStandbys(context: RebuildContext): Promise<void> {
  if (isJobsOnly(context)) return;
  for (const server of context.snapshot().database_servers)
    if (server.standby_of !== undefined) await seed(context, server, server.standby_of);
}
