/**
 * Merges the procedure of an example with the generated rebuild. Every generated step remains, in its own order, so an
 * adopted system is rebuilt like any other.
 */
import type { ListedStep } from '../../../../contract/listed-step.ts';
import type { Step } from '../../../../contract/runbook.ts';
import { isVeleroPath } from '../../../../contract/velero.ts';
import { WrittenStep } from '../../../../contract/written-step.ts';
import { expandListed } from '../../../runbooks/system-file/rebuild/listed-steps.ts';
import type { PlannedStage } from '../plan-rebuild.ts';
import { unlessImplied } from '../restore-lanes.ts';
import type { PlannedStep } from '../system-plan.ts';
import {
  adoptStep,
  describeReplaced,
  joinParagraphs,
  quoteCommands,
  quoteTitle,
  withChange,
  withInlineCheck,
  writtenOf,
} from './adopt-step.ts';
import type { ExampleNames } from './example-names.ts';
import type { RebuildStep } from './template-file.ts';

export interface StagedStep {
  /** The title of its stage. */
  stage: string;
  step: PlannedStep;
  /** Set for a generated step that the example does not name. */
  listed?: ListedStep | undefined;
}

export interface Procedure {
  steps: StagedStep[];
  /** The other ids under which answers files know the steps. */
  renamed: Record<string, string>;
}

interface Entry {
  source: Step;
  rule: RebuildStep;
}

/** `id` and `needs` are those from before the merge. */
type Generated = StagedStep & { id: string; needs: string[] };

const NEEDS_PERSON: ReadonlySet<unknown> = new Set(['manual', 'approve', 'decide', 'notify']);
/** The systems of an incident share their answer to this step, and find it by its id. */
const FENCE = 'fence';
const OF_EXAMPLE_ORDER = { when: undefined, needs: undefined, modes: undefined, restores_service: undefined };

function listGenerated(stages: readonly PlannedStage[]): Generated[] {
  const all = stages.flatMap(({ title, steps }) =>
    steps.map((listed) => ({ stage: title, listed, step: expandListed(listed) })),
  );
  return all.map((one, index) => ({
    ...one,
    id: one.step.id,
    needs: one.step.needs ?? [all[index - 1]?.step.id ?? []].flat(),
  }));
}

function listEntries({ fit: { example } }: ExampleNames): Entry[] {
  return Object.entries(example.file.rebuild.steps).map(([id, rule]) => {
    const source = example.main.steps.find((step) => step.id === id);
    if (source === undefined) throw new Error(`the example ${example.name} has no step ${id}`);
    return { source, rule };
  });
}

/** `velero` names the restore of a claim by Velero, because an example cannot know the claim. */
const isNamed = ({ id, step }: Generated, name: string): boolean =>
  name === 'velero' ? step.kind === 'restore' && isVeleroPath(step.only) : id === name;

/** Returns -1 if the rebuild has none of the steps. */
function positionOf(names: ExampleNames, generated: readonly Generated[], wanted: readonly string[] = []): number {
  const ids = wanted.map((id) => id.replace(/(?<=^restore-).+/u, (target) => names.restoreOf(target)?.on ?? ''));
  return ids.map((id) => generated.findIndex((one) => isNamed(one, id))).find((index) => index >= 0) ?? -1;
}

/** The first entry gives the generated step its title. */
function carryOut(names: ExampleNames, { title, ...own }: PlannedStep, first: Entry, more: Entry[]): PlannedStep {
  const { source, rule } = first;
  const written = writtenOf(source);
  const isManual = own.kind === 'manual';
  const ofPerson = isManual && written.kind === 'manual' && { confirm: written.confirm, alternate: written.alternate };
  const fields = withChange({ ...own, ...ofPerson, suspects: written.suspects, target: written.target }, rule);
  const prose = joinParagraphs(
    isManual ? undefined : `This runs the rebuild step ${quoteTitle(title)}.`,
    describeReplaced(source, rule),
    rule.prose,
    quoteCommands(names, source),
    ...more.flatMap((one) => [
      `This step also replaces ${quoteTitle(one.source.title)}.`,
      quoteCommands(names, one.source),
    ]),
  );
  return { ...WrittenStep.parse(fields), title: rule.title ?? source.title, prose };
}

/** A rehearsal runs unattended, and only counts if it leaves out no step on its path. */
function keepStep(names: ExampleNames, { source, rule }: Entry): PlannedStep | null {
  const { main, file } = names.fit.example;
  const changed = withChange({ ...writtenOf(source), ...OF_EXAMPLE_ORDER }, rule);
  const fields = withInlineCheck(changed, main, file.rebuild.checks);
  const isLive = rule.live === true || NEEDS_PERSON.has(fields['kind']) || 'approve' in fields;
  return adoptStep(names, source, { when: isLive ? 'is_live' : undefined, ...fields }, rule);
}

/** A step of the example waits for everything before it, and everything after it waits for that step. */
function withNeeds(steps: readonly (StagedStep | Generated)[], idOf: (generated: string) => string): StagedStep[] {
  let barrier: string[] = [];
  let sinceBarrier: string[] = [];
  let ends: string[] = [];
  return steps.map((one, index) => {
    const { id } = one.step;
    const own = 'needs' in one ? one.needs.map(idOf).filter((need) => sinceBarrier.includes(need)) : ends;
    const needs = own.length > 0 ? own : barrier;
    ends = [...ends.filter((end) => !needs.includes(end)), id];
    barrier = 'needs' in one ? barrier : [id];
    sinceBarrier = 'needs' in one ? [...sinceBarrier, id] : [];
    const stated = index === 0 ? undefined : unlessImplied(needs, steps[index - 1]?.step.id);
    return { stage: one.stage, listed: one.listed, step: { ...one.step, needs: stated } };
  });
}

export function mergeRebuild(names: ExampleNames, stages: readonly PlannedStage[]): Procedure {
  const entries = listEntries(names);
  const plain = listGenerated(stages);
  const position = (wanted: readonly string[] | undefined): number => positionOf(names, plain, wanted);
  const aliases = new Map<string, string>();
  const generated = plain.map((one, index): Generated => {
    const carried = entries.filter(({ rule }) => position(rule.by) === index);
    const [first, ...more] = carried;
    if (first === undefined) return one;
    // A restore is named after production's data, so another one may already have the example's id.
    const keepsId = one.id === FENCE || plain.some(({ id }) => id === first.source.id);
    const step = carryOut(names, { ...one.step, id: keepsId ? one.id : first.source.id }, first, more);
    for (const id of [one.id, ...carried.map(({ source }) => source.id)]) aliases.set(id, step.id);
    return { ...one, step, listed: undefined };
  });
  const merged: (StagedStep | Generated)[] = [];
  let placed = 0;
  const append = (one: StagedStep | Generated, wanted: string): void => {
    // A stage that has ended cannot be entered again.
    const stage = merged.some((other) => other.stage === wanted) ? merged.at(-1)?.stage : undefined;
    merged.push({ ...one, stage: stage ?? wanted });
  };
  for (const entry of entries) {
    const { by, after, before } = entry.rule;
    const stage = names.fit.example.main.phases.find(({ id }) => id === entry.source.phase)?.title ?? '';
    // The first step determines whether the run is live.
    const end = Math.max(placed, 1, position(by) + 1, position(after) + 1, position(before));
    for (const one of generated.slice(placed, end)) append(one, stage);
    placed = end;
    const step = by === undefined ? keepStep(names, entry) : null;
    if (step !== null) append({ stage, step }, stage);
  }
  for (const one of generated.slice(placed)) append(one, one.stage);
  const steps = withNeeds(merged, (id) => generated.find((one) => one.id === id)?.step.id ?? id);
  const renamed = [...aliases].filter(([id]) => !steps.some(({ step }) => step.id === id));
  return { steps, renamed: Object.fromEntries(renamed) };
}
