/** Chooses the requests and limits of a temporary pod, so that they fit the LimitRanges and quotas of its namespace. */
import { entriesAt, listAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { type Fields, recordsAt } from './objects.ts';
import { podSpecOf } from '../pod-spec.ts';

export interface NamespaceLimits {
  /** Kinds other than LimitRange and ResourceQuota are ignored. */
  objects: readonly Fields[];
  /** Pods that count against the quotas now, but are gone before the temporary pod is created. */
  leaving: readonly Fields[];
}

const RESOURCES = ['cpu', 'memory', 'ephemeral-storage'] as const;
type Resource = (typeof RESOURCES)[number];
type PodSize = Readonly<Record<Resource, string>>;

/** The limits that each kind of pod gets if the namespace has room. */
export const POD_SIZES = {
  test: { cpu: '100m', memory: '64Mi', 'ephemeral-storage': '64Mi' },
  claim: { cpu: '1', memory: '256Mi', 'ephemeral-storage': '256Mi' },
  database: { cpu: '4', memory: '4Gi', 'ephemeral-storage': '1Ti' },
} as const satisfies Record<string, PodSize>;
const LOWEST_LIMITS: PodSize = { cpu: '50m', memory: '64Mi', 'ephemeral-storage': '16Mi' };
const REQUESTS: PodSize = { cpu: '10m', memory: '16Mi', 'ephemeral-storage': '1Mi' };

const DECIMAL_SUFFIXES = ['n', 'u', 'm', '', 'k', 'M', 'G', 'T', 'P', 'E'];
const BINARY_SUFFIXES = ['Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];

/** Returns a Kubernetes quantity in thousandths, so that a share of a CPU is an integer. */
function quantityAt(value: unknown, ...path: string[]): number | undefined {
  const [, number, suffix = ''] = /^([\d.]+(?:e[-+]?\d+)?)([a-z]*)$/iu.exec(textAt(value, ...path) ?? '') ?? [];
  const factor = BINARY_SUFFIXES.includes(suffix)
    ? 1000 * 1024 ** (BINARY_SUFFIXES.indexOf(suffix) + 1)
    : 1000 ** (DECIMAL_SUFFIXES.indexOf(suffix) - DECIMAL_SUFFIXES.indexOf('m'));
  const amount = Math.round(Number(number) * factor);
  return Number.isFinite(amount) ? amount : undefined;
}

function formatQuantity(resource: Resource, thousandths: number): string {
  if (resource === 'cpu') return `${thousandths}m`;
  const bytes = Math.ceil(thousandths / 1000);
  return bytes % 1024 ** 2 === 0 ? `${bytes / 1024 ** 2}Mi` : String(bytes);
}

/** @param key As in a quota, such as `limits.memory`, `cpu` or `pods`. */
function usageOf(pod: Fields, key: string): number {
  if (key === 'pods' || key === 'count/pods') return 1000;
  const [, side = 'requests', resource = ''] = /^(?:(requests|limits)\.)?(.*)$/u.exec(key) ?? [];
  const amountOf = (container: Fields): number => quantityAt(container, 'resources', side, resource) ?? 0;
  const spec = podSpecOf(pod);
  const initial = recordsAt(spec, 'initContainers');
  const running = [...recordsAt(spec, 'containers'), ...initial.filter((one) => one['restartPolicy'] === 'Always')];
  const total = running.reduce((sum, container) => sum + amountOf(container), 0);
  return Math.max(total, ...initial.map(amountOf));
}

/** Assumes that the pod has resources, and no affinity to pods in other namespaces. */
function isInScope(quota: Fields, pod: Fields): boolean {
  const spec = podSpecOf(pod);
  const priority = textAt(spec, 'priorityClassName');
  const hasDeadline = spec['activeDeadlineSeconds'] !== undefined;
  const scopes = [
    ...listAt(quota, 'spec', 'scopes').map((scopeName): Fields => ({ scopeName, operator: 'Exists' })),
    ...recordsAt(quota, 'spec', 'scopeSelector', 'matchExpressions'),
  ];
  return scopes.every(({ scopeName, operator, values }) => {
    if (scopeName !== 'PriorityClass')
      return scopeName === 'NotBestEffort' || scopeName === (hasDeadline ? 'Terminating' : 'NotTerminating');
    if (operator === 'In' || operator === 'NotIn') return listAt(values).includes(priority) === (operator === 'In');
    return (priority !== undefined) === (operator === 'Exists');
  });
}

/** A quota from a snapshot has no status, and is assumed to be used up. */
function listRoom({ objects, leaving }: NamespaceLimits, pod: Fields): { key: string; room: number }[] {
  const quotas = objects.filter((one) => one['kind'] === 'ResourceQuota' && isInScope(one, pod));
  return quotas.flatMap((quota) =>
    entriesAt(quota, 'spec', 'hard').map(([key, value]) => {
      const hard = quantityAt(value) ?? 0;
      const used = quantityAt(quota, 'status', 'used', key) ?? hard;
      const freed = leaving.filter((one) => isInScope(quota, one)).reduce((sum, one) => sum + usageOf(one, key), 0);
      return { key, room: hard - used + freed };
    }),
  );
}

export const fitsQuotas = (pod: Fields, limits: NamespaceLimits): boolean =>
  listRoom(limits, pod).every(({ key, room }) => usageOf(pod, key) <= Math.max(room, 0));

/** Returns null for ephemeral storage unless a LimitRange bounds it, because a pod that exceeds it is evicted. */
function chooseAmounts(pod: Fields, resource: Resource, size: PodSize, limits: NamespaceLimits) {
  const ranges = limits.objects
    .filter(({ kind }) => kind === 'LimitRange')
    .flatMap((range) => recordsAt(range, 'spec', 'limits'))
    .filter(({ type }) => type === 'Container' || type === 'Pod');
  const bounds = (field: string): number[] => ranges.flatMap((range) => quantityAt(range, field, resource) ?? []);
  const min = Math.max(0, ...bounds('min'));
  const max = Math.min(...bounds('max'));
  const ratio = Math.min(...bounds('maxLimitRequestRatio')) / 1000;
  if (resource === 'ephemeral-storage' && min === 0 && max === Infinity && ratio === Infinity) return null;
  const rooms = listRoom(limits, pod).flatMap(({ key, room }) => {
    if (key === `limits.${resource}`) return room;
    return [resource, `requests.${resource}`].includes(key) && ratio !== Infinity ? room * ratio : [];
  });
  const amountIn = (amounts: PodSize): number => quantityAt(amounts, resource) ?? 0;
  // The database or another temporary pod may start at the same time, so half of the room is left to them.
  const wanted = Math.min(amountIn(size), Math.floor(Math.min(...rooms) / 2));
  const limit = Math.min(max, Math.max(wanted, min, amountIn(LOWEST_LIMITS)));
  const request = Math.min(limit, Math.max(amountIn(REQUESTS), min, Math.ceil(limit / ratio)));
  return { request: formatQuantity(resource, request), limit: formatQuantity(resource, limit) };
}

/** @param pod It has one container. */
export function withResources(pod: Fields, size: PodSize, limits: NamespaceLimits): Fields {
  const resources: Record<'requests' | 'limits', Fields> = { requests: {}, limits: {} };
  for (const resource of RESOURCES) {
    const amounts = chooseAmounts(pod, resource, size, limits);
    if (amounts === null) continue;
    resources.requests[resource] = amounts.request;
    resources.limits[resource] = amounts.limit;
  }
  const spec = podSpecOf(pod);
  const containers = recordsAt(spec, 'containers').map((container) => ({ ...container, resources }));
  return { ...pod, spec: { ...spec, containers } };
}
