/** Lints the files of a draft before they are saved, and points each finding at its item. */
import { dirname, join } from 'node:path';
import type { DraftProblem, DraftReview } from '../../../contract/editor/methods.ts';
import type { LintFinding } from '../../../contract/runbook.ts';
import { mayChangeAnything } from '../../runbooks/format/drafts/imported-steps.ts';
import { mapFindingToSource, readBesideOnDisk } from '../../runbooks/format/includes.ts';
import { lintDraft } from '../../runbooks/format/lint.ts';
import { COMMAND_RULES } from '../../runbooks/format/lint/command-rules.ts';
import { parseRunbook } from '../../runbooks/format/parse.ts';
import type { PlannedRunbook, SavingPlan } from './plan-saving.ts';
import { PLATFORM_STEPS } from '../../platforms/steps.ts';

/** Their advice names fields that the form does not have. */
const ABOUT_THE_FORMAT = /^(?:shell|opaque-script|relative-path|kit-program|.*-unasserted)$/u;

const isShown = ({ severity, rule }: LintFinding): boolean =>
  severity === 'error' || (rule in COMMAND_RULES && !ABOUT_THE_FORMAT.test(rule));

function reviewRunbook({ path, text, ids, keyAt }: PlannedRunbook, { others }: SavingPlan, at: Date) {
  const onDisk = readBesideOnDisk(path);
  const readBeside = (file: string): Uint8Array | null => {
    const planned = others.get(join(dirname(path), file));
    return planned === undefined ? onDisk(file) : Buffer.from(planned);
  };
  const { findings, draft, origins } = parseRunbook(PLATFORM_STEPS, Buffer.from(text), path, readBeside);
  const advice = draft === null ? [] : lintDraft(draft, at).map((one) => mapFindingToSource(one, origins));
  const problems = [...findings, ...advice]
    .filter(isShown)
    .map(({ line, severity, message, fix }): DraftProblem => ({ key: keyAt(line), severity, message, fix }));
  const commands = (draft?.runbook.steps ?? []).flatMap(({ id, written, block }) => {
    const fields = written ?? block;
    return fields.kind === 'run' && !mayChangeAnything(fields) ? id : [];
  });
  const readOnlyCommands = [...ids].flatMap(([key, id]) => (commands.includes(id) ? key : []));
  return { problems, readOnlyCommands };
}

export function reviewPlan(plan: SavingPlan, at: Date): DraftReview {
  const reviews = plan.runbooks.map((runbook) => reviewRunbook(runbook, plan, at));
  const problems = [...plan.problems, ...reviews.flatMap((review) => review.problems)];
  // The runbooks of one document share steps.
  const distinct = new Map(problems.map((problem) => [`${problem.key} ${problem.message}`, problem]));
  const readOnlyCommands = reviews.flatMap((review) => review.readOnlyCommands);
  return { problems: [...distinct.values()], secrets: plan.secrets, readOnlyCommands };
}
