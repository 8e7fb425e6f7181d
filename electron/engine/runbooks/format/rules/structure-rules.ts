/** Validation rules that apply to the runbook as a whole. Their findings are errors. */
import type { LintFinding } from '../../../../contract/runbook.ts';
import type { RunbookDraft } from '../draft.ts';
import { checkFormerIds, checkUniqueGapIds, checkUniqueIds, checkUniqueNames } from './identity-rules.ts';
import { checkNeedsAcyclic, checkJumpsForward, checkNeedsExist, checkStepsReachable } from './order-rules.ts';
import { checkReferencesExist, checkRpoCapture } from './reference-rules.ts';
import { checkNoSelfCall, checkChecks, checkSteps } from './step-rules.ts';
import { checkRehearsalsSafe } from './rehearsal-rules.ts';
import { checkFrontTemplates, checkConditions, checkParamPatterns, checkTexts } from './text-rules.ts';
import { canInjectCode } from '../../../base/tool/environment.ts';
import { errorAt } from '../../../base/files/lint-finding.ts';
import { paramValueProblem } from '../params.ts';
import { rowName } from '../table-rows.ts';
import { isInCondition } from '../drafts/example-values.ts';

/** Fields that cannot be combined with `for_each`. */
const ONCE_A_STEP = ['capture', 'tty', 'background', 'undo', 'attach'] as const;

export function* checkTables(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [{ block }, locate] of draft.steps) {
    if (block.kind !== 'run' || block.for_each === undefined) continue;
    for (const field of ONCE_A_STEP.filter((name) => block[name] !== undefined))
      yield errorAt(
        locate([field]),
        'for-each',
        `for_each cannot be combined with ${field}.`,
        `Move ${field} to a separate step.`,
      );
    const columns = Object.keys(block.for_each[0] ?? {}).join(', ');
    const names = block.for_each.map(rowName);
    for (const [index, row] of block.for_each.entries()) {
      const at = locate(['for_each', index]);
      if (Object.keys(row).join(', ') !== columns)
        yield errorAt(
          at,
          'for-each',
          'The columns of this row do not match the first row.',
          `Use these columns, in this order: ${columns}.`,
        );
      else if (names.indexOf(rowName(row)) < index || rowName(row) === '')
        yield errorAt(
          at,
          'for-each',
          'The first column identifies the row, but this value is empty or a duplicate.',
          'Put a column with unique values first.',
        );
    }
  }
}

export type StructureRule = (draft: RunbookDraft) => Iterable<LintFinding>;

export const STRUCTURE_RULES: readonly StructureRule[] = [
  checkUniqueIds,
  checkUniqueGapIds,
  checkUniqueNames,
  checkFormerIds,
  checkNeedsExist,
  checkNeedsAcyclic,
  checkJumpsForward,
  checkStepsReachable,
  checkReferencesExist,
  checkRpoCapture,
  checkFrontValues,
  checkEnvironment,
  checkTexts,
  checkFrontTemplates,
  checkParamPatterns,
  checkConditions,
  checkSteps,
  checkTables,
  checkChecks,
  checkNoSelfCall,
  checkRehearsalsSafe,
  checkAtStepParams,
];

/**
 * Validates literal values with the same rules as at run time. Files and folders are only checked when a run starts.
 */
export function* checkFrontValues(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [name, param] of Object.entries(draft.runbook.front.params ?? {}))
    for (const field of ['default', 'rehearsal', 'tabletop'] as const) {
      const value = param[field];
      const problem = value === undefined ? null : paramValueProblem(param, String(value));
      if (problem !== null)
        yield errorAt(
          draft.front(['params', name, field]),
          'param-value',
          `The ${field} value of parameter ${name} is invalid: ${problem}.`,
          'Correct the value or the parameter type.',
        );
    }
}

/** A default would be used without a question, and a condition is evaluated before its step asks. */
function* checkAtStepParams(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [name, param] of Object.entries(draft.runbook.front.params ?? {})) {
    if (param.at_step !== true) continue;
    const at = draft.front(['params', name, 'at_step']);
    if (param.default !== undefined)
      yield errorAt(at, 'param-value', `Parameter ${name} has at_step and a default.`, 'Rename default to example.');
    if (isInCondition(draft.runbook, name))
      yield errorAt(at, 'param-value', `Parameter ${name} has at_step, but a condition uses it.`, 'Remove at_step.');
  }
}

/** Reports variables that would be rejected when a run starts. */
export function* checkEnvironment(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [index, name] of (draft.runbook.front.env_pass ?? []).entries())
    if (canInjectCode(name))
      yield errorAt(
        draft.front(['env_pass', index]),
        'dangerous-env',
        `The variable ${name} must not be passed to tools, because it allows code injection.`,
        'Remove it from the env_pass field.',
      );
}
