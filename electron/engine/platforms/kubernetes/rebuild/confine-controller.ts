/** Gives a rehearsed Traefik its CRDs, and read access to the namespaces of its rehearsal. */
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { grantRole, RBAC } from '../grant-role.ts';
import { apply, ANY_NAMESPACE } from './apply.ts';
import { Cluster } from './cluster.ts';
import { type Fields, fieldsAt, idOf, nameOf } from './objects.ts';
import { planObjects } from './planned-objects.ts';
import { listWatchedNamespaces, TRAEFIK_GROUPS } from './sandbox-controller.ts';
import { refuseProduction, refuseSandbox, REHEARSAL_LABEL } from './sandbox-namespace.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { controllersOf, findUnconfinable } from '../controllers.ts';

const read = (apiGroups: string[], ...resources: string[]): Fields => ({
  apiGroups,
  resources,
  verbs: ['get', 'list', 'watch'],
});

const RULES = {
  Role: [
    read([''], 'configmaps', 'endpoints', 'secrets', 'services'),
    read(['discovery.k8s.io'], 'endpointslices'),
    read(['networking.k8s.io'], 'ingresses'),
    read(TRAEFIK_GROUPS, '*'),
  ],
  // Traefik serves nothing until it has listed these.
  ClusterRole: [read([''], 'nodes'), read(['networking.k8s.io'], 'ingressclasses')],
};

/** @param own The controller's namespace. */
function grant(kind: keyof typeof RULES, own: string, more: Fields): Fields[] {
  const accounts = { apiGroup: RBAC, kind: 'Group', name: `system:serviceaccounts:${own}` };
  return grantRole(kind, { name: `blackstart-${own}`, ...more }, RULES[kind], accounts);
}

export async function confineController(context: RebuildContext): Promise<void> {
  const snapshot = context.snapshot();
  if (controllersOf(snapshot).length === 0) return;
  await context.begin('Confine the ingress controller');
  const cluster = new Cluster(context);
  await refuseProduction(cluster, context.store, snapshot.system);
  const planned = await planObjects(context);
  const obstacle = findUnconfinable(snapshot);
  if (obstacle !== null)
    throw refuseSandbox(
      obstacle,
      'Only a Traefik that is configured with flags can be rehearsed. Test this one with a live rebuild.',
    );
  const labels = { [REHEARSAL_LABEL]: snapshot.system };
  const definitions = planned
    .filter(({ kind }) => kind === 'CustomResourceDefinition')
    .map(({ content }) => content)
    .filter((one) => TRAEFIK_GROUPS.includes(textAt(one, 'spec', 'group') ?? ''));
  const existing = (await cluster.get(definitions.map(idOf))).map(idOf);
  const missing = definitions
    .filter((one) => !existing.includes(idOf(one)))
    .map((one) => ({
      ...one,
      metadata: { name: nameOf(one), labels },
      spec: { ...fieldsAt(one, 'spec'), conversion: undefined },
    }));
  const watched = listWatchedNamespaces(context);
  const objects = [
    ...missing,
    ...grant('ClusterRole', cluster.namespace, { labels }),
    ...watched.flatMap((namespace) => grant('Role', cluster.namespace, { namespace })),
  ];
  await apply(context, objects, ANY_NAMESPACE);
  context.print(`The controller can read these namespaces: ${watched.join(', ')}.`);
}
