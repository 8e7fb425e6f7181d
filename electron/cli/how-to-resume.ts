/** Prints how to resume a paused run: the input it needs, an answers file for that input, and the command to run. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { RunView, StepView } from '../contract/run.ts';
import type { DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import type { Answers } from '../engine/recovery/run/manager/answers.ts';
import { mergeAnswers, listPendingInputs, type PendingInput } from '../engine/recovery/run/manager/pending-inputs.ts';
import { indent } from './run-in-terminal/terminal-prompt.ts';
import type { Session } from './session.ts';
import { wrapWords } from './wrap-words.ts';
import { topicOfStep } from '../contract/troubleshooting.ts';
import { formatHelpLine } from './help-line.ts';

export interface GivenAnswers {
  path: string | null;
  answers: Answers;
}

export interface PausedRun {
  view: RunView;
  /** The answers file passed to the current command. New answers should be added to it. */
  given: GivenAnswers;
  /** Why the run stopped. Only printed if it differs from the input that a step needs. */
  why: string;
}

/** A run does not remember its answers file. */
export const resumeArgs = (id: string, answers: string | null, ...options: string[]): string[] => [
  'resume',
  id,
  ...options,
  ...(answers === null ? [] : ['--answers', answers]),
];

export function printHowToResume(session: Session, folder: DataFolder, { view, given, why }: PausedRun): void {
  const { io } = session;
  const say = (text: string): void => session.terminal.progress(...wrapWords(text, io.stderr.columns).split('\n'));
  const needs = listPendingInputs(view, {
    by: view.operator?.name ?? io.env['USER'] ?? io.env['USERNAME'] ?? 'operator',
    people: folder.people.list(),
  });
  say('');
  if (!needs.some(({ words }) => words.startsWith(why))) say(`${why.replace(/\.$/u, '')}.`);
  for (const { step, words } of needs) {
    const failed = view.steps.find(({ id, state }) => id === step && state === 'failed');
    if (failed !== undefined && isShownAbove(failed)) continue;
    say(words);
    if (failed?.said !== undefined) session.terminal.progress(...indent(failed.said).split('\n'));
  }
  const topic = view.steps.map(topicOfStep).find((one) => one !== undefined);
  for (const line of formatHelpLine(topic)) session.terminal.progress(line);
  if (!needs.some(({ answers }) => answers !== null && Object.keys(answers).length > 0))
    return printCommand(session, 'To resume, run:', resumeArgs(view.id, given.path));
  const needsDecision = needs.every(({ step }) =>
    view.steps.some(({ id, state }) => id === step && (state === 'failed' || state === 'unknown')),
  );
  if (needsDecision) {
    const losesFiles = view.steps.some((step) => step.has_corrupt_files === true);
    const purpose = losesFiles ? 'To restore only the intact files' : 'To retry after fixing the cause';
    printCommand(session, `${purpose}, run:`, resumeArgs(view.id, given.path, '--retry'));
    say('To take a different action, specify it in an answers file (do: skip, defer, done, override, goto or abort):');
  } else say('Provide your answers in a file:');
  const file = writeAnswers(session, view, needs, given);
  session.terminal.progress('', ...file.text.trimEnd().split('\n'), '');
  session.terminal.progress(file.isWritten ? 'This template was saved to:' : 'Add these lines to:', `  ${file.path}`);
  for (const { words, command } of needs.flatMap(({ before = [] }) => before)) {
    say(words);
    if (command !== undefined) session.terminal.progress(`  ${command}`);
  }
  printCommand(session, needsDecision ? 'Then run:' : 'To resume, run:', resumeArgs(view.id, file.path));
}

/** A step that failed during this command has already been reported. */
function isShownAbove({ finished_at }: StepView): boolean {
  return finished_at !== null && Date.parse(finished_at) >= performance.timeOrigin;
}

/** Prints the command on its own line, so it is easy to copy and paste. */
export function printCommand({ terminal, command }: Session, words: string, args: readonly string[]): void {
  terminal.progress(words, `  ${command(args)}`);
}

function writeAnswers(
  { dataDir, path }: Session,
  view: RunView,
  needs: readonly PendingInput[],
  given: GivenAnswers,
): { path: string; text: string; isWritten: boolean } {
  const own = join(dataDir, 'runs', view.id, 'answers.yaml');
  const wanted = mergeAnswers(needs.flatMap(({ answers }) => answers ?? []));
  const text = stringify(wanted, { lineWidth: 0 });
  const isOwn = given.path === null || path(given.path) === own;
  if (!isOwn || !existsSync(join(dataDir, 'runs', view.id)))
    return { path: given.path ?? 'answers.yaml', text, isWritten: false };
  writeFileSync(own, stringify(mergeAnswers([given.answers, wanted]), { lineWidth: 0 }), { mode: 0o600 });
  return { path: own, text, isWritten: true };
}
