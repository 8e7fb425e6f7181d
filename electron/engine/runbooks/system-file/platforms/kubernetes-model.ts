/** Describes a namespace to the layers below `platforms/`. */
import { CLUSTER_PARAMS, REBUILD_PARAMS } from '../../../../contract/rebuild.ts';
import type { KubernetesNamespace } from '../../../../contract/snapshot.ts';
import { CLUSTER_VARIABLES } from '../cluster/cluster-variables.ts';
import type { PlatformModel, SettingsOf } from './platform-model.ts';
import { clusterRequirements } from '../cluster/requirements.ts';

export const KUBERNETES_MODEL: PlatformModel<SettingsOf<'kubernetes'>, KubernetesNamespace> = {
  site: 'cluster',
  sandbox: 'namespace',
  software: 'image',
  hasContainers: true,
  keepsOwners: false,
  hasAliases: false,
  requiresImages: false,
  needsToolImage: true,
  params: {
    snapshot: REBUILD_PARAMS.snapshot,
    addresses: REBUILD_PARAMS.addresses,
    hold_back: REBUILD_PARAMS.hold_back,
    ...CLUSTER_PARAMS,
  },
  passedVariables: CLUSTER_VARIABLES,
  texts: {
    addCertificate: 'Keep it in a Secret of the namespace.',
    addPrivateKey: 'Add the key to its Secret',
    otherChange: 'The cluster or the state of a workload',
    withoutImage: 'no stored image',
  },
  nameOf: ({ kubernetes }) => kubernetes,
  requirementsOf: clusterRequirements,
  factsOf: ({ objects, releases, hosts, platforms, cluster_id, context, namespace, version }) => ({
    definitionFiles: objects.map(({ path }) => path),
    routes: hosts,
    objects,
    releases,
    nodePlatforms: platforms,
    cluster: { id: cluster_id, context, namespace },
    siteSettings: [
      { name: 'The id of the cluster', shown: cluster_id ?? 'unknown' },
      { name: 'The Kubernetes version', shown: version },
    ],
  }),
};
