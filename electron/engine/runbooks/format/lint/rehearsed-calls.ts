/** Statically detects why a rehearsal would stop at a call step or inside the called runbook. */
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import type { StepBlock, StepOf } from '../../../../contract/step.ts';
import type { FieldPath } from '../../../base/files/lint-finding.ts';
import { queryCapturesOf } from '../draft.ts';
import { paramsEscapingRehearsal } from '../rules/rehearsal-rules.ts';
import { variablesIn } from '../../../base/shell/template.ts';

interface Unrehearsed {
  path: FieldPath;
  message: string;
  fix: string;
}

type Call = StepOf<'call'>;
type Find = (id: string) => Runbook | undefined;

/** @param find Looks up a called runbook. Unknown ids are reported by another rule. */
export function findUnrehearsedSteps(caller: Runbook, { block }: Step, called: Runbook, find: Find): Unrehearsed[] {
  if (block.kind !== 'call' || (block.modes?.rehearsal ?? 'run') !== 'run') return [];
  return [
    ...findMissingValues(caller, block),
    ...refusedBelow(called, find),
    ...sandboxThatClashes(caller, called, find),
  ];
}

/** Finds call parameters that would be unset, because they come from a step that a rehearsal simulates or skips. */
function* findMissingValues(caller: Runbook, { params = {} }: Call): Iterable<Unrehearsed> {
  for (const [param, text] of Object.entries(params))
    for (const name of variablesIn(text)) {
      const from = caller.steps.filter(({ block }) => yields(block, name));
      if (from.length === 0 || from.some(({ block }) => yieldsInRehearsal(block))) continue;
      yield {
        path: ['params', param],
        message: `{{${name}}} is not set in a rehearsal, because rehearsals do not run ${from.map(({ id }) => id).join(' and ')}.`,
        fix: 'Enable that step in rehearsals, or add modes: {rehearsal: simulate} here too.',
      };
    }
}

function yields(block: StepBlock, name: string): boolean {
  if (block.kind === 'decide' && block.as === name) return true;
  return block.capture?.[name] !== undefined || queryCapturesOf(block).some((capture) => capture.name === name);
}

/** The operator still makes decisions in a rehearsal, unless the step's mode is `skip`. */
function yieldsInRehearsal(block: StepBlock): boolean {
  const mode = block.modes?.rehearsal ?? 'run';
  return mode !== 'skip' && (mode !== 'simulate' || block.kind === 'decide');
}

/**
 * Finds nested calls that a rehearsal would reject. A step that is rejected in itself is reported in its own runbook.
 */
function* refusedBelow(called: Runbook, find: Find): Iterable<Unrehearsed> {
  for (const { front, steps } of below(called, find))
    for (const { id, block } of steps) {
      const next = block.kind === 'call' ? find(block.runbook) : undefined;
      const misaimed = next === undefined ? [] : paramsEscapingRehearsal(block, front.params, next.front.params);
      if (misaimed.length !== 0)
        yield {
          path: ['runbook'],
          message: `A rehearsal would stop at ${front.id}/${id}: ${misaimed.join(', ')} would make ${next?.front.id ?? ''} use the production system.`,
          fix: 'Fix that call, or add modes: {rehearsal: simulate} (or skip) to this step.',
        };
    }
}

/** All runbooks in a run share sandbox resources by name, and the caller's definition takes precedence. */
function* sandboxThatClashes(caller: Runbook, called: Runbook, find: Find): Iterable<Unrehearsed> {
  const own = caller.front.scratch ?? {};
  for (const { front } of below(called, find))
    for (const [name, { kind }] of Object.entries(front.scratch ?? {})) {
      const mine = own[name]?.kind;
      if (mine === undefined || mine === kind) continue;
      yield {
        path: ['runbook'],
        message: `In a rehearsal, scratch.${name} is of kind ${mine} as defined in this runbook, but ${front.id} expects kind ${kind}.`,
        fix: 'Rename one of them.',
      };
    }
}

/** Returns the called runbook and all runbooks that it calls in a rehearsal, without duplicates. */
function below(called: Runbook, find: Find, seen = new Set<string>()): Runbook[] {
  if (seen.has(called.front.id)) return [];
  seen.add(called.front.id);
  const next = called.steps.flatMap(({ block }) =>
    block.kind === 'call' && (block.modes?.rehearsal ?? 'run') === 'run' ? [find(block.runbook)] : [],
  );
  return [called, ...next.flatMap((runbook) => (runbook === undefined ? [] : below(runbook, find, seen)))];
}
