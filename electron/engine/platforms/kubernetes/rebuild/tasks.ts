/** The tasks that rebuild a namespace. */
import type { PlatformRebuild } from '../../../rebuild/platform.ts';
import {
  applyConfig,
  applyStopped,
  applySystemRoles,
  expose,
  removeObstacles,
  startDatabase,
  startWorkloads,
  verifyRunning,
} from './apply-tasks.ts';
import { handOverCluster, moveCluster } from './hand-over.ts';
import { findClusterEndpoint, requestClusterPage } from './health-tasks.ts';
import { pushImages } from './images.ts';
import { inspectCluster } from './inspect-cluster.ts';
import { isolateNamespace } from './isolate.ts';
import { probeOldCluster } from './old-cluster.ts';
import { requireData, requireOperatorDatabases } from './operator-databases.ts';
import { captureDatabaseHosts, captureManagedHosts, captureServerState } from './outside-servers.ts';
import { testPulls } from './wait-for-nodes.ts';
import { confineController } from './confine-controller.ts';
import { withImageServer } from './serve-images.ts';
import type { Runners } from '../../../rebuild/task.ts';
import { keepJobsFinished } from './history.ts';

export const KUBERNETES: PlatformRebuild = {
  tasks: {
    'cluster-database-hosts': captureDatabaseHosts,
    'cluster-managed-hosts': captureManagedHosts,
    'cluster-database': captureServerState,
    'cluster-push': pushImages,
    'cluster-confine': confineController,
    'cluster-isolate': isolateNamespace,
    'cluster-config': applyConfig,
    'cluster-system-roles': applySystemRoles,
    'cluster-remove': removeObstacles,
    'cluster-pull': testPulls,
    'cluster-stopped': applyStopped,
    'cluster-finished-jobs': keepJobsFinished,
    'cluster-start-database': withImageServer(startDatabase),
    'cluster-operators': requireOperatorDatabases,
    'cluster-filled': requireData,
    'cluster-start': withImageServer(startWorkloads),
    'cluster-running': verifyRunning,
    'cluster-expose': expose,
    'cluster-endpoint': findClusterEndpoint,
    'cluster-request': requestClusterPage,
  } satisfies Runners<'cluster'>,
  inspect: inspectCluster,
  probeOldSite: probeOldCluster,
  handOver: handOverCluster,
  move: moveCluster,
};
