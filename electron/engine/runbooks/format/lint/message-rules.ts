/** Checks that a recovery is not announced before it has been verified. */
import { dirname, resolve } from 'node:path';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import type { LintFinding, Runbook, Step } from '../../../../contract/runbook.ts';
import { warningAt } from '../../../base/files/lint-finding.ts';
import { readTextFile } from '../../../base/files/read-text-file.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { RunbookDraft } from '../draft.ts';
import { ancestorsOf } from '../rules/order-rules.ts';
import { executionPaths } from './execution-paths.ts';

const BACK =
  /\b(?:(?:is|are|(?:has|have) been) (?:back|restored|resolved|recovered)|(?:has|have) recovered|we have restored|(?:works?|answers?|(?:is|are) (?:up|available|online)) again)\b/iu;
const NOT_YET = /\b(?:when|once|until|if|before|while|as soon as)\b/iu;

function announcesRecovery(runbook: Runbook, { block }: Step): boolean {
  if (block.kind !== 'notify') return false;
  const file = block.template_file;
  const text =
    file === undefined
      ? block.template
      : attempt(() => readTextFile(resolve(dirname(runbook.path), file), { largest: SIZE_LIMITS.message }).text);
  return (text ?? '').split(/[.!?;]\s/u).some((sentence) => BACK.test(sentence) && !NOT_YET.test(sentence));
}

/** If no step has `restores_service`, any step that checks a result counts. */
function restoreTestsOf({ steps }: Runbook): Step[] {
  const marked = steps.filter(({ block }) => block.restores_service === true);
  return marked.length > 0
    ? marked
    : steps.filter(
        ({ block }) => block.verify !== undefined || ['check', 'manual', 'wait', 'call'].includes(block.kind),
      );
}

export function* backTooEarly({ runbook, steps }: RunbookDraft): Iterable<LintFinding> {
  for (const [step, locate] of steps) {
    if (!announcesRecovery(runbook, step)) continue;
    const before = ancestorsOf(runbook.steps, step);
    const proofs = restoreTestsOf(runbook).filter(({ id }) => id === step.id || before.has(id));
    if (executionPaths(runbook).every((way) => !way.has(step) || proofs.some((proof) => way.has(proof)))) continue;
    yield warningAt(
      locate(['id']),
      'back-too-early',
      'This message announces the recovery, but it can be sent without the step that verifies it.',
      proofs.length === 0
        ? 'Move it after the step with restores_service, or add that step to needs.'
        : 'A decision or condition can skip that step. Add a matching when to the message.',
    );
  }
}

/**
 * Finds a message in a called runbook that announces the recovery before the caller has finished. Conditional messages
 * are assumed to be disabled.
 */
export function findEarlyMessage(caller: Runbook, call: Step, called: Runbook): Step | undefined {
  const goesOn = caller.steps.some(
    (step) =>
      (step.block.restores_service === true || announcesRecovery(caller, step)) &&
      ancestorsOf(caller.steps, step).has(call.id),
  );
  return goesOn
    ? called.steps.find((step) => step.block.when === undefined && announcesRecovery(called, step))
    : undefined;
}
