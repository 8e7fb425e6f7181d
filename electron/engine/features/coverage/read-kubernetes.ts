/** Collects the assets that Kubernetes objects define or reference. Only the name and type of a Secret are used. */
import { dirname, resolve } from 'node:path';
import { entriesAt, listAt, textAt, valueAt } from '../../base/files/foreign-yaml.ts';
import { operatorOf } from '../../snapshots/store/database-operators.ts';
import { objectIdOf } from '../../snapshots/store/kubernetes-files.ts';
import type { Asset, Inventory } from '../../snapshots/inventory/inventory.ts';
import {
  databaseFamily,
  databaseNamedBy,
  isDatabaseHelper,
  isDataFolder,
  isSecretVariable,
} from '../../snapshots/inventory/recognise.ts';

export interface KubernetesObject {
  file: string;
  value: unknown;
  /** `file` is then the folder of a Helm chart. */
  isRendered?: boolean;
}

interface Scope extends KubernetesObject {
  inventory: Inventory;
  namespace: string | undefined;
  kind: string;
  name: string;
  user: string;
  services: ReadonlySet<string>;
}

const VOLUMES_WITHOUT_DATA: ReadonlySet<string> = new Set([
  'name',
  'emptyDir',
  'secret',
  'configMap',
  'projected',
  'downwardAPI',
  'ephemeral',
]);

export function readKubernetes(
  inventory: Inventory,
  objects: readonly KubernetesObject[],
  defaultNamespace?: string,
): void {
  const services = new Set(
    objects.flatMap(({ value }) =>
      textAt(value, 'kind') === 'Service' && valueAt(value, 'spec', 'selector') !== undefined
        ? (textAt(value, 'metadata', 'name') ?? [])
        : [],
    ),
  );
  const scopes = objects.map((object): Scope => {
    const { value } = object;
    const kind = textAt(value, 'kind') ?? 'Kustomization';
    const name = textAt(value, 'metadata', 'name') ?? textAt(value, 'metadata', 'generateName') ?? 'unnamed';
    const namespace = textAt(value, 'metadata', 'namespace') ?? defaultNamespace;
    return { ...object, inventory, kind, name, namespace, user: `${kind}/${name}`, services };
  });
  // Read definitions first, because they have more detail than references.
  for (const scope of scopes) readDefinition(scope);
  for (const scope of scopes)
    if (scope.kind !== 'CustomResourceDefinition') readReferences(scope, valueAt(scope.value, 'spec'), '');
  for (const scope of scopes) readStorage(scope);
}

function qualified({ namespace }: Scope, name: string): string {
  return namespace === undefined ? name : `${namespace}/${name}`;
}

function addObject(scope: Scope, resource: 'secrets' | 'configmaps', name: string, more: Partial<Asset> = {}): void {
  const { inventory, namespace, user } = scope;
  const shown = qualified(scope, resource === 'secrets' ? name : `ConfigMap/${name}`);
  const known = inventory.assets.get(`certificate:${shown}`) ?? inventory.assets.get(`secret:${shown}`);
  const kind = known?.kind ?? more.kind ?? (resource === 'secrets' ? 'secret' : 'file');
  const veleroMember =
    namespace === undefined ? undefined : `resources/${resource}/namespaces/${namespace}/${name}.json`;
  const object = { id: objectIdOf('v1', resource === 'secrets' ? 'Secret' : 'ConfigMap', name), namespace };
  inventory.add(
    { hint: 'Not defined in the given files.', ...more, kind, name: shown, veleroMember, object },
    more.hint === undefined ? user : undefined,
  );
}

function readDefinition(scope: Scope): void {
  const { inventory, file, value, kind, name } = scope;
  inventory.addPath(file, undefined, { kind: 'file' });
  const family = operatorOf(textAt(value, 'apiVersion') ?? '', kind)?.family;
  if (family !== undefined) inventory.add({ kind: 'database', name: qualified(scope, name), database: { family } });
  if (kind === 'Secret')
    addObject(scope, 'secrets', name, {
      kind: textAt(value, 'type') === 'kubernetes.io/tls' ? 'certificate' : 'secret',
      ...placeOfSecret(scope),
    });
  if (kind === 'ConfigMap') addObject(scope, 'configmaps', name, writtenIn(scope));
  if (kind === 'SealedSecret')
    addObject(scope, 'secrets', name, {
      hint: 'Cannot be decrypted without the Sealed Secrets controller key.',
    });
  if (kind === 'ExternalSecret')
    addObject(scope, 'secrets', textAt(value, 'spec', 'target', 'name') ?? name, {
      hint: 'Stored in an external secret store.',
    });
  if (kind === 'Certificate')
    addObject(scope, 'secrets', textAt(value, 'spec', 'secretName') ?? name, {
      kind: 'certificate',
      hint: 'Issued by cert-manager.',
    });
  if (kind === 'Kustomization') readKustomization(scope);
  if (['HelmRelease', 'HelmChart', 'Application'].includes(kind))
    inventory.unread.add(
      `${scope.user} installs objects that are not in these files. Pass the output of "helm template".`,
    );
}

/** A template can generate a value or take it from elsewhere, so a backup of the chart does not cover it. */
function writtenIn({ inventory, file, isRendered }: Scope): Partial<Asset> {
  if (isRendered === true) return { hint: 'Rendered from a Helm chart and its values.' };
  return { path: file, hint: `Defined in ${inventory.nameOf(file)}.` };
}

function placeOfSecret(scope: Scope): Partial<Asset> {
  if (valueAt(scope.value, 'sops') !== undefined) return { hint: 'Cannot be decrypted without the SOPS key.' };
  const values = [...entriesAt(scope.value, 'data'), ...entriesAt(scope.value, 'stringData')];
  const isFilled = values.length > 0 && values.every(([, one]) => !/^(?:$|\$\{|<|\{\{)/u.test(textAt(one) ?? ''));
  return isFilled ? writtenIn(scope) : { hint: 'The manifest contains a placeholder instead of a value.' };
}

function readKustomization(scope: Scope): void {
  const { inventory, file, value } = scope;
  for (const generator of [...listAt(value, 'secretGenerator'), ...listAt(value, 'configMapGenerator')])
    for (const source of [...listAt(generator, 'envs'), ...listAt(generator, 'files')])
      inventory.addPath(resolve(dirname(file), (textAt(source) ?? '').replace(/^.*=/u, '')));
  const hasOuterFiles = listAt(value, 'resources').some((one) => /^\.\.|:|^github\.com/u.test(textAt(one) ?? ''));
  if (
    hasOuterFiles ||
    entriesAt(value).some(
      ([key]) => !['apiVersion', 'kind', 'metadata', 'resources', 'labels', 'commonLabels'].includes(key),
    )
  )
    inventory.unread.add(`${inventory.nameOf(file)} patches or adds objects. Pass the output of "kubectl kustomize".`);
}

/** Searches recursively to find the pods and secrets of any workload kind. */
function readReferences(scope: Scope, node: unknown, parent: string): void {
  if (Array.isArray(valueAt(node, 'containers'))) readPod(scope, node);
  const name = textAt(node, 'name');
  const secret = textAt(node, 'secretName') ?? (/secret(?:s|(?:Key)?Ref)?$/iu.test(parent) ? name : undefined);
  if (secret !== undefined) addObject(scope, 'secrets', secret, parent === 'tls' ? { kind: 'certificate' } : {});
  if (name !== undefined && parent === 'certificateRefs') addObject(scope, 'secrets', name, { kind: 'certificate' });
  if (name !== undefined && /^configMap(?:(?:Key)?Ref)?$/u.test(parent)) addObject(scope, 'configmaps', name);
  for (const [key, inner] of entriesAt(node)) for (const one of listAt(inner)) readReferences(scope, one, key);
}

function readPod(scope: Scope, pod: unknown): void {
  const { inventory, user } = scope;
  const containers = listAt(pod, 'containers');
  for (const container of [...containers, ...listAt(pod, 'initContainers')]) readContainer(scope, container);
  // Jobs and init containers use a database image only for its client tools.
  const dataVolumes = new Map(scope.kind.endsWith('Job') ? [] : containers.flatMap((one) => readDatabase(scope, one)));
  for (const volume of listAt(pod, 'volumes')) {
    const name = textAt(volume, 'name') ?? '';
    const dataOf = dataVolumes.get(name);
    const hostPath = textAt(volume, 'hostPath', 'path');
    const claim = textAt(volume, 'persistentVolumeClaim', 'claimName') ?? `${scope.name}/${name}`;
    if (hostPath !== undefined) inventory.addPath(hostPath, user, { dataOf });
    else if (entriesAt(volume).some(([key]) => !VOLUMES_WITHOUT_DATA.has(key)))
      inventory.add({ kind: 'volume', name: qualified(scope, claim), dataOf }, user);
  }
  for (const template of listAt(scope.value, 'spec', 'volumeClaimTemplates')) {
    const name = textAt(template, 'metadata', 'name') ?? '';
    inventory.add(
      { kind: 'volume', name: qualified(scope, `${name}-${scope.name}`), dataOf: dataVolumes.get(name) },
      user,
    );
  }
}

function readContainer(scope: Scope, container: unknown): void {
  const { inventory, user, services } = scope;
  const id = objectIdOf(textAt(scope.value, 'apiVersion') ?? '', scope.kind, scope.name);
  const image = textAt(container, 'image');
  const object = { id, namespace: scope.namespace };
  if (image !== undefined) inventory.add({ kind: 'image', name: image }, user);
  for (const variable of listAt(container, 'env')) {
    const key = textAt(variable, 'name') ?? '';
    const value = textAt(variable, 'value') ?? '';
    const name = qualified(scope, `${scope.name}/${key}`);
    if (value !== '' && isSecretVariable(key, value))
      inventory.add({ kind: 'secret', name, object, ...writtenIn(scope) }, user);
    const named = databaseNamedBy(key, value);
    if (named !== null && !services.has(named.host.replace(/\.[\w-]+(?:\.svc(?:\.cluster\.local)?)?$/u, '')))
      inventory.add(
        {
          kind: 'database',
          name,
          database: { family: named.family, containers: [named.host] },
          hint: 'The variable does not point to a Service in these files.',
        },
        user,
      );
  }
}

/** Returns the volumes that contain only database files, each paired with the database id. */
function readDatabase(scope: Scope, container: unknown): [string, string][] {
  const mounts = listAt(container, 'volumeMounts');
  const pathOf = (mount: unknown): string => textAt(mount, 'mountPath') ?? '';
  const family = databaseFamily(textAt(container, 'image') ?? '', mounts.map(pathOf));
  const command = ['command', 'args'].flatMap((field) =>
    listAt(container, field).flatMap((word) => textAt(word) ?? []),
  );
  const hasData = mounts.some((mount) => isDataFolder(family, pathOf(mount)) && textAt(mount, 'readOnly') !== 'true');
  if (family === null || isDatabaseHelper(family, command, hasData)) return [];
  const first = scope.inventory.assets.get(`database:${qualified(scope, scope.name)}`)?.database?.family ?? family;
  const name = qualified(scope, first === family ? scope.name : `${scope.name}/${family}`);
  const id = scope.inventory.add({ kind: 'database', name, database: { family } }, scope.user);
  return mounts
    .filter((mount) => isDataFolder(family, pathOf(mount)) && valueAt(mount, 'subPath') === undefined)
    .map((mount) => [textAt(mount, 'name') ?? '', id]);
}

function readStorage(scope: Scope): void {
  const { inventory, kind, name, value } = scope;
  if (kind === 'PersistentVolumeClaim') inventory.add({ kind: 'volume', name: qualified(scope, name) });
  if (kind === 'PersistentVolume')
    inventory.add({
      kind: 'volume',
      name: scope.user,
      path: textAt(value, 'spec', 'hostPath', 'path') ?? textAt(value, 'spec', 'local', 'path'),
    });
}
