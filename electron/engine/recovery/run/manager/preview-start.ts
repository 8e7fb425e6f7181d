/** Describes what a run would start with, for the start form. It records nothing. */
import type { RunState } from '../state/state.ts';
import { type StartPreparation, type StartRequest, prepareStart, type StartContext } from './start.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import type { StartOutlook } from '../../../../contract/run-methods.ts';
import { toSlot } from '../../point-selection/chosen-restore-points.ts';
import type { RestorePointListings } from '../../point-selection/offer-restore-points.ts';
import { findIncidentOfRun, findWhatHappened } from '../../incident/join-incident.ts';
import { describeDoubt, findUnchecked, judgeStart, startsUnisolatedServer } from './judge-start.ts';

export async function previewStart(
  deps: RunManagerDeps,
  { sources, incidentStates }: { sources: StartContext; incidentStates: () => RunState[] },
  request: StartRequest,
  listings?: RestorePointListings,
): Promise<StartPreparation & StartOutlook> {
  const { runbook } = deps.findRunbook(request.id);
  const judgement = await judgeStart(deps, sources, runbook, request, listings);
  const { state, report, offers, shortage, isUntested, isUncheckedPlan } = judgement;
  const outage =
    request.mode === 'live'
      ? findIncidentOfRun(deps.journal, { runbook, outage_at: undefined }, incidentStates())
      : undefined;
  const prepared = prepareStart(sources, request, state);
  const needsNoReason = (isUntested || isUncheckedPlan) && prepared.short_of.length === 0;
  return {
    ...prepared,
    needs: prepared.needs.filter((need) => need !== 'not-ready' || !needsNoReason),
    copies: offers.map(toSlot),
    ...(startsUnisolatedServer(deps, sources, runbook, request) ? { is_unisolated: true } : {}),
    doubt: shortage ?? describeDoubt({ report, offers }),
    unchecked: shortage === null ? findUnchecked(report) : undefined,
    is_untested: isUntested && needsNoReason,
    outage:
      outage === undefined
        ? null
        : {
            id: outage.id,
            outage_at: outage.outage_at,
            what: findWhatHappened(outage.id, incidentStates()) ?? null,
            is_own: outage.members.some(({ system }) => system === runbook.front.system),
          },
  };
}
