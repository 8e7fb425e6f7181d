/** Target type for a kubeconfig context and namespace. */
import type { TargetOf } from '../../../../contract/system.ts';
import { programOf, withOptions } from '../../../base/shell/placed-command.ts';
import type { TargetBehaviour } from '../../../base/shell/target-behaviour.ts';
import type { TargetSetting } from './target-behaviour.ts';

/** The context and namespace options of each client. Velero uses its own namespace. */
const CLIENTS: Readonly<Record<string, { context: string; namespace?: string }>> = {
  kubectl: { context: '--context', namespace: '--namespace -n --all-namespaces -A' },
  helm: { context: '--kube-context', namespace: '--namespace -n --all-namespaces -A' },
  velero: { context: '--kubecontext' },
};

/** Fields that are available once a run has pinned the cluster. */
export const PINNED_FIELDS = ['context', 'address', 'kubeconfig'] as const;

/** Prints the context and its server address. Only reads the kubeconfig. */
export const ASK_CLUSTER = [
  'kubectl',
  'config',
  'view',
  '--minify',
  String.raw`--output=jsonpath={.current-context}{"\n"}{.clusters[0].cluster.server}`,
];

export function cluster(place: TargetOf<'kubernetes'>, { name, parent, isPinned }: TargetSetting): TargetBehaviour {
  const { kubernetes, namespace, kubeconfig } = place;
  const named = kubernetes === 'current' ? undefined : kubernetes;
  const context = isPinned ? `{{place.${name}.context}}` : named;
  const which = isPinned ? `{{place.${name}.address}}` : (named ?? 'the current cluster');
  return {
    title: namespace === undefined ? which : `the namespace ${namespace} in ${which}`,
    fields: { namespace, ...(isPinned ? {} : { context: named ?? '', address: which, kubeconfig: kubeconfig ?? '' }) },
    takes: (argv) => Object.hasOwn(CLIENTS, programOf(argv)),
    enter(command) {
      const client = CLIENTS[programOf(command.argv)];
      if (client === undefined) {
        const file = isPinned && parent === null ? `{{place.${name}.kubeconfig}}` : kubeconfig;
        return file === undefined ? command : { ...command, env: { KUBECONFIG: file, ...command.env } };
      }
      const options = [
        ['--kubeconfig', kubeconfig],
        [client.context, context],
        [client.namespace ?? '', client.namespace === undefined ? undefined : namespace],
      ] as const;
      return { ...command, argv: withOptions(command.argv, options) };
    },
    test: {
      run: ['kubectl', 'get', '--raw=/version', '--request-timeout=10s'],
      verify: [{ json: '/gitVersion', exists: true }],
    },
  };
}
