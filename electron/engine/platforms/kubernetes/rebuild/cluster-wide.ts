/** Creates what a cluster lacks outside the namespace. Other namespaces may use what exists, so that is never changed. */
import { typeOfId } from '../../../../contract/cluster-needs.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { entriesAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { GET_OBJECTS, parseObjects } from '../../../snapshots/store/kubectl.ts';
import { isDefaultClass, isDefaultMark } from '../cluster-wide-fields.ts';
import { isForbidden } from '../read/kubectl.ts';
import { Cluster } from './cluster.ts';
import { type Fields, idOf, nameOf, recordsAt, removeFields } from './objects.ts';
import type { Entry, PlannedObject } from './phases.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { waitUntil } from '../../../rebuild/wait-until.ts';

const ESTABLISH_SECONDS = 120;
const UNKNOWN_TYPE = /doesn't have a resource type/u;

export interface Presence<T> {
  entry: T;
  state: 'exists' | 'missing' | 'forbidden' | 'unknown';
  found?: Fields | undefined;
}

/** One kind that cannot be read must not hide the others, so each has its own request. */
export async function findPresence<T extends Pick<Entry, 'id' | 'namespace'>>(
  cluster: Cluster,
  entries: readonly T[],
): Promise<Presence<T>[]> {
  const ask = async (some: readonly T[]): Promise<Presence<T>[]> => {
    const scope = `--namespace=${some[0]?.namespace ?? cluster.namespace}`;
    const { stdout, stderr, problem } = await cluster.ask([...GET_OBJECTS, scope, '--', ...some.map(({ id }) => id)]);
    const objects = parseObjects(stdout);
    const isComplete = objects !== null && (problem === null || UNKNOWN_TYPE.test(stderr));
    const failure = isForbidden(stderr) ? 'forbidden' : 'unknown';
    return some.map((entry): Presence<T> => {
      const found = objects?.find((one) => idOf(one) === entry.id);
      if (found !== undefined) return { entry, state: 'exists', found };
      return { entry, state: isComplete ? 'missing' : failure };
    });
  };
  const byType = Map.groupBy(entries, ({ id }) => typeOfId(id));
  return (await Promise.all([...byType.values()].map(ask))).flat();
}

export const idsIn = (all: readonly Presence<{ id: string }>[], state: Presence<unknown>['state']): string[] =>
  all.flatMap((one) => (one.state === state ? one.entry.id : []));

function withoutDefaultMark(content: Fields): Fields {
  const copy = structuredClone(content);
  const annotations = valueAt(copy, 'metadata', 'annotations');
  removeFields(copy, 'globalDefault');
  for (const [key] of entriesAt(annotations)) if (isDefaultMark(key)) removeFields(annotations, key);
  return copy;
}

async function yieldToDefault(cluster: Cluster, object: PlannedObject): Promise<PlannedObject> {
  if (!object.is_cluster_wide || !isDefaultClass(object.content)) return object;
  const others = await cluster.get([typeOfId(object.id)]);
  return others.some(isDefaultClass) ? { ...object, content: withoutDefaultMark(object.content) } : object;
}

/**
 * Leaves out the cluster-wide objects that exist. A new class only becomes the default if the cluster has none.
 * @throws EngineError `bad`
 */
export async function withoutExisting(
  context: RebuildContext,
  objects: readonly PlannedObject[],
): Promise<PlannedObject[]> {
  const cluster = new Cluster(context);
  const presence = await findPresence(
    cluster,
    objects.filter((one) => one.is_cluster_wide),
  );
  const unknown = idsIn(presence, 'unknown');
  if (unknown.length > 0)
    throw new EngineError('bad', `The cluster did not say whether it has ${listSome(unknown)}.`, {
      hint: 'Check the connection, then retry.',
    });
  for (const id of idsIn(presence, 'exists')) context.print(`Left unchanged: ${id}`);
  for (const id of idsIn(presence, 'forbidden'))
    context.print(`Warning: ${id} was not created, because this login may not read it.`);
  const missing = idsIn(presence, 'missing');
  const wanted = objects.filter((one) => !one.is_cluster_wide || missing.includes(one.id));
  return Promise.all(wanted.map((one) => yieldToDefault(cluster, one)));
}

const isEstablished = (definition: Fields): boolean =>
  recordsAt(definition, 'status', 'conditions').some(({ type, status }) => type === 'Established' && status === 'True');

/** Returns the problem, or null once the cluster serves the CRDs among the objects. */
export function waitForDefinitions(context: RebuildContext, objects: readonly Entry[]): Promise<string | null> {
  const cluster = new Cluster(context);
  const definitions = objects.filter(({ kind }) => kind === 'CustomResourceDefinition');
  return waitUntil(context, ESTABLISH_SECONDS, async () => {
    const presence = await findPresence(cluster, definitions);
    const late = presence.find(({ found }) => found !== undefined && !isEstablished(found))?.found;
    if (late === undefined) return null;
    return `The CRD ${nameOf(late)} is not established. To see why, run: ${cluster.commandLine} describe ${idOf(late)}`;
  });
}
