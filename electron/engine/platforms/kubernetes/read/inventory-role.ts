/** Lets the read-only account of a namespace see new workloads and claims in the namespaces that every cluster has. */
import { stringify } from 'yaml';
import { grantRole } from '../grant-role.ts';
import { groupOfResource, pluralOf } from './cluster-resources.ts';
import { CHART_CONFIGS, INVENTORY_RESOURCES, SHARED_NAMESPACES } from './discover-namespaces.ts';
import type { ReadOnlyRole } from './read-only-role.ts';
import { READER } from './select-objects.ts';

export function withInventoryRole(role: ReadOnlyRole): ReadOnlyRole {
  const name = `${READER}-inventory-${role.namespace}`;
  const rules = [...Map.groupBy([...INVENTORY_RESOURCES, CHART_CONFIGS], groupOfResource)].map(
    ([group, resources]) => ({
      apiGroups: [group],
      resources: resources.map(pluralOf),
      verbs: ['list'],
    }),
  );
  const account = { kind: 'ServiceAccount', name: READER, namespace: role.namespace };
  const objects = SHARED_NAMESPACES.flatMap((namespace) => {
    const metadata = { name, namespace, labels: { 'app.kubernetes.io/name': READER } };
    return grantRole('Role', metadata, rules, account);
  });
  const documents = objects.map((object) => stringify(object, { version: '1.1' }));
  return { ...role, manifest: [role.manifest, ...documents].join('---\n') };
}
