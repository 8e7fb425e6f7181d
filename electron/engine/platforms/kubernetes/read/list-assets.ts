/** Lists what manifests define or refer to, as the items of `cover`. */
import { basename, dirname, resolve } from 'node:path';
import { entriesAt, listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { operatorOf } from '../../../snapshots/store/database-operators.ts';
import { objectIdOf, outsideTypeOf } from '../../../snapshots/store/kubernetes-files.ts';
import type { Asset, Inventory } from '../../../snapshots/inventory/inventory.ts';
import type { DeploymentDocument, PlatformFiles } from '../../platform.ts';
import { qualified, type Scope, writtenIn } from './asset-scope.ts';
import type { LiveObject } from './kubectl.ts';
import { LiveObjects, idOf } from './live-objects.ts';
import { isPodSpec, containersOf, mainContainersOf, podSpecOf, volumesOf } from '../pod-spec.ts';
import { isDataFolder } from '../../../snapshots/inventory/recognise.ts';
import { connectionsOf } from './connections.ts';
import { type Container, readContainer } from './pod-settings.ts';
import { familyServedBy, readWorkload } from './workloads.ts';
import { isSecretVariable } from '../../../../contract/secret-names.ts';

export const isKustomization = (file: string): boolean => /^kustomization\.ya?ml$/u.test(basename(file));

export const KUBERNETES_FILES: PlatformFiles = {
  select: (documents, file) =>
    documents
      .flatMap((value) => (textAt(value, 'kind')?.endsWith('List') === true ? listAt(value, 'items') : [value]))
      .filter((value) => isKustomization(file) || textAt(value, 'kind') !== undefined),
  listAssets,
};

function asLiveObject({ value }: DeploymentDocument): LiveObject {
  const name = textAt(value, 'metadata', 'name') ?? textAt(value, 'metadata', 'generateName') ?? 'unnamed';
  return {
    ...Object.fromEntries(entriesAt(value)),
    apiVersion: textAt(value, 'apiVersion') ?? '',
    kind: textAt(value, 'kind') ?? 'Kustomization',
    metadata: { name },
  };
}

function listAssets(inventory: Inventory, documents: readonly DeploymentDocument[], defaultNamespace?: string): void {
  const services = new Set(
    documents.flatMap(({ value }) =>
      textAt(value, 'kind') === 'Service' && valueAt(value, 'spec', 'selector') !== undefined
        ? (textAt(value, 'metadata', 'name') ?? [])
        : [],
    ),
  );
  const byNamespace = Map.groupBy(documents, ({ value }) => textAt(value, 'metadata', 'namespace') ?? defaultNamespace);
  const scopes = [...byNamespace].flatMap(([namespace, own]) => {
    const manifests = own.map((document) => ({ ...document, object: asLiveObject(document) }));
    const live = new LiveObjects(manifests.map(({ object }) => object));
    return manifests.map((manifest): Scope => {
      const { kind } = manifest.object;
      const { name } = manifest.object.metadata;
      return { ...manifest, inventory, kind, name, namespace, user: `${kind}/${name}`, services, live };
    });
  });
  // Read definitions first, because they have more detail than references.
  for (const scope of scopes) readDefinition(scope);
  for (const scope of scopes)
    if (scope.kind !== 'CustomResourceDefinition') readReferences(scope, valueAt(scope.value, 'spec'), '');
  for (const scope of scopes) readStorage(scope);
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
  if (isPodSpec(node)) addPodAssets(scope, node);
  const name = textAt(node, 'name');
  const secret = textAt(node, 'secretName') ?? (/secret(?:s|(?:Key)?Ref)?$/iu.test(parent) ? name : undefined);
  if (secret !== undefined) addObject(scope, 'secrets', secret, parent === 'tls' ? { kind: 'certificate' } : {});
  if (name !== undefined && parent === 'certificateRefs') addObject(scope, 'secrets', name, { kind: 'certificate' });
  if (name !== undefined && /^configMap(?:(?:Key)?Ref)?$/u.test(parent)) addObject(scope, 'configmaps', name);
  for (const [key, inner] of entriesAt(node)) for (const one of listAt(inner)) readReferences(scope, one, key);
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

const DOMAIN_NAME = /^[\w-]+(?:\.[\w-]+){2,}$/u;
const CLUSTER_NAME = /\.svc(?:\.|$)|^127\./u;

/** Lists the images, databases, volumes and inline secrets of a pod in a manifest. It is read as for a snapshot. */
function addPodAssets(scope: Scope, spec: unknown): void {
  // A custom resource can have a pod at any depth.
  const object = podSpecOf(scope.object) === spec ? scope.object : { ...scope.object, spec: { template: { spec } } };
  const containers = containersOf(object).map((container) => readContainer(object, container, scope.live));
  for (const container of containers) addSettings(scope, container);
  const isJob = readWorkload(object, scope.live)?.role === 'job';
  // Jobs and init containers use a database image only for its client tools.
  const servers = isJob || scope.kind.endsWith('Job') ? [] : containers.slice(0, mainContainersOf(object).length);
  const databaseOfVolume = new Map(servers.flatMap((container) => addDatabase(scope, container)));
  const mounts = containers.flatMap(({ image, volumeMounts }) =>
    volumeMounts.map((mount) => ({ ...mount, service: scope.name, image, isJob })),
  );
  addVolumes(scope, object, (name) => ({
    dataOf: databaseOfVolume.get(name),
    mounts: mounts.filter(({ volume }) => volume === name),
  }));
}

function addVolumes(scope: Scope, object: LiveObject, usageOf: (volume: string) => Partial<Asset>): void {
  const { inventory, user } = scope;
  const add = (volume: string, name: string): string =>
    inventory.add({ ...usageOf(volume), kind: 'volume', name: qualified(scope, name) }, user);
  for (const volume of volumesOf(object)) {
    const name = textAt(volume, 'name') ?? '';
    const hostPath = textAt(volume, 'hostPath', 'path');
    const claim = textAt(volume, 'persistentVolumeClaim', 'claimName');
    if (hostPath !== undefined) inventory.addPath(hostPath, user, usageOf(name));
    else if ('persistentVolumeClaim' in volume || outsideTypeOf(volume) !== undefined)
      add(name, claim ?? `${scope.name}/${name}`);
  }
  for (const template of listAt(scope.value, 'spec', 'volumeClaimTemplates')) {
    const name = textAt(template, 'metadata', 'name') ?? '';
    add(name, `${name}-${scope.name}`);
  }
}

function addSettings(scope: Scope, container: Container): void {
  const { inventory, user, services, namespace } = scope;
  const { image, literals } = container;
  const nameOf = (setting: string): string => qualified(scope, `${scope.name}/${setting}`);
  if (image !== '') inventory.add({ kind: 'image', name: image }, user);
  const object = { id: idOf(scope.object), namespace };
  for (const [key, value] of literals)
    if (value !== '' && isSecretVariable(key, value))
      inventory.add({ kind: 'secret', name: nameOf(key), object, ...writtenIn(scope) }, user);
  for (const connection of connectionsOf(container)) {
    const { setting, family } = connection;
    const host = connection.host ?? '';
    if (services.has(host.replace(/\.[\w-]+(?:\.svc(?:\.cluster\.local)?)?$/u, ''))) continue;
    // A Secret in a repository may hold a placeholder, or name a Service that an operator creates.
    const isClearlyOutside = DOMAIN_NAME.test(host) && !CLUSTER_NAME.test(host);
    if (!literals.has(setting) && !isClearlyOutside) continue;
    const hint = 'The variable does not point to a Service in these files.';
    inventory.add({ kind: 'database', name: nameOf(setting), database: { family, containers: [host] }, hint }, user);
  }
}

/** Returns the volumes that contain only database files, each paired with the id of the database. */
function addDatabase(scope: Scope, container: Container): [volume: string, id: string][] {
  const family = familyServedBy(container);
  if (family === null) return [];
  const first = scope.inventory.assets.get(`database:${qualified(scope, scope.name)}`)?.database?.family ?? family;
  const name = qualified(scope, first === family ? scope.name : `${scope.name}/${family}`);
  const id = scope.inventory.add({ kind: 'database', name, database: { family } }, scope.user);
  return container.volumeMounts
    .filter(({ target, isSubPath }) => isDataFolder(family, target) && !isSubPath)
    .map(({ volume }) => [volume, id]);
}
