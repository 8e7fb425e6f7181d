/** Pure rules for the systems of an incident that switch DNS with the same script. */
import { CUTOVER_STEP } from '../../../contract/cutover.ts';
import { isFinalStepStatus } from '../../../contract/run/final-status.ts';
import type { DnsCompany } from '../run/state/awaited-systems.ts';
import { runbookOf } from '../run/state/plan.ts';
import type { RunState, StepState } from '../run/state/state.ts';
import { runsOf } from './join-incident.ts';
import { listPendingPlans, listStartable } from './next-starts.ts';
import type { IncidentRecord } from './read-incidents.ts';

const switchOf = ({ order }: RunState): StepState | undefined =>
  order.find(({ plan }) => plan.block.at?.verb === 'switch-dns');

export const hasSwitchedDns = (run: RunState): boolean => switchOf(run)?.state === 'succeeded';

const isCutOver = ({ steps }: RunState): boolean => steps.get(CUTOVER_STEP)?.state === 'succeeded';
const isOpen = ({ finished, aborted }: RunState): boolean => finished === null && aborted === null;

/** A run at its own switch may be waiting for this one. */
function isAtWork(run: RunState): boolean {
  const own = switchOf(run);
  if (own !== undefined && isCutOver(run) && !isFinalStepStatus(own.state)) return false;
  const needsPerson = run.order.some(({ waitingFor, state }) => waitingFor !== null || state === 'failed');
  return !needsPerson || run.order.some(({ effect }) => effect !== null);
}

/** @param isActive Whether this process drives the run. */
export function listDnsSharers(
  incident: IncidentRecord,
  { run, sha256 }: { run: RunState; sha256: string },
  runs: readonly RunState[],
  isActive: (run: RunState) => boolean,
): DnsCompany {
  const others = runsOf(incident, runs).filter(({ id }) => id !== run.id);
  const sharers = others.filter((other) => {
    const script = runbookOf(other.plan, '').system?.definition.scripts?.dns;
    return script?.sha256 === sha256 && switchOf(other) !== undefined;
  });
  const isDue = (other: RunState): boolean =>
    isOpen(other) && isCutOver(other) && !isFinalStepStatus(switchOf(other)?.state ?? 'skipped');
  // The script of a system that has no run yet is not known.
  const pending = listPendingPlans(incident, runs).flatMap(({ runbook, failure }) => (failure === null ? runbook : []));
  return {
    due: sharers.filter(isDue).map(({ id }) => id),
    switched: sharers.filter(hasSwitchedDns).map(({ id }) => id),
    awaited: [
      ...sharers.filter((other) => isOpen(other) && !isCutOver(other)).map(({ created }) => created.system),
      ...incident.members.filter(({ runbook }) => pending.includes(runbook.id)).map(({ system }) => system),
    ],
    isConfirming: sharers.some((other) => isOpen(other) && other.steps.get(CUTOVER_STEP)?.effect != null),
    isAtWork:
      listStartable(incident, runs).length > 0 ||
      others.some((other) => isOpen(other) && isActive(other) && isAtWork(other)),
  };
}
