/** Turns the plan of a new system into one that follows an example. */
import { dirname, join } from 'node:path';
import type { Deployment } from '../../../../contract/snapshot.ts';
import { formatBlock } from '../../../runbooks/authoring/runbook-text.ts';
import { RUNBOOK_SUFFIX } from '../../../runbooks/format/library.ts';
import type { RebuildPlan } from '../plan-rebuild.ts';
import { RebuildTargets } from '../rebuild-targets.ts';
import { SystemPlan } from '../system-plan.ts';
import { parsePlanned, writePlan } from '../write-plan.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import { unlessImplied } from '../restore-lanes.ts';
import { adoptHealthChecks } from './adopt-health-checks.ts';
import { adoptedIdOf, ExampleNames, variablesOf } from './example-names.ts';
import type { Fit } from './fit-template.ts';
import { mergeRebuild, type Procedure } from './merge-rebuild.ts';
import { writeAdopted } from './write-adopted.ts';
import { adoptStep, withChange, withInlineCheck, writtenOf } from './adopt-step.ts';
import type { OtherRunbook } from './template-file.ts';

interface GeneratedSystem {
  deployment: Deployment;
  /** The name of the cluster target. */
  host: string;
  rebuild: RebuildPlan;
}

/** A database that no step restores has no target yet. */
function addTargets(plan: SystemPlan, { example, databases }: Fit, { deployment, host }: GeneratedSystem) {
  const own = new RebuildTargets(deployment, host, { ...plan.entries.places });
  const targets = new Map([...databases].map(([name, item]) => [name, own.ofItem(item)]));
  for (const [name, rule] of Object.entries(example.file.places)) if (rule === 'cluster') targets.set(name, host);
  Object.assign(plan.entries.places, own.added);
  Object.assign(plan.entries.secrets, own.secrets);
  return targets;
}

/** The key is a secret of the snapshot, so `master_key` tests it. The example's parameters are not adopted. */
function addStoredData(plan: SystemPlan, { example }: Fit): void {
  const { encrypted, minimums, hash_chain: chain } = example.system.definition.stored_data ?? {};
  const key = plan.settings.master_key;
  if (encrypted !== undefined && key !== undefined && 'secret' in key)
    plan.settings.master_key = { secret: key.secret, answer: encrypted.answer };
  const fixed = minimums?.filter((one) => variablesOf(one).length === 0);
  if ((fixed ?? chain) !== undefined) plan.settings.stored_data = { minimums: fixed, hash_chain: chain };
}

/** The verdict counts the required checks of every runbook, but a rebuild works without the programs of this one. */
function makeToolsOptional(other: SystemPlan): void {
  if (typeof other.runbook === 'string') return;
  const { checks = [] } = parsePlanned(other.path, writePlan(other)).runbook ?? {};
  const optional = checks
    .filter(({ follows, block }) => follows !== undefined && block.kind === 'tool' && block.tool !== 'kubectl')
    .map(({ block }) => formatBlock('check', { ...block, severity: 'warning' }));
  other.runbook = { ...other.runbook, body: [...other.runbook.body, ...optional] };
}

/**
 * @param plan Has the system file and the generated rebuild, which is replaced.
 * @returns The plans of the example's other runbooks.
 */
export function adoptExample(plan: SystemPlan, fit: Fit, generated: GeneratedSystem): SystemPlan[] {
  const { example } = fit;
  const { file, main } = example;
  const names = new ExampleNames(fit, plan, generated.rebuild, addTargets(plan, fit, generated));
  const { classes, mtd } = main.front.targets ?? {};
  plan.settings.targets = { ...plan.settings.targets, mtd, classes };
  addStoredData(plan, fit);
  adoptHealthChecks(names);
  plan.runbook = writeAdopted(names, main, mergeRebuild(names, generated.rebuild.stages), file.rebuild.checks);
  const others = example.others.flatMap((source) => {
    const rule = file.runbooks[source.front.id];
    if (typeof rule !== 'object') return [];
    const id = adoptedIdOf(example, plan.system, source.front.id);
    const other = new SystemPlan(plan.system, id, plan.author, join(dirname(plan.path), `${id}${RUNBOOK_SUFFIX}`));
    other.runbook = writeAdopted(names, source, copyProcedure(names, source, rule), rule.checks);
    return other;
  });
  const { beside } = writePlan(plan);
  for (const other of others) {
    other.assumeSaved(beside);
    makeToolsOptional(other);
  }
  return others;
}

/** Copies the steps of an example's runbook that is not its rebuild. */
function copyProcedure(names: ExampleNames, runbook: Runbook, rule: OtherRunbook): Procedure {
  const kept = runbook.steps.flatMap((source) => {
    if (rule.leave_out.includes(source.id)) return [];
    const change = rule.steps[source.id] ?? {};
    const fields = withInlineCheck(withChange(writtenOf(source), change), runbook, rule.checks);
    const step = adoptStep(names, source, fields, change);
    const stage = runbook.phases.find(({ id }) => id === source.phase)?.title ?? '';
    return step === null ? [] : { stage, step, needs: step.needs ?? source.needs };
  });
  // A step that is left out passes on what it waited for.
  const resolve = (id: string): string[] =>
    kept.some(({ step }) => step.id === id)
      ? [id]
      : (runbook.steps.find((step) => step.id === id)?.needs.flatMap(resolve) ?? []);
  const steps = kept.map(({ stage, step, needs }, index) => {
    const previous = kept[index - 1]?.step;
    const resolved = [...new Set(needs.flatMap(resolve))];
    const implied = step.teardown === true || previous?.teardown === true ? undefined : previous?.id;
    return { stage, step: { ...step, needs: index === 0 ? undefined : unlessImplied(resolved, implied) } };
  });
  return { steps, renamed: {} };
}
