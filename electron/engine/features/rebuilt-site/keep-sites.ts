/** Decides which rehearsals have a site to keep, and explains why another has none. */
import { EngineError } from '../../../contract/errors.ts';
import { describeDataOnly } from '../../../contract/rebuild.ts';
import type { RunView } from '../../../contract/run.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import { systemName } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { findRoutes } from './find-routes.ts';
import { RebuiltSite } from './rebuilt-site.ts';

/**
 * From now on, a rehearsal that has started a web application leaves its host running.
 * @param onKept Is called just before the run ends, and must see to it that the site is removed.
 */
export function keepSites(folder: DataFolder, onKept: (site: RebuiltSite) => void): void {
  folder.runs.keepHostsWith((host) => {
    const { plan, order } = host.runState;
    const captures = Object.fromEntries(order.flatMap((step) => Object.entries(step.captures)));
    const routes = attempt(() => findRoutes(folder.dataDir, plan.snapshot.root.runbook, captures));
    if (routes !== null) onKept(new RebuiltSite(folder, host, routes));
    return routes !== null;
  });
}

/** @throws EngineError `refused` if a rehearsal of this runbook cannot have a site. */
export function requireSite({ dataDir }: DataFolder, runbook: Runbook): void {
  const { id, system } = runbook.front;
  if (!isRebuild(runbook))
    throw new EngineError('refused', `Runbook ${id} does not rebuild a system, so it has no site to open.`, {
      hint: 'Select the rebuild runbook of a system that was added from production.',
    });
  if (modelOf(runbook.system?.definition.snapshot)?.site === 'cluster')
    throw new EngineError('refused', `${systemName(system)} runs in a cluster, so its rebuilt site cannot be opened.`, {
      hint: 'Only Compose projects and systemd services can be kept after a rehearsal.',
    });
  if (findRoutes(dataDir, runbook, {}) === null)
    throw new EngineError('refused', `${systemName(system)} has no known website to open.`, {
      hint: 'If it serves one, refresh its snapshot, or add a health check with its URL.',
    });
}

export function explainMissingSite({ rebuild }: RunView): string {
  const reason =
    rebuild?.lacking === undefined
      ? 'The rehearsal was stopped, or did not start a web application.'
      : describeDataOnly(rebuild.lacking);
  return `There is no rebuilt site to open. ${reason}`;
}
