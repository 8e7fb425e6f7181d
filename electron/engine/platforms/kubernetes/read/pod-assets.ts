/** Lists the images, databases, volumes and inline secrets of a pod in a manifest. It is read as for a snapshot. */
import { listAt, textAt } from '../../../base/files/foreign-yaml.ts';
import type { Asset } from '../../../snapshots/inventory/inventory.ts';
import { isDataFolder, isSecretVariable } from '../../../snapshots/inventory/recognise.ts';
import { outsideTypeOf } from '../../../snapshots/store/kubernetes-files.ts';
import { qualified, type Scope, writtenIn } from './asset-scope.ts';
import { connectionsOf } from './connections.ts';
import type { LiveObject } from './kubectl.ts';
import { idOf } from './live-objects.ts';
import { type Container, readContainer } from './pod-settings.ts';
import { familyServedBy, readWorkload } from './workloads.ts';
import { containersOf, mainContainersOf, podSpecOf, volumesOf } from '../pod-spec.ts';

const DOMAIN_NAME = /^[\w-]+(?:\.[\w-]+){2,}$/u;
const CLUSTER_NAME = /\.svc(?:\.|$)|^127\./u;

export function addPodAssets(scope: Scope, spec: unknown): void {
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
