/** The source for a namespace. Objects come from the API server, and images from their registries. */
import type { KubernetesSettings } from '../../../../contract/system.ts';
import type { SnapshotSource } from '../../../snapshots/store/source.ts';
import { fetchBundle } from '../git/fetch-bundle.ts';
import { describeNamespace, type ResolveImages } from './describe-namespace.ts';
import { type ClusterAccess, ProductionCluster } from './kubectl.ts';
import { listNamespace } from './list-namespace.ts';
import { fetchRegistryImages, resolveImages } from './registry-images.ts';
import type { RegistryAccess } from './skopeo.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { SourceFolder } from '../../../snapshots/sources/host-access.ts';
import { fillerOf, readOnlyLoginOf, type SourceRequest } from '../../../snapshots/sources/source-request.ts';
import { listServices } from './other-namespaces.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { podReader } from './running-values.ts';
import { requireRunningKeys } from './stale-values.ts';

/** The context may be an administrator's, so only a read-only role tries to enter a pod without the setting. */
export const mayExec = ({ exec, identity }: KubernetesSettings): boolean => exec ?? identity !== undefined;

export function kubernetesSource(
  access: ClusterAccess,
  settings: KubernetesSettings,
  dataDir: string,
  system?: string,
): SnapshotSource {
  let registries: RegistryAccess | null = null;
  const read: SnapshotSource['read'] = async (signal) => {
    const kubectl = await ProductionCluster.open(access, signal);
    const listing = await listNamespace(kubectl, settings);
    const services = await listServices(kubectl);
    // The name of the context must not depend on which kubeconfig was used.
    const context = access.place.kubernetes === 'current' ? listing.context : access.place.kubernetes;
    const resolve: ResolveImages = (wanted, ofNamespace) => {
      registries = { ...ofNamespace, dataDir, system, env: access.env };
      return resolveImages(registries, wanted, signal);
    };
    const readInPod = mayExec(settings) ? podReader(kubectl, settings.kubernetes) : undefined;
    const reading = await describeNamespace({ ...listing, context, services }, settings, resolve, readInPod);
    if (system !== undefined)
      requireRunningKeys(reading.deployment, new SnapshotCatalog(dataDir).latest(system)?.runtime);
    return reading;
  };
  return {
    read,
    fetchBundle: (request, signal) => fetchBundle({ env: access.env, signal }, request),
    async *fetchImages(images, signal) {
      // The pull secrets are in the namespace, which another instance may have read.
      if (registries === null) await read(signal);
      if (registries !== null) yield* fetchRegistryImages(registries, images, signal);
    },
  };
}

export function accessToCluster(folder: SourceFolder, request: SourceRequest): ClusterAccess {
  const { settings, definition, baseDir } = request;
  const place = definition.places?.[settings.on];
  if (
    typeof place !== 'object' ||
    !('kubernetes' in place) ||
    (place.on !== undefined && definition.places?.[place.on] !== 'laptop')
  )
    throw new EngineError(
      'refused',
      `The snapshot is taken on "${settings.on}", which is not a cluster in this laptop's kubeconfig.`,
      {
        hint: 'In the system file, set the field "snapshot.on" to a Kubernetes target that has no "on" of its own.',
      },
    );
  const fill = fillerOf(request);
  const login = { kubernetes: fill(place.kubernetes) ?? '', kubeconfig: fill(place.kubeconfig) || undefined };
  return { env: folder.options.env, place: login, identity: readOnlyLoginOf(folder, request), baseDir };
}
