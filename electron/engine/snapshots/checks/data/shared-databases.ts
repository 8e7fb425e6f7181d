/** The encrypted values in a shared database are judged with the keys of the system that uses it. */

import { selectsOwnValues } from '../master-key/find-values.ts';
import type { Need } from '../../../../contract/links.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import type { MasterKey } from '../../../../contract/system.ts';
import { systemName } from '../../../../contract/wording.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import type { SystemLinks } from '../../links/link-systems.ts';
import { findDatabaseClients } from '../../links/stored-links.ts';
import type { SnapshotCatalog } from '../../store/catalog.ts';
import type { OpenedSnapshot } from '../../store/source.ts';
import { notChecked } from '../statement.ts';
import type { BackupSamples, SampledData } from './backup-samples.ts';
import type { RestoredSample } from './sample-database.ts';

interface Host {
  store: SnapshotCatalog;
  masterKey: MasterKey | undefined;
  context: ProbeContext;
}

const nameOf = ({ name, into }: RestoredSample): string => name ?? into.name;

/** Returns the databases of each client. One whose settings name none may use any that no other client names. */
function assignDatabases(store: SnapshotCatalog, provider: Snapshot): { system: string; databases: string[] }[] {
  const all = provider.database_servers
    .filter((server) => engineOfServer(server).sql !== undefined)
    .flatMap(({ databases }) => databases.flatMap(({ name, is_empty: isEmpty }) => (isEmpty === true ? [] : name)));
  const clients = findDatabaseClients(store, provider);
  const namedBy = ({ system, need }: { system: string; need: Need }): string[] =>
    all.filter((name) => (need.databases.length > 0 ? need.databases.includes(name) : name === system));
  const rest = all.filter((name) => !clients.flatMap(namedBy).includes(name));
  return clients.map((client) => {
    const { system, need } = client;
    const isKnown = namedBy(client).length > 0 || need.databases.length > 0 || need.found_by === 'network';
    return { system, databases: isKnown ? namedBy(client) : rest };
  });
}

/** Leaves out the databases of other systems, unless this system's own applications may use them too. */
export function withoutLentDatabases(
  snapshot: Snapshot,
  { values }: OpenedSnapshot,
  databases: readonly RestoredSample[],
  { store, masterKey }: Host,
): readonly RestoredSample[] {
  const applications = snapshot.workloads.filter(({ role }) => role === 'application');
  const settings = applications.flatMap(({ name }) => Object.values(values.workloads[name]?.environment ?? {}));
  const words = new Set(settings.flatMap((value) => value.replace(/^\w+:\/\/[^/]*/u, '').split(/[^\w$-]+/u)));
  const isOwn = (database: RestoredSample): boolean => words.has(nameOf(database));
  if (masterKey !== undefined && 'secret' in masterKey && !databases.some(isOwn)) return databases;
  const lent = assignDatabases(store, snapshot).flatMap((client) => client.databases);
  return databases.filter((database) => isOwn(database) || !lent.includes(nameOf(database)));
}

/** Samples a system's databases in the backups of the systems that run them. */
export async function sampleSharedDatabases(
  client: string,
  covered: SystemLinks['covered'],
  samples: BackupSamples,
  host: Host,
): Promise<SampledData> {
  const { store, masterKey, context } = host;
  const shared: SampledData = { databases: [], times: [], problems: [] };
  for (const system of new Set(covered.flatMap((entry) => (entry.need.kind === 'database' ? entry.system : [])))) {
    const provider = store.latest(system);
    const assigned = provider === null ? [] : assignDatabases(store, provider);
    const wanted = assigned.flatMap((entry) => (entry.system === client ? entry.databases : []));
    if (wanted.length === 0) continue;
    const data = await context.asSystem?.(system, (probe, theirs, definition) => {
      // The samples of the other system's own check are reused, unless a query selects the values.
      const isSeparate = selectsOwnValues(masterKey) || selectsOwnValues(definition.master_key);
      const restores = probe.restores?.map((restore) =>
        isSeparate ? { ...restore, check: `${restore.check}/${client}` } : restore,
      );
      return samples.collect({ ...probe, restores }, isSeparate ? masterKey : definition.master_key, theirs);
    });
    const found = data?.databases.filter((database) => wanted.includes(nameOf(database))) ?? [];
    shared.databases.push(...found);
    shared.times.push(...(data?.times ?? []));
    const missing = wanted.find((name) => !found.some((database) => nameOf(database) === name));
    if (missing === undefined || (masterKey !== undefined && 'none' in masterKey)) continue;
    const why = data?.problems[0]?.text ?? `Add a dump of it to ${systemName(system)}.`;
    shared.problems.push(
      notChecked(
        'not-restored',
        `The database ${missing} of ${systemName(system)} was not searched for encrypted values. ${why}`,
      ),
    );
  }
  return shared;
}
