/**
 * Karpenter terminates each instance that is tagged with its cluster name and has no NodeClaim. A new cluster has no
 * NodeClaims, so with production's name it would terminate production's nodes.
 */
import { shellText, shellWord } from '../../../../contract/quoting.ts';
import type { PausedJob } from '../../../../contract/rebuild.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { isKarpenter } from '../../../snapshots/store/acting-controllers.ts';
import { containersOf } from '../pod-spec.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { recordsAt } from './objects.ts';
import type { PlannedObject } from './phases.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

const CLUSTER_NAME = 'CLUSTER_NAME';
const NAME_PATH = `{.spec.template.spec.containers[*].env[?(@.name=="${CLUSTER_NAME}")].value}`;
const KARPENTER_CAUTION = `With production's cluster name, Karpenter terminates the old cluster's nodes. First set ${CLUSTER_NAME} (Helm: settings.clusterName) to the new cluster's name, and replace CLUSTER_ENDPOINT and INTERRUPTION_QUEUE if they are set.`;

/** Returns the job unchanged unless it is Karpenter on another cluster than production. */
export async function guardKarpenter(
  context: RebuildContext,
  { id, content }: PlannedObject,
  job: PausedJob,
): Promise<PausedJob> {
  if (!containersOf(content).some((one) => isKarpenter(textAt(one, 'image') ?? ''))) return job;
  const cluster = new Cluster(context);
  const production = namespaceOf(context.snapshot()).cluster_id;
  if (production !== null && (await cluster.id()) === production) return job;
  const variables = containersOf(content).flatMap((container) => recordsAt(container, 'env'));
  const oldName = textAt(
    variables.find(({ name }) => name === CLUSTER_NAME),
    'value',
  );
  // A name from a ConfigMap or a flag cannot be compared in this way.
  if (oldName === undefined) return { ...job, caution: KARPENTER_CAUTION };
  const readName = `${cluster.commandLine} get ${shellWord(id)} ${shellText(`--output=jsonpath=${NAME_PATH}`)}`;
  const refusal = `blackstart: Its ${CLUSTER_NAME} is still production's. If the new cluster has the same name and the old one is gone, scale it up yourself, and confirm this item.`;
  const guard = `{ [ "$name" != ${shellWord(oldName)} ] || { echo ${shellText(refusal)} >&2; false; }; }`;
  return { ...job, caution: KARPENTER_CAUTION, release: `name=$(${readName}) && ${guard} && ${job.release}` };
}
