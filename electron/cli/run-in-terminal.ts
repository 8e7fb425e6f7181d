/**
 * Executes a run from the command line. Shows live progress, takes answers from a file or from prompts, and prints the
 * result.
 */
import { captureLines, printBriefResult } from './recover/brief-result.ts';
import { EXIT, type ExitStatus } from '../contract/exit-codes.ts';
import type { RunDocument, RunView } from '../contract/run.ts';
import type { RunPace } from '../contract/run/events.ts';
import { isFinalRunStatus } from '../contract/run/final-status.ts';
import { toRunDocument } from '../engine/recovery/run/state/run-document.ts';
import type { Mode } from '../contract/vocabulary.ts';
import type { DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import { type Answers, parseAnswers } from '../engine/recovery/run/manager/answers.ts';
import type { LiveRun } from '../engine/recovery/run/manager/live-run.ts';
import type { RunEnd } from '../engine/recovery/run/manager/run-with-answers.ts';
import { printCommand, printHowToResume, resumeArgs } from './how-to-resume.ts';
import { toJsonLine } from './printable.ts';
import { type AttendOptions, attendRuns } from './run-in-terminal/attend-runs.ts';
import { offerToClose } from './run-in-terminal/closing.ts';
import { formatRunHeading, printFigures, printResult, printStages, printVerdict } from './run-text.ts';
import type { Session } from './session.ts';
import { isInteractiveSession } from './terminal.ts';
import { printRemainingWork } from './normal-text.ts';
import { formatHandover } from './handover-text.ts';
import { toHealthList } from '../contract/health-table.ts';
import { printHealthTable } from './health-text.ts';
import { printRunComparison } from './comparison-text.ts';
import { askDataTime } from './run-in-terminal/walk-step.ts';
import { Questions } from './run-in-terminal/questions.ts';

export interface RunInTerminalOptions extends AttendOptions {
  /** Answers to use if there is no answers file. */
  scripted?: Answers;
  /** Command that restarts the run. Set if the run has its own data folder, where `resume` would not find it. */
  startAgain?: readonly string[];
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
  const file = options.answers;
  const text = file === undefined ? '' : session.readText(file);
  const answers = file === undefined ? (options.scripted ?? {}) : parseAnswers(text, file);
  return attendRuns(session, folder, options, async ({ drive }) => {
    const live = await begin(answers, text);
    return reportRun(session, folder, options, { id: live.id, answers, outcome: await drive(live, answers) });
  });
}

export interface DrivenRun {
  id: string;
  answers: Answers;
  outcome: RunEnd;
}

/** Prints the result of a run, and how to resume it. */
export async function reportRun(
  session: Session,
  folder: DataFolder,
  options: RunInTerminalOptions,
  { id, answers, outcome }: DrivenRun,
): Promise<ExitStatus> {
  const isAsked = isInteractiveSession(session) && folder.runs.stateOf(id).exercise === null;
  if (isAsked && folder.runs.stateOf(id).created.attended === true)
    await askDataTime(new Questions(session.io), folder, folder.runs.view(id));
  const view = folder.runs.view(id);
  printOutcome(session, folder, view, options);
  if (outcome.exit !== EXIT.good && options.startAgain !== undefined)
    printCommand(session, `\n${outcome.why.replace(/\.$/u, '')}. To start over, run:`, options.startAgain);
  else if (outcome.exit !== EXIT.good && !hasPrintedVerdict(session, view, options))
    printWhyStopped(session, folder, outcome, { view, given: { path: options.answers ?? null, answers }, isAsked });
  if (isAsked && options.answers === undefined) await offerToCloseIncident(session, folder, view);
  return outcome.exit;
}

function hasPrintedVerdict({ terminal }: Session, { state }: RunView, { jsonLines }: RunInTerminalOptions): boolean {
  return state === 'succeeded' && !terminal.json && jsonLines !== true;
}

/** Prompts the operator to close the incident once its last system is recovered. */
async function offerToCloseIncident(
  session: Session,
  folder: DataFolder,
  { mode, state, incident, operator, runbook, coverage }: RunView,
): Promise<void> {
  if (mode !== 'live' || incident === undefined || operator === null) return;
  const { total, closed } = folder.incidents.show(incident.id);
  if (closed !== null) return;
  if (state === 'aborted' || (state === 'succeeded' && coverage?.lacks_server === true))
    printCommand(session, 'The incident remains open. To start another attempt, run:', ['recover', runbook.id]);
  if (state === 'succeeded' && total.recovered === total.of)
    await offerToClose(session, folder, incident.id, operator.name);
}

/**
 * An interactive user has already seen the prompt. Otherwise, this prints the pending inputs and an answers file for
 * them.
 */
function printWhyStopped(
  session: Session,
  folder: DataFolder,
  { why }: RunEnd,
  { view, given, isAsked }: { view: RunView; given: { path: string | null; answers: Answers }; isAsked: boolean },
): void {
  const { terminal } = session;
  const isOver = isFinalRunStatus(view.state);
  if (isOver) return terminal.progress(`${why.replace(/\.$/u, '')}.`);
  if (!isAsked) return printHowToResume(session, folder, { view, given, why });
  terminal.progress('\nRun paused. Progress has been saved.');
  printCommand(session, 'To resume, run:', resumeArgs(view.id, given.path));
}

function printOutcome(
  session: Session,
  folder: DataFolder,
  view: RunView,
  { jsonLines, verbose }: RunInTerminalOptions,
): void {
  const { io, terminal, command } = session;
  const run: RunDocument = toRunDocument(view);
  const isBrief = verbose !== true && jsonLines !== true && !terminal.json;
  if (isBrief && view.mode === 'live' && view.state === 'succeeded' && view.incident !== undefined) {
    const systems = [formatRunHeading(view), ...captureLines(terminal, (lines) => printFigures(lines, view))];
    const result = captureLines(terminal, (lines) => printVerdict(lines, view));
    printBriefResult({ terminal, command }, folder, { incident: view.incident.id, runs: [view] }, { systems, result });
    return;
  }
  if (jsonLines === true) io.stdout.write(toJsonLine({ type: 'run.summary', run }));
  else if (terminal.json) terminal.document({ run });
  else if (run.finished_at === null) {
    // An attended run has shown the table at its prompt.
    if (!isInteractiveSession(session)) printHealthTable(terminal, [view]);
  } else {
    printRunComparison({ terminal, command }, view, { isBrief: view.mode === 'live' && verbose !== true });
    printHealthTable(terminal, [view]);
    if (view.rebuild?.comparison !== undefined || toHealthList([view]) !== null) terminal.line('');
    if (view.pace !== undefined && terminal.interactive) printStages(terminal, view);
    else {
      terminal.line(formatRunHeading(view));
      printResult(terminal, view);
    }
  }
  if (jsonLines === true || terminal.json) return;
  const handover = formatHandover(folder, view);
  if (handover.length > 0) terminal.line('', ...handover);
  if (view.incident !== undefined)
    printRemainingWork({ terminal, command }, folder, folder.incidents.show(view.incident.id));
}
