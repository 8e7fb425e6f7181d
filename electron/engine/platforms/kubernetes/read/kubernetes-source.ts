/** The source for a namespace. Objects come from the API server, and images from their registries. */
import type { KubernetesSettings } from '../../../../contract/system.ts';
import type { SnapshotSource } from '../../../snapshots/store/source.ts';
import { describeNamespace } from './describe-namespace.ts';
import { type ClusterAccess, ProductionCluster } from './kubectl.ts';
import { listNamespace } from './list-namespace.ts';
import { fetchRegistryImages, resolveImages } from './registry-images.ts';
import type { RegistryAccess } from './skopeo.ts';

export function kubernetesSource(access: ClusterAccess, settings: KubernetesSettings, dataDir: string): SnapshotSource {
  let registries: RegistryAccess | null = null;
  const read: SnapshotSource['read'] = async (signal) => {
    const listing = await listNamespace(await ProductionCluster.open(access, signal), settings);
    // The name of the context must not depend on which kubeconfig was used.
    const context = access.place.kubernetes === 'current' ? listing.context : access.place.kubernetes;
    return describeNamespace({ ...listing, context }, settings, (wanted, ofNamespace) => {
      registries = { ...ofNamespace, dataDir, env: access.env };
      return resolveImages(registries, wanted, signal);
    });
  };
  return {
    read,
    async *fetchImages(images, signal) {
      // The pull secrets are in the namespace, which another instance may have read.
      if (registries === null) await read(signal);
      if (registries !== null) yield* fetchRegistryImages(registries, images, signal);
    },
  };
}
