/** The printed steps that rebuild a namespace on a new cluster. */
import { isDeepStrictEqual } from 'node:util';
import { shortCommit } from '../../../../contract/gitops.ts';
import { declaredImageOf, type KubernetesNamespace, type Workload } from '../../../../contract/snapshot.ts';
import { PUSH } from '../steps/cluster-target.ts';
import { restoredTargetOf } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { listOutsideDatabases } from '../../../runbooks/system-file/cluster/outside-databases.ts';
import { canStop, planQuietly } from '../rebuild/apply-tasks.ts';
import { type ClusterContext, namespaceOf } from '../rebuild/cluster.ts';
import { withoutDns } from '../rebuild/external-dns.ts';
import { releaseSecrets } from '../rebuild/helm-records.ts';
import { KARPENTER_CAUTION } from '../rebuild/karpenter.ts';
import { type Fields, fieldsAt } from '../rebuild/objects.ts';
import { asStopped, withoutAcme } from '../rebuild/paused.ts';
import { inPhase, planObjects } from '../rebuild/planned-objects.ts';
import { ownTag, repositoryOf } from '../rebuild/registry.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import { isKarpenter } from '../../../snapshots/store/acting-controllers.ts';
import { listDeployed } from '../../../snapshots/store/git-bundles.ts';
import { parseImageName } from '../../../snapshots/store/image-name.ts';
import { CREATE_BLOB_FOLDER, printBlob } from '../../../script-writer/print-blob.ts';
import { SKOPEO_FOLDER_VERSION, skopeoFiles } from '../../../snapshots/store/registry-form.ts';
import {
  applyObjects,
  clusterContext,
  kubectl,
  namespaceObject,
  REGISTRY_MARK,
  storeObjects,
} from './cluster-objects.ts';
import { databasesOf } from '../../../script-writer/database-steps.ts';
import { ADDRESS } from '../../../script-writer/health-check.ts';
import { CONTEXT } from '../../../script-writer/procedure.ts';
import type { Rebuild } from '../../../script-writer/recorder.ts';
import { failWith, quote, quoteAll, variable } from '../../../script-writer/shell-syntax.ts';
import { releaseFile, type SiteSteps } from '../../../script-writer/site-steps.ts';
import type { StepList } from '../../../script-writer/printed-step.ts';
import { isSecretOrConfigMap } from '../rebuild/kept-objects.ts';
import { completeCluster, prepareCluster, releaseSeparate, withoutSeparate } from './cluster-wide.ts';
import { clusterRequirements } from '../../../runbooks/system-file/cluster/requirements.ts';
import { findProviders } from '../../../snapshots/links/cluster-providers.ts';
import { baselineText } from '../../../script-writer/baseline-text.ts';
import type { PlannedObject } from '../rebuild/phases.ts';
import { describeIdentity } from '../rebuild/workload-identities.ts';
import { planHistory } from '../rebuild/history.ts';
import { databaseOwnersOf } from '../../../runbooks/system-file/cluster/database-owners.ts';
import { systemName } from '../../../../contract/wording.ts';

type Select = (planned: PlannedObject[], context: ClusterContext) => Fields[] | Promise<Fields[]>;

const APPLIED = ['config', 'workload', 'custom', 'expose'];

const contentsOf = (objects: readonly PlannedObject[]): Fields[] => objects.map(({ content }) => content);
const runsKarpenter = (workload: Workload): boolean => isKarpenter(declaredImageOf(workload));
const listed = (what: string, names: readonly string[] = []): string[] =>
  names.length === 0 ? [] : [`${what}: ${names.join(', ')}.`];

export class ClusterSteps implements SiteSteps {
  readonly #rebuild: Rebuild;
  readonly #runtime: KubernetesNamespace;

  constructor(rebuild: Rebuild) {
    this.#rebuild = rebuild;
    this.#runtime = namespaceOf(rebuild.snapshot);
  }

  #kubectl(...args: string[]): string {
    return this.#rebuild.procedure.line(kubectl(this.#rebuild, ...args));
  }

  #apply(name: string, select: Select): string {
    return applyObjects(this.#rebuild, name, async (open) => {
      const context = clusterContext(this.#rebuild, open, true);
      const planned = withoutSeparate(this.#rebuild, await planQuietly(context, false));
      return (await select(planned, context)).map(withoutDns);
    });
  }

  check(list: StepList): void {
    const { procedure } = this.#rebuild;
    const { namespace, version, platforms, needs } = this.#runtime;
    const outside = listOutsideDatabases(this.#rebuild.system).map(({ host }) => procedure.values.show(host));
    const required = clusterRequirements(this.#runtime, findProviders(procedure.facts.store, this.#rebuild.snapshot));
    list.say(
      `You need a cluster of Kubernetes ${/\d+\.\d+/u.exec(version)?.[0] ?? version} or later, administrator access with kubectl, and a registry that this computer can push to and the nodes can pull from without a new login.`,
      ...listed('Node platforms', platforms),
      ...listed('Install the operators for these CRDs', required['Custom resources']),
      ...listed('Only the monitoring objects need these CRDs', required['Optional CRDs']),
      ...listed('Create these cluster-wide objects', required['Other objects']),
      ...listed('Storage classes in production', required['Storage classes']),
      ...listed('Ingress classes in production', required['Ingress classes']),
      ...listed(
        'These database servers ran outside the cluster. Give each new server the old name or address, or correct it in the Secrets and ConfigMaps before you start the application',
        outside,
      ),
      ...Object.entries(databaseOwnersOf(this.#rebuild.settings)).map(
        ([name, owner]) => `Recover ${systemName(owner)} first, because it restores the database ${name}.`,
      ),
    );
    list.run(procedure.line(['kubectl', 'config', 'get-contexts']));
    list.ask(CONTEXT, 'the kubectl context of the new cluster', 'dr', { scope: 'site' });
    list.ask('REGISTRY', 'the registry, with its port and prefix if it has any', 'registry.example.com:5000', {
      scope: 'site',
    });
    list.ask('PUSH_OPTION', '--dest-tls-verify=false if the registry uses plain HTTP, or else nothing', null, {
      scope: 'site',
      isOptional: true,
    });
    const present = quoteAll(kubectl(this.#rebuild, 'get', 'pods,deployments,statefulsets,cronjobs,pvc', '-o', 'name'));
    const check = procedure.define('check_cluster', () => [
      `: "\${${CONTEXT}:?}" "\${REGISTRY:?}"`,
      `_present=$(${present})`,
      `[ -z "$_present" ] || ${failWith(`The namespace ${namespace} is not empty. Use another cluster.`)}`,
      ...this.#refuseExistingConfig(),
      "echo 'The namespace is empty.'",
    ]);
    list.run(check, this.#kubectl('get', 'nodes,storageclasses,ingressclasses')).expect('“The namespace is empty.”');
    for (const what of ['storage', 'ingress'] as const)
      if (needs[`${what}_classes`].length > 0)
        list.ask(
          `${what.toUpperCase()}_CLASS`,
          `the ${what} class to use, or nothing to keep that of production`,
          null,
          { isOptional: true },
        );
  }

  /** A Secret can outlive its workloads, and may be the only copy of a key. */
  #refuseExistingConfig(): string[] {
    const ids = this.#runtime.objects.map(({ id }) => id).filter(isSecretOrConfigMap);
    if (ids.length === 0) return [];
    const advice = 'The rebuild would replace these objects. Save and delete them, or use another cluster.';
    return [
      `_present=$(${quoteAll(kubectl(this.#rebuild, 'get', '--ignore-not-found', '-o', 'name', ...ids))})`,
      `[ -z "$_present" ] || { echo "$_present" >&2; ${failWith(advice)}; }`,
    ];
  }

  checkOldSite(list: StepList): void {
    const { namespace, context } = this.#runtime;
    list.say(
      `If the old cluster (${context}) still answers, no pod may run in its namespace ${namespace}, and its CronJobs must be suspended.`,
    );
  }

  load(list: StepList): void {
    const { procedure, snapshot } = this.#rebuild;
    const registry = { host: REGISTRY_MARK, address: REGISTRY_MARK, isPlain: false };
    const lines = (): string[] => [
      ': "${REGISTRY:?}"',
      CREATE_BLOB_FOLDER,
      ...snapshot.images.flatMap(({ id, names }) => {
        const repositories = names
          .flatMap((name) => parseImageName(name) ?? [])
          .map((one) => repositoryOf(registry, one));
        return [
          `rm -f "$_folder"/*; echo ${quote(SKOPEO_FOLDER_VERSION)} > "$_folder"/version`,
          ...skopeoFiles(procedure.facts.store.images, snapshot, id).map(
            ({ digest, name }) => `${printBlob(this.#rebuild, digest)} > "$_folder"/${name}`,
          ),
          ...[...new Set(repositories)].map((repository) => {
            const target = `docker://${repository.replace(REGISTRY_MARK, variable('REGISTRY'))}:${ownTag(snapshot, id)}`;
            return `${PUSH.join(' ')} \${PUSH_OPTION:+"$PUSH_OPTION"} dir:"$_folder" ${quote(target)}`;
          }),
        ];
      }),
      "echo 'The images are pushed.'",
    ];
    procedure.needs('skopeo');
    list.say(
      'push_images runs skopeo copy for each image, and keeps its digest. If the registry needs a login, run skopeo login first.',
    );
    list.run(procedure.define('push_images', lines)).expect('“The images are pushed.”');
  }

  install(list: StepList): void {
    const { procedure } = this.#rebuild;
    const { operator_databases: operated, releases, workload_identities: identities = [] } = this.#runtime;
    if (identities.length > 0)
      list.say(`${identities.map(describeIdentity).join(' ')} First grant each role to the new cluster.`);
    prepareCluster(this.#rebuild, list);
    list.say(
      `objects decrypts a list of objects from the kit, and fills in the registry and the classes. The workloads are created without pods.${releases.length === 0 ? '' : ' The Helm releases are recorded without running Helm, so no hook runs.'}`,
    );
    list.run(
      this.#apply('config', async (planned, { open }) => {
        const config = inPhase(planned, 'config');
        const hasNamespace = config.some(({ kind }) => kind === 'Namespace');
        return [
          ...(hasNamespace ? [] : [namespaceObject(this.#rebuild)]),
          ...contentsOf(config),
          // They are compressed, so nothing can be filled in later.
          ...(await releaseSecrets(clusterContext(this.#rebuild, open, false))),
          ...(await planHistory(clusterContext(this.#rebuild, open, false))),
          ...contentsOf(inPhase(planned, 'claim')),
          ...contentsOf(inPhase(planned, 'workload').filter(canStop)).map(asStopped),
        ];
      }),
    );
    if (operated.length === 0) return;
    const print = storeObjects(procedure, 'databases', async (open) =>
      contentsOf(inPhase(await planObjects(clusterContext(this.#rebuild, open, true), false), 'database')),
    );
    list.say(
      `An operator manages ${operated.map(({ id }) => id).join(', ')}. Applied as it is, such an object creates an empty database that may write into the old backups. Edit it to restore from its backup, as the operator's manual describes. To print it, type: !${print.join(' ')}`,
    );
  }

  startDatabase(list: StepList): void {
    const { system } = this.#rebuild;
    const ids = databasesOf(this.#rebuild).flatMap(({ name }) => restoredTargetOf(system, name)?.server ?? []);
    if (ids.length === 0) return;
    list.say('The database starts with one replica, and without WAL archiving or backup sidecars.');
    list.run(
      this.#apply('database', (planned) => {
        const servers = inPhase(planned, 'workload').filter(({ id }) => ids.includes(id));
        for (const { kind, content } of servers)
          if (['StatefulSet', 'Deployment'].includes(kind)) fieldsAt(content, 'spec')['replicas'] = 1;
        return contentsOf(servers);
      }),
    );
  }

  compare(list: StepList): void {
    const { procedure, snapshot } = this.#rebuild;
    const print = procedure.secretFile('production.txt', () => baselineText(procedure.facts.store.dataDir, snapshot));
    list.say('This shows what production had, and then the new pods. Compare them before the cutover.');
    list.run(procedure.line(print), this.#kubectl('get', 'pods'));
    list.expect(
      'No pod restarts, and each workload that is not paused is ready. The counts differ only by the changes between the measurement and the backup.',
    );
  }

  start(list: StepList): void {
    const { snapshot, settings } = this.#rebuild;
    const paused = pausedServices(snapshot, settings);
    const started = snapshot.workloads.filter(
      ({ name, is_running }) =>
        is_running && !paused.includes(name) && /^(?:deployment|statefulset|daemonset)\//u.test(name),
    );
    list.say(...listed('These stay paused', paused));
    if (snapshot.workloads.some(runsKarpenter)) list.say(KARPENTER_CAUTION);
    const deployed = listDeployed(snapshot).map(
      ({ repository, commits }) => `${commits.map(shortCommit).join(' and ')} of ${repository}`,
    );
    list.say(...listed('Before you release GitOps, check that Git is still at the deployed commits', deployed));
    list.run(
      this.#apply('workloads', (planned) => [
        ...contentsOf(inPhase(planned, 'custom')),
        ...inPhase(planned, 'workload').map(({ id, content }) => (paused.includes(id) ? asStopped(content) : content)),
      ]),
      ...started.map(({ name }) => this.#kubectl('rollout', 'status', name, '--timeout=10m')),
      ...completeCluster(this.#rebuild),
      this.#apply('ingresses', (planned) => inPhase(planned, 'expose').map(withoutAcme)),
      this.#kubectl('get', 'ingresses,services'),
    );
    list.ask(ADDRESS, 'the IP address at which users will reach the new ingress or load balancer', '203.0.113.20');
  }

  /** Each command applies objects as they were in production. */
  releases(): { name: string; line: string }[] {
    const { snapshot, settings } = this.#rebuild;
    const paused = pausedServices(snapshot, settings);
    const original = (name: string, isWanted: (one: PlannedObject, isChanged: boolean) => boolean): string =>
      applyObjects(this.#rebuild, name, async (open) => {
        const context = clusterContext(this.#rebuild, open, true);
        const applied = new Map(
          (await planQuietly(context, false)).map((one) => [one.id, withoutDns(withoutAcme(one))]),
        );
        const planned = withoutSeparate(this.#rebuild, await planObjects(context, false));
        return contentsOf(planned.filter((one) => isWanted(one, !isDeepStrictEqual(one.content, applied.get(one.id)))));
      });
    // A Job would run again.
    const resumable = snapshot.workloads.filter(
      ({ name, is_running }) => is_running && paused.includes(name) && !name.startsWith('job/'),
    );
    return [
      ...resumable.map((workload) => {
        const { name } = workload;
        // Applying Karpenter as it was would bring production's cluster name back.
        if (runsKarpenter(workload))
          return {
            name: `${name}, after you have changed its CLUSTER_NAME`,
            line: this.#kubectl('scale', name, '--replicas=1'),
          };
        return { name, line: original(releaseFile(name), ({ id }) => id === name) };
      }),
      ...releaseSeparate(this.#rebuild),
      {
        name: 'the rest, such as WAL archiving, backup schedules, GitOps, certificate renewal and external-dns',
        line: original(
          'release-all',
          ({ id, phase }, isChanged) =>
            phase === 'held' || (isChanged && !paused.includes(id) && APPLIED.includes(phase)),
        ),
      },
    ];
  }
}
