/**
 * A database that an operator manages is never applied as it was stored. Its object says how the database was first
 * created, so it would come back empty, and it would write into the old backups.
 */
import { RECOVERY_TIME } from '../../../../contract/point-in-time.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { asListItems } from '../../../../contract/run/confirm-statement.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { parentNameOf } from '../../../runbooks/system-file/targets/parent-name.ts';
import { findServer } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { operatorOf } from '../../../snapshots/store/database-operators.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { type Fields, fieldsAt, nameOf, recordsAt, removeFields } from './objects.ts';
import { applyHeld, heldSecret, printHeld } from './paused.ts';
import { classMapOf, inPhase, planObjects } from './planned-objects.ts';
import type { PlannedObject } from './phases.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { isRestoredByOthers, serverOfTarget } from '../../../rebuild/database-servers.ts';
import { failWith, RebuildProblem } from '../../../rebuild/host.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';
import type { ResolvedTarget } from '../../../runbooks/system-file/targets/target-behaviour.ts';
import { RECORD_COUNT } from '../own-marks.ts';

const BARMAN_PLUGIN = 'barman-cloud.cloudnative-pg.io';

const isCloudNativePg = ({ id }: PlannedObject): boolean => id.startsWith('cluster.postgresql.cnpg.io/');

/** Returns the run's point in time, or an empty string. PostgreSQL's configuration does not accept the suffix Z. */
function targetTimeOf({ values }: RebuildContext): string {
  const at = Date.parse(readValue(values, RECOVERY_TIME));
  return Number.isNaN(at) ? '' : new Date(at).toISOString().replace('T', ' ').replace('Z', '+00');
}

/**
 * Neither version has a backup section. `recovery` is missing if the cluster had no object store.
 * @param targetTime If empty, the whole archive is replayed.
 */
export function cloudNativePgVersions(
  stored: Fields,
  storageClasses: ReadonlyMap<string, string>,
  targetTime = '',
): { empty: Fields[]; recovery?: Fields[] } {
  const empty = structuredClone(stored);
  const spec = fieldsAt(empty, 'spec');
  const [store] = recordsAt(spec, 'backup', 'barmanObjectStore');
  const plugins = recordsAt(spec, 'plugins');
  const plugin = plugins.find(({ name }) => name === BARMAN_PLUGIN);
  const [first] = ['initdb', 'recovery', 'pg_basebackup'].flatMap((method) => recordsAt(spec, 'bootstrap', method));
  const application = { database: first?.['database'], owner: first?.['owner'], secret: first?.['secret'] };
  removeFields(spec, 'backup', 'replica', 'externalClusters');
  if (plugin !== undefined) spec['plugins'] = plugins.filter((one) => one !== plugin);
  for (const storage of ['storage', 'walStorage'].flatMap((field) => recordsAt(spec, field)))
    storage['storageClass'] = storageClasses.get(textAt(storage, 'storageClass') ?? '') ?? storage['storageClass'];
  const [options] = recordsAt(spec, 'bootstrap', 'initdb');
  // These would connect to another server, or fill the database, which then would not count as empty.
  removeFields(options, 'import', 'postInitApplicationSQL', 'postInitApplicationSQLRefs');
  spec['bootstrap'] = { initdb: { ...options, ...application } };
  const serverName = textAt(store, 'serverName') ?? textAt(plugin, 'parameters', 'serverName') ?? nameOf(stored);
  const ofPlugin = plugin && {
    plugin: {
      name: BARMAN_PLUGIN,
      parameters: { barmanObjectName: valueAt(plugin, 'parameters', 'barmanObjectName'), serverName },
    },
  };
  const source = store === undefined ? ofPlugin : { barmanObjectStore: { ...store, serverName } };
  if (source === undefined) return { empty: [empty] };
  const target = targetTime === '' ? {} : { recoveryTarget: { targetTime } };
  const recovery = {
    bootstrap: { recovery: { source: 'origin', ...application, ...target } },
    externalClusters: [{ name: 'origin', ...source }],
  };
  return { empty: [empty], recovery: [{ ...empty, spec: { ...spec, ...recovery } }] };
}

/** Only PostgreSQL, MySQL and MariaDB servers that were read from production have a target to query. */
const canVerifyData = ({ database_servers: servers }: Snapshot, id: string): boolean =>
  servers.some((one) => one.id === id);

const askForCount = ({ commandLine }: Cluster, id: string): string =>
  `Blackstart cannot query ${id}. Count its restored records with its own client, then run: ${commandLine} annotate --overwrite ${shellWord(id)} ${RECORD_COUNT}=COUNT`;

export function prepareOperatorDatabases(
  context: RebuildContext,
  planned: readonly PlannedObject[],
): { secrets: Fields[]; instructions: string } {
  const cluster = new Cluster(context);
  const time = targetTimeOf(context);
  const until = time === '' ? '' : ` to ${time}`;
  const prepared = inPhase(planned, 'database').map((object) => {
    const { id, content } = object;
    const { operator } = namespaceOf(context.snapshot()).operator_databases.find((one) => one.id === id) ??
      operatorOf(object.api_version, object.kind) ?? { operator: 'its operator' };
    if (!isCloudNativePg(object)) {
      const lines = [
        `${id} (${operator}): save its definition with: ${printHeld(cluster, id, 'original')} > database.json`,
        `Remove its backup settings. Unless this runbook has a restore step for it, set it to restore from its backups${until}, as the manual of ${operator} describes. Then run: ${cluster.commandLine} apply --filename=database.json`,
        ...(canVerifyData(context.snapshot(), id) ? [] : [askForCount(cluster, id)]),
      ];
      return { secret: heldSecret(id, { original: [content] }), lines };
    }
    const versions = cloudNativePgVersions(content, classMapOf(context, 'storage'), time);
    const lines = [
      versions.recovery === undefined
        ? `${id} had no object store. To recover it from another source, edit the bootstrap section of: ${printHeld(cluster, id, 'empty')}`
        : `To recover ${id} from its WAL archive${until}, run: ${applyHeld(cluster, id, 'recovery')}`,
      `Only if this runbook has a restore step for it, create it empty instead: ${applyHeld(cluster, id, 'empty')}`,
      `Then run: ${cluster.commandLine} wait --for=condition=Ready --timeout=1h ${shellWord(id)}`,
      ...(canVerifyData(context.snapshot(), id) ? [] : [askForCount(cluster, id)]),
    ];
    return { secret: heldSecret(id, { original: [content], ...versions }), lines };
  });
  return {
    secrets: prepared.map(({ secret }) => secret),
    instructions: asListItems(prepared.flatMap(({ lines }) => lines)),
  };
}

/** `requireData` only queries the targets that are reached through a pod. */
function listQueried({ snapshot, system }: RebuildContext): (string | undefined)[] {
  const { places = {} } = system;
  return Object.entries(places).flatMap(([name, place]) => {
    const parent = places[parentNameOf(place) ?? ''];
    return typeof parent === 'object' && 'pod' in parent ? findServer(snapshot(), system, name)?.id : [];
  });
}

/** Returns the problem, or null. The count is on the object, so a database that is created again has none. */
function judgeCount(context: RebuildContext, id: string, object: Fields): string | null {
  const count = textAt(object, 'metadata', 'annotations', RECORD_COUNT) ?? '';
  if (!/^\d+$/u.test(count)) return `${id} may be empty. ${askForCount(new Cluster(context), id)}`;
  if (Number(count) === 0) return describeEmpty(id);
  context.print(`${id}: ${pluralize(Number(count), 'record', 'records')}, counted manually.`);
  return null;
}

const describeEmpty = (id: string): string =>
  `The database on ${id} is empty, so it has not been recovered. Delete ${id}, create it from its backups, then retry.`;

async function judgeDatabase(context: RebuildContext, id: string): Promise<string | null> {
  if (!context.isLive) return `An operator manages ${id}, so a sandbox cannot run it. Test it with a live rebuild.`;
  const [object] = (await new Cluster(context).tryGet([id])) ?? [];
  if (object === undefined)
    return `${id} does not exist in the new cluster. Create it, then retry. ${readValue(context.values, 'operator_instructions')}`;
  if (!canVerifyData(context.snapshot(), id)) return judgeCount(context, id, object);
  return listQueried(context).includes(id)
    ? null
    : `The system file has no target for ${id}, so it may be empty. Add a target for its database, or list it under Exclusions in the system’s settings.`;
}

/** Returns the problem, or null. The operator would start its data store on the empty claim, and report it as healthy. */
function judgeClaims({ snapshot, system, settings }: RebuildContext): string | null {
  const restored = Object.values(system.places ?? {}).flatMap((place) =>
    typeof place === 'object' && 'volume' in place ? place.volume : [],
  );
  const empty = namespaceOf(snapshot()).operator_claims?.find(
    ({ id, claim }) =>
      !restored.includes(claim) && ![id, `volume:${claim}`].some((one) => Object.hasOwn(settings.exclude ?? {}, one)),
  );
  return empty === undefined
    ? null
    : `${empty.id} would start empty, because its claim ${empty.claim} is not restored. Add a backup for it. If it is only a cache, list volume:${empty.claim} under Exclusions in the system’s settings.`;
}

export async function requireOperatorDatabases(context: RebuildContext): Promise<void> {
  const stored = namespaceOf(context.snapshot()).operator_databases;
  const all = [...stored, ...inPhase(await planObjects(context), 'database')];
  for (const id of new Set(all.map((one) => one.id))) {
    if (!Object.hasOwn(context.settings.exclude ?? {}, id)) failWith(await judgeDatabase(context, id));
  }
  if (context.isLive) failWith(judgeClaims(context));
}

/** An operator or a provider reports an empty database as healthy. */
export async function requireData(context: RebuildContext, place: ResolvedTarget): Promise<void> {
  const server = serverOfTarget(context, place.name);
  if (server === undefined || !isRestoredByOthers(context, server)) return;
  const count = place.behaviour.ask?.([engineOfServer(server).sql?.catalog?.countFilled ?? []].flat()) ?? [];
  const { stdout } = await context.reach(place).run(`Verify that ${place.name} is not empty`, count);
  if (Number(stdout.trim()) > 0) return;
  if (server.placement === 'operator') throw new RebuildProblem(describeEmpty(server.id));
  throw new RebuildProblem(
    `The database on the server that replaces ${server.id} is empty. Restore its snapshot, then retry.`,
  );
}
