/** Prepares the setting with which a sandbox's nodes trust this laptop, before the first rehearsal. */
import { parseClusterAddress } from '../../../contract/cluster-address.ts';
import type { NodeSetting } from '../../../contract/image-server.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { Cluster } from '../../platforms/kubernetes/rebuild/cluster.ts';
import { findListenAddress } from '../../platforms/kubernetes/rebuild/serve-images.ts';
import { CLUSTER_VARIABLES } from '../../runbooks/system-file/cluster/cluster-variables.ts';
import { prepareSandbox } from '../../snapshots/image-server/sandbox-server.ts';

/** @throws EngineError `usage` or `not-found` */
export async function prepareSandboxSetting(
  { dataDir, options }: DataFolder,
  { sandbox, address }: { sandbox: string; address: string },
): Promise<NodeSetting> {
  const kube = { context: parseClusterAddress(sandbox)?.context ?? sandbox, namespace: '' };
  const env = withToolbox(toolEnvironment(options.env, CLUSTER_VARIABLES), dataDir);
  const cluster = new Cluster({ kube, env, signal: new AbortController().signal });
  const at = await findListenAddress(cluster, address, 'sandbox');
  return (await prepareSandbox({ dataDir, clock: options.clock }, at)).setting;
}
