/** One namespace of a Kubernetes cluster. */
import type { KubernetesNamespace } from '../../../contract/snapshot.ts';
import type { KubernetesSettings } from '../../../contract/system.ts';
import { KUBERNETES_MODEL } from '../../runbooks/system-file/platforms/kubernetes-model.ts';
import type { Platform } from '../platform.ts';
import { KUBERNETES_PLANNING } from './planning.ts';
import { discoverNamespaces, readClusterInventory } from './read/discover-namespaces.ts';
import { itemsOfSystem } from './read/judge-namespaces.ts';
import { accessToCluster, kubernetesSource } from './read/kubernetes-source.ts';
import { prepareReadOnlyRole } from './read/read-only-role.ts';
import { KUBERNETES_FILES } from './read/list-assets.ts';
import { KUBERNETES_MEASURING } from './measure/measuring.ts';
import { KUBERNETES } from './rebuild/rebuild-namespace.ts';

export const KUBERNETES_PLATFORM: Platform<KubernetesSettings, KubernetesNamespace> = {
  ...KUBERNETES,
  model: KUBERNETES_MODEL,
  discovery: {
    noun: 'namespace',
    inCluster: {
      find: discoverNamespaces,
      items: itemsOfSystem,
      inventory: (folder, request, earlier, signal) =>
        readClusterInventory(accessToCluster(folder, request), earlier, signal),
    },
  },
  planning: KUBERNETES_PLANNING,
  files: KUBERNETES_FILES,
  measuring: KUBERNETES_MEASURING,
  hostAccess: () => null,
  openSource: (folder, request) =>
    kubernetesSource(accessToCluster(folder, request), request.settings, folder.dataDir, request.definition.system),

  async prepareReadOnlyAccess(folder, request, signal) {
    const { system, settings, allowsExec } = request;
    const subject = { system, allowsExec, namespace: settings.kubernetes, dataDir: folder.dataDir };
    return prepareReadOnlyRole(accessToCluster(folder, request), subject, signal);
  },

  claims: ({ runtime }, namespace) => [{ name: `the namespace ${namespace ?? runtime.namespace}` }],
};
