/** Lists the answers that each step of a runbook accepts, including the steps of called runbooks. */
import {
  attestationOf,
  pathInScope,
  planRun,
  type PlannedStep,
  type RunPlan,
} from '../../electron/engine/recovery/run/state/plan.ts';
import type { RunbookSnapshot } from '../../electron/contract/run/snapshot.ts';
import { listRunbooks } from '../../electron/engine/runbooks/format/library.ts';

/** Returns the plan of each runbook and part in a folder, keyed by ID. */
export function plansIn(folder: string): Map<string, RunPlan> {
  const all = listRunbooks([folder]).flatMap(({ runbook, parts = [] }) =>
    runbook === null ? [] : [runbook, ...parts],
  );
  const freeze = (id: string, scope: string, calls: Record<string, RunbookSnapshot>): RunbookSnapshot => {
    const runbook = all.find(({ front }) => front.id === id);
    if (runbook === undefined) throw new Error(`there is no runbook ${id}`);
    for (const { block } of runbook.steps) {
      const path = pathInScope(scope, block.id);
      if (block.kind === 'call') calls[path] = freeze(block.runbook, path, calls);
    }
    return { runbook, folder, params: {}, open: [] };
  };
  return new Map(
    all.map(({ front: { id } }) => {
      const calls = {};
      return [id, planRun({ format: 1, root: freeze(id, '', calls), calls, measured: {} })];
    }),
  );
}

/** Returns one token for each input that the step needs, plus `option=ID` for each option of a decision. */
export function questionsOf(plan: RunPlan, step: PlannedStep): string[] {
  const { block } = step;
  const approval = block.kind === 'approve' ? block : block.approve;
  return [
    approval === undefined ? block.point_of_no_return === true && 'typed' : `approvals=${approval.quorum}`,
    attestationOf(plan, step) !== null && 'attestation',
    (block.kind === 'manual' || block.kind === 'notify') && 'confirmation',
    block.kind === 'manual' && block.checklist !== undefined && `checklist=${block.checklist.length}`,
    block.kind === 'manual' && block.evidence !== undefined && `evidence=${block.evidence}`,
    ...(block.kind === 'decide' ? ['decision', ...Object.keys(block.options).map((id) => `option=${id}`)] : []),
  ].filter((word) => word !== false);
}

/** The result is keyed by runbook and then by step. */
export function recordQuestions(folder: string): Record<string, Record<string, string>> {
  return Object.fromEntries(
    [...plansIn(folder)].map(([id, plan]) => [
      id,
      Object.fromEntries(plan.steps.map((step) => [step.path, questionsOf(plan, step).join(' ')])),
    ]),
  );
}
