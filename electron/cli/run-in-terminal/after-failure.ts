/**
 * Handles a failed, interrupted or blocked step by showing the cause, the program's output and the available actions.
 */
import type { RunView, StepView } from '../../contract/run.ts';
import { plainText } from '../../engine/base/tool/terminal-text.ts';
import { askReason, indent, type TerminalPrompt, type PromptResult } from './terminal-prompt.ts';
import { toSentence } from '../../contract/wording.ts';
import { formatHealthTable } from '../health-text.ts';
import { askApprover } from './approval.ts';
import { chooseFrom } from './choose-from.ts';
import { switchPace } from './start-stage.ts';
import { askCommands, askOtherRestorePoint, askStatus, askTerminal, askToChange, printRunbook } from './unplanned.ts';
import { statementLines } from '../../contract/run/confirm-statement.ts';
import { canCorrectDns, offerDnsCorrection } from './offer-dns-correction.ts';
import { topicOfStep } from '../../contract/troubleshooting.ts';
import { formatHelpLine } from '../help-line.ts';
import { holdsCutover } from '../../contract/failed-checks.ts';
import { HEALTH_TEXTS } from '../../contract/health-table.ts';
import { canBeDoneManually } from '../../contract/run/by-hand.ts';

/** Maximum number of output bytes to show. */
const SHOWN_BYTES = 8000;
/** The actions that a brief menu lists at first. */
const COMMON_ACTIONS: ReadonlySet<StepAction['way']> = new Set(['retry', 'dns', 'change', 'leave']);
/** At failed health checks, only the override leads to the cutover. */
const WAYS_AROUND: ReadonlySet<StepAction['way']> = new Set(['done', 'skip', 'defer']);

export async function askAfterFailure(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const { questions, terminal } = at;
  const colour = step.state === 'failed' ? 'red' : 'amber';
  const isDeferred = step.state === 'waiting' && step.waiting_for === 'answer';
  if (step.said !== undefined) questions.print(indent(step.said, '    '));
  if (step.reason !== undefined)
    for (const line of statementLines(toSentence(isDeferred ? `This step was deferred: ${step.reason}` : step.reason)))
      questions.say(`  ${terminal.paint(colour, line)}`);
  const checks = step.state === 'failed' && step.is_health_check === true ? formatHealthTable(terminal, [view]) : [];
  if (checks.length > 0) questions.print(checks.join('\n'));
  if (holdsCutover(view, step)) questions.say(`  ${HEALTH_TEXTS.consequence}`);
  if (step.missing.length > 0)
    questions.say(
      `  ${step.missing.join(' and ')} ${step.missing.length === 1 ? 'was' : 'were'} not found on this laptop. Install the missing program or add it to the kit's toolbox, then retry. You can also perform the step manually.`,
    );
  if (step.state === 'unknown')
    questions.say(
      `  ${step.looked?.words ?? 'Check on the target system whether the step completed, then select an action.'}`,
    );
  for (const { cause, fix } of step.suspects
    .filter(({ evidence }) => evidence.some(({ stance }) => stance === 'for'))
    .slice(0, 3))
    questions.say(`  Likely cause: ${toSentence(cause)} ${toSentence(fix)}`);
  if (step.state === 'failed' && step.prose.trim() !== '') questions.say(indent(step.prose.trim()));
  const fallback = view.steps.find(({ id }) => id === step.fallback);
  if (fallback !== undefined)
    questions.say(`  The runbook has a fallback step. To use it, type g, then ${fallback.number}: ${fallback.title}`);
  for (const line of formatHelpLine(topicOfStep(step))) terminal.progress(line);
  return chooseStepAction(at, view, step);
}

/** Each action is selected with one letter. Any other input shows the menu again. */
export async function chooseStepAction(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const { questions, terminal, signal } = at;
  const actions = availableStepActions(view, step, canCorrectDns(at, view));
  const hasQuestion = step.state === 'waiting' && step.waiting_for !== 'answer' && step.waiting_for !== 'third-party';
  for (let isShort = at.isBrief === true && step.state === 'failed'; ; isShort = false) {
    for (const { key, words } of actions.filter(({ way }) => !isShort || COMMON_ACTIONS.has(way)))
      questions.say(`    ${terminal.paint('bold', key)}  ${words}`);
    const prompt = `Select an action${hasQuestion ? ' (Enter to go back)' : isShort ? ' (? for more options)' : ''}: `;
    const said = (await questions.line(prompt, signal)).trim().toLowerCase();
    if (said === '' && hasQuestion) return 'again';
    const chosen = actions.find(({ key }) => key === said);
    if (chosen !== undefined) return performAction(at, view, step, chosen);
    if (said !== '' && said !== '?') questions.say('  Type one of the letters listed.');
  }
}

async function performAction(
  at: TerminalPrompt,
  view: RunView,
  step: StepView,
  { way }: StepAction,
): Promise<PromptResult> {
  const { id } = step;
  switch (way) {
    case 'leave':
      return 'leave';
    case 'retry':
      return { command: { do: 'retry', step: id } };
    case 'retype':
      return { command: { do: 'retry', step: id, ask_again: true } };
    case 'change':
      return askToChange(at, view, step);
    case 'dns':
      await offerDnsCorrection(at, view);
      return 'again';
    case 'copy':
      return askOtherRestorePoint(at, view, step);
    case 'command':
      return askCommands(at, view, step);
    case 'terminal':
      return askTerminal(at, view, step);
    case 'status':
      return askStatus(at, view);
    case 'read':
      return printRunbook(at, view, step);
    case 'unblock':
      return unblock(at, view, step);
    case 'refuse':
      return askApprover(at, view, step, 'refuse');
    case 'kill':
    case 'look':
      return { command: { do: 'survivors', step: id, then: way } };
    case 'output':
      return showOutput(at, view, step);
    case 'text':
      await at.folder.runs.resume(view.id, { pace: 'step', runbook: 'new' });
      return 'again';
    case 'pace':
      return switchPace(view);
    case 'goto':
      return goTo(at, view, step);
    case 'abort':
      return abort(at);
    case 'done':
      if (step.looked?.holds === true) return { command: { do: way, step: id, reason: 'Step checks passed' } };
      return askReason(at, (reason) => ({ do: way, step: id, reason }));
    case 'skip':
    case 'defer':
    case 'override':
      return askReason(at, (reason) => ({ do: way, step: id, reason }));
  }
}

/**
 * If the step is blocked by services that are down, marks them as up. Otherwise records that the third party has
 * finished.
 */
function unblock({ folder }: TerminalPrompt, view: RunView, { id }: StepView): PromptResult {
  const missing = folder.runs.live(view.id)?.runState.steps.get(id)?.lacks ?? [];
  return {
    command:
      missing.length === 0
        ? { do: 'unblock', step: id }
        : { do: 'mark-dead', names: view.dead.filter((name) => !missing.includes(name)) },
  };
}

export function showOutput(
  { folder, questions }: TerminalPrompt,
  view: RunView,
  { id, output }: StepView,
): PromptResult {
  const size = output?.size ?? 0;
  if (size > SHOWN_BYTES) questions.say(`    Last ${SHOWN_BYTES} of ${size} bytes:`);
  const { bytes } = folder.runs.readOutput(view.id, id, Math.max(0, size - SHOWN_BYTES), SHOWN_BYTES);
  questions.print(indent(plainText(bytes), '    '));
  return 'again';
}

/** Requires the full word "abort", as in the window, so a stray keystroke cannot end a recovery. */
async function abort(at: TerminalPrompt): Promise<PromptResult> {
  const said = await at.questions.line(
    'An aborted run cannot be resumed. Type abort to confirm (Enter to go back): ',
    at.signal,
  );
  return said.trim().toLowerCase() === 'abort' ? askReason(at, (reason) => ({ do: 'abort', reason })) : 'again';
}

async function goTo(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const targets = view.steps
    .filter(({ id }) => step.gotos.includes(id))
    .map(({ id, number, title }) => ({ id, number, name: title }));
  const target = await chooseFrom({ ...at, empty: null }, targets, 'Go to step number (Enter to go back): ');
  return target === null ? 'again' : askReason(at, (reason) => ({ do: 'goto', step: step.id, to: target.id, reason }));
}

interface StepAction {
  key: string;
  words: string;
  way:
    | 'retry'
    | 'retype'
    | 'change'
    | 'dns'
    | 'copy'
    | 'command'
    | 'terminal'
    | 'status'
    | 'read'
    | 'done'
    | 'skip'
    | 'defer'
    | 'override'
    | 'goto'
    | 'unblock'
    | 'kill'
    | 'look'
    | 'output'
    | 'text'
    | 'pace'
    | 'refuse'
    | 'abort'
    | 'leave';
}

const isConfirmedAtPrompt = ({ waiting_for }: StepView): boolean =>
  waiting_for === 'confirmation' || waiting_for === 'walk';

/** Pure function that lists the actions available for a waiting step. It offers only what the engine would accept. */
function availableStepActions(view: RunView, step: StepView, canCorrectDns = false): StepAction[] {
  const needsDecision = step.state === 'failed' || step.state === 'unknown';
  const isDeferred = step.state === 'waiting' && step.waiting_for === 'answer'; // A deferred step is prompted for again at the end.
  const isStopped = needsDecision || isDeferred;
  const survivors = view.survivors.filter(({ step: id }) => id === step.id).map(({ pid }) => pid);
  const isStillRunning = survivors.length > 0;
  const typed = step.typed_secrets ?? [];
  const byHand = canBeDoneManually(step.kind);
  const isHolding = holdsCutover(view, step);
  const retry = step.is_health_check === true ? 'run the checks again' : 'retry the step';
  const override = isHolding ? 'cut over anyway' : 'continue without completing the step';
  const actions: [isOffered: boolean, key: string, way: StepAction['way'], words: string][] = [
    [isStillRunning, 'k', 'kill', `stop the processes that are still running (PID ${survivors.join(', ')})`],
    [isStillRunning, 'w', 'look', 'check again whether they are still running'],
    [isStopped && !isStillRunning, 'r', 'retry', isDeferred ? 'run the step now' : retry],
    [canCorrectDns, 'f', 'dns', 'correct the old addresses in the rebuilt DNS servers'],
    [needsDecision && !isStillRunning && typed.length > 0, 't', 'retype', `re-enter ${typed.join(', ')} and retry`],
    [
      view.values.length > 0 && !isStillRunning,
      'v',
      'change',
      needsDecision ? 'change a parameter and retry' : 'change a parameter',
    ],
    [
      view.mode === 'live' && view.values.some(({ is_copy }) => is_copy) && !isStillRunning,
      'b',
      'copy',
      'select a different restore point',
    ],
    [view.targets.length > 0, 'c', 'command', 'run an ad-hoc command'],
    [view.targets.length > 0, 'x', 'terminal', 'open a terminal'],
    [true, 'm', 'status', 'write a status update'],
    [true, 'i', 'read', 'view the full runbook'],
    [step.waiting_for === 'third-party', 'u', 'unblock', 'mark the step as unblocked and continue'],
    [step.waiting_for === 'approval', 'n', 'refuse', 'reject the approval request'],
    [
      byHand && !isConfirmedAtPrompt(step),
      'h',
      'done',
      step.looked?.holds === true ? 'mark as succeeded and continue' : 'mark as completed manually',
    ],
    [step.kind !== 'approve', 's', 'skip', 'skip the step'],
    [!isDeferred, 'd', 'defer', 'defer the step until the other steps are done'],
    [byHand && isStopped, 'o', 'override', `override: ${override}`],
    [step.gotos.length > 0, 'g', 'goto', 'go to another step'],
    [(step.output?.size ?? 0) > 0, 'p', 'output', 'show the step output'],
    [view.edited?.problem === null, 'e', 'text', 'use the edited runbook for steps that have not run'],
    [view.pace !== undefined, 'l', 'pace', view.pace === 'lines' ? 'switch to step mode' : 'switch to stage mode'],
    [true, 'a', 'abort', 'abort the run'],
    [true, 'q', 'leave', 'quit; you can resume the run later'],
  ];
  const offered = actions.flatMap(([isOffered, key, way, words]) => (isOffered ? [{ key, words, way }] : []));
  return isHolding ? offered.filter(({ way }) => !WAYS_AROUND.has(way)) : offered;
}
