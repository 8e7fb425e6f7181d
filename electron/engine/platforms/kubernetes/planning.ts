/** Plans the targets and steps of a namespace. */
import type { StandardStep } from '../../../contract/listed-step.ts';
import type { KubernetesNamespace } from '../../../contract/snapshot.ts';
import type { PlatformPlanning } from '../platform.ts';

export const KUBERNETES_PLANNING: PlatformPlanning<KubernetesNamespace> = {
  prepare({ runtime, database_servers: servers }) {
    const manual: StandardStep[] = runtime.operator_databases.length > 0 ? ['operator-database'] : [];
    return {
      title: 'Load images',
      steps: ['push-first-images', 'push-images'],
      // The installation tests with the first images under which names the cluster can pull.
      install: [
        { do: 'install', needs: ['load-database-images'] },
        ...manual.map((name) => ({ do: name, needs: ['install', 'load-images'] })),
      ],
      start: servers.some(({ placement }) => placement === undefined) ? 'start-database' : 'prepare-database',
      beforeDatabase: manual,
      beforeVerifying: ['load-images', ...manual],
    };
  },
  canStop: (workload) => /^(?:deployment|statefulset|cronjob)\//u.test(workload),
};
