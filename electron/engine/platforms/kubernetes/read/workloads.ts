/** Describes the objects of a namespace that start pods. */
import type { Workload } from '../../../../contract/snapshot.ts';
import { listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { databaseFamily, familyOf, isProxy, servedDatabase } from '../../../snapshots/inventory/recognise.ts';
import { isAuxiliary } from '../../../databases/registry.ts';
import type { LiveObject } from './kubectl.ts';
import { idOf, isKind, type LiveObjects, selects, textsAt } from './live-objects.ts';
import { type Container, readContainer } from './pod-settings.ts';
import { isSchedule } from './select-objects.ts';
import { isJob } from '../../../snapshots/inventory/jobs.ts';
import { containersOf, definesPods, imageVolumesOf, mainContainersOf, podTemplateOf } from '../pod-spec.ts';
import { isTunnelImage } from '../../../snapshots/inventory/tunnels.ts';

export interface LiveWorkload {
  id: string;
  object: LiveObject;
  role: Workload['role'];
  /** The family of the database that its first container serves. */
  family: string | null;
  /** The main container comes first, and the init containers last. An operator's schedule has none. */
  containers: Container[];
  /** The Services that select its pods. */
  services: LiveObject[];
}

/** Returns the family of the database that the container serves. */
export function familyServedBy({ image, command, volumeMounts }: Container): string | null {
  const written = volumeMounts
    .filter(({ isReadOnly }) => !isReadOnly)
    .map(({ target }) => ({ target, isShared: false }));
  return servedDatabase(image, command, written);
}

export function readWorkload(object: LiveObject, live: LiveObjects): LiveWorkload | null {
  const id = idOf(object);
  const template = podTemplateOf(object);
  if (!definesPods(object))
    return isSchedule(object) ? { id, object, role: 'job', family: null, containers: [], services: [] } : null;
  const all = containersOf(template).map((spec) => readContainer(object, spec, live));
  const running = all.slice(0, mainContainersOf(object).length);
  const services = live.ofKind('Service').filter((service) => selects(service, template));
  const isBatch =
    isKind(object, 'CronJob', 'Job') || (textAt(template, 'spec', 'restartPolicy') ?? 'Always') !== 'Always';
  const preferred = textAt(template, 'metadata', 'annotations', 'kubectl.kubernetes.io/default-container');
  const isServer = (one: Container): boolean =>
    !isBatch &&
    familyOf(databaseFamily(one.image, [])?.toLowerCase() ?? '') !== null &&
    familyServedBy(one) !== null &&
    !isAuxiliary(familyServedBy(one));
  const [main] = [...running.filter(isServer), ...running.filter(({ name }) => name === preferred), ...running];
  if (main === undefined) return null;
  const described = { id, object, services, containers: [main, ...all.filter((one) => one !== main)] };
  if (isBatch) return { ...described, role: 'job', family: null };
  const family = familyServedBy(main);
  // A worker often has a Service for its metrics.
  const hasPorts = services.some((service) =>
    listAt(service, 'spec', 'ports').some((port) => !/metrics/u.test(textAt(port, 'name') ?? '')),
  );
  const { image, command } = main;
  // A cluster's cutover starts nothing, so its tunnels start with the application.
  const looksLikeJob =
    !isTunnelImage(image) &&
    isJob({ name: object.metadata.name, image, command: family === null ? command : [], hasPorts });
  // An image that is built on a database image may only make backups.
  if (family !== null && (databaseFamily(image, []) !== null || !looksLikeJob))
    return { ...described, role: 'database', family };
  return { ...described, role: looksLikeJob ? 'job' : isProxy(image) ? 'proxy' : 'application', family: null };
}

function privilegesOf(template: unknown): string[] {
  const pod = valueAt(template, 'spec');
  const contexts = containersOf(template).map((container) => valueAt(container, 'securityContext'));
  const all = [
    ...['hostNetwork', 'hostPID', 'hostIPC'].filter((field) => valueAt(pod, field) === true),
    ...contexts.flatMap((context) => (valueAt(context, 'privileged') === true ? 'privileged' : [])),
    ...contexts.flatMap((context) => textsAt(context, 'capabilities', 'add')).map((name) => `capability ${name}`),
    ...textsAt(pod, 'serviceAccountName').flatMap((name) => (name === 'default' ? [] : `service account ${name}`)),
  ];
  return [...new Set(all)];
}

/** Returns the ports that can be reached from outside the cluster, apart from node ports. */
function portsOf({ object, services }: LiveWorkload): Workload['ports'] {
  const balanced = services.filter((service) => textAt(service, 'spec', 'type') === 'LoadBalancer');
  const portsIn = (specs: unknown[], outer: string, inner: string): Workload['ports'] =>
    specs
      .flatMap((spec) => listAt(spec, 'ports'))
      .flatMap((one) => {
        const port = Number(textAt(one, outer) ?? 0);
        const protocol = textAt(one, 'protocol') === 'UDP' ? 'udp' : 'tcp';
        return port > 0 ? { address: '', port, protocol, inner_port: Number(textAt(one, inner)) || port } : [];
      });
  return [
    ...portsIn(containersOf(object), 'hostPort', 'containerPort'),
    ...portsIn(
      balanced.map((service) => service['spec']),
      'port',
      'targetPort',
    ),
  ];
}

/**
 * @param stored The object as the snapshot has it, which an autoscaler does not change.
 * @param digestOf Returns null for an image that could not be found. That of a volume has no container.
 */
export function describeWorkload(
  workload: LiveWorkload,
  stored: unknown,
  digestOf: (image: string, container?: Container) => string | null,
): Workload {
  const { id, role, containers } = workload;
  const template = podTemplateOf(stored);
  const [main] = containers;
  const used = containers.flatMap((container) => {
    const digest = digestOf(container.image, container);
    return digest === null ? [] : { container: container.name, id: digest, name: container.image };
  });
  const own = used.find(({ container }) => container === main?.name);
  const mounted = imageVolumesOf(template).flatMap(({ volume, reference }) => {
    const digest = digestOf(reference);
    return digest === null ? [] : { container: `volume ${volume}`, id: digest, name: reference };
  });
  const others = [...used.filter((one) => one !== own), ...mounted];
  const spec = containersOf(template).find((one) => textAt(one, 'name') === main?.name);
  const mounts = containers.flatMap((one) => one.mounts).filter(({ kind }) => kind !== 'tmpfs');
  return {
    name: id,
    role,
    is_running: valueAt(stored, 'spec', 'replicas') !== 0 && valueAt(stored, 'spec', 'suspend') !== true,
    image: own === undefined ? null : { id: own.id, name: own.name },
    ...(others.length === 0 ? {} : { other_images: others }),
    user: [spec, valueAt(template, 'spec')].flatMap((one) => textsAt(one, 'securityContext', 'runAsUser'))[0] ?? '',
    ports: portsOf(workload),
    mounts: [...new Map(mounts.map((mount) => [JSON.stringify(mount), mount])).values()],
    privileges: privilegesOf(template),
  };
}
