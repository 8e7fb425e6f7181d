/** Waits for the pods of a rebuild. */
import { entriesAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { groupOf, isBuiltInGroup } from '../../../snapshots/store/kubernetes-files.ts';
import { Cluster } from './cluster.ts';
import {
  describePod,
  type Fields,
  hasEnded,
  idOf,
  isPodOf,
  nameOf,
  recordsAt,
  replicasOf,
  statusesOf,
} from './objects.ts';
import { NO_NODE } from './paused.ts';
import { podSpecOf, podTemplateOf } from '../pod-spec.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { waitUntil } from '../../../rebuild/wait-until.ts';

const WAIT_SECONDS = 600;
const MAX_RESTARTS = 4;

type Goal = 'running' | 'ready';

const isLeaving = (pod: Fields): boolean => textAt(pod, 'metadata', 'deletionTimestamp') !== undefined;

const isCustom = (object: Fields): boolean => !isBuiltInGroup(groupOf(textAt(object, 'apiVersion') ?? ''));

/** A custom controller can own its pods through any objects, so only the labels of its template lead to them. */
function hasLabelsOf(pod: Fields, workload: Fields): boolean {
  const labels = entriesAt(podTemplateOf(workload), 'metadata', 'labels');
  return labels.length > 0 && labels.every(([key, value]) => textAt(pod, 'metadata', 'labels', key) === value);
}

export function podsOf(all: readonly Fields[], id: string): Fields[] {
  const workloads = all.filter((one) => one['kind'] !== 'Pod');
  const custom = workloads.find((one) => idOf(one) === id && isCustom(one));
  // The Deployment that a Rollout replaces has the same labels.
  const isUnclaimed = (pod: Fields): boolean => !workloads.some((one) => isPodOf(pod, idOf(one)));
  const isOwn = (pod: Fields): boolean =>
    isPodOf(pod, id) || (custom !== undefined && hasLabelsOf(pod, custom) && isUnclaimed(pod));
  return all.filter((one) => one['kind'] === 'Pod' && isOwn(one) && !hasEnded(one));
}

const isReady = (object: Fields): boolean =>
  recordsAt(object, 'status', 'conditions').some(({ type, status }) => type === 'Ready' && status === 'True');

export const isRunning = (pod: Fields): boolean =>
  textAt(pod, 'status', 'phase') === 'Running' &&
  recordsAt(pod, 'status', 'containerStatuses').some((one) => recordsAt(one, 'state', 'running').length > 0);

/** Waiting longer would not help. */
export const isStuck = (pod: Fields): boolean =>
  statusesOf(pod).some((status) => {
    const reason = textAt(status, 'state', 'waiting', 'reason') ?? '';
    return (
      ['ImagePullBackOff', 'InvalidImageName', 'ErrImageNeverPull'].includes(reason) ||
      (reason === 'CrashLoopBackOff' && Number(status['restartCount']) >= MAX_RESTARTS)
    );
  });

/** Returns the problem, or null. */
export function waitUntilGone(context: RebuildContext, ids: readonly string[]): Promise<string | null> {
  return waitUntil(context, WAIT_SECONDS, async () => {
    const all = await new Cluster(context).get(['pods']);
    const [pod] = ids.flatMap((id) => podsOf(all, id));
    return pod === undefined ? null : `Pod ${nameOf(pod)} still runs. Delete it if it does not end.`;
  });
}

function countWanted(workload: Fields): number {
  if (workload['kind'] === 'DaemonSet') return Number(textAt(workload, 'status', 'desiredNumberScheduled'));
  // A controller such as Knative scales to zero, and reports that the workload is ready.
  const scalesItself = isCustom(workload) && textAt(workload, 'spec', 'replicas') === undefined && isReady(workload);
  return scalesItself ? 0 : replicasOf(workload);
}

function hasControllerSeen(workload: Fields): boolean {
  const observed = textAt(workload, 'status', 'observedGeneration');
  // A custom controller need not report a generation, and some report a hash.
  return (
    observed === textAt(workload, 'metadata', 'generation') || (isCustom(workload) && !/^\d+$/u.test(observed ?? ''))
  );
}

/** Returns why the workload is not up, or null. It is stuck if waiting would not help. */
function judgeWorkload(found: readonly Fields[], id: string, until: Goal): { reason: string; isStuck: boolean } | null {
  const workload = found.find((one) => idOf(one) === id);
  if (workload === undefined) return { reason: `${id} does not exist.`, isStuck: false };
  if (workload['kind'] === 'Pod' && hasEnded(workload)) {
    const isDone = until === 'ready' && textAt(workload, 'status', 'phase') === 'Succeeded';
    return isDone ? null : { reason: `${id} has ended. ${describePod(workload)}`, isStuck: true };
  }
  // Another field manager's selector outlasts an apply, and a DaemonSet that wants no pods would count as up.
  if (textAt(podSpecOf(workload), 'nodeSelector', NO_NODE) !== undefined)
    return {
      reason: `${id} is still paused by an earlier rebuild. Remove ${NO_NODE} from its nodeSelector.`,
      isStuck: true,
    };
  const pods = podsOf(found, id).filter((pod) => !isLeaving(pod));
  const late = pods.find((pod) => !(until === 'ready' ? isReady : isRunning)(pod));
  if (late !== undefined) return { reason: describePod(late), isStuck: isStuck(late) };
  const wanted = countWanted(workload);
  const isUp = (workload['kind'] === 'Pod' || hasControllerSeen(workload)) && pods.length >= wanted;
  return isUp ? null : { reason: `${id} has ${pods.length} of ${wanted} pods.`, isStuck: false };
}

/** @param until A database only has to run, because its probe may need the accounts or the data. */
export async function waitForPods(
  context: RebuildContext,
  ids: readonly string[],
  until: Goal,
): Promise<{ problem: string | null; found: Fields[] }> {
  const cluster = new Cluster(context);
  const kinds = [...new Set(['pod', ...ids.map((id) => id.replace(/\/.*/u, ''))])].join(',');
  let found: Fields[] = [];
  let stuck: string | null = null;
  const waiting = await waitUntil(context, WAIT_SECONDS, async () => {
    found = await cluster.get([kinds]);
    const late = ids.flatMap((id) => judgeWorkload(found, id, until) ?? []);
    stuck = late.find((one) => one.isStuck)?.reason ?? null;
    return stuck === null ? (late[0]?.reason ?? null) : null;
  });
  const reason = stuck ?? waiting;
  return { found, problem: reason === null ? null : `${reason} To see why, run: ${cluster.commandLine} get events` };
}
