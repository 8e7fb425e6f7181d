/** Rebuilds a namespace. The images come from this laptop, directly or through a registry that the operator names. */
import type { PlatformRebuild } from '../../../rebuild/platform.ts';
import { handOverCluster, moveCluster } from './hand-over.ts';
import { pushImages } from './images.ts';
import { inspectCluster } from './inspect-cluster.ts';
import { isolateNamespace } from './isolate.ts';
import { probeOldCluster } from './old-cluster.ts';
import { requireData, requireOperatorDatabases } from './operator-databases.ts';
import { captureManagedHosts, findDatabaseHosts } from './outside-servers.ts';
import { testPulls } from './wait-for-nodes.ts';
import { confineController } from './confine-controller.ts';
import { resumeImageServer } from './serve-images.ts';
import { keepJobsFinished } from './history.ts';
import { requestPage, parsePageUrl } from '../../../rebuild/request-page.ts';
import { listManagedDatabases } from '../../../runbooks/system-file/rebuild/database-targets.ts';
import {
  applyConfig,
  applyStopped,
  applySystemRoles,
  expose,
  removeObstacles,
  startDatabase,
  startWorkloads,
  verifyRunning,
} from './apply-objects.ts';
import { removeTemporaryPods } from './apply.ts';
import { findClusterEndpoint } from './find-endpoint.ts';

export const KUBERNETES: PlatformRebuild = {
  inspect: inspectCluster,
  probeOldSite: probeOldCluster,
  handOver: handOverCluster,
  move: moveCluster,

  async beforeCheck({ snapshot, system, settings, values, isLive, capture }) {
    if (isLive) capture(findDatabaseHosts(snapshot(), { ...system, snapshot: settings }, values));
  },

  useManagedDatabases: async (context) => captureManagedHosts(context),
  loadDatabaseImages: (context) => pushImages(context, 'database'),
  installSoftware: (context) => pushImages(context, 'others'),

  async install(context) {
    const { begin, isLive } = context;
    if (!isLive) {
      await confineController(context);
      await begin('Isolate the namespace');
      await isolateNamespace(context);
    }
    await begin('Create the namespace, and apply its accounts, Secrets, ConfigMaps and Services');
    await applyConfig(context);
    if (isLive) await applySystemRoles(context);

    await begin('Remove what a rebuild cannot update, if it exists');
    await removeObstacles(context);

    await removeTemporaryPods(context, 'pull');
    await begin('Test under which names the cluster pulls the images');
    context.capture(await testPulls(context));
    await removeTemporaryPods(context, 'pull');

    await begin('Create the claims, and apply the workloads without starting them');
    await applyStopped(context);
    await keepJobsFinished(context);
  },

  async startDatabases(context) {
    await context.begin('Start the database');
    await resumeImageServer(context);
    await startDatabase(context);
  },

  async start(context) {
    const { begin, targets, settings } = context;
    await begin("Verify that the operators' databases were created");
    await requireOperatorDatabases(context);
    for (const place of listManagedDatabases(targets, settings.on)) await requireData(context, place);
    await removeTemporaryPods(context, 'claim');

    await begin('Start the workloads that are not paused');
    await resumeImageServer(context);
    await startWorkloads(context);

    await begin('Wait for the pods, and verify their images');
    await verifyRunning(context);

    await begin('Apply the Ingresses and autoscalers');
    await expose(context);
  },

  async requestPage(context, page) {
    await requestPage(context, page, await findClusterEndpoint(context, parsePageUrl(page)));
  },
};
