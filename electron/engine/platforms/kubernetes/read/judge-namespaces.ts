/** Decides what each namespace of a cluster is: a possible system, or a part of the cluster. No side effects. */
import type { Deployment } from '../../../../contract/snapshot.ts';
import type { KubernetesSettings } from '../../../../contract/system.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { valueAt } from '../../../base/files/foreign-yaml.ts';
import { runtimeFacts } from '../../../runbooks/system-file/platforms/models.ts';
import { listNames } from '../../../snapshots/links/describe-need.ts';
import { type Candidate, CLUSTER_TARGET } from '../../../snapshots/sources/candidate.ts';
import { ITEM_ID, type ServerItem } from '../../server/server-item.ts';
import { definesPods } from '../pod-spec.ts';
import { isSystemNamespace, withoutClusterParts } from './cluster-parts.ts';
import type { LiveObject } from './kubectl.ts';
import { idOf, isCustom, isKind, LiveObjects } from './live-objects.ts';
import { isNeeded } from './select-objects.ts';

export interface ListedNamespace {
  name: string;
  objects: readonly LiveObject[];
  /** False if the login may not list everything that would be counted. */
  isComplete: boolean;
}

const MAX_NAMED = 3;

/** Returns the objects that people have created, workloads first. */
export function listContents({ name, objects }: Omit<ListedNamespace, 'isComplete'>): LiveObject[] {
  const live = new LiveObjects(withoutClusterParts(name, objects));
  const own = live.all.filter((object) => isNeeded(object, live));
  return own.toSorted((a, b) => Number(definesPods(b)) - Number(definesPods(a)));
}

export function candidateOf(namespace: ListedNamespace): Candidate | null {
  const { name } = namespace;
  const contents = listContents(namespace);
  if (contents.length === 0) return null;
  const workloads = contents.filter(definesPods);
  const isIdle = workloads.length === 0 && !contents.some(isCustom);
  return {
    kind: 'kubernetes',
    name,
    workloads: workloads.map(idOf),
    detail:
      workloads.length > 0
        ? pluralize(workloads.length, 'workload', 'workloads')
        : listNames(contents.map(idOf), MAX_NAMED),
    isRunning: workloads.length === 0 || workloads.some((object) => valueAt(object, 'spec', 'replicas') !== 0),
    isSecondary: workloads.length === 0 || isSystemNamespace(name),
    // An unknown workload there may still be a provider's, and would then conflict with the new cluster's.
    isOptional: isSystemNamespace(name),
    items: itemsOfNamespace(namespace, []).map(({ id }) => id),
    settings: { kubernetes: name, on: CLUSTER_TARGET, exec: true, ...(isIdle && { without_workloads: true }) },
  };
}

/** Each is an item of its own, so that ignoring one does not hide the next. */
function itemOfObject(namespace: string, object: LiveObject): ServerItem {
  const id = idOf(object);
  const detail = definesPods(object)
    ? 'This workload is not a known part of Kubernetes.'
    : `A new cluster does not have ${isKind(object, 'PersistentVolumeClaim') ? "this claim's data" : 'these settings'}.`;
  return { id: ITEM_ID.object(namespace, id), title: `${id} in ${namespace}`, detail, is_os: false, part_of: null };
}

/** @param earlier The items of the last scan. They are kept for a namespace that this login cannot look into. */
export function itemsOfNamespace(namespace: ListedNamespace, earlier: readonly ServerItem[]): ServerItem[] {
  const { name, isComplete } = namespace;
  const named = { id: ITEM_ID.namespace(name), title: `namespace ${name}`, part_of: null };
  const contents = listContents(namespace);
  if (contents.length > 0 && isSystemNamespace(name)) return contents.map((object) => itemOfObject(name, object));
  if (contents.length > 0)
    return [{ ...named, is_os: false, detail: `It has ${listNames(contents.map(idOf), MAX_NAMED)}.` }];
  const known = earlier.filter(({ id }) => id === named.id || id.startsWith(ITEM_ID.object(name, '')));
  if (!isComplete && known.length > 0) return known;
  const isBuiltIn = name === 'default' || isSystemNamespace(name);
  const found = isBuiltIn ? 'A new cluster has its own.' : 'It is empty.';
  return [{ ...named, is_os: isBuiltIn, detail: isComplete ? found : 'Its objects could not be listed.' }];
}

export function itemsOfSystem(settings: KubernetesSettings, deployment: Deployment | null): string[] {
  const { kubernetes: name, exclude = {} } = settings;
  const stored = (deployment && runtimeFacts(deployment).objects) ?? [];
  const ids = isSystemNamespace(name) ? [...stored.map(({ id }) => id), ...Object.keys(exclude)] : [];
  return [ITEM_ID.namespace(name), ...ids.map((id) => ITEM_ID.object(name, id))];
}
