/** Plans the targets and steps of a namespace. */
import { posix } from 'node:path';
import type { StandardStep } from '../../../contract/listed-step.ts';
import type { DatabaseServer, DataItem, Deployment, KubernetesNamespace } from '../../../contract/snapshot.ts';
import type { PlatformPlanning } from '../platform.ts';
import { escapeTemplate } from '../../base/shell/template.ts';
import { engineOfServer } from '../../databases/registry.ts';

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
  applicationTarget: ({ site }) => site,
  filesTarget: ({ deployment, site, add }, item) =>
    add(item.name, { volume: escapeTemplate(item.name), owner: userOf(item, deployment), on: site }),

  databaseLogin({ site, add }, server) {
    const isOperated = server.placement === 'operator';
    const pod = escapeTemplate(isOperated ? serviceOfPrimary(server) : server.id);
    const { administrator } = isOperated ? engineOfServer(server).server : server;
    const on = add(`${posix.basename(server.id)}-pod`, { pod, on: site });
    return { user: administrator, password_from_env: true, on };
  },

  // Of a claim, only the name is known, which suggests a folder but is never a match.
  pathOf: ({ name }) => `/${name}`,
};

/** The Service leads to the primary, whichever pod that is. */
export function serviceOfPrimary({ id, hosts = [] }: DatabaseServer): string {
  const services = hosts.map((host) => host.replace(/\..*/u, ''));
  return `service/${services.find((name) => name.endsWith('-rw')) ?? services[0] ?? posix.basename(id)}`;
}

/** Returns the uid that all users of a claim run as. Otherwise the files keep the owners in the backup. */
function userOf(item: DataItem, { workloads }: Deployment): string | undefined {
  const [user = '', other] = new Set(
    workloads.flatMap(({ name, user: own }) => (item.workloads.includes(name) ? own : [])),
  );
  return other === undefined && /^[1-9]\d*$/u.test(user) ? user : undefined;
}
