/** Validates the user's answers against the restore test results before anything is restored or written. */
import { EngineError } from '../../../contract/errors.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import {
  answerProblem,
  isOnServer,
  ownerProblem,
  SYSTEM_QUESTIONS,
  type SystemAnswers,
  targetProblem,
  isAtUrl,
} from '../../../contract/system-answers.ts';
import { offerParts } from './offer-parts.ts';
import type { ChosenPart } from './plan-parts.ts';

const ASKED = ['host', 'via', 'rto', 'rpo', 'service', 'works'] as const;

function refuseProblem(subject: string, problem: string | null): void {
  if (problem !== null) throw new EngineError('usage', `Invalid value for "${subject}".`, { hint: problem });
}

const withSlash = (path: string): string => path.replace(/\/*$/u, '/');

/** Replacing a folder removes anything that an earlier step restored into it. */
function replaces(later: ChosenPart, earlier: ChosenPart): boolean {
  if (isAtUrl(later) || later.keeps_others === true) return false;
  if (isOnServer(later)) return earlier.kind === later.kind && earlier.to === later.to;
  return !isOnServer(earlier) && withSlash(earlier.to).startsWith(withSlash(later.to));
}

/**
 * @returns The parts in step order, with a folder before anything that is restored into it.
 * @throws EngineError `usage`
 */
export function chooseParts(proofs: readonly RestoreTest[], answers: SystemAnswers): ChosenPart[] {
  for (const field of ASKED) refuseProblem(SYSTEM_QUESTIONS[field].label, answerProblem(field, answers[field]));
  const offered = proofs.flatMap(offerParts);
  const ordered: ChosenPart[] = [];
  for (const answer of answers.parts) {
    const part = offered.find(({ id }) => id === answer.id);
    if (part === undefined)
      throw new EngineError('usage', `Part ${answer.id} was not found in the restore test results.`, {
        hint: 'Test the backup again.',
      });
    refuseProblem(part.title, targetProblem(part, answer.to) ?? ownerProblem(part, answer.owner));
    const chosen = { ...part, ...answer };
    const same = ordered.find((other) => replaces(chosen, other) && replaces(other, chosen));
    if (same !== undefined)
      throw new EngineError('usage', `"${same.title}" and "${part.title}" would both replace ${answer.to}.`, {
        hint: 'Use a different target for each.',
      });
    const inner = ordered.findIndex((other) => replaces(chosen, other));
    ordered.splice(inner < 0 ? ordered.length : inner, 0, chosen);
  }
  return ordered;
}

export const isPartOf = ({ id }: Pick<ChosenPart, 'id'>, proof: RestoreTest): boolean => id.startsWith(`${proof.id}/`);
