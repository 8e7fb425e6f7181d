/** Formats a run for the terminal: one line per step, followed by the timings. */
import { describeLateBackup } from '../contract/restore-points.ts';
import { NOT_ISOLATED } from '../contract/isolation.ts';
import type { RunDocument, RunStepDocument, RunView, StepStatus } from '../contract/run.ts';
import {
  isStageStep,
  STAGE_STATUS_LABELS,
  stagesOfRun,
  type StageStatus,
  type RunStage,
} from '../contract/run/stages.ts';
import { formatClock, formatDuration, formatUtcDateTime, formatUtcTime, SPELLED_OUT } from '../contract/wording.ts';
import type { Judgement } from '../contract/run/conclusion.ts';
import { isRecovered, judgeRun } from '../contract/run/outcome.ts';
import { isWithinAsStated } from '../contract/run/stated-loss.ts';
import { formatForShell } from './own-command.ts';
import type { Colour, Terminal } from './terminal.ts';
import { describeStartCorrection } from '../contract/start-correction.ts';
import { describeResult, type ExerciseResult } from '../contract/tabletop/result.ts';
import {
  formatRecoveryTime,
  assessRto,
  recoveryTimeOf,
  describeLinkCondition,
  forecastOf,
  hasUnrestored,
  NOT_RESTORED,
} from '../contract/recovery-time.ts';
import { describeTransfer } from '../contract/transfer-forecast.ts';
import { statementLines } from '../contract/run/confirm-statement.ts';
import { WALK_LABELS } from '../contract/run/walk.ts';

const MARK: Readonly<Record<StepStatus, readonly [string, Colour]>> = {
  pending: ['○', 'dim'],
  waiting: ['◆', 'amber'],
  running: ['▶', 'blue'],
  succeeded: ['✓', 'green'],
  failed: ['✕', 'red'],
  skipped: ['–', 'dim'],
  deferred: ['→', 'dim'],
  overridden: ['◇', 'amber'],
  unknown: ['?', 'amber'],
  not_executed: ['·', 'dim'],
};

const WALK_MARK = { done: MARK.succeeded, talked: ['~', 'amber'], failed: MARK.failed } as const;

function formatWalkedStep(terminal: Terminal, step: RunStepDocument, answer: keyof typeof WALK_MARK): string {
  const [mark, colour] = WALK_MARK[answer];
  const label = terminal.paint(colour, WALK_LABELS[answer].toLowerCase().padEnd(12));
  const budget = step.budget_s === null ? '' : ` of ${formatDuration(step.budget_s)}`;
  return `${terminal.paint(colour, mark)} ${step.id.padEnd(28)} ${label} ${formatDuration(step.human_s)}${budget}`;
}

/** Formats a step as its mark, ID, state, duration and budget. Failure details follow on separate lines. */
export function formatStepLines(
  terminal: Terminal,
  step: RunStepDocument & { simulated?: boolean },
  elapsedSeconds?: number,
): string[] {
  const clock = elapsedSeconds === undefined ? '' : `${formatClock(elapsedSeconds)}  `;
  if (step.walked !== undefined) return [`${clock}${formatWalkedStep(terminal, step, step.walked.answer)}`];
  if (step.simulated === true && step.state === 'succeeded')
    return [`${clock}${terminal.paint('amber', '~')} ${step.id.padEnd(28)} ${terminal.paint('amber', 'simulated')}`];
  const [mark, colour] = MARK[step.state];
  const time =
    step.started_at !== null && step.finished_at !== null
      ? formatDuration((Date.parse(step.finished_at) - Date.parse(step.started_at)) / 1000)
      : '';
  const budget = step.budget_s === null ? '' : ` of ${formatDuration(step.budget_s)}`;
  const late = describeDeadline(step);
  const head = `${clock}${terminal.paint(colour, mark)} ${step.id.padEnd(28)} ${terminal.paint(colour, step.state.replace('_', ' ').padEnd(12))} ${[time === '' ? '' : `${time}${budget}`, late].filter((part) => part !== '').join(', ')}`;
  const why = step.reason === undefined ? [] : statementLines(step.reason).map((line) => `      ${line}`);
  const said = (step.said ?? '').split('\n').flatMap((line) => (line === '' ? [] : [`        ${line}`]));
  // Skip the assertion that the step's reason already mentions.
  const broken = step.assertions
    .filter(({ ok, actual }) => !ok && step.reason?.includes(actual) !== true)
    .map(
      ({ title, expected, actual }) =>
        `      ${title === undefined ? '' : `${title}: `}expected ${expected}, got ${actual}`,
    );
  const open = (step.unjudged ?? []).map((words) => `      not verified because the command did not run: ${words}`);
  return [head.trimEnd(), ...why, ...said, ...broken, ...open];
}

/** Describes the deadline that the runbook sets for a step, if it is still pending or was missed. */
function describeDeadline({ due, state }: RunStepDocument): string {
  if (due === undefined || due.by === null || due.met === true) return '';
  const by = `${formatUtcTime(due.by)} UTC`;
  if (due.met === false) return `late (was due by ${by})`;
  return state === 'running' || state === 'waiting' ? `due by ${by}` : '';
}

/** A run that reaches its end can still fail. */
export function formatRunHeading({ id, mode, state, runbook }: RunView): string {
  const status = state === 'succeeded' ? 'finished' : state;
  return `Run ${id}, ${mode}, ${status}: ${runbook.id}`;
}

export function printRun(terminal: Terminal, run: RunView): void {
  terminal.line(formatRunHeading(run));
  for (const step of run.steps) for (const line of formatStepLines(terminal, step)) terminal.line(`  ${line}`);
  printResult(terminal, run);
}

const LINE_MARK: Readonly<Record<StageStatus, readonly [string, Colour]>> = {
  pending: MARK.pending,
  ready: MARK.waiting,
  running: MARK.running,
  waiting: MARK.waiting,
  blocked: MARK.deferred,
  failed: MARK.failed,
  unknown: MARK.unknown,
  done: MARK.succeeded,
  different: MARK.overridden,
  partial: MARK.overridden,
  simulated: MARK.skipped,
  'not-run': MARK.not_executed,
  'not-restored': MARK.failed,
  'not-needed': MARK.skipped,
};

/** Formats a stage, for example `✓ 2  Restore the database  Done  42 min of 1 h`. */
export function formatStage(terminal: Terminal, line: RunStage, all: readonly RunStage[]): string {
  const [mark, colour] = LINE_MARK[line.status];
  const title = line.title.padEnd(Math.max(...all.map((one) => one.title.length)));
  const times = [line.elapsed_s, line.target_s].flatMap((seconds) =>
    seconds === null ? [] : [formatDuration(seconds)],
  );
  const time = `${line.elapsed_s === null && line.target_s !== null ? 'budget ' : ''}${times.join(' of ')}`;
  const status = terminal.paint(colour, STAGE_STATUS_LABELS[line.status].padEnd(11));
  return `${terminal.paint(colour, mark)} ${line.number}  ${title}  ${status}  ${time}`.trimEnd();
}

/**
 * Prints the stages, expanding those that are in progress or incomplete. Steps outside any stage are only listed while
 * they need attention.
 */
export function printStages(terminal: Terminal, view: RunView): void {
  const lines = stagesOfRun(view, Date.now());
  const printSteps = (steps: readonly RunStepDocument[]): void => {
    for (const step of steps) for (const row of formatStepLines(terminal, step)) terminal.line(`       ${row}`);
  };
  terminal.line(formatRunHeading(view));
  for (const line of lines) {
    terminal.line(`  ${formatStage(terminal, line, lines)}`);
    if (!['pending', 'done', 'not-run'].includes(line.status)) printSteps(line.steps);
  }
  const others = view.steps.filter(
    (step) =>
      !isStageStep(step) && (step.waiting_for !== null || step.state === 'running' || step.state === 'deferred'),
  );
  if (others.length > 0) terminal.line('  Notifications and cleanup');
  printSteps(others);
  printResult(terminal, view);
}

export function formatExerciseResult(terminal: Terminal, result: ExerciseResult): string {
  const colour = result.outcome === 'passed' ? 'green' : result.outcome === 'failed' ? 'red' : 'amber';
  return terminal.paint(colour, describeResult(result));
}

function printIsolation(terminal: Terminal, { server_isolated }: Pick<RunDocument, 'server_isolated'>): void {
  if (server_isolated === false) terminal.line(terminal.paint('amber', NOT_ISOLATED.rehearsal));
}

export function printResult(terminal: Terminal, run: RunView): void {
  printFigures(terminal, run);
  printVerdict(terminal, run);
}

export function printFigures(terminal: Terminal, run: RunView): void {
  if (run.tabletop !== undefined) return terminal.line(formatExerciseResult(terminal, run.tabletop));
  const { rto, rpo, clocks } = run;
  const span = (seconds: number | null): string => (seconds === null ? 'not measured' : formatDuration(seconds));
  const compared = (figure: RunDocument['rto'], objective: string): string => {
    const { target_s, met } = figure;
    if (target_s === null) return `no ${objective} set`;
    if (isWithinAsStated(figure)) return `${objective} ${span(target_s)}: within it, as stated`;
    const verdict = met === null ? '' : `: ${terminal.paint(met ? 'green' : 'red', met ? 'met' : 'missed')}`;
    return `${objective} ${span(target_s)}${verdict}`;
  };
  for (const correction of run.outage_corrections ?? [])
    terminal.line(`Incident start corrected ${describeStartCorrection(correction)}`);
  const time = recoveryTimeOf(run);
  const met = assessRto(run, isRecovered(run));
  const transfer = forecastOf(time);
  const condition = met === true && transfer?.speed === null ? describeLinkCondition(time) : '';
  terminal.line(
    `Recovery time: ${formatRecoveryTime(time)}; ${compared({ ...rto, met }, SPELLED_OUT.RTO)}${condition}`,
  );
  if (transfer !== undefined) terminal.line(`Transfer:      ${describeTransfer(transfer)}`);
  const loss = rpo.has_no_data ? 'no data' : span(rpo.achieved_s);
  terminal.line(
    `Data loss:     ${hasUnrestored(run.coverage) ? NOT_RESTORED : loss}; ${compared(rpo, SPELLED_OUT.RPO)}`,
  );
  if (rpo.has_late_copy) terminal.line(terminal.paint('amber', describeLateBackup(rpo.has_future_copy).warning));
  terminal.line(
    `Time spent: automated ${span(clocks.tool_s)}, manual ${span(clocks.human_s)}, waiting for third parties ${span(clocks.blocked_s)}`,
  );
  printIsolation(terminal, run);
  for (const { step, pids, command, stop } of run.left_running ?? []) {
    terminal.line(`Left running by step ${step}: ${command} (PID ${pids.join(', ')})`);
    terminal.line('  To stop it, run:', ...`  ${formatForShell(stop)}`.split('\n'));
  }
  if (run.forecast_finish !== null) terminal.line(`Estimated completion: ${formatUtcDateTime(run.forecast_finish)}`);
}

const OUTCOME_MARK = { success: MARK.succeeded, warning: MARK.overridden, failure: MARK.failed } as const;

/** Prints the same verdict as the window. A tabletop exercise has its own result. */
export function printVerdict(terminal: Terminal, view: RunView): void {
  const outcome = judgeRun(view);
  if (outcome !== null) printOutcome(terminal, outcome);
}

export function printOutcome(terminal: Terminal, outcome: Judgement): void {
  const [mark, colour] = OUTCOME_MARK[outcome.result];
  terminal.line(`${terminal.paint(colour, `${mark} ${outcome.title}.`)} ${outcome.summary}`);
  for (const warning of outcome.warnings) terminal.line(`  ${warning}`);
}
