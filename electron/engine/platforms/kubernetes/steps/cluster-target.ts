/** Rebuilds a namespace. The images come from this laptop, directly or through a registry that the operator names. */
import { rdsAction } from '../../../runbooks/system-file/rds.ts';
import { IS_ISOLATED, TARGET_CAPTURES } from '../../../../contract/rebuild.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { engineOfKind } from '../../../databases/registry.ts';
import type { ResolvedTarget } from '../../../runbooks/system-file/targets/target-behaviour.ts';
import { APPLY, clusterArgs, RECORD_COUNT, TEMPORARY_LABEL } from './cluster-access.ts';
import { restoredTargetOf } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import {
  describeProviderRestores,
  listRdsSources,
  providerSnapshotsOf,
} from '../../../runbooks/system-file/cluster/provider-snapshots.ts';
import { listDatabases } from '../../../runbooks/system-file/rebuild/database-actions.ts';
import { ENDPOINT_CAPTURES, requestAction } from '../../../runbooks/system-file/rebuild/health-actions.ts';
import {
  addressCapture,
  hostParam,
  inspectServer,
  listOutsideDatabases,
  stateCapture,
} from '../../../runbooks/system-file/cluster/outside-databases.ts';
import {
  decryptCommand,
  type RebuildSite,
  type RebuildTarget,
  type SiteActions,
} from '../../../runbooks/system-file/rebuild/rebuild-target.ts';
import { toArgv } from '../../../base/shell/placed-command.ts';
import {
  task,
  type TaskArgs,
  type TaskGroups,
  type TaskTaking,
  type WithTask,
} from '../../../runbooks/system-file/rebuild/declared-tasks.ts';
import { taskCaptures } from '../../../runbooks/system-file/rebuild/task-values.ts';
import { ownerOfTarget } from '../../../runbooks/system-file/cluster/database-owners.ts';

/** A signature policy decides what may run. Here images are only copied, by their digest. */
export const PUSH = [
  'skopeo',
  '--insecure-policy',
  'copy',
  '--quiet',
  '--all',
  '--preserve-digests',
  '--retry-times=2',
];

/** A rehearsal never connects to the servers that the system file names. */
const outsideOf = ({ system, placer }: RebuildSite) =>
  placer.resolver.isRehearsal ? [] : listOutsideDatabases(system);

const hasSnapshots = ({ system }: RebuildSite): boolean => Object.keys(providerSnapshotsOf(system.snapshot)).length > 0;

export function clusterActions(site: RebuildSite): SiteActions {
  const { placer, host } = site;
  const args = clusterArgs(host);
  const restoredOutside = outsideOf(site).filter(({ place }) => ownerOfTarget(site.system, place) === undefined);
  return {
    args,
    inspect: () => [
      ...restoredOutside.map((database): StepAction => {
        const place = placer.place(database.place);
        return {
          title: `Inspect the server of ${place.name}`,
          run: placer.at(place, inspectServer(place, database)),
          ...task('cluster-database', { capture: stateCapture(place.name) }),
          ...taskCaptures({ [stateCapture(place.name)]: 'string' }),
        };
      }),
      {
        title: 'Verify the snapshot, and inspect the cluster and the registry',
        by_hand:
          'Compare runtime in snapshot.json with the output of kubectl version, api-resources, auth can-i --list, and get nodes,storageclasses,ingressclasses. The namespace must not hold the system, and skopeo login must succeed for the registry.',
        ...task('check-target', {
          ...args,
          addresses: '{{addresses}}',
          hold_back: '{{hold_back}}',
          registry: '{{registry}}',
          storage_classes: '{{storage_classes}}',
          ingress_classes: '{{ingress_classes}}',
        }),
        ...taskCaptures(TARGET_CAPTURES),
      },
    ],
    oldSiteByHand:
      'No pod of the system may run in the old namespace, and its CronJobs must be suspended. If the old cluster is gone, its ingress addresses must not accept connections.',
    compare: () => [
      {
        title: 'Measure the new namespace, and compare it with production and the backups',
        by_hand: 'Check that no pod restarts, then log in and open data from before the incident.',
        ...task('compare', args),
      },
    ],
    handOver: () => task('hand-over', args),
    requestUrl: (works) => [
      {
        title: 'Find the address in the new cluster',
        by_hand: `Look up the address that serves ${works.http} with kubectl get ingresses,services. If there is none, use kubectl port-forward.`,
        ...task('cluster-endpoint', { ...args, url: works.http }),
        ...taskCaptures({ ...ENDPOINT_CAPTURES, health_forward: 'string' }),
      },
      requestAction(
        works,
        (argv, env) => toArgv({ argv, env }),
        (page) => task('cluster-request', { ...args, ...page }),
      ),
    ],
  };
}

type ObjectTask = Extract<TaskGroups['cluster'], TaskTaking<TaskArgs['cluster-start-database']>>;

export function clusterTarget(site: RebuildSite): RebuildTarget {
  const { system, placer, host, there } = site;
  const args = clusterArgs(host);
  const objects = `the objects in: ${decryptCommand(site, 'files.tar.age')}`;
  const servers = site.databases.flatMap(({ name }) => restoredTargetOf(system, name)?.server ?? []).join(' ');
  const own = (name: ObjectTask): WithTask => task(name, { ...args, servers });
  const apply = (title: string, name: ObjectTask, byHand: string): StepAction => ({
    title,
    run: there(APPLY, true),
    by_hand: byHand,
    ...own(name),
  });
  const look = (title: string, name: ObjectTask, byHand: string): StepAction => ({
    title,
    by_hand: byHand,
    ...own(name),
  });
  const removePods = (purpose: string): string[] =>
    there(['kubectl', 'delete', 'pods', `--selector=${TEMPORARY_LABEL}=${purpose}`]);
  return {
    describe: () => findDatabaseHosts(site),
    restoreManaged: () => restoreManaged(site),
    loadDatabaseImages: () => [pushImages({ ...args, which: 'database', servers, registry: '{{registry}}' })],
    installSoftware: () => [pushImages({ ...args, which: 'others', servers, registry: '{{registry}}' })],
    install: () => [
      ...(placer.resolver.isRehearsal
        ? [
            {
              title: 'Confine the ingress controller, if this system is one',
              // The objects name their own namespaces.
              run: there([...APPLY, '--namespace='], true),
              by_hand: "The input is Traefik's missing CRDs, and read-only roles for the namespaces of the rehearsal.",
              ...own('cluster-confine'),
            },
            {
              ...apply(
                'Isolate the namespace',
                'cluster-isolate',
                'The input is a NetworkPolicy, and pods that try to connect to the API server before and after it.',
              ),
              ...taskCaptures({ [IS_ISOLATED]: 'bool' }),
            },
          ]
        : []),
      apply(
        'Create the namespace, and apply its accounts, Secrets, ConfigMaps and Services',
        'cluster-config',
        `The input is ${objects}. Replace the addresses of the old site, and add Helm's release Secrets. First copy each existing Secret and ConfigMap that differs.`,
      ),
      ...(placer.resolver.isRehearsal
        ? []
        : [
            {
              title: 'Create the missing roles in kube-system',
              run: there([...APPLY, '--namespace=kube-system'], true),
              by_hand: 'The input is the objects under cluster_wide in snapshot.json that have a namespace, if any.',
              ...own('cluster-system-roles'),
            },
          ]),
      {
        title: 'Remove what a rebuild cannot update, if it exists',
        run: there(['kubectl', 'delete', '--ignore-not-found', '--filename=-'], true),
        by_hand:
          "The input is the snapshot's Jobs, bare pods and autoscalers, and later revisions of its Helm releases.",
        ...own('cluster-remove'),
      },
      { title: 'Remove the test pods of an earlier attempt', run: removePods('pull') },
      {
        ...apply(
          'Test under which names the cluster pulls the images',
          'cluster-pull',
          'The input is a pod for each registry of the old site, with a tag that only the new registry has. If it cannot be pulled, rename those images to {{registry}}/PATH@DIGEST.',
        ),
        ...taskCaptures({ renamed_registries: 'string', pulls_with_login: 'bool' }),
      },
      { title: 'Remove the test pods', run: removePods('pull') },
      {
        ...apply(
          'Create the claims, and apply the workloads without starting them',
          'cluster-stopped',
          'The input is the Helm history, the finished Jobs, the claims with their new classes, and the workloads with no replicas or suspended. Wait until none has a pod.',
        ),
        ...taskCaptures({
          operator_instructions: 'string',
          ...(describeProviderRestores(system.snapshot).length > 0 ? { operator_snapshots: 'string' } : {}),
        }),
      },
      {
        title: 'Keep the finished Jobs from running again',
        // kubectl's own validation refuses a partial object in a list.
        run: there([...APPLY, '--field-manager=blackstart', '--validate=false'], true),
        by_hand: 'The input is spec.completions or spec.suspend of each Job with the annotation blackstart/finished.',
        ...own('cluster-finished-jobs'),
      },
    ],
    startDatabase: () => [
      apply(
        'Start the database',
        'cluster-start-database',
        'The input is its workload with one replica, and archive_mode=off.',
      ),
    ],
    start: () => [
      look(
        "Verify that the operators' databases were created",
        'cluster-operators',
        `Run kubectl get for each of operator_databases in snapshot.json. One without SQL needs a count above 0 in its annotation ${RECORD_COUNT}.`,
      ),
      ...requireData(site),
      { title: 'Remove the temporary pods', run: removePods('claim') },
      apply(
        'Start the workloads that are not paused',
        'cluster-start',
        'The input is the custom resources and the workloads. Jobs, and what is under paused in the system file, stay stopped.',
      ),
      look(
        'Wait for the pods, and verify their images',
        'cluster-running',
        'The imageID of each container must be a digest in snapshot.json.',
      ),
      apply(
        'Apply the Ingresses and autoscalers',
        'cluster-expose',
        'The input is the remaining objects, except those of GitOps controllers, ACME clients and backup schedules.',
      ),
    ],
  };
}

function pushImages(args: TaskArgs['cluster-push']): StepAction {
  return {
    title: 'Push the images, unless this laptop serves them',
    run: ['xargs', '-0', ...PUSH],
    by_hand:
      'For each image, the input is its folder as dir:FOLDER, and docker://{{registry}}/PATH:TAG. The folder has the original manifests and blobs from {{data_dir}}/snapshots/images.',
    ...task('cluster-push', args),
    ...taskCaptures({
      [`pinned_${args.which}`]: 'string',
      ...(args.which === 'database' ? { tool_image: 'string', probe_image: 'string', image_server: 'string' } : {}),
    }),
  };
}

const followedOf = (site: RebuildSite) =>
  outsideOf(site).filter(({ holder, host }) => host === `{{${addressCapture(holder)}}}`);
const addressCaptures = (site: RebuildSite): Record<string, 'string'> =>
  Object.fromEntries(followedOf(site).map(({ holder }) => [addressCapture(holder), 'string']));

function restoreManaged(site: RebuildSite): StepAction[] {
  const restores = [...listRdsSources(site.system.snapshot)].map(([old, source], index) => ({
    ...source,
    host: `rds_host_${index + 1}`,
    unless_moved: { host: old, addresses: '{{addresses}}' },
  }));
  if (restores.length === 0) return [];
  const moves = restores.map(({ unless_moved: old, host }) => [old.host, `{{${host}}}`] as const);
  const takeOver = {
    title: 'Use the new address instead of the old one',
    by_hand: 'Replace the host name in the Secrets and ConfigMaps.',
    ...task('cluster-managed-hosts', Object.fromEntries(moves)),
    ...taskCaptures({ ...addressCaptures(site), address_map: 'string' }),
  };
  return [...restores.map(rdsAction), takeOver];
}

function findDatabaseHosts(site: RebuildSite): StepAction[] {
  const followed = followedOf(site);
  if (followed.length === 0) return [];
  const hosts = followed.map(({ holder }) => [hostParam(holder), `{{${hostParam(holder)}}}`] as const);
  return [
    {
      title: 'Look up the new address of each database server',
      by_hand: 'The parameter addresses has it.',
      ...task('cluster-database-hosts', { addresses: '{{addresses}}', ...Object.fromEntries(hosts) }),
      ...taskCaptures(addressCaptures(site)),
    },
  ];
}

/** An operator or a provider reports an empty database as healthy. The task ignores any other server. */
function requireData(site: RebuildSite): StepAction[] {
  const { system, placer, host } = site;
  const isInPod = ({ parent }: ResolvedTarget): boolean => parent?.behaviour.fields['pod'] !== undefined;
  return listDatabases(placer.resolver, host.name).flatMap((name) => {
    const { kind, server } = restoredTargetOf(system, name) ?? {};
    const catalog = engineOfKind(kind)?.sql?.catalog;
    if (server !== undefined || catalog === undefined || !(isInPod(placer.place(name)) || hasSnapshots(site)))
      return [];
    return {
      title: `Verify that ${name} is not empty`,
      run: placer.sql(catalog.countFilled, name),
      by_hand: 'The result must not be 0.',
      ...task('cluster-filled', { place: name }),
    };
  });
}
