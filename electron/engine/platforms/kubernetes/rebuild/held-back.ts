/** Holds back the objects that a system works without, if the cluster has no API for them. */
import { hash } from 'node:crypto';
import { definitionId, isMonitoring, nameOfId, typeOfId } from '../../../../contract/cluster-needs.ts';
import type { ApiResource } from '../../../snapshots/store/kubectl.ts';
import { groupOf } from '../../../snapshots/store/kubernetes-files.ts';
import { groupOfResource } from '../read/cluster-resources.ts';
import { Cluster, findResource } from './cluster.ts';
import { nameOf } from './objects.ts';
import type { Entry, PhasedEntry } from './phases.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { TEMPORARY_LABEL } from '../own-marks.ts';

export interface Apis {
  resources: readonly ApiResource[];
  /** The output of `kubectl api-versions`. */
  versions: readonly string[];
  /** The ids of what this rebuild, or an earlier one of the plan, will create. */
  coming?: readonly string[];
}

/** Returns the name of the Secret in which an object waits. */
export function heldName(id: string): string {
  const readable = id
    .toLowerCase()
    .replace(/\..*\/|[^a-z0-9]+/gu, '-')
    .slice(0, 60);
  return `blackstart-held-${readable}-${hash('sha256', id).slice(0, 4)}`;
}

/** The name of a CRD has the plural of its kind, whose ending can differ, as in "policies" and "indices". */
export function definesKind(id: string, { api_version: version, kind }: Pick<Entry, 'api_version' | 'kind'>): boolean {
  const stem = kind.toLowerCase().slice(0, -2);
  return id.startsWith(definitionId(stem)) && groupOfResource(nameOfId(id)) === groupOf(version);
}

/** An existing CRD is never replaced, so one without the object's version stays that way. */
export function hasApi(entry: Entry, { resources, versions, coming = [] }: Apis): boolean {
  if (findResource(resources, entry.api_version, entry.kind) !== undefined) return versions.includes(entry.api_version);
  return coming.some((id) => definesKind(id, entry));
}

/** A cluster-scoped custom resource, such as an issuer, only matters to the controller that is missing. */
export const canWait = ({ id, phase }: PhasedEntry): boolean =>
  phase === 'cluster-last' || (phase === 'custom' && isMonitoring(typeOfId(id)));

const holdBack = <T extends PhasedEntry>(planned: readonly T[], isHeld: (one: T) => boolean): T[] =>
  planned.map((one) => (canWait(one) && isHeld(one) ? { ...one, phase: 'held' } : one));

export async function holdBackUnserved<T extends PhasedEntry>(
  context: RebuildContext,
  planned: readonly T[],
): Promise<T[]> {
  if (!planned.some(canWait)) return [...planned];
  const cluster = new Cluster(context);
  const [resources, { stdout }] = await Promise.all([cluster.resources(), cluster.ask(['api-versions'])]);
  return holdBack(planned, (one) => !hasApi(one, { resources, versions: stdout.split('\n') }));
}

/**
 * Marks what an earlier step has held back. Its CRD may have appeared since, so only the Secret shows that.
 * @throws EngineError `bad`
 */
export async function withHeldBack<T extends PhasedEntry>(
  context: RebuildContext,
  planned: readonly T[],
): Promise<T[]> {
  if (!planned.some(canWait)) return [...planned];
  const secrets = await new Cluster(context).get(['secrets'], [`--selector=${TEMPORARY_LABEL}=held`]);
  return holdBack(planned, ({ id }) => secrets.some((one) => nameOf(one) === heldName(id)));
}
