/** Approval prompt. A second person reviews what will run and enters their passphrase. */
import type { RunView, StepView } from '../../contract/run.ts';
import { countedApprovers, eligibleApprovers, missingApprovals } from '../../contract/run/approvals.ts';
import { approvalScope } from '../../contract/run/approval-scope.ts';
import { cannotBeUndone } from '../../contract/run/stages.ts';
import { pluralize } from '../../contract/wording.ts';
import { askReason, showCommands, type TerminalPrompt, type PromptResult, askPassphrase } from './terminal-prompt.ts';
import { chooseFrom } from './choose-from.ts';

export async function askApproval(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const { by = [] } = step.approvals_needed ?? {};
  const missing = missingApprovals(step);
  const ids = countedApprovers(step.approvals);
  const names = step.approvals.filter(({ by: id }) => ids.includes(id)).map(({ name }) => name);
  at.questions.say(
    `  This step requires ${missing === 1 ? 'one approval' : `${missing} approvals`} from people with the role ${by.join(' or ')}.`,
  );
  if (names.length > 0) at.questions.say(`  Already approved by ${[...new Set(names)].join(', ')}.`);
  if (at.isBrief !== true) showWhatIsApproved(at, view, step);
  return askApprover(at, view, step, 'approve');
}

/** Shows the full context, because the approver may be seeing this run for the first time. */
function showWhatIsApproved(at: TerminalPrompt, view: RunView, step: StepView): void {
  const { questions, terminal } = at;
  const { chosen, next, more } = approvalScope(view, step);
  if (cannotBeUndone(step)) questions.say(`  ${terminal.paint('amber', 'This cannot be undone.')}`);
  for (const { question, answer } of chosen) questions.say(`  Earlier decision: ${question} ${answer}`);
  if (next.length > 0) questions.say('  Steps that will run after approval:');
  for (const one of next) {
    const { number, title } = one;
    const warning = cannotBeUndone(one) ? terminal.paint('amber', ' (cannot be undone)') : '';
    questions.say(`    ${number}  ${title}${warning}`);
    showCommands(at, one, '       ');
  }
  if (more > 0)
    questions.say(`    and ${pluralize(more, 'more step', 'more steps')}, none marked as "cannot be undone"`);
}

export async function askApprover(
  at: TerminalPrompt,
  view: RunView,
  step: StepView,
  what: 'approve' | 'refuse',
): Promise<PromptResult> {
  const { folder, questions, signal } = at;
  const able = eligibleApprovers(folder.people.list(), step, view.operator?.id ?? null);
  if (able.length === 0) {
    const roles = step.approvals_needed?.by.join(' or ') ?? 'approver';
    questions.say(`  No other person is registered as ${roles}.`);
    questions.say(
      '  Add an approver in the window or with "blackstart people enroll", or select another action for this step.',
    );
    await questions.line('Press Enter for more options: ', signal);
    return 'other-ways';
  }
  const [only] = able.length === 1 ? able : [];
  const who = `${what === 'approve' ? 'Approved' : 'Rejected'} by (number or name; ? for more options): `;
  const person = await chooseFrom({ questions, signal, empty: only }, able, who);
  if (person === null) return 'other-ways';
  const passphrase = await askPassphrase(at, person);
  if (passphrase === null) return 'other-ways';
  if (what === 'approve') return { command: { do: 'approve', step: step.id, person: person.id, passphrase } };
  return askReason(at, (reason) => ({ do: 'refuse', step: step.id, person: person.id, passphrase, reason }));
}
