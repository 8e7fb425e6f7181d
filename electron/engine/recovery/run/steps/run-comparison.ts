/** Connects the comparison with production to a run: its host, its baseline and its journal. */
import { type Difference, effectOf, type ProductionComparison } from '../../../../contract/production-comparison.ts';
import { readAcceptances } from '../../../findings/acceptances.ts';
import type { SelectedBaseline } from '../../../comparison/store.ts';
import { selectBaseline } from '../../../rebuild/select-baseline.ts';
import { runbookOf } from '../state/plan.ts';
import type { StepState } from '../state/state.ts';
import { rebuiltHostOf } from './rebuilt-host.ts';
import type { RunContext } from './run-context.ts';
import { readRestores } from './measured-restores.ts';
import { modeRule } from '../rules/mode-rules.ts';
import { actionsOf } from '../../../../contract/step.ts';
import type { RunComparison, RebuildContext } from '../../../rebuild/context.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

function listCompany(
  { runState }: RunContext,
  scope: string,
): Pick<ProductionComparison, 'rehearsed_with' | 'rehearsed_without'> {
  if (runState.mode !== 'rehearsal') return {};
  const { rehearsed_with: present = [] } = runState.created;
  const declared = runbookOf(runState.plan, scope).system?.definition.depends_on ?? [];
  const absent = declared.filter((system) => !present.includes(system));
  return {
    rehearsed_with: present.length === 0 ? undefined : present,
    rehearsed_without: absent.length === 0 ? undefined : absent,
  };
}

/** Returns undefined if the run does not compare anything. */
export function comparisonOfRun(
  context: RunContext,
  step: StepState,
  values: RebuildContext['values'],
): RunComparison | undefined {
  const { scope, path } = step.plan;
  const compare = context.runState.order.find(({ plan }) => plan.scope === scope && plan.block.at?.verb === 'compare');
  // A simulated step still has the command for the live site.
  if (compare === undefined || modeRule(context.runState, compare).do !== 'run') return undefined;
  if (actionsOf(compare.plan.block).length === 0) return undefined;
  const { system } = runbookOf(context.runState.plan, scope).front;
  // A poll asks for it repeatedly, and it can have megabytes.
  const baselines = new Map<string, SelectedBaseline | null>();
  return {
    access: rebuiltHostOf(context, compare),
    baseline(id = readValue(values, 'snapshot_id')) {
      const restorePoint = Date.parse(readValue(values, 'restore_point_at')) || context.clock.now();
      if (!baselines.has(id)) baselines.set(id, selectBaseline(context.dataDir, { system, id }, restorePoint));
      return baselines.get(id) ?? null;
    },
    restores: (deployment, selected) => readRestores(context, scope, deployment, selected),
    acceptances: () => readAcceptances(context.folderJournal, system),
    record({ comparison, ...extent }) {
      const idsWith = (effect: Difference['effect']): string[] =>
        comparison.rows.flatMap(({ difference }) => (difference?.effect === effect ? difference.id : []));
      const ofData = comparison.rows.filter(({ part }) => part === 'files' || part === 'databases');
      const summary = {
        ...extent,
        not_ready: idsWith('not-ready'),
        at_risk: idsWith('at-risk'),
        has_failed: effectOf(comparison.rows) === 'not-ready',
        ...(effectOf(ofData) === 'not-ready' && { lacks_data: true }),
        ...(comparison.rows.some(({ raises }) => raises?.code === 'not-started') && { has_unstarted: true }),
      };
      return context.record(() => {
        const blob = context.journal.blobs.put(
          Buffer.from(JSON.stringify({ ...comparison, ...listCompany(context, scope) })),
        );
        return [{ type: 'run.compared', data: { step: path, comparison: { blob, ...summary } } }];
      });
    },
  };
}
