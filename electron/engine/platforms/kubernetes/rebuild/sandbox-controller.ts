/**
 * Confines a rehearsed Traefik to the namespaces of its rehearsal. It can only read those, and serves a class that no
 * controller of the sandbox cluster knows.
 */
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { podSpecOf, podTemplateOf } from '../pod-spec.ts';
import { argsOf, findTraefikContainer, PROVIDER } from '../traefik-flags.ts';
import { REHEARSED_CLASS } from './entrances.ts';
import { neighboursOf } from './neighbours.ts';
import { type Fields, fieldsAt, recordsAt, removeFields } from './objects.ts';
import type { PlannedObject } from './phases.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { controllersOf } from '../controllers.ts';

/** Only the pods with this label may connect to the API server. */
export const CONTROLLER_LABEL = { 'blackstart/controller': 'true' };
export const TRAEFIK_GROUPS = ['traefik.io', 'traefik.containo.us'];

/** These would read the whole cluster, write to it, or send every request to a middleware that a sandbox may lack. */
const REMOVED_FLAGS = [
  /^--providers\.(?:kubernetesgateway|kubernetesingressnginx|knative)\b/iu,
  /^--providers\.\w+\.(?:namespaces|ingressclass|ingressendpoint)\b/iu,
  /^--entrypoints\.[\w-]+\.http\.middlewares=/iu,
  /^--experimental\.plugins\./iu,
];

/** Returns the rehearsed controllers that can serve this system, which may be one itself. */
export function listRehearsedControllers(context: RebuildContext): { snapshot: Snapshot; namespace: string }[] {
  const running = neighboursOf(context).flatMap(({ system, now, is_running }) => {
    const snapshot = is_running ? attempt(() => context.store.latest(system)) : null;
    return snapshot === null ? [] : { snapshot, namespace: now };
  });
  const own = { snapshot: context.snapshot(), namespace: context.kube.namespace };
  return [own, ...running].filter(({ snapshot }) => controllersOf(snapshot).length > 0);
}

export const listWatchedNamespaces = (context: RebuildContext): string[] => [
  context.kube.namespace,
  ...neighboursOf(context).map(({ now }) => now),
];

function confineTraefik(workload: Fields, context: RebuildContext): void {
  const container = findTraefikContainer(workload);
  if (container === undefined) return;
  const providers = new Set(argsOf(container).flatMap((arg) => PROVIDER.exec(arg)?.[1]?.toLowerCase() ?? []));
  container['args'] = [
    ...argsOf(container).filter((arg) => !REMOVED_FLAGS.some((flag) => flag.test(arg))),
    ...[...providers].flatMap((provider) => [
      `--providers.${provider}.namespaces=${listWatchedNamespaces(context).join(',')}`,
      `--providers.${provider}.ingressclass=${REHEARSED_CLASS}${context.kube.namespace}`,
    ]),
  ];
  for (const port of recordsAt(container, 'ports')) removeFields(port, 'hostPort', 'hostIP');
  removeFields(podSpecOf(workload), 'hostNetwork');
  Object.assign(fieldsAt(podTemplateOf(workload) ?? {}, 'metadata', 'labels'), CONTROLLER_LABEL);
}

export function adaptToSandbox(object: PlannedObject, context: RebuildContext): void {
  const controllers = controllersOf(context.snapshot());
  // A pod with a priority could evict those of the sandbox cluster.
  removeFields(podSpecOf(object.content), 'priorityClassName', 'priority', 'preemptionPolicy');
  // With production's roles, a pod that reaches the API server might delete a NetworkPolicy.
  const isApiReached = controllers.length > 0 || neighboursOf(context).some((one) => one.is_controller);
  if (object.kind === 'RoleBinding' && isApiReached) object.phase = 'never';
  if (controllers.includes(object.id)) confineTraefik(object.content, context);
}
