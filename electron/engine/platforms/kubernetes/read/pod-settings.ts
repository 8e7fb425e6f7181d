/** Resolves what a container is started with: its variables, and the Secrets, ConfigMaps and claims that it mounts. */
import { posix } from 'node:path';
import type { Workload } from '../../../../contract/snapshot.ts';
import { listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { objectPath } from '../../../snapshots/store/kubernetes-files.ts';
import type { LiveObject } from './kubectl.ts';
import { dataOf, isKind, type LiveObjects, textsAt } from './live-objects.ts';
import { volumesOf } from '../pod-spec.ts';

export interface Container {
  name: string;
  image: string;
  command: string[];
  /** A variable NAME_FILE that points to a mounted entry appears as NAME, with the entry's value. */
  environment: Map<string, string>;
  /** The variables whose values are written in the object itself. */
  literals: Map<string, string>;
  mounts: Workload['mounts'];
  /** Every mount by the name of the pod's volume, even if its claim does not exist. */
  volumeMounts: { volume: string; target: string; isReadOnly: boolean; isSubPath: boolean }[];
  /** The mounted entries of Secrets and ConfigMaps, keyed by their path in the container. */
  files: Map<string, string>;
  /** The ids of the Secrets and ConfigMaps without which it does not start. */
  required: string[];
  /** The entries that it only gets when it starts, keyed by the name of the variable or the path of the subPath mount. */
  fixed: Map<string, { id: string; key: string }>;
}

const MAX_VALUE_LENGTH = 128 * 1024;
/** Kubernetes mounts these read-only, whatever the pod says. */
const SETTINGS_VOLUMES = ['secret', 'configMap', 'projected', 'downwardAPI'];

/** A StatefulSet names its claims TEMPLATE-NAME-ORDINAL. */
function claimsOf(workload: LiveObject, volume: string, live: LiveObjects): string[] {
  const templates = isKind(workload, 'StatefulSet') ? listAt(workload, 'spec', 'volumeClaimTemplates') : [];
  if (!templates.some((one) => textAt(one, 'metadata', 'name') === volume)) return [];
  const prefix = `${volume}-${workload.metadata.name}-`;
  return live
    .ofKind('PersistentVolumeClaim')
    .map(({ metadata }) => metadata.name)
    .filter((name) => name.startsWith(prefix) && /^\d+$/u.test(name.slice(prefix.length)));
}

/** @param fields The names of the fields that refer to a Secret and to a ConfigMap. */
function referenceIn(holder: unknown, fields: [string, string]): { id: string; spec: unknown } | undefined {
  return fields.flatMap((field, index) => {
    const spec = valueAt(holder, field);
    const name = textAt(spec, 'secretName') ?? textAt(spec, 'name');
    return name === undefined ? [] : { id: `${index === 0 ? 'secret' : 'configmap'}/${name}`, spec };
  })[0];
}

export function readContainer(workload: LiveObject, spec: unknown, live: LiveObjects): Container {
  const container: Container = {
    name: textAt(spec, 'name') ?? '',
    image: textAt(spec, 'image') ?? '',
    command: [...textsAt(spec, 'command'), ...textsAt(spec, 'args')],
    environment: new Map(),
    literals: new Map(),
    mounts: [],
    volumeMounts: [],
    files: new Map(),
    required: [],
    fixed: new Map(),
  };
  const entriesOf: EntriesOf = (reference) => {
    if (reference === undefined) return new Map();
    if (valueAt(reference.spec, 'optional') !== true) container.required.push(reference.id);
    const object = live.get(reference.id);
    return new Map(object === undefined ? [] : dataOf(object).map(([key, value]) => [key, value.toString()]));
  };
  for (const mount of listAt(spec, 'volumeMounts')) addMount(container, mount, workload, live, entriesOf);
  addVariables(container, spec, entriesOf);
  return container;
}

type EntriesOf = (reference: ReturnType<typeof referenceIn>) => ReadonlyMap<string, string>;

function addMount(
  { mounts, volumeMounts, files, fixed }: Container,
  mount: unknown,
  workload: LiveObject,
  live: LiveObjects,
  entriesOf: EntriesOf,
): void {
  const [name = '', target = '', subPath] = ['name', 'mountPath', 'subPath'].map((field) => textAt(mount, field));
  // Kubernetes adds this volume to every pod.
  if (name.startsWith('kube-api-access-')) return;
  const volume = volumesOf(workload).find((one) => textAt(one, 'name') === name);
  const isReadOnly = [mount, valueAt(volume, 'persistentVolumeClaim')].some((one) => valueAt(one, 'readOnly') === true);
  const isSettings = SETTINGS_VOLUMES.some((type) => valueAt(volume, type) !== undefined);
  volumeMounts.push({ volume: name, target, isReadOnly: isReadOnly || isSettings, isSubPath: subPath !== undefined });
  for (const source of [...textsAt(volume, 'persistentVolumeClaim', 'claimName'), ...claimsOf(workload, name, live)])
    mounts.push({ kind: 'volume', source, target, is_read_only: isReadOnly });
  for (const source of textsAt(volume, 'hostPath', 'path'))
    mounts.push({ kind: 'bind', source, target, is_read_only: isReadOnly });
  if (valueAt(volume, 'emptyDir') !== undefined)
    mounts.push({ kind: 'tmpfs', source: '', target, is_read_only: isReadOnly });
  for (const holder of [volume, ...listAt(volume, 'projected', 'sources')]) {
    const reference = referenceIn(holder, ['secret', 'configMap']);
    if (reference === undefined) continue;
    mounts.push({ kind: 'bind', source: objectPath(reference.id), target, is_read_only: true });
    const items = listAt(reference.spec, 'items');
    for (const [key, text] of entriesOf(reference)) {
      const item = items.find((one) => textAt(one, 'key') === key);
      const path = items.length === 0 ? key : textAt(item, 'path');
      if (path !== undefined && (subPath ?? path) === path)
        files.set(subPath === undefined ? posix.join(target, path) : target, text);
      if (path !== undefined && subPath === path) fixed.set(posix.join('/', target), { id: reference.id, key });
    }
  }
}

function addVariables({ environment, literals, files, fixed }: Container, spec: unknown, entriesOf: EntriesOf): void {
  for (const source of listAt(spec, 'envFrom')) {
    const reference = referenceIn(source, ['secretRef', 'configMapRef']);
    if (reference === undefined) continue;
    for (const [key, value] of entriesOf(reference)) {
      const name = `${textAt(source, 'prefix') ?? ''}${key}`;
      environment.set(name, value);
      fixed.set(name, { id: reference.id, key });
    }
  }
  for (const variable of listAt(spec, 'env')) {
    const name = textAt(variable, 'name') ?? '';
    const literal = textAt(variable, 'value');
    if (literal !== undefined) literals.set(name, literal);
    const reference = referenceIn(valueAt(variable, 'valueFrom'), ['secretKeyRef', 'configMapKeyRef']);
    const key = textAt(reference?.spec, 'key') ?? '';
    const entry = entriesOf(reference).get(key);
    if (reference === undefined) fixed.delete(name);
    else if (entry !== undefined || !fixed.has(name)) fixed.set(name, { id: reference.id, key });
    const value = entry ?? expand(literal, environment);
    if (value !== undefined) environment.set(name, value);
  }
  for (const [name, path] of new Map(environment)) {
    const text = /_FILE$/iu.test(name) ? files.get(path) : undefined;
    if (text === undefined) continue;
    environment.delete(name);
    environment.set(name.replace(/_{1,2}FILE$/iu, ''), text.replace(/\r?\n$/u, ''));
  }
}

/** Values can refer to each other, so their size is limited. */
function expand(text: string | undefined, known: ReadonlyMap<string, string>): string | undefined {
  let room = MAX_VALUE_LENGTH;
  return text?.replace(/\$\$|\$\(([\w.-]+)\)/gu, (whole, name: string | undefined) => {
    const value = name === undefined ? '$' : (known.get(name) ?? whole);
    room -= value.length;
    return room < 0 ? whole : value;
  });
}
