/** Starts the throwaway hosts of a rehearsal, and tests beforehand whether that is possible. */
import type { RunSnapshot } from '../../../../contract/run/snapshot.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { withToolbox } from '../../../checks/readiness/readiness.ts';
import { withoutThrowawayHost } from '../../../runbooks/system-file/for-mode.ts';
import type { HostSpec, SystemHost } from '../../../sandbox/rebuild-host.ts';
import { MissingPrerequisiteError } from '../../../sandbox/throwaway-host.ts';
import { showArgv, type TemplateVariables } from '../rules/template-variables.ts';
import { simulateUnstartableApplications } from './leave-out-application.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import type { FindRunbook, StartContext } from './start.ts';

type Laptop = Pick<RunManagerDeps, 'dataDir' | 'processEnv' | 'runTool'>;

/** @throws MissingPrerequisiteError, or EngineError if a sandbox server is refused. */
export async function startSystemHost(
  spec: HostSpec,
  laptop: Laptop,
  names: TemplateVariables,
  isTrial = false,
): Promise<SystemHost> {
  const { dataDir, processEnv, runTool } = laptop;
  const { startHostFor } = await import('../../../sandbox/rebuild-host.ts');
  const env = withToolbox(toolEnvironment(processEnv, []), dataDir);
  return startHostFor({ ...spec, on: spec.on && showArgv(spec.on, names) }, { dataDir, runTool, env }, isTrial);
}

/** Leaves out the steps that this laptop cannot rehearse, so that they count as not verified instead of failed. */
export async function freezeRehearsal(
  freeze: (sources: StartContext, root: Runbook) => RunSnapshot,
  sources: StartContext,
  root: Runbook,
  laptop: RunManagerDeps,
): Promise<RunSnapshot> {
  const hosted = freeze(sources, root);
  const lacking = await findWhatHostsLack(hosted, laptop);
  if (lacking === null) return simulateUnstartableApplications(hosted, laptop);
  const findRunbook: FindRunbook = (id) => {
    const called = sources.findRunbook(id);
    return { ...called, runbook: withoutThrowawayHost(called.runbook, lacking) };
  };
  const unhosted = freeze({ ...sources, findRunbook }, withoutThrowawayHost(root, lacking));
  return simulateUnstartableApplications(unhosted, laptop);
}

/**
 * @returns What this laptop lacks, or null if all hosts can start.
 * @throws EngineError if a sandbox server is refused.
 */
async function findWhatHostsLack({ root, calls }: RunSnapshot, laptop: Laptop): Promise<string | null> {
  for (const { runbook, params } of [root, ...Object.values(calls)])
    for (const spec of Object.values(runbook.front.scratch ?? {}).filter((one) => one.kind === 'host'))
      try {
        await (await startSystemHost(spec, laptop, { values: params, captures: new Set() }, true)).stop();
      } catch (thrown) {
        if (thrown instanceof MissingPrerequisiteError) return thrown.message;
        throw thrown;
      }
  return null;
}
