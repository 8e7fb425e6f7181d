/** The namespaces of a joint rehearsal. Those that depend on each other stay on their sandbox cluster until it ends. */
import { needsOf } from '../../../contract/links.ts';
import { type Dependencies, dependenciesOf, dependsOnAll } from '../../../contract/recovery-order.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { valuesFor } from '../../data-folder/open/run-readiness-checks.ts';
import type { Neighbour } from '../../platforms/kubernetes/rebuild/neighbours.ts';
import {
  type NamespaceSpec,
  type SandboxNamespace,
  startSandboxNamespace,
} from '../../platforms/kubernetes/rebuild/sandbox-namespace.ts';
import { fillTemplate } from '../../base/shell/template.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { namespaceSpecOf, readGraph, rebuildsNamespace, type SelectedSystem } from './select-systems.ts';
import { errorMessage } from '../../../contract/error-message.ts';
import { EngineError, nullIfRefused } from '../../../contract/errors.ts';
import { controllersOf, findUnconfinable } from '../../platforms/kubernetes/controllers.ts';

export type RehearsedSystem = SelectedSystem & { params: Record<string, string> };

interface Member extends RehearsedSystem {
  snapshot: Snapshot;
  /** Its namespace in production. */
  old: string;
  /** Null if no sandbox cluster runs it. */
  spec: NamespaceSpec | null;
}

type Hosted = Member & { spec: NamespaceSpec };

const isHosted = (member: Member): member is Hosted => member.spec !== null;
const isSameCluster = (a: Hosted, b: Hosted): boolean =>
  a.spec.context === b.spec.context && a.spec.kubeconfig === b.spec.kubeconfig;

export class NamespaceGroup {
  readonly #folder: DataFolder;
  readonly #members: readonly Member[];
  readonly #graph: Dependencies;
  readonly #started = new Map<string, Promise<SandboxNamespace>>();

  constructor(folder: DataFolder, systems: readonly RehearsedSystem[]) {
    this.#folder = folder;
    this.#members = systems.flatMap((system) => toMember(folder, system) ?? []);
    // The recovery order drops a cycle, but its systems must still reach each other.
    const all = this.#members.length > 1 ? readGraph(folder) : undefined;
    this.#graph = new Map(
      this.#members.map(({ system, depends_on }) => [system, [...depends_on, ...(all?.get(system) ?? [])]]),
    );
  }

  /** Returns the system if a sandbox cluster runs it. */
  find(system: string): Hosted | undefined {
    return this.#members.filter(isHosted).find((one) => one.system === system);
  }

  /** Returns the dependencies that have their results when the system starts. */
  dependenciesOf({ system }: Hosted): Member[] {
    const needed = dependsOnAll(dependenciesOf(this.#members), system);
    return this.#members.filter((one) => needed.has(one.system));
  }

  /** A system does not work without the namespaces that it connects to. It does without a controller. */
  connectsTo({ snapshot }: Hosted, { old }: Member): boolean {
    return needsOf(snapshot).some(({ at }) => 'namespace' in at && at.namespace === old);
  }

  /** Returns the dependencies and the dependents that are on the same sandbox cluster. */
  neighboursOf(own: Hosted): Hosted[] {
    const needs = (a: Member, b: Member): boolean => dependsOnAll(this.#graph, a.system).has(b.system);
    return this.#members
      .filter(isHosted)
      .filter((one) => one !== own && isSameCluster(one, own) && (needs(own, one) || needs(one, own)));
  }

  /**
   * Also creates the namespaces of the neighbours, so that no policy or role names one that belongs to someone else.
   * @returns The values of the run's sandbox resource.
   * @throws EngineError `refused`
   */
  async start(own: Hosted, running: readonly string[]): Promise<Record<string, string>> {
    await this.#create(own);
    const others = this.neighboursOf(own);
    const results = await Promise.allSettled(others.map((one) => this.#create(one)));
    const neighbours = others
      .filter((_, index) => results[index]?.status === 'fulfilled')
      .map(({ system, old, spec, snapshot }): Neighbour => ({
        system,
        old,
        now: spec.namespace,
        is_controller: controllersOf(snapshot).length > 0,
        is_running: running.includes(system),
      }));
    return { namespace: own.spec.namespace, neighbours: JSON.stringify(neighbours) };
  }

  #create({ system, spec, runbook }: Hosted): Promise<SandboxNamespace> {
    const { dataDir, options } = this.#folder;
    const env = withToolbox(toolEnvironment(options.env, runbook.front.env_pass ?? []), dataDir);
    const started = this.#started.get(system) ?? startSandboxNamespace(spec, { dataDir, env });
    this.#started.set(system, started);
    return started;
  }

  /** @throws EngineError if anything is left. */
  async stop(): Promise<void> {
    const started = await Promise.allSettled(this.#started.values());
    const removals = await Promise.allSettled(
      started.flatMap((one) => (one.status === 'fulfilled' ? [one.value.stop()] : [])),
    );
    const problems = removals.flatMap((one) => (one.status === 'rejected' ? errorMessage(one.reason) : []));
    if (problems.length > 0) throw new EngineError('bad', 'The sandbox was not removed.', { hint: problems.join(' ') });
  }
}

function toMember(folder: DataFolder, planned: RehearsedSystem): Member | undefined {
  const snapshot = rebuildsNamespace(planned.runbook)
    ? new SnapshotCatalog(folder.dataDir).latest(planned.system)
    : null;
  if (snapshot === null) return undefined;
  const spec = findUnconfinable(snapshot) === null ? nullIfRefused(() => resolveSpec(folder, planned)) : null;
  return { ...planned, snapshot, spec, old: runtimeFacts(snapshot).cluster?.namespace ?? '' };
}

function resolveSpec(folder: DataFolder, { runbook, params }: RehearsedSystem): NamespaceSpec | null {
  const spec = namespaceSpecOf(runbook);
  if (spec === undefined) return null;
  const values = valuesFor(folder, runbook, params, 'rehearsal').known;
  return {
    ...spec,
    context: fillTemplate(spec.context, values, { in: 'text' }),
    namespace: fillTemplate(spec.namespace, values, { in: 'text' }),
    kubeconfig: fillTemplate(spec.kubeconfig ?? '', values, { in: 'path' }),
  };
}
