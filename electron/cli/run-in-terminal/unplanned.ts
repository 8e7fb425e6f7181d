/**
 * Dialogs for ad-hoc actions: changing a parameter or restore point, running a command, opening a terminal and writing
 * a status update.
 */
import { listFindings } from '../../contract/target-tests.ts';
import type { RunCommand, RunView, StepView } from '../../contract/run.ts';
import { sortValues } from '../../contract/run/sort-values.ts';
import { describeDueAudiences, draftStatus } from '../../contract/run/status-text.ts';
import { impliedRepeats, optionalRepeats, proposedRepeats } from '../../contract/run/repeated-steps.ts';
import { type CommandTarget, type ValueView, terminalName } from '../../contract/run/unplanned.ts';
import { parseTypedDuration } from '../../contract/typed-duration.ts';
import { durationSeconds } from '../../contract/scalars.ts';
import { iso, toSentence } from '../../contract/wording.ts';
import { testTargets } from '../../engine/features/test-targets/test-targets.ts';
import { chooseRestorePoint } from './choose-restore-point.ts';
import { printTargetTests } from './print-target-tests.ts';
import { chooseFrom } from './choose-from.ts';
import {
  askReason,
  askYesOrNo,
  indent,
  type PromptResult,
  showCommands,
  type TerminalPrompt,
} from './terminal-prompt.ts';

export async function askToChange(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const listed = sortValues(view, step)
    .filter(({ is_copy }) => !is_copy || view.mode !== 'live')
    .map((value) => ({ id: value.name, name: `${value.name} = ${value.value || '(not set)'}: ${value.label}`, value }));
  const { value } =
    (await chooseFrom({ ...at, empty: null }, listed, 'Parameter to change (number or name; Enter to go back): ')) ??
    {};
  if (value === undefined) return 'again';
  if (value.refusal !== null) return say(at, value.refusal);
  const now = (
    await at.questions.line(
      `New value for ${value.name}${value.choices === null ? '' : ` (${value.choices.join(', ')})`}: `,
      at.signal,
    )
  ).trim();
  if (now === '') return 'again';
  if (view.mode === 'live' && !value.name.includes('/')) {
    const tests = await testTargets(at.folder, view.runbook.id, { [value.name]: now }, view.id).catch(() => []);
    printTargetTests(at.questions, listFindings(tests, []));
  }
  return finishChange(at, view, step, value, now);
}

export async function askOtherRestorePoint(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const slots = (await at.folder.runs.live(view.id)?.offerRestorePoints()) ?? [];
  const ofStep = slots.filter(({ name }) =>
    view.values.some((value) => value.name === name && value.used_by.includes(step.id)),
  );
  const offered = (ofStep.length > 0 ? ofStep : slots).map((slot) => ({ id: slot.name, name: slot.title, slot }));
  const { slot } =
    (offered.length > 1
      ? await chooseFrom({ ...at, empty: null }, offered, 'Backup (number or name): ')
      : offered[0]) ?? {};
  const value = view.values.find(({ name }) => name === slot?.name);
  if (slot === undefined || value === undefined) return 'again';
  if (value.refusal !== null) return say(at, value.refusal);
  const copy = await chooseRestorePoint(at.questions, slot, Date.parse(view.outage_at ?? ''));
  return copy === null ? say(at, slot.problem ?? '') : finishChange(at, view, step, value, copy.value);
}

async function finishChange(
  at: TerminalPrompt,
  view: RunView,
  step: StepView,
  changed: ValueView,
  value: string,
): Promise<PromptResult> {
  const repeat: string[] = [];
  const byDefault = proposedRepeats(view, changed).length > 0 ? 'yes' : 'no';
  for (const done of optionalRepeats(view, changed))
    if (await askYesOrNo(at, `Step ${done.number} (${done.title}) used the old value. Run it again?`, byDefault))
      repeat.push(done.id);
  for (const { number, title } of impliedRepeats(view, changed, repeat))
    at.questions.say(`  Step ${number} (${title}) will be repeated.`);
  const { name } = changed;
  const isStopped = step.state === 'failed' || step.state === 'unknown';
  return askReason(at, (reason) => ({ do: 'change', name, value, reason, repeat, step: isStopped ? step.id : null }));
}

function say({ questions }: TerminalPrompt, text: string): PromptResult {
  questions.say(`  ${text}`);
  return 'again';
}

async function chooseTarget(at: TerminalPrompt, view: RunView): Promise<CommandTarget | undefined> {
  const listed = view.targets.map((target) => ({
    id: target.id,
    name: `${target.title} (${target.language === 'sql' ? 'SQL' : 'shell'})`,
    target,
  }));
  if (listed.length <= 1) return view.targets[0];
  return (await chooseFrom({ ...at, empty: null }, listed, 'Target (number; Enter to go back): '))?.target;
}

export async function askCommands(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const target = await chooseTarget(at, view);
  if (target === undefined) return 'again';
  at.questions.say(
    '  Commands are executed, not simulated, and are recorded in the audit log. Use $PASSWORD to enter a password at a hidden prompt.',
  );
  while (await runOne(at, view, step, target));
  return 'again';
}

async function runOne(at: TerminalPrompt, { id }: RunView, step: StepView, target: CommandTarget): Promise<boolean> {
  const { questions, folder, signal } = at;
  const text = (await questions.line(`Command to run on ${target.title} (Enter to go back): `, signal)).trim();
  if (text === '') return false;
  const password = text.includes('$PASSWORD') ? await questions.hidden('Password: ', signal) : undefined;
  await runToEnd(at, id, { do: 'command', target: target.id, text, step: step.id, password });
  const { output, end } = folder.runs.view(id).commands.at(-1) ?? {};
  const printed = output?.trimEnd() ?? '';
  if (printed !== '') questions.print(indent(printed, '    '));
  questions.say(`  ${toSentence(end?.problem ?? 'The command succeeded')}`);
  await offerToKeep(at, id, 'Save this output to the audit log?');
  return true;
}

/** Ctrl-] closes the session, because Ctrl-C is forwarded to the program and a hung host does not respond to `exit`. */
const CLOSE_KEY = '\u001d';
/**
 * Resets modes that a killed program may leave enabled: alternate screen, bracketed paste, hidden cursor and colours.
 */
const RESET_MODES = '\u001b[?1047l\u001b[?2004l\u001b[?25h\u001b[0m\r\n';

/**
 * Attaches the operator's terminal to an ad-hoc terminal session. Keystrokes are forwarded, and the masked output is
 * written back unchanged.
 * @param run starts the terminal session and resolves when it ends
 */
async function attachTerminal(
  { folder: { runs }, questions }: TerminalPrompt,
  id: string,
  run: () => Promise<void>,
): Promise<void> {
  const step = terminalName(runs.view(id).commands.length + 1);
  const { write, release } = questions.takeOver((text) => {
    const command = text.includes(CLOSE_KEY)
      ? ({ do: 'stop-command' } as const)
      : ({ do: 'input', step, text } as const);
    // Keystrokes before the session starts or after it ends are dropped.
    runs.executeCommand(id, command).catch(() => undefined);
  });
  const unsubscribe = runs.subscribe((news) => {
    if (news.kind === 'output' && news.run === id && news.step === step) write(Buffer.from(news.bytes));
  });
  try {
    await run();
  } finally {
    unsubscribe();
    write(RESET_MODES);
    release();
  }
}

export async function askTerminal(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const target = await chooseTarget(at, view);
  if (target === undefined) return 'again';
  const { questions, folder } = at;
  questions.say(
    `  Opening a terminal on ${target.title}. Commands are executed, not simulated. The audit log records the session, but not your input. Press Ctrl-] to close it.`,
  );
  await attachTerminal(at, view.id, () =>
    runToEnd(at, view.id, { do: 'command', target: target.id, text: '', step: step.id, terminal: questions.size }),
  );
  questions.say(`  ${toSentence(folder.runs.view(view.id).commands.at(-1)?.end?.problem ?? 'Terminal closed')}`);
  await offerToKeep(at, view.id, 'Save the session output to the audit log, including any echoed input?');
  return 'again';
}

async function runToEnd({ folder, signal }: TerminalPrompt, id: string, command: RunCommand): Promise<void> {
  await folder.runs.executeCommand(id, command);
  const stop = (): void => folder.runs.live(id)?.commands.stop();
  signal.addEventListener('abort', stop);
  await folder.runs.live(id)?.commands.ended();
  signal.removeEventListener('abort', stop);
}

async function offerToKeep(at: TerminalPrompt, id: string, question: string): Promise<void> {
  const { number, output } = at.folder.runs.view(id).commands.at(-1) ?? {};
  if (number === undefined || (output?.trim() ?? '') === '' || at.signal.aborted) return;
  if (await askYesOrNo(at, question)) await at.folder.runs.executeCommand(id, { do: 'keep-output', number });
}

export async function askStatus(at: TerminalPrompt, view: RunView): Promise<PromptResult> {
  const askTime = async (question: string): Promise<string | null> => {
    for (;;) {
      const typed = (await at.questions.line(`${question} (for example 30 min; Enter to skip): `, at.signal)).trim();
      const duration = parseTypedDuration(typed, 'min');
      if (typed === '' || duration !== null)
        return duration === null ? null : iso(Date.now() + durationSeconds(duration) * 1000);
    }
  };
  const times = {
    expected_at: await askTime('Estimated time to recovery'),
    next_at: await askTime('Time until the next update'),
  };
  const text = draftStatus(view, times);
  at.questions.say(`\n${text}\n`);
  const due = describeDueAudiences(view);
  if (due !== null) at.questions.say(due);
  const whom = (await at.questions.line('Update sent to (Enter to skip recording it): ', at.signal)).trim();
  return whom === '' ? 'again' : { command: { do: 'status', whom, text, ...times } };
}

export function printRunbook(at: TerminalPrompt, view: RunView, current: StepView): PromptResult {
  for (const step of view.steps.filter(({ off_path }) => off_path !== true)) {
    at.questions.say(at.terminal.paint('bold', `\n${step.number}. ${step.title} (${step.state.replace('_', ' ')})`));
    if (step.prose.trim() !== '') at.questions.say(indent(step.prose.trim()));
    if (step.rows === undefined || step.id === current.id) showCommands(at, step);
  }
  return 'again';
}
