/** Defines the terminal prompt for each kind of waiting step. Typing `?` shows the other actions. */
import type { RunView, StepView } from '../../contract/run.ts';
import { requireStep } from '../../engine/recovery/run/state/state.ts';
import { destructiveEffectOfStep } from '../../engine/recovery/run/rules/stage-gate.ts';
import { chooseFrom } from './choose-from.ts';
import {
  askPassphrase,
  indent,
  showCommands,
  showCommandPreview,
  type TerminalPrompt,
  type PromptResult,
} from './terminal-prompt.ts';
import { askApproval } from './approval.ts';
import { askToStart, stepHeading } from './start-stage.ts';
import { toSentence } from '../../contract/wording.ts';
import { describeHostKey, hostKeyAdvice } from '../../contract/host-key.ts';
import { splitStatement } from '../../contract/run/confirm-statement.ts';
import { askWalk } from './walk-step.ts';
import { describeExample, NOT_READ_ONLY } from '../../contract/run/command-prompts.ts';
import { findLatestOutput } from '../../contract/run/step-commands.ts';
import { showOutput } from './after-failure.ts';

const OTHERS = '? for more options';

export async function askForm(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  switch (step.waiting_for) {
    case 'start':
      return start(at, view, step);
    case 'point-of-no-return':
      return noReturn(at, step);
    case 'parameter':
      return askParameter(at, view, step);
    case 'confirm-first':
      return askToConfirmFirst(at, step);
    case 'approval':
      showCommands(at, step);
      return askApproval(at, view, step);
    case 'walk':
      return askWalk(at, view, step);
    case 'secret':
      return secret(at, step);
    case 'attestation':
      return attest(at, view, step);
    default:
      return ask(at, step);
  }
}

async function ask(at: TerminalPrompt, step: StepView): Promise<PromptResult> {
  const { asks } = step;
  if (asks?.kind === 'host-key') return hostKey(at, step, asks);
  if (asks?.kind === 'decide') return decide(at, step, asks);
  if (asks?.kind === 'notify') return notify(at, step, asks);
  return asks?.kind === 'manual' ? confirm(at, step, asks) : 'other-ways';
}

type Asks<K extends NonNullable<StepView['asks']>['kind']> = Extract<NonNullable<StepView['asks']>, { kind: K }>;

/** Destructive steps require confirmation. In a run without stages, all other steps start as soon as they are ready. */
async function start(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const run = at.folder.runs.stateOf(view.id);
  const why = step.simulated
    ? undefined
    : (destructiveEffectOfStep(run, requireStep(run, step.id)) ??
      (view.pace !== undefined && step.point_of_no_return ? 'this cannot be undone' : null));
  if (why == null)
    return view.pace === undefined ? { command: { do: 'start', step: step.id } } : askToStart(at, view, step);
  at.questions.say('');
  at.questions.say(at.terminal.paint('bold', stepHeading(view, step)));
  showCommandPreview(at, step);
  at.questions.say(`  ${at.terminal.paint('amber', toSentence(`Warning: ${why}`))}`);
  return yes(await at.questions.line(`Type yes to start this step (${OTHERS}): `, at.signal), {
    command: { do: 'start', step: step.id },
  });
}

function yes(said: string, then: PromptResult): PromptResult {
  if (said.trim() === '?') return 'other-ways';
  return /^y(?:es)?$/iu.test(said.trim()) ? then : 'again';
}

async function noReturn(at: TerminalPrompt, step: StepView): Promise<PromptResult> {
  showCommandPreview(at, step);
  at.questions.say(`  ${at.terminal.paint('amber', step.reason ?? 'This cannot be undone.')}`);
  const said = (await at.questions.line(`Type ${step.id} to start this step (${OTHERS}): `, at.signal)).trim();
  return said === '?' ? 'other-ways' : { command: { do: 'start', step: step.id, typed_id: said } };
}

async function hostKey(at: TerminalPrompt, step: StepView, key: Asks<'host-key'>): Promise<PromptResult> {
  at.questions.say(`  ${at.terminal.paint('amber', describeHostKey(key))}`);
  at.questions.say(`  ${hostKeyAdvice(key)}`);
  return yes(await at.questions.line(`Type yes to accept this key (${OTHERS}): `, at.signal), {
    command: { do: 'accept-host-key', step: step.id, fingerprint: key.fingerprint },
  });
}

async function confirm(
  at: TerminalPrompt,
  step: StepView,
  { confirm: text, checklist, evidence }: Asks<'manual'>,
): Promise<PromptResult> {
  const { questions, signal } = at;
  for (const item of checklist) questions.say(`    [ ] ${item}`);
  const { statement, items } = splitStatement(text);
  const sentence = items.length === 0 ? toSentence(statement) : statement;
  questions.say(`  ${sentence}${checklist.length === 0 ? '' : ' All checklist items are complete.'}`);
  for (const item of items) questions.say(`    - ${item}`);
  if (evidence === 'value') {
    const note = (await questions.line(`Value (${OTHERS}): `, signal)).trim();
    return note === '?'
      ? 'other-ways'
      : { command: { do: 'confirm', step: step.id, checklist: [], note, evidence: [] } };
  }
  const said = (await questions.line(`Type yes to confirm (${OTHERS}): `, signal)).trim();
  if (!/^y(?:es)?$/iu.test(said)) return said === '?' ? 'other-ways' : 'again';
  const proof =
    evidence === null
      ? ''
      : (
          await questions.line(
            evidence === 'note' ? 'What did you observe? ' : `Path of the ${evidence} to attach as evidence: `,
            signal,
          )
        ).trim();
  return {
    command: {
      do: 'confirm',
      step: step.id,
      checklist: checklist.map(() => true),
      ...(evidence === 'note' ? { note: proof } : {}),
      evidence: evidence === null || evidence === 'note' ? [] : [at.path(proof)],
    },
  };
}

async function decide(
  at: TerminalPrompt,
  step: StepView,
  { question, options }: Asks<'decide'>,
): Promise<PromptResult> {
  at.questions.say(`  ${question}`);
  const listed = options.map(({ id, label }) => ({ id, name: label }));
  const option = await chooseFrom(at, listed, `Select an option by number (${OTHERS}): `);
  return option === null ? 'other-ways' : { command: { do: 'decide', step: step.id, option: option.id } };
}

async function secret(at: TerminalPrompt, step: StepView): Promise<PromptResult> {
  const { prompt = step.title, sources = [] } = step.asks?.kind === 'secret' ? step.asks : {};
  const tried = sources.filter((source) => source !== 'prompt');
  if (tried.length > 0) at.questions.say(`  The secret was not found in: ${tried.join(', ')}.`);
  const isEscrowed = tried.some((source) => source.startsWith('escrow '));
  const value = await at.questions.hidden(
    `${prompt}${isEscrowed ? ' (input hidden; Enter to use key shares instead)' : ' (input hidden; Enter for more options)'}: `,
    at.signal,
  );
  if (value !== '') return { command: { do: 'secret', step: step.id, value } };
  const given = isEscrowed ? await askShares(at) : null;
  return given === null ? 'other-ways' : { command: { do: 'quorum', step: step.id, ...given } };
}

async function askShares({
  questions,
  signal,
  path,
}: TerminalPrompt): Promise<{ shares: string[]; typed: string[] } | null> {
  const shares: string[] = [];
  const typed: string[] = [];
  for (;;) {
    const count = shares.length + typed.length;
    const end = count === 0 ? 'Enter for more options' : `${count} provided; Enter to finish`;
    const answer = (await questions.line(`Share file, or - to type a share (${end}): `, signal)).trim();
    if (answer === '') return count === 0 ? null : { shares, typed };
    if (answer === '-') typed.push(await questions.hidden('Share (input hidden): ', signal));
    else shares.push(path(answer));
  }
}

/** Shows the next available channel, its address and the message. If no one is reached, the next channel is used. */
async function notify(
  at: TerminalPrompt,
  step: StepView,
  { audience, draft, channels, of = [] }: Asks<'notify'>,
): Promise<PromptResult> {
  const { questions, signal } = at;
  const channel = of.find(({ next }) => next) ?? of[0];
  questions.say(
    `  Notify ${audience}${channel === undefined ? '' : ` via ${channel.name}${channel.address === null ? '' : `: ${channel.address}`}`}. Message:`,
  );
  questions.say(indent(draft, '    '));
  const said = (
    await questions.line(
      `Person contacted (${of.length > 1 ? 'Enter if there was no answer; ' : ''}${OTHERS}): `,
      signal,
    )
  ).trim();
  if (said === '?') return 'other-ways';
  const name = channel?.name ?? channels[0] ?? 'phone';
  if (said !== '') return { command: { do: 'sent', step: step.id, channel: name, reached: said, text: draft } };
  return channel === undefined ? 'again' : { command: { do: 'not-reached', audience, channel: name, whom: 'nobody' } };
}

/** The person attesting must enter their passphrase, unless they are the operator. */
async function attest(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  const { folder, questions, signal } = at;
  questions.say(
    `  Confirmation required: ${toSentence(step.asks?.kind === 'attest' ? step.asks.statement : step.title)}`,
  );
  const who = (
    await questions.line(`Confirmed by (name; Enter for ${view.operator?.name ?? 'the operator'}; ${OTHERS}): `, signal)
  ).trim();
  if (who === '?') return 'other-ways';
  const person = who === '' ? null : folder.people.findNamed(who);
  if (who !== '' && person === null) {
    questions.say(`  ${who} is not registered on this laptop.`);
    return 'again';
  }
  if (person !== null && person.id !== view.operator?.id && (await askPassphrase(at, person)) === null) return 'again';
  const note = (await questions.line('What did you observe? ', signal)).trim();
  return {
    command: { do: 'attest', step: step.id, note },
    ...(person === null ? {} : { actor: { id: person.id, name: person.name } }),
  };
}

// The prompts before a command: the value of a blank, and the confirmation of a command that may change something.

async function askParameter(at: TerminalPrompt, view: RunView, step: StepView): Promise<PromptResult> {
  if (step.asks?.kind !== 'parameter') return 'other-ways';
  const { name, label, example, choices } = step.asks;
  // The value is often in a list that an earlier step has printed.
  const earlier = findLatestOutput(view.steps, step);
  if (earlier !== null) {
    at.questions.say(`  Output of step ${earlier.number} (${earlier.title}):`);
    showOutput(at, view, earlier);
    at.questions.say('  Command of this step:');
  }
  showCommandPreview(at, step);
  if (choices.length > 0) at.questions.say(`  One of: ${choices.join(', ')}`);
  if (example !== null) at.questions.say(`  ${describeExample(example)}`);
  const value = (await at.questions.line(`${label} (? for more options): `, at.signal)).trim();
  if (value === '?') return 'other-ways';
  return value === '' ? 'again' : { command: { do: 'enter', step: step.id, name, value } };
}

async function askToConfirmFirst(at: TerminalPrompt, step: StepView): Promise<PromptResult> {
  showCommandPreview(at, step);
  at.questions.say(`  ${at.terminal.paint('amber', NOT_READ_ONLY)}`);
  await at.questions.discardTypedLines();
  const said = (await at.questions.line('Press Enter to run this step (? for more options): ', at.signal)).trim();
  if (said === '?') return 'other-ways';
  return /^(?:y|yes)?$/iu.test(said) ? { command: { do: 'start', step: step.id } } : 'again';
}
