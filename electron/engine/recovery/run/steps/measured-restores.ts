/** Measures each backup while its restore step has it open. The run's folder keeps the result, so that a resumed run has it. */
import { hash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { RestoredTarget } from '../../../../contract/check.ts';
import type { Deployment } from '../../../../contract/snapshot.ts';
import type { BackupContext, OpenedContent } from '../../../backups/core/context.ts';
import { writeFileDurably } from '../../../base/files/durable-file.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { sampledIn } from '../../../comparison/files/measure-backup.ts';
import type { SelectedBaseline } from '../../../comparison/store.ts';
import type { RunRestores } from '../../../rebuild/compare-data.ts';
import { fillNestedTemplates } from '../../../runbooks/format/nested-templates.ts';
import { restoresOf } from '../../../runbooks/system-file/snapshot-checks.ts';
import { MeasuredRestore } from '../../../comparison/backups/measured-restore.ts';
import {
  filesOfBaselines,
  RestoreMeasurement,
  type RestoreToMeasure,
} from '../../../comparison/backups/restore-measurement.ts';
import { physicalFactsOf } from '../rules/physical-restore.ts';
import { runbookOf } from '../state/plan.ts';
import { requireStep, type StepState } from '../state/state.ts';
import type { RunContext } from './run-context.ts';
import { fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';

export type Reference = Pick<RestoreToMeasure, 'deployment' | 'selected'>;

export interface RestoreObserver extends Pick<BackupContext, 'digestsFile'> {
  see(content: OpenedContent): Promise<void>;
  /** Never throws, because a restore must not fail for the sake of the comparison. */
  save(): void;
}

const fileOf = ({ runDir }: RunContext, step: string): string =>
  join(runDir, `measured-${hash('sha256', step).slice(0, 16)}.json.gz`);

/** Keyed by the path of the restore step. */
export function listTargets(context: RunContext, scope: string): Map<string, RestoredTarget> {
  const { steps, system } = runbookOf(context.runState.plan, scope);
  const names = context.templateVariables(scope);
  const targets = new Map<string, RestoredTarget>();
  if (system === undefined) return targets;
  for (const { plan } of context.runState.order.filter((step) => step.plan.scope === scope)) {
    const [restore] = restoresOf(steps, system.definition, [plan]);
    if (restore === undefined) continue;
    const filled = fillNestedTemplates(restore.into, (text) => fillForDisplay(text, names));
    targets.set(plan.path, RestoredTarget.parse(filled));
  }
  return targets;
}

export function observeRestore(
  context: RunContext,
  { plan }: StepState,
  backup: RestoreToMeasure['restore']['backup'],
  reference: Reference,
): RestoreObserver | null {
  const file = fileOf(context, plan.path);
  // An earlier attempt may have had another restore point.
  rmSync(file, { force: true });
  const targets = listTargets(context, plan.scope);
  const into = targets.get(plan.path);
  if (into === undefined) return null;
  const request = { ...reference, restore: { into, backup }, targets: [...targets.values()] };
  let measurement = new RestoreMeasurement(request);
  return {
    digestsFile: sampledIn(filesOfBaselines(reference.selected)),
    see(content) {
      // The step may reject a restore point that it has opened, and continue with an earlier one.
      if (!content.isPart) measurement = new RestoreMeasurement(request);
      return measurement.see(content);
    },
    save() {
      attempt(() => writeFileDurably(file, gzipSync(JSON.stringify(measurement.result()), { level: 1 })));
    },
  };
}

export const readMeasurement = (context: RunContext, step: string): Buffer | null =>
  attempt(() => readFileSync(fileOf(context, step)));

/** Adopts what another run has measured in the same backup. */
export const writeMeasurement = (context: RunContext, step: string, measured: Buffer): void =>
  writeFileDurably(fileOf(context, step), measured);

export function readRestores(
  context: RunContext,
  scope: string,
  deployment: Deployment,
  selected: SelectedBaseline,
): RunRestores {
  const ofSteps = listTargets(context, scope);
  const targets = [...ofSteps.values()];
  const restores = [...ofSteps].map(([step, into]): MeasuredRestore => {
    const unopened = new RestoreMeasurement({ deployment, selected, targets, restore: { into, backup: {} } });
    const copy = context.runState.restoredCopies.get(step);
    if (copy === undefined) return unopened.result('Its restore step was skipped, overridden or done manually.');
    const measured = load(fileOf(context, step)) ?? unopened.result('Its backup was not measured on this laptop.');
    if (measured.period !== null) return measured;
    // Nobody has counted what the target has replayed, so it is compared with production as of that time.
    const replayedMs = Date.parse(physicalFactsOf(requireStep(context.runState, step))?.newest_at ?? '');
    if (!Number.isNaN(replayedMs))
      return { ...measured, period: { startedMs: replayedMs, endedMs: replayedMs }, made_ms: replayedMs };
    // The date lets an imported database be compared with production.
    const madeMs = Date.parse(copy.part_made_at ?? copy.made_at);
    return { ...measured, period: { startedMs: null, endedMs: madeMs }, made_ms: madeMs };
  });
  return { targets, restores };
}

function load(file: string): MeasuredRestore | null {
  return attempt(() => MeasuredRestore.parse(JSON.parse(gunzipSync(readFileSync(file)).toString())));
}
