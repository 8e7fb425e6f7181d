/** Describes the state of each workload from its pods. No side effects. */
import { SNAPSHOT_LIMITS } from '../../../../contract/snapshot.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { isMeasuredService, type MeasuredServices } from '../../../comparison/services/measured.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import type { MeasureRequest } from '../../../snapshots/sources/measure/request.ts';
import type { Instance } from '../../../snapshots/sources/measure/services/instance.ts';
import { describeServices } from '../../../snapshots/sources/measure/services/measure-services.ts';
import { mainContainersOf } from '../pod-spec.ts';
import { describePod, type Fields, isPodOf, nameOf, recordsAt, statusesOf } from '../rebuild/objects.ts';

type Look = Pick<MeasureRequest, 'deployment' | 'site' | 'now'>;

/** Any other kind may lack its controller or a matching node, which is no fault of the rebuild. */
const ALWAYS_HAS_PODS = /^(?:deployment|statefulset|replicaset|replicationcontroller|pod)\//u;

const restartsOf = (status: Fields): number => Number(textAt(status, 'restartCount')) || 0;
const startOf = (status: Fields): string | undefined => textAt(status, 'state', 'running', 'startedAt');

/** Leaves out the init containers that have finished. The one that most likely explains a failure comes first. */
function listContainers(pod: Fields): Fields[] {
  const initial = recordsAt(pod, 'status', 'initContainerStatuses');
  const finished = initial.filter((status) => textAt(status, 'state', 'terminated', 'exitCode') === '0');
  const readiness = (status: Fields): number => Number(status['ready'] === true);
  return statusesOf(pod)
    .filter((status) => !finished.includes(status))
    .toSorted((a, b) => readiness(a) - readiness(b) || restartsOf(b) - restartsOf(a));
}

export class PodWatch {
  readonly #firstSeen = new Map<string, number>();

  describe(look: Look, pods: readonly Fields[]): Instance[] {
    return look.deployment.workloads.flatMap(({ name, image }) =>
      pods.filter((pod) => isPodOf(pod, name)).map((pod) => this.#describePod(look, pod, name, image?.id ?? '')),
    );
  }

  /** The clock of a new node may be wrong, so a rebuilt pod only counts as up while it is being watched. */
  #uptimeOf({ site, now }: Look, pod: Fields, containers: readonly Fields[]): number {
    const key = [nameOf(pod), ...containers.map((status) => startOf(status) ?? '').toSorted()].join();
    const seen = this.#firstSeen.get(key) ?? now;
    this.#firstSeen.set(key, seen);
    const started = Math.max(...containers.map((status) => Date.parse(startOf(status) ?? '') || now));
    return Math.max(0, now - (site === 'production' ? started : seen)) / 1000;
  }

  #describePod(look: Look, pod: Fields, name: string, image: string): Instance {
    const containers = listContainers(pod);
    const isRunning = containers.length > 0 && containers.every((status) => startOf(status) !== undefined);
    const restarts = Math.max(0, ...containers.map(restartsOf));
    const hasCrashed = restarts > 0 || containers.some((status) => recordsAt(status, 'state', 'terminated').length > 0);
    const waiting = hasCrashed ? 'restarting' : 'starting';
    const hasProbe = mainContainersOf(pod).some((spec) => 'readinessProbe' in spec || 'startupProbe' in spec);
    // The step `start` has waited for readiness, so a pod that lacks it now has lost it.
    const health = containers.every(({ ready }) => ready === true) ? 'healthy' : 'unhealthy';
    return {
      id: `${nameOf(pod)}/${textAt(containers[0], 'name') ?? ''}`,
      pid: 0,
      status: {
        name,
        state: isRunning ? 'running' : waiting,
        exit_status: null,
        is_one_shot: false,
        health: isRunning && hasProbe ? health : null,
        restarts,
        uptime_seconds: isRunning ? this.#uptimeOf(look, pod, containers) : null,
        image,
      },
      users: [],
      mounts: [],
      listeners: null,
      peers: [],
      addresses: [],
      published: [],
      hostNames: [],
      diagnosis: isRunning || hasCrashed ? '' : describePod(pod),
    };
  }
}

/** The pods of an operator's database are left out, because its tables are compared. */
function listOperated({ deployment, settings }: MeasureRequest, pods: readonly Fields[]): MeasuredServices {
  const known = [
    ...deployment.workloads.map(({ name }) => name),
    ...deployment.database_servers.map(({ id }) => id),
    ...Object.keys(settings.exclude ?? {}),
  ];
  const owners = pods
    .filter((pod) => !known.some((id) => isPodOf(pod, id)))
    .flatMap((pod) => textAt(recordsAt(pod, 'metadata', 'ownerReferences')[0], 'name') ?? []);
  const unmeasured = 'Its pods belong to no workload of the snapshot, as those of an operator do. Add a health check.';
  return [...new Set(owners)].map((name) => ({ name, unmeasured }));
}

export function describeWorkloads(
  request: MeasureRequest,
  instances: readonly Instance[],
  pods: readonly Fields[],
): MeasuredServices {
  const { deployment, settings, site, references } = request;
  const paused = pausedServices(deployment, settings);
  const production = site === 'production' ? [] : (references[0]?.services ?? []).filter(isMeasuredService);
  const workloads = describeServices(instances, request).map((service): MeasuredServices[number] => {
    const { name } = service;
    // An autoscaler or the number of nodes decides the replicas, and the step `start` has waited for all of them.
    if (service.state !== 'missing') return { ...service, replicas: undefined };
    const isExpected = !paused.includes(name) && production.some((one) => one.name === name && one.state !== 'stopped');
    if (!isExpected || ALWAYS_HAS_PODS.test(name)) return { ...service, state: 'stopped' };
    return { name, unmeasured: 'This cluster has started no pod for it. It needs its controller and a matching node.' };
  });
  const operated = site === 'production' ? listOperated(request, pods) : [];
  return [...workloads, ...operated].slice(0, SNAPSHOT_LIMITS.workloads);
}
