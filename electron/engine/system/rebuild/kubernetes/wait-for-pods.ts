/** Waits for the pods of a rebuild. */
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { type TaskContext, waitUntil } from '../task.ts';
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

const WAIT_SECONDS = 600;
const MOST_RESTARTS = 4;

const isLeaving = (pod: Fields): boolean => textAt(pod, 'metadata', 'deletionTimestamp') !== undefined;

export const podsOf = (all: readonly Fields[], id: string): Fields[] =>
  all.filter((one) => one['kind'] === 'Pod' && isPodOf(one, id) && !hasEnded(one));

const isReady = (pod: Fields): boolean =>
  recordsAt(pod, 'status', 'conditions').some(({ type, status }) => type === 'Ready' && status === 'True');

export const isRunning = (pod: Fields): boolean =>
  textAt(pod, 'status', 'phase') === 'Running' &&
  recordsAt(pod, 'status', 'containerStatuses').some((one) => recordsAt(one, 'state', 'running').length > 0);

/** Waiting longer would not help. */
const isStuck = (pod: Fields): boolean =>
  statusesOf(pod).some((status) => {
    const reason = textAt(status, 'state', 'waiting', 'reason') ?? '';
    return (
      ['ImagePullBackOff', 'InvalidImageName', 'ErrImageNeverPull'].includes(reason) ||
      (reason === 'CrashLoopBackOff' && Number(status['restartCount']) >= MOST_RESTARTS)
    );
  });

/** Returns the problem, or null. */
export function waitUntilGone(context: TaskContext, ids: readonly string[]): Promise<string | null> {
  return waitUntil(context, WAIT_SECONDS, async () => {
    const all = await new Cluster(context).get(['pods']);
    const [pod] = ids.flatMap((id) => podsOf(all, id));
    return pod === undefined ? null : `Pod ${nameOf(pod)} still runs. Delete it if it does not end.`;
  });
}

/** @param until A database only has to run, because its probe may need the accounts or the data. */
export async function waitForPods(
  context: TaskContext,
  ids: readonly string[],
  until: 'running' | 'ready',
): Promise<{ problem: string | null; found: Fields[] }> {
  const cluster = new Cluster(context);
  const kinds = [...new Set(['pod', ...ids.map((id) => id.replace(/\/.*/u, ''))])].join(',');
  let found: Fields[] = [];
  let stuck: string | null = null;
  const whyWaiting = (id: string): string | null => {
    const workload = found.find((one) => idOf(one) === id);
    if (workload === undefined) return `${id} does not exist.`;
    const pods = podsOf(found, id).filter((pod) => !isLeaving(pod));
    const late = pods.find((pod) => !(until === 'ready' ? isReady : isRunning)(pod));
    if (late !== undefined && isStuck(late)) stuck = describePod(late);
    if (late !== undefined) return describePod(late);
    if (workload['kind'] === 'Pod') return null;
    const isSeen = textAt(workload, 'status', 'observedGeneration') === textAt(workload, 'metadata', 'generation');
    const wanted =
      workload['kind'] === 'DaemonSet'
        ? Number(textAt(workload, 'status', 'desiredNumberScheduled'))
        : replicasOf(workload);
    return isSeen && pods.length >= wanted ? null : `${id} has ${pods.length} of ${wanted} pods.`;
  };
  const waiting = await waitUntil(context, WAIT_SECONDS, async () => {
    found = await cluster.get([kinds]);
    const reasons = ids.flatMap((id) => whyWaiting(id) ?? []);
    return stuck === null ? (reasons[0] ?? null) : null;
  });
  const reason = stuck ?? waiting;
  return { found, problem: reason === null ? null : `${reason} To see why, run: ${cluster.commandLine} get events` };
}
