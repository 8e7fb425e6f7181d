/** How each platform compiles its steps. It is apart from the registry, so that parsing a runbook loads no reader. */
import type { PlatformSteps } from '../runbooks/system-file/platforms/platform-steps.ts';
import { hostActions } from '../runbooks/system-file/rebuild/host-actions.ts';
import { composeTarget, containerEngineOf } from './compose/steps/compose-target.ts';
import { jobsTarget } from './jobs/steps/jobs-target.ts';
import { claimActions } from './kubernetes/steps/claim-actions.ts';
import { clusterActions, clusterTarget } from './kubernetes/steps/cluster-target.ts';
import { serverTarget } from './server/steps/server-target.ts';
import { systemdTarget } from './systemd/steps/systemd-target.ts';

export const PLATFORM_STEPS: PlatformSteps = {
  compose: { rebuild: (site) => ({ ...hostActions(site), ...composeTarget(site, containerEngineOf(site.system)) }) },
  systemd: { rebuild: (site) => ({ ...hostActions(site), ...systemdTarget(site) }) },
  jobs: { rebuild: (site) => ({ ...hostActions(site), ...jobsTarget(site) }) },
  server: { rebuild: (site) => ({ ...hostActions(site), ...serverTarget(site) }) },
  kubernetes: { rebuild: (site) => ({ ...clusterActions(site), ...clusterTarget(site) }), load: claimActions },
};
