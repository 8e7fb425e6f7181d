/**
 * Executes a run from the command line. Shows live progress, takes answers from a file or from prompts, and prints the
 * result.
 */
import { dirname } from 'node:path';
import { toRunDocument } from '../contract/run/run-document.ts';
import type { RunDocument, RunStepDocument, RunView } from '../contract/run.ts';
import { describeHandover } from '../contract/rebuild.ts';
import { describeCreatedRole } from '../contract/run/created-roles.ts';
import { hasLines } from '../contract/run/line-pace.ts';
import type { RunPace } from '../contract/run/events.ts';
import { isRebuild } from '../contract/step.ts';
import type { Mode } from '../contract/vocabulary.ts';
import type { DataFolder } from '../engine/console/data-folder/open-data-folder.ts';
import type { JournalEvent } from '../engine/record/journal/journal.ts';
import { parseAnswers, type Answers } from '../engine/recovery/run/manager/answers.ts';
import { runWithAnswers, type RunOutcome } from '../engine/recovery/run/manager/run-with-answers.ts';
import type { LiveRun } from '../engine/recovery/run/manager/live-run.ts';
import { EXIT, type ExitStatus } from '../contract/exit-codes.ts';
import { printCommand, printHowToResume } from './how-to-resume.ts';
import { askOperator } from './run-in-terminal/operator.ts';
import { Questions } from './run-in-terminal/questions.ts';
import { StageProgress } from './run-in-terminal/stage-progress.ts';
import { printStages, printResult, printVerdict, formatStepLines } from './run-text.ts';
import type { Session } from './session.ts';
import type { Terminal } from './terminal.ts';
import { isFinalRunStatus } from '../contract/run/final-status.ts';
import { askToClose } from './run-in-terminal/closing.ts';
import { listOpenWarnings } from '../engine/recovery/run/rules/open-warnings.ts';
import { toJsonLine, toOneLine } from './printable.ts';

interface RunInTerminalOptions {
  answers?: string;
  /** Answers to use if there is no answers file. */
  scripted?: Answers;
  jsonLines?: boolean;
  /** Name of the user who retries previously failed steps. See `AnsweringOptions`. */
  retry?: string | undefined;
  /** Command that restarts the run. Set if the run has its own data folder, where `resume` would not find it. */
  startAgain?: readonly string[];
  /** See `TerminalPrompt`. */
  isBrief?: boolean;
  /** Shows commands and their output even if the run is unattended or a rebuild. */
  verbose?: boolean;
}

/** Returns whether the user can be prompted. Tabletop exercises are driven by the answers file regardless. */
export function isInteractiveSession({ terminal }: Pick<Session, 'terminal'>): boolean {
  return terminal.interactive && !terminal.json;
}

/**
 * In an interactive session, the user starts each program of a live run, and each stage of a rehearsal that has no
 * answers file.
 */
export function paceAtTerminal(
  session: Pick<Session, 'terminal'>,
  mode: Mode,
  { pace }: Pick<RunView, 'pace'>,
  { answers }: Pick<RunInTerminalOptions, 'answers'>,
): RunPace {
  const isStartedByHand = mode === 'live' || (mode === 'rehearsal' && pace === 'lines' && answers === undefined);
  return isInteractiveSession(session) && isStartedByHand ? 'step' : 'auto';
}

export async function runInTerminal(
  session: Session,
  folder: DataFolder,
  options: RunInTerminalOptions,
  begin: (answers: Answers, text: string) => Promise<LiveRun>,
): Promise<ExitStatus> {
  const { io, terminal } = session;
  const file = options.answers;
  const text = file === undefined ? '' : session.readText(file);
  const answers = file === undefined ? (options.scripted ?? {}) : parseAnswers(text, file);
  const stop = new AbortController();
  const interrupt = (signal: NodeJS.Signals): void => {
    // Only Ctrl-C means that a user is waiting for feedback.
    if (signal === 'SIGINT') terminal.progress('\nStopping running programs. You can resume this run later.');
    stop.abort();
  };
  const questions = new Questions(io);
  const unwatch = watch(session, folder, options, questions);
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt).once('SIGHUP', interrupt);
  try {
    const live = await begin(answers, text);
    terminal.progress(`Run ${live.id}`);
    const isAsked = isInteractiveSession(session) && live.runState.exercise === null;
    if (isAsked && options.verbose !== true && isRebuild(live.runState.plan))
      terminal.progress('Commands are recorded in the run report. To print them as they run, use --verbose.');
    const prompt = {
      folder,
      terminal,
      questions,
      path: session.typedPath,
      signal: stop.signal,
      isBrief: options.isBrief === true,
    };
    const outcome = await runWithAnswers(live, answers, {
      people: folder.people,
      env: io.env,
      folder: file === undefined ? io.cwd : dirname(session.path(file)),
      signal: stop.signal,
      retry: options.retry,
      askOperator: isAsked ? (run) => askOperator(prompt, run) : undefined,
    });
    printOutcome(session, folder, live.id, options);
    if (outcome.exit !== EXIT.good && options.startAgain !== undefined)
      printCommand(session, `\n${outcome.why.replace(/\.$/u, '')}. To start over, run:`, options.startAgain);
    else if (outcome.exit !== EXIT.good)
      printWhyStopped(session, folder, outcome, {
        view: folder.runs.view(live.id),
        given: { path: file ?? null, answers },
        isAsked,
      });
    if (isAsked && file === undefined) await offerToCloseIncident(session, folder, folder.runs.view(live.id));
    return outcome.exit;
  } finally {
    process
      .removeListener('SIGINT', interrupt)
      .removeListener('SIGTERM', interrupt)
      .removeListener('SIGHUP', interrupt);
    unwatch();
  }
}

/** Prompts the operator to close the incident once its last system is recovered. */
async function offerToCloseIncident(
  session: Session,
  folder: DataFolder,
  { mode, state, incident, operator, runbook }: RunView,
): Promise<void> {
  if (mode !== 'live' || incident === undefined || operator === null) return;
  const { total, closed } = folder.incidents.show(incident.id);
  if (closed !== null) return;
  if (state === 'aborted')
    printCommand(session, 'The incident remains open. To start another attempt, run:', ['recover', runbook.id]);
  if (state === 'succeeded' && total.recovered === total.of)
    await askToClose(session, folder, incident.id, operator.name);
}

/**
 * An interactive user has already seen the prompt. Otherwise, this prints the pending inputs and an answers file for
 * them.
 */
function printWhyStopped(
  session: Session,
  folder: DataFolder,
  { why }: RunOutcome,
  { view, given, isAsked }: { view: RunView; given: { path: string | null; answers: Answers }; isAsked: boolean },
): void {
  const { terminal } = session;
  const isOver = isFinalRunStatus(view.state);
  if (isOver) return terminal.progress(`${why.replace(/\.$/u, '')}.`);
  if (!isAsked) return printHowToResume(session, folder, { view, given, why });
  terminal.progress('\nRun paused. Progress has been saved.');
  printCommand(session, 'To resume, run:', ['resume', view.id]);
}

function printOutcome(
  { io, terminal }: Session,
  folder: DataFolder,
  id: string,
  { jsonLines }: RunInTerminalOptions,
): void {
  const view = folder.runs.view(id);
  const run: RunDocument = toRunDocument(view);
  if (jsonLines === true) io.stdout.write(toJsonLine({ type: 'run.summary', run }));
  else if (terminal.json) terminal.document({ run });
  else if (run.finished_at !== null) {
    if (view.pace !== undefined && terminal.interactive) printStages(terminal, view);
    else {
      terminal.line(`Run ${run.id}, ${run.mode}, ${run.state}: ${run.runbook.id}`);
      printResult(terminal, run);
    }
    printVerdict(terminal, view);
  }
  const handover = view.rebuild?.handover ?? null;
  if (handover !== null && jsonLines !== true && !terminal.json) terminal.line('', ...describeHandover(handover));
}

/**
 * With `--json-lines`, prints each event once it is committed. Otherwise prints a line for each step that changes
 * state.
 */
function watch(
  session: Session,
  folder: DataFolder,
  { jsonLines, isBrief = false, verbose: isVerbose = false }: RunInTerminalOptions,
  questions: Questions,
): () => void {
  const { io, terminal } = session;
  const seen = new Map<string, string>();
  if (jsonLines === true)
    return folder.journal.subscribe((events) => {
      for (const event of events) io.stdout.write(toJsonLine(eventLine(event)));
    });
  const isAsked = isInteractiveSession(session);
  const progress = new StageProgress({ terminal, questions, isBrief });
  let rolesSaid = 0;
  let warned: readonly string[] = [];
  return folder.runs.subscribe((news) => {
    if (news.kind === 'output') progress.showOutput(news.step, news.bytes);
    if (news.kind === 'fault') questions.say(news.message);
    if (news.kind !== 'event' || !(news.event.type.startsWith('step.') || news.event.type === 'comms.sent')) return;
    const step = news.event.data['step'];
    const changed = typeof step === 'string' ? folder.runs.stepProgress(news.run, step) : null;
    if (changed === null) return;
    const run = folder.runs.live(news.run)?.runState ?? folder.runs.stateOf(news.run);
    for (const role of news.event.type === 'step.row-done' ? run.createdRoles.slice(rolesSaid) : []) {
      questions.say(terminal.paint('amber', `Warning: ${describeCreatedRole(role)}`));
      rolesSaid += 1;
    }
    const warnings = listOpenWarnings(run);
    for (const warning of warnings.filter((one) => !warned.includes(one)))
      questions.say(terminal.paint('amber', `Warning: ${warning}`));
    warned = warnings;
    // A rebuild has dozens of long ssh commands, which would bury its progress.
    const withCommands = isVerbose || !isRebuild(run.plan);
    if (isBrief || isVerbose || (isAsked && hasLines(run))) progress.showChange(changed, withCommands);
    else
      for (const line of changeLines(terminal, changed, { outageAt: run.created.outage_at, seen, isAsked }))
        questions.say(toOneLine(line));
  });
}

function eventLine({ seq, type, wall, actor, run, data }: JournalEvent) {
  const step = data['step'];
  return { seq, type, ...(typeof step === 'string' ? { step } : {}), run, wall, actor, data };
}

/**
 * Returns nothing if the step's state is unchanged. In an interactive session, waiting states and failure details are
 * left to the next prompt.
 */
function changeLines(
  terminal: Terminal,
  changed: RunStepDocument,
  { outageAt, seen, isAsked }: { outageAt: string | null; seen: Map<string, string>; isAsked: boolean },
): string[] {
  if (seen.get(changed.id) === changed.state) return [];
  seen.set(changed.id, changed.state);
  if (isAsked && (changed.state === 'waiting' || changed.state === 'pending')) return [];
  const elapsed = outageAt === null ? undefined : (Date.now() - Date.parse(outageAt)) / 1000;
  const lines = formatStepLines(terminal, changed, elapsed);
  return isAsked && (changed.state === 'failed' || changed.state === 'unknown') ? lines.slice(0, 1) : lines;
}
