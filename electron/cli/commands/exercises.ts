import { type CalendarEntry, describeEmulation, sortByDueDate } from '../../contract/exercises.ts';
import { DEFAULT_DAYS_AHEAD, listCalendarDates } from '../../engine/data-folder/exercises/calendar.ts';
import { renderCalendarFile } from '../../engine/data-folder/exercises/calendar-file.ts';
import { readCalendar } from '../../engine/data-folder/exercises/read-calendar.ts';
import type { Terminal } from '../terminal.ts';
import { writeReport } from '../../engine/reports/run-report/write-report.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { CliCommand } from '../cli-command.ts';
import { pluralize } from '../../contract/wording.ts';
import { wholeNumber } from '../option-values.ts';
import { paperSourceOf } from '../../engine/recovery/tabletop/exercise-handouts.ts';
import { HANDOUT_OPTION, type PaperFiles, SHEET_OPTION, writePapers } from '../write-handouts.ts';
import { exercisesFirstCommand } from './demo.ts';
import { EngineError } from '../../contract/errors.ts';
import type { RunView } from '../../contract/run.ts';
import { formatExerciseTime } from '../../contract/tabletop/plan.ts';
import type { ExerciseView, InjectView } from '../../contract/tabletop/view.ts';
import { isPassed, type ExerciseResult } from '../../contract/tabletop/result.ts';
import { inOrderOfTime } from '../../engine/reports/run-report/after-action/course.ts';
import { formatExerciseResult } from '../run-text.ts';

export function exercisesCommand(): CliCommand {
  return new CliCommand('exercises')
    .description('show the exercise schedule, and print or score tabletop exercises')
    .addCommand(exercisesFirstCommand())
    .addCommand(dueCommand())
    .addCommand(scheduleCommand())
    .addCommand(exercisesPrintCommand())
    .addCommand(exercisesScoreCommand());
}

function dueCommand(): CliCommand {
  return new CliCommand('due')
    .description('list due exercises and key ceremonies, most overdue first')
    .example('blackstart exercises due --json')
    .handle(({ terminal, reader }) => {
      const { drills, ceremonies } = readCalendar(reader(), Date.now());
      terminal.document({
        drills: drills.map(({ runbook, title, kind, at, last, overdue_days, rehearsal_emulates }) => ({
          runbook,
          title,
          kind,
          at,
          last,
          overdue_days,
          rehearsal_emulates,
        })),
        ceremonies,
      });
      const due = sortByDueDate(drills, ceremonies);
      for (const entry of due)
        terminal.line(
          `${entry.at.slice(0, 10)}  ${entry.overdue_days > 0 ? paintOverdue(terminal, entry) : 'not yet due'}  ${nameEntry(entry)}`,
        );
      for (const note of emulationNotes(drills)) terminal.line(note);
      return due.some(({ overdue_days }) => overdue_days > 0) ? EXIT.bad : EXIT.good;
    });
}

function paintOverdue(terminal: Terminal, { overdue_days }: CalendarEntry): string {
  return terminal.paint('red', `${pluralize(overdue_days, 'day', 'days')} overdue`);
}

function nameEntry(entry: CalendarEntry): string {
  if (entry.kind !== 'ceremony') return `${entry.runbook}: ${entry.title}`;
  return `${entry.key}: ${entry.title} (${pluralize(entry.tasks.length, 'verification', 'verifications')})`;
}

/** Returns one note per runbook, even if it is scheduled on several dates. */
function emulationNotes(drills: readonly { runbook: string; rehearsal_emulates?: string | undefined }[]): Set<string> {
  return new Set(
    drills.flatMap(({ runbook, rehearsal_emulates }) =>
      rehearsal_emulates === undefined ? [] : [`${runbook}: ${describeEmulation(rehearsal_emulates)}`],
    ),
  );
}

function scheduleCommand(): CliCommand {
  return new CliCommand('schedule')
    .description('show the schedule of exercises and key ceremonies, overdue ones first')
    .option('--days <n>', 'number of days to look ahead', wholeNumber(1, 3650), DEFAULT_DAYS_AHEAD)
    .option('--ics <file>', 'also export the schedule as an iCalendar file')
    .example('blackstart exercises schedule --days 90 --ics exercises.ics')
    .handle(({ terminal, reader, path }, { days, ics }: { days: number; ics?: string }) => {
      const now = Date.now();
      const calendar = readCalendar(reader(), now);
      const { after_events, results } = calendar;
      const dates = listCalendarDates(calendar, now, days);
      const schedule = dates.filter((entry) => entry.kind !== 'ceremony');
      if (ics !== undefined) writeReport(path(ics), renderCalendarFile(dates, now));
      terminal.document({
        schedule,
        ceremonies: dates.filter(({ kind }) => kind === 'ceremony'),
        after_events,
        results,
        ics: ics === undefined ? null : path(ics),
      });
      for (const entry of dates)
        terminal.line(
          `${entry.at.slice(0, 10)}  ${entry.kind.padEnd(12)}  ${nameEntry(entry)}${Date.parse(entry.at) < now ? `  ${paintOverdue(terminal, entry)}` : ''}`,
        );
      for (const drill of after_events)
        terminal.line(`after ${drill.after}  ${drill.kind}  ${drill.runbook}: ${drill.title}`);
      for (const note of emulationNotes([...schedule, ...after_events])) terminal.line(note);
      if (ics !== undefined) terminal.line(`Wrote ${path(ics)}`);
    });
}

function exercisesPrintCommand(): CliCommand {
  return new CliCommand('print')
    .description('export the facilitator guide and handout of a tabletop exercise for printing')
    .runArgument()
    .option(...SHEET_OPTION)
    .option(...HANDOUT_OPTION)
    .example('blackstart exercises print last --sheet sheet.html --handout handout.html')
    .handle(async (session, run: string, options: PaperFiles) => {
      session.terminal.document(await writePapers(session, options, paperSourceOf(session.reader().runs.view(run))));
    });
}

function exercisesScoreCommand(): CliCommand {
  return new CliCommand('score')
    .description('show the result, ratings and score of a tabletop exercise')
    .runArgument()
    .example('blackstart exercises score last --json')
    .note('Exits with 0 if the exercise passed, 1 if it failed or was not evaluated, and 5 if it has not ended.')
    .handle(({ terminal, reader }, run: string) => {
      const view = reader().runs.view(run);
      const { exercise, tabletop } = view;
      if (exercise === undefined || tabletop === undefined)
        throw new EngineError('refused', `Run ${view.id} is not a tabletop exercise and has no score.`, {
          hint: 'To list runs and their modes, run: blackstart runs',
        });
      if (terminal.json) terminal.document(scoreDocument(view, exercise, tabletop));
      else print(terminal, exercise, tabletop);
      if (view.finished_at === null) return EXIT.waiting;
      return isPassed(tabletop.outcome) === true ? EXIT.good : EXIT.bad;
    });
}

function scoreDocument(
  view: RunView,
  { score, injects, objectives, clock, ended, plan }: ExerciseView,
  { outcome, summary }: ExerciseResult,
) {
  const seconds = (ms: number | null): number | null => (ms === null ? null : ms / 1000);
  return {
    run: view.id,
    runbook: view.runbook,
    title: plan.title,
    state: view.state,
    outcome,
    summary,
    ended: ended === null ? null : { why: ended.why, reason: ended.reason },
    exercise_s: clock.h_ms / 1000,
    score: {
      points: score.points,
      scored: score.judged,
      possible: score.come,
      planned: score.possible,
      pass: score.pass,
      open: score.open,
      passed: score.passed,
    },
    injects: injects.map(({ id, title, state, due_ms, fired, withdrawn, points, possible, expectations }) => ({
      id,
      title,
      state,
      due_s: seconds(due_ms),
      fired_s: seconds(fired?.h_ms ?? null),
      fired_at: fired?.at ?? null,
      early_s: seconds(fired?.early_ms ?? null),
      withdrawn: withdrawn?.reason ?? null,
      points,
      possible,
      expectations: expectations.map(
        ({ action, within_s, score: worth, verdict, late, seen_ms, points: got, note }) => ({
          action,
          within_s,
          score: worth,
          verdict,
          late,
          seen_s: seconds(seen_ms),
          points: got,
          note,
        }),
      ),
    })),
    objectives: objectives.map(({ id, text, rating, reason }) => ({ id, text, rating, reason })),
    rto: view.rto,
  };
}

function print(terminal: Terminal, { injects, objectives, plan }: ExerciseView, result: ExerciseResult): void {
  terminal.line(`EXERCISE  ${plan.title}`);
  for (const inject of inOrderOfTime(injects)) printInject(terminal, inject);
  for (const { text, rating, reason } of objectives)
    terminal.line(`  ${rating ?? '–'}  ${text}${reason === null ? '' : `: ${reason}`}`);
  terminal.line(formatExerciseResult(terminal, result));
}

function printInject(terminal: Terminal, { title, state, due_ms, fired, withdrawn, expectations }: InjectView): void {
  const when =
    fired === null ? (due_ms === null ? 'manual' : formatExerciseTime(due_ms)) : formatExerciseTime(fired.h_ms);
  terminal.line(
    `${when.padEnd(10)} ${title}${state === 'fired' ? '' : state === 'withdrawn' ? `: withdrawn, ${withdrawn?.reason ?? ''}` : ': not delivered'}`,
  );
  if (state !== 'fired') return;
  for (const { action, verdict, late, points, score } of expectations)
    terminal.line(
      `           ${(verdict === null ? 'open' : late ? 'late' : verdict).padEnd(7)} ${points} of ${score}  ${action}`,
    );
}
