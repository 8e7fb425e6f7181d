/** Starts a failover from the standbys as they are, which needs no backup store. */
import { EngineError, nullIfRefused } from '../../../contract/errors.ts';
import type { IncidentRequest } from '../../../contract/incident-start.ts';
import { STANDBY, standbyOf } from '../../../contract/standby.ts';
import { systemName } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readStandbyState } from '../../data-folder/open/read-standby.ts';
import { valuesFor } from '../../data-folder/open/run-readiness-checks.ts';
import { withExposedParams } from '../../recovery/prepare/open-values.ts';
import { targetsStandby } from '../../runbooks/system-file/standby-of.ts';
import type { SelectedSystem } from './select-systems.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import { paramsOfAddress } from '../../runbooks/system-file/rebuild/host-params.ts';

/** Returns the parameters that lead a rebuild to the target, if that is its standby. */
export function paramsOfStandby(runbook: Runbook, target: string | null = null): Record<string, string> | null {
  if (target === null || !isRebuild(runbook) || standbyOf(runbook.system?.definition) === null) return null;
  const exposed = withExposedParams(runbook);
  const params = nullIfRefused(() => paramsOfAddress(exposed, `ssh://${target.replace(/^ssh:\/\//u, '')}`));
  return params !== null && targetsStandby(exposed.system?.definition, params) ? params : null;
}

/**
 * Replaces the restore point `standby` with a parameter for each backup that is held. All others get their default.
 * @throws EngineError
 */
export async function withHeldPoints(
  folder: DataFolder,
  request: IncidentRequest,
  selected: readonly SelectedSystem[],
): Promise<IncidentRequest> {
  if (request.restore_point !== STANDBY) return request;
  const failovers = selected.flatMap(({ system, runbook, target }) => {
    const ofTarget = paramsOfStandby(runbook, target);
    return ofTarget === null ? [] : { system, runbook, ofTarget };
  });
  if (failovers.length === 0)
    throw new EngineError('usage', 'No system fails over to a standby.', { hint: `Add --to ${STANDBY}.` });
  const params = { ...request.params };
  for (const { system, runbook, ofTarget } of failovers) {
    const exposed = withExposedParams(runbook);
    const state = await readStandbyState(folder, exposed, valuesFor(folder, exposed, ofTarget).known);
    if (state === null)
      throw new EngineError('not-found', `The standby of ${systemName(system)} has no data yet.`, {
        hint: 'Select another restore point.',
      });
    const held = Object.keys(state.points).map((slot) => [slot, STANDBY] as const);
    params[system] = { ...Object.fromEntries(held), ...params[system] };
  }
  return { ...request, params, restore_point: undefined };
}
