/** Drives runs from this terminal: shows their progress, asks one question at a time, and stops them on a signal. */
import { dirname } from 'node:path';
import { isRebuild, stageRequestOf } from '../../contract/step.ts';
import { systemName } from '../../contract/wording.ts';
import { createTurns } from '../../engine/base/platform/turns.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import type { Answers } from '../../engine/recovery/run/manager/answers.ts';
import type { LiveRun } from '../../engine/recovery/run/manager/live-run.ts';
import { type RunEnd, runWithAnswers } from '../../engine/recovery/run/manager/run-with-answers.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';
import { askOperator, nextStepNeedingPerson } from './operator.ts';
import { Questions } from './questions.ts';
import type { TerminalPrompt } from './terminal-prompt.ts';
import { type WatchOptions, watchRuns } from './watch-runs.ts';
import { formatComparisons } from '../comparison-text.ts';
import { toOneLine } from '../printable.ts';
import { formatCutoverFindings } from '../handover-text.ts';
import { CutoverPrompt, describeCutover } from './ask-cutover.ts';
import { isAtCutover } from '../../contract/cutover.ts';

export interface AttendOptions extends WatchOptions {
  answers?: string;
  /** Name of the user who retries previously failed steps. See `AnsweringOptions`. */
  retry?: string | undefined;
}

export interface Attendance {
  /** Resolves when the run has ended or is parked. Several runs can be driven at once. */
  drive: (live: LiveRun, answers: Answers) => Promise<RunEnd>;
  /** Prints above an open prompt. */
  say: (text: string) => void;
  signal: AbortSignal;
}

export async function attendRuns<T>(
  session: Session,
  folder: DataFolder,
  options: AttendOptions,
  work: (attendance: Attendance) => Promise<T>,
): Promise<T> {
  const { io, terminal } = session;
  const stop = new AbortController();
  const { signal } = stop;
  const interrupt = (name: NodeJS.Signals): void => {
    // Only Ctrl-C means that a user is waiting for feedback.
    if (name === 'SIGINT') terminal.progress('\nStopping running programs. You can resume this run later.');
    stop.abort();
  };
  const questions = new Questions(io);
  const prompt = { folder, terminal, questions, path: session.typedPath, signal, isBrief: options.isBrief === true };
  const ask = askInTurns(prompt, options);
  const drive: Attendance['drive'] = (live, answers) => {
    const isAsked = isInteractiveSession(session) && live.runState.exercise === null;
    announce(prompt, live, { ...options, isAsked });
    const stopShowing = showFindingsBeforeCutover(prompt, live);
    return runWithAnswers(live, answers, {
      people: folder.people,
      env: io.env,
      folder: options.answers === undefined ? io.cwd : dirname(session.path(options.answers)),
      signal,
      retry: options.retry,
      askOperator: isAsked ? ask : undefined,
    }).finally(stopShowing);
  };
  const unwatch = watchRuns(session, folder, options, questions);
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt).once('SIGHUP', interrupt);
  try {
    return await work({ drive, say: (text) => questions.say(text), signal });
  } finally {
    process
      .removeListener('SIGINT', interrupt)
      .removeListener('SIGTERM', interrupt)
      .removeListener('SIGHUP', interrupt);
    unwatch();
  }
}

const VIEW_INTERVAL_MS = 20_000;

/** An answers file confirms the cutover at once, so the findings are printed as soon as they exist, and again on a resume. */
function showFindingsBeforeCutover({ folder, terminal, questions }: TerminalPrompt, live: LiveRun): () => void {
  const { id } = live;
  let shown = '';
  let builtAt = 0;
  const show = (): void => {
    if (live.runState.mode !== 'live') return;
    const view = folder.runs.view(id);
    builtAt = performance.now();
    const [summary, ...rows] = formatComparisons(terminal, [view.rebuild?.comparison ?? []].flat(), { isBrief: true });
    const compared = summary === undefined ? [] : [`${systemName(view.system)}: ${summary}`, ...rows].map(toOneLine);
    const text = [...compared, ...formatCutoverFindings(view)].join('\n');
    if (text !== '' && text !== shown) questions.print(text);
    shown = text;
  };
  // The view of a run with a hundred restore steps is too slow to build after each.
  const isDue = (): boolean => {
    const open = live.runState.order.filter(({ state }) => state === 'pending' || state === 'running');
    return performance.now() - builtAt > VIEW_INTERVAL_MS || !open.some(({ plan }) => stageRequestOf(plan.block));
  };
  show();
  return folder.runs.subscribe((news) => {
    if (news.kind !== 'event' || news.run !== id) return;
    const { type, data } = news.event;
    const step =
      type === 'step.result' ? live.runState.order.find(({ plan }) => plan.path === data['step']) : undefined;
    const verb = step?.plan.block.at?.verb;
    if ((type === 'backup.restored' && isDue()) || verb === 'compare' || verb === 'hand-over') show();
  });
}

function announce(
  { terminal, questions }: TerminalPrompt,
  { id, runState }: LiveRun,
  { namesSystems, verbose, isAsked }: AttendOptions & { isAsked: boolean },
): void {
  const warnings = [...runState.chosenCopies.values()].flatMap(({ newer_match }) => newer_match ?? []);
  if (namesSystems === true) {
    for (const line of [`run ${id}`, ...warnings]) questions.say(`${systemName(runState.created.system)}: ${line}`);
    return;
  }
  terminal.progress(...warnings, `Run ${id}`);
  if (isAsked && verbose !== true && isRebuild(runState.plan))
    terminal.progress('Commands are recorded in the run report. To print them as they run, use --verbose.');
}

/** While one system's question is open, the other runs continue. Leaving a question pauses only its own system. */
function askInTurns(prompt: TerminalPrompt, { namesSystems }: AttendOptions): (live: LiveRun) => Promise<boolean> {
  const { folder, terminal, questions, signal } = prompt;
  const takeTurn = createTurns();
  const queued = new Set<LiveRun>();
  const cutover = new CutoverPrompt(prompt, () => signal.aborted || queued.size > 0);
  const waitsForCutover = ({ id }: LiveRun): boolean => isAtCutover(folder.runs.view(id));
  let asking: string | null = null;
  return (live) => {
    if (waitsForCutover(live)) return takeTurn('prompt', async () => !waitsForCutover(live) || cutover.ask(live));
    if (namesSystems !== true) return askOperator(prompt, live);
    const name = systemName(live.runState.created.system);
    if (asking !== null)
      questions.say(terminal.paint('amber', `${name} needs you next. To pause ${asking} and switch, press Ctrl-C.`));
    queued.add(live);
    return takeTurn('prompt', async () => {
      queued.delete(live);
      const view = folder.runs.view(live.id);
      const step = nextStepNeedingPerson(view);
      // An answer for another system may have settled this question too.
      if (signal.aborted || !live.isOwned || step === null || isAtCutover(view)) return true;
      asking = name;
      questions.say(`\n${terminal.paint('bold', `── ${name} ──`)}`);
      // A runbook can have a cutover of its own, and the output of the hand-over is not printed.
      if (step.waiting_for === 'confirmation' && view.rebuild?.handover != null && view.restored_at === null)
        questions.print(describeCutover(prompt, { runs: [live.id], unfinished: [] }).join('\n'));
      const goesOn = await askOperator(prompt, live).finally(() => (asking = null));
      if (!goesOn && !signal.aborted)
        questions.say(`${name} is paused. Systems that do not depend on it continue; Ctrl-C stops them too.`);
      return goesOn;
    });
  };
}
