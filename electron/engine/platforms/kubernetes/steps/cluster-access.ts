/** How the actions of a rebuild reach its cluster. */
import { TargetError, type ResolvedTarget } from '../../../runbooks/system-file/targets/target-behaviour.ts';
import type { ClusterArgs } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';

/** The label of the pods that a rebuild creates for itself. Its value says what for. */
export const TEMPORARY_LABEL = 'blackstart/temporary';

/** Keeps an object out of snapshots. On the copy of a replaced one, the label names the system, and the annotation the original. */
export const KEPT_MARK = 'blackstart/kept';

/** The annotation in which a person states how many records an operator's database has, if no target can query it. */
export const RECORD_COUNT = 'blackstart/restored-records';

/**
 * Server-side apply stores no copy of a Secret in an annotation. With any other field manager than kubectl's default,
 * the team's next `kubectl apply --server-side` would conflict on every field that it changes.
 */
export const APPLY = [
  'kubectl',
  'apply',
  '--server-side',
  '--force-conflicts',
  '--field-manager=kubectl',
  '--filename=-',
];

/**
 * Returns the arguments with which a task reads the cluster.
 * @throws TargetError
 */
export function clusterArgs({ name, definition, parent }: ResolvedTarget): ClusterArgs {
  if (typeof definition !== 'object' || !('kubernetes' in definition) || (parent?.definition ?? 'laptop') !== 'laptop')
    throw new TargetError(
      `Target ${name} is not a cluster that this laptop reaches directly.`,
      'Define it with kubernetes and namespace, and without on.',
    );
  const { kubernetes, namespace, kubeconfig = '' } = definition;
  if (namespace === undefined)
    throw new TargetError(`Target ${name} has no namespace.`, 'Add namespace to it in the system file.');
  const context = `{{place.${name}.context}}`;
  const kubeconfigs = `{{place.${name}.kubeconfig}}`;
  // Commands only name the pinned context. `requested` makes the step depend on the parameter that selects it.
  return { context, namespace, kubeconfig, kubeconfigs, requested: kubernetes };
}
