/** Starts the throwaway hosts of a rehearsal, and tests beforehand whether that is possible. */
import type { RunSnapshot } from '../../../../contract/run/snapshot.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { withToolbox } from '../../../checks/readiness/readiness.ts';
import { withoutThrowawayHost } from '../../prepare/for-mode.ts';
import type { GuestHost } from '../../../sandbox/host-group.ts';
import type { SizedHostSpec } from '../../../sandbox/rebuild-host.ts';
import { MissingPrerequisiteError, type ThrowawayHost } from '../../../sandbox/throwaway-host.ts';
import { showArgv, type TemplateVariables } from '../rules/template-variables.ts';
import { simulateUnstartableApplications } from './leave-out-application.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import type { FindRunbook, StartContext } from './start.ts';
import type { Placement } from './shared-host.ts';
import { requireRoomForData, sizesOfRun, type SizeSources } from './run-sizes.ts';
import { readNewSites, type SiteJournal } from '../../incident/new-sites.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { isRebuild } from '../../../../contract/step.ts';
import { isOnCluster } from '../../../../contract/system.ts';
import { findUnconfinable } from '../../../platforms/kubernetes/controllers.ts';

type Laptop = Pick<RunManagerDeps, 'dataDir' | 'processEnv' | 'runTool' | 'folderJournal'> & { journal: SiteJournal };

/** Returns what the sandbox needs in order to run programs on this laptop. */
export function sandboxAccessOf({ dataDir, processEnv, runTool, journal, folderJournal }: Laptop) {
  const env = withToolbox(toolEnvironment(processEnv, []), dataDir);
  const listNewSites = () =>
    readNewSites(folderJournal ?? journal).filter(({ system, opened_at }) => {
      const latest = new SnapshotCatalog(dataDir).latest(system);
      return latest?.host == null || Date.parse(latest.taken_at) < Date.parse(opened_at);
    });
  return { dataDir, runTool, env, listNewSites };
}

type StartedHost = Omit<GuestHost, 'client'> & Partial<GuestHost> & Pick<ThrowawayHost, 'stop'>;

/** @throws MissingPrerequisiteError, or EngineError if a sandbox server is refused. */
export async function startSystemHost(
  spec: SizedHostSpec,
  laptop: Laptop,
  names: TemplateVariables,
  isTrial = false,
): Promise<StartedHost> {
  const { startHostFor } = await import('../../../sandbox/rebuild-host.ts');
  return startHostFor({ ...spec, on: spec.on && showArgv(spec.on, names) }, sandboxAccessOf(laptop), isTrial);
}

/** Like `startSystemHost`, for a system with client checks. */
export async function startCheckedHost(
  spec: SizedHostSpec,
  laptop: Laptop,
  names: TemplateVariables,
): Promise<StartedHost> {
  const { startHostWithClient } = await import('../../../health/host-with-client.ts');
  const placed = { ...spec, on: spec.on && showArgv(spec.on, names) };
  return startHostWithClient(placed, sandboxAccessOf(laptop), names.values['addresses'] ?? '');
}

/** Leaves out the steps that this laptop cannot rehearse, so that they count as not verified instead of failed. */
export async function freezeRehearsal(
  freeze: (sources: StartContext, root: Runbook) => RunSnapshot,
  sources: StartContext,
  { root, placement }: { root: Runbook; placement: Placement | undefined },
  laptop: RunManagerDeps,
): Promise<RunSnapshot> {
  const hosted = freeze(sources, root);
  const lacking =
    placement?.lacking ??
    findWhatClusterLacks(root, laptop) ??
    (await findWhatHostsLack(hosted, laptop, placement?.host?.system));
  if (lacking !== null || (placement?.host === undefined && !usesSandbox(root))) requireRoomForData(laptop, root);
  if (lacking === null) return simulateUnstartableApplications(hosted, laptop);
  const findRunbook: FindRunbook = (id) => {
    const called = sources.findRunbook(id);
    return { ...called, runbook: withoutThrowawayHost(called.runbook, lacking) };
  };
  const unhosted = freeze({ ...sources, findRunbook }, withoutThrowawayHost(root, lacking));
  return simulateUnstartableApplications(unhosted, laptop);
}

function findWhatClusterLacks(runbook: Runbook, { dataDir }: Laptop): string | null {
  if (!isRebuild(runbook) || !isOnCluster(runbook.system?.definition.snapshot)) return null;
  const obstacle = findUnconfinable(new SnapshotCatalog(dataDir).latest(runbook.front.system));
  return obstacle && `A live rebuild. ${obstacle}`;
}

/** Only a rebuild uses the sandbox of the snapshot's server or cluster. */
function usesSandbox(runbook: Runbook): boolean {
  const { rehearsal, snapshot } = runbook.system?.definition ?? {};
  return Object.keys(rehearsal?.places ?? {}).some((name) => name !== snapshot?.on || isRebuild(runbook));
}

/**
 * @param placed The system whose host is already running.
 * @returns What this laptop lacks, or null if all hosts can start.
 * @throws EngineError if a sandbox server is refused.
 */
async function findWhatHostsLack(
  { root, calls }: RunSnapshot,
  laptop: Laptop & SizeSources,
  placed?: string,
): Promise<string | null> {
  for (const { runbook, params } of [root, ...Object.values(calls)])
    for (const spec of Object.values(runbook.front.scratch ?? {}).filter((one) => one.kind === 'host'))
      try {
        if (spec.system === placed) continue;
        const sized = { ...spec, sizes: sizesOfRun(laptop, runbook) };
        await (await startSystemHost(sized, laptop, { values: params, captures: new Set() }, true)).stop();
      } catch (thrown) {
        if (thrown instanceof MissingPrerequisiteError) return thrown.message;
        throw thrown;
      }
  return null;
}
