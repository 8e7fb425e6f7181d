/** Keeps a rehearsal away from production. The linter and each run apply these rules. */
import type { LintFinding, Step } from '../../../../contract/runbook.ts';
import { type StepBlock } from '../../../../contract/step.ts';
import { destructiveEffectOfLine, commandLinesOf } from '../commands.ts';
import type { RunbookDraft } from '../draft.ts';
import { errorAt } from '../../../base/files/lint-finding.ts';
import { rowsOf } from '../table-rows.ts';
import { variablesIn } from '../../../base/shell/template.ts';
import type { Param } from '../../../../contract/front-matter.ts';

/** Returns the reason that a step is unsafe to run in a rehearsal, or null if it is safe. Also checked at run time. */
export function rehearsalRefusalReason(step: Step, params: Params): string | null {
  const { rehearsed: block = step.block, ...live } = step;
  if (block.at?.confined === true) return null;
  const rows = rowsOf(block).map((row) => rehearsalRefusalReason({ ...live, block: row.block }, params));
  if (rows.length > 0) return rows.find((why) => why !== null) ?? null;
  const mode = block.modes?.rehearsal ?? 'run';
  if (mode === 'simulate' || mode === 'skip' || block.kind === 'decide' || block.kind === 'approve') return null;
  const replaced = typeof mode === 'object';
  if (replaced && block.kind === 'call') return 'a call can only be replaced with simulate or skip';
  const used = commandLinesOf(block).filter(({ use }) =>
    replaced ? use === 'undo' || use === 'alternate' : use !== 'rehearsal' && use !== 'verify' && use !== 'poll',
  );
  const destructive = used.find(({ argv }) => destructiveEffectOfLine(argv) !== null);
  if (destructive === undefined && (replaced || block.point_of_no_return !== true)) return null;
  const texts = [...(replaced ? [] : programTexts(block)), ...used.flatMap(({ argv }) => argv)];
  const names = [...new Set(texts.flatMap(variablesIn))];
  const bare = withoutRehearsalValue(names, params);
  if (bare.length > 0) return `${bare.join(', ')} ${bare.length === 1 ? 'has' : 'have'} no rehearsal value`;
  return differsInRehearsal(names, params) ? null : `${block.id} has a hard-coded target`;
}

function programTexts(block: StepBlock): string[] {
  if (block.kind === 'call') return Object.values(block.params ?? {});
  if (block.kind !== 'run' && block.kind !== 'secret') return [];
  const env = Object.values(block.env ?? {}).filter((value) => typeof value === 'string');
  const stdin =
    block.stdin === undefined || 'secret' in block.stdin
      ? []
      : ['text' in block.stdin ? block.stdin.text : block.stdin.file];
  return [...env, ...(block.cwd === undefined ? [] : [block.cwd]), ...stdin];
}

type Params = RunbookDraft['runbook']['front']['params'];

/** Returns the parameters that keep their production value in a rehearsal. */
function withoutRehearsalValue(names: readonly string[], params: Params): string[] {
  return names.filter((name) => params?.[name] !== undefined && params[name].rehearsal === undefined);
}

export const isRunResource = (name: string): boolean => name.startsWith('scratch.') || name === 'run_dir';

/** Returns true if any of the variables has a different value in a rehearsal. */
function differsInRehearsal(names: readonly string[], params: Params): boolean {
  return names.some((name) => params?.[name] !== undefined || isRunResource(name) || name === 'data_dir');
}

/**
 * Returns true if the parameter points a rehearsal at a different target. A value that is the same in both modes, such
 * as a database name or prefix, does not identify a target.
 */
export function redirectsRehearsal(param: NonNullable<Params>[string] | undefined): boolean {
  return param?.rehearsal !== undefined && param.rehearsal !== liveValueOf(param);
}

/** The example of an earlier import was its default, so it still shows what production's value looks like. */
export const liveValueOf = (param: Param): Param['default'] => param.default ?? param.example;

/**
 * Returns the parameters for which a call overrides the called runbook's rehearsal value, which could point its steps
 * outside the sandbox. Also checked at run time.
 * @param own The calling runbook's parameters.
 * @param called The called runbook's parameters.
 */
export function paramsEscapingRehearsal(block: StepBlock, own: Params, called: Params): string[] {
  if (block.kind !== 'call' || (block.modes?.rehearsal ?? 'run') !== 'run') return [];
  const isSafe = (names: readonly string[]): boolean =>
    differsInRehearsal(names, own) && withoutRehearsalValue(names, own).length === 0;
  return Object.entries(block.params ?? {}).flatMap(([name, text]) =>
    !redirectsRehearsal(called?.[name]) || isSafe(variablesIn(text)) ? [] : [name],
  );
}

/** Ensures that a missing setting cannot make a rehearsal touch production. */
export function* checkRehearsalsSafe(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [step, locate] of draft.steps) {
    const why = rehearsalRefusalReason(step, draft.runbook.front.params);
    if (why === null) continue;
    yield errorAt(
      locate(['id']),
      'rehearsal-hits-production',
      `This step could affect production in a rehearsal: ${why}.`,
      'Add rehearsal values to the parameters, or set modes: {rehearsal: {run: [...]}}, simulate or skip.',
    );
  }
}
