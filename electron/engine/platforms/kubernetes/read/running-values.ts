/** Reads what running containers got from Secrets and ConfigMaps. Kubernetes never updates a variable or a subPath mount. */
import { listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { askLocally, type Kubectl } from '../../../snapshots/store/kubectl.ts';
import { containersOf } from '../pod-spec.ts';
import { isForbidden, type LiveObject } from './kubectl.ts';
import { dataOf, idOf, type LiveObjects } from './live-objects.ts';
import { readContainer } from './pod-settings.ts';
import { familyServedBy } from './workloads.ts';

/** Returns null if the file cannot be read. */
export type ReadInPod = (pod: string, container: string, path: string) => Promise<string | null>;

export interface RunningValue {
  source: LiveObject;
  key: string;
  /** What the source has now. */
  declared: string;
  /** Null if the source has changed since the container started, and the container could not be read. */
  value: string | null;
  workload: string;
  isDatabase: boolean;
}

/** An exec gets the variables that the container was created with, even if its main process has changed them. */
const ENVIRONMENT = '/proc/self/environ';
const EXEC_MS = 30_000;
/** A node resolves the values shortly before it starts the container. */
const MARGIN_MS = 2_000;

export function podReader(kubectl: Kubectl, namespace: string): ReadInPod {
  let isRefused = false;
  return async (pod, container, path) => {
    if (isRefused) return null;
    // The output is trimmed, which would change an unencoded value.
    const exec = ['exec', `--namespace=${namespace}`, `pod/${pod}`, `--container=${container}`, '--', 'base64', path];
    const { stdout, stderr, problem } = await askLocally(kubectl.laptop, kubectl.argv(exec), { timeoutMs: EXEC_MS });
    isRefused = isForbidden(stderr);
    return problem === null ? Buffer.from(stdout, 'base64').toString() : null;
  };
}

/** Kubernetes only records when each manager last changed any of its fields, so a field may be older. */
export function readWriteTime({ metadata }: LiveObject, isCounted: (manager: unknown) => boolean): number {
  const writers = listAt(metadata, 'managedFields').filter(isCounted);
  const times = [textAt(metadata, 'creationTimestamp'), ...writers.map((one) => textAt(one, 'time'))];
  return Math.max(...times.map((time) => Date.parse(time ?? '') || 0));
}

function writtenAt(object: LiveObject): number {
  const fields = ['f:data', 'f:stringData', 'f:binaryData'];
  return readWriteTime(object, (one) => fields.some((field) => valueAt(one, 'fieldsV1', field) !== undefined));
}

/** The oldest comes first. */
function listRunningContainers(live: LiveObjects) {
  const all = live.podsAmong(live.all).flatMap((pod) => {
    const statuses = ['containerStatuses', 'initContainerStatuses'].flatMap((field) => listAt(pod, 'status', field));
    return containersOf(pod).flatMap((spec) => {
      const status = statuses.find((one) => textAt(one, 'name') === spec['name']);
      const startedAt = Date.parse(textAt(status, 'state', 'running', 'startedAt') ?? '');
      return Number.isNaN(startedAt) ? [] : { pod, startedAt, container: readContainer(pod, spec, live) };
    });
  });
  return all.toSorted((a, b) => a.startedAt - b.startedAt);
}

function variableIn(environment: string, name: string): string | undefined {
  const entry = environment.split('\0').findLast((one) => one.startsWith(`${name}=`));
  return entry?.slice(name.length + 1);
}

/** Only enters a container that is older than one of its sources. The values of the oldest container come first. */
export async function readRunningValues(
  live: LiveObjects,
  isWanted: (object: LiveObject) => boolean,
  readInPod: ReadInPod = async () => null,
): Promise<RunningValue[]> {
  const found: RunningValue[] = [];
  for (const { pod, startedAt, container } of listRunningContainers(live)) {
    const root = live.rootOf(pod);
    const user = { workload: idOf(root), isDatabase: familyServedBy(container) !== null };
    const texts = new Map<string, string | null>();
    const read = async (name: string): Promise<string | null | undefined> => {
      const path = name.startsWith('/') ? name : ENVIRONMENT;
      if (!texts.has(path)) texts.set(path, await readInPod(pod.metadata.name, container.name, path));
      const text = texts.get(path) ?? null;
      return text === null || path === name ? text : variableIn(text, name);
    };
    for (const [name, { id, key }] of container.fixed) {
      const source = live.get(id);
      if (source === undefined || !isWanted(source) || !isWanted(root)) continue;
      const declared = new Map(dataOf(source)).get(key)?.toString() ?? '';
      const lag = writtenAt(source) - startedAt;
      const text = lag < -MARGIN_MS ? declared : await read(name);
      // An entry that was added later replaces nothing.
      if (text === undefined) continue;
      // Binary data does not survive the decoding.
      const value = text !== declared && text?.includes('\uFFFD') === true ? null : text;
      found.push({ ...user, source, key, declared, value: value ?? (lag > 0 ? null : declared) });
    }
  }
  return found;
}
