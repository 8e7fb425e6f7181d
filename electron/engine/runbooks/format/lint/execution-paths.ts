/** Enumerates the execution paths that a live run can take through a runbook. */
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import { type EvaluatedExpression, type ValueTypes, evaluateExpression, valueTypes } from '../expression.ts';

const MAX_WORLDS = 512;

type VariableAssignment = Readonly<Record<string, string>>;

/**
 * Returns every combination of decisions, enums and booleans that can affect the run, or none if there are too many.
 */
function enumerateAssignments(runbook: Runbook): VariableAssignment[] {
  const axes: [name: string, values: string[]][] = [];
  for (const [name, param] of Object.entries(runbook.front.params ?? {})) {
    if (param.type === 'enum') axes.push([name, param.values]);
    if (param.type === 'bool') axes.push([name, ['true', 'false']]);
  }
  for (const { block } of runbook.steps) if (block.kind === 'decide') axes.push([block.as, Object.keys(block.options)]);
  let worlds: VariableAssignment[] = [{}];
  for (const [name, values] of axes) {
    worlds = worlds.flatMap((world) => values.map((value) => ({ ...world, [name]: value })));
    if (worlds.length > MAX_WORLDS) return [];
  }
  return worlds;
}

/**
 * Returns the steps that run for one combination of values, excluding those skipped by `when`, by mode or by a jump.
 */
function executedIn(runbook: Runbook, world: VariableAssignment, conditionIn: Conditions): Set<Step> {
  const executed = new Set<Step>();
  let resumeAt = 0;
  runbook.steps.forEach((step, index) => {
    const { block } = step;
    if (index < resumeAt || block.teardown === true || block.modes?.live === 'skip') return;
    // A jump target runs regardless of its condition.
    const when = block.when === undefined || (index > 0 && index === resumeAt) ? null : conditionIn(block.when, world);
    if (when?.kind === 'value' && !when.value) return;
    executed.add(step);
    if (block.kind !== 'decide') return;
    const goto = block.options[world[block.as] ?? '']?.goto;
    const target = goto === undefined ? -1 : runbook.steps.findIndex((other) => other.id === goto);
    if (target > index) resumeAt = target;
  });
  return executed;
}

/** Only a runaway regex takes this much CPU time. */
const CONDITION_MS = 400;
const MAX_SLOW = 3;

type Conditions = (text: string, world: VariableAssignment) => EvaluatedExpression | null;

/**
 * Evaluates each condition once per combination of the values that it uses. A condition that times out is not retried,
 * and after a few timeouts all evaluation stops. Such steps are assumed to run.
 */
function conditionsOver(types: ValueTypes): Conditions {
  const slow = new Set<string>();
  const answers = new Map<string, EvaluatedExpression>();
  return (text, world) => {
    if (slow.has(text) || slow.size >= MAX_SLOW) return null;
    const question = JSON.stringify([text, Object.entries(world).filter(([name]) => text.includes(name))]);
    const evaluated = answers.get(question) ?? evaluateExpression(text, types, world, CONDITION_MS);
    answers.set(question, evaluated);
    if (evaluated.kind === 'fault') slow.add(text);
    return evaluated;
  };
}

const known = new WeakMap<Runbook, Set<Step>[]>();

/**
 * Returns the steps on each execution path. If there are too many paths, returns one path with every step that can run.
 */
export function executionPaths(runbook: Runbook): Set<Step>[] {
  const conditions = conditionsOver(valueTypes(runbook));
  const worlds = enumerateAssignments(runbook);
  const ways =
    known.get(runbook) ?? (worlds.length === 0 ? [{}] : worlds).map((world) => executedIn(runbook, world, conditions));
  known.set(runbook, ways);
  return ways;
}
