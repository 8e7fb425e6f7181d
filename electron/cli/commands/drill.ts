import { describeEmulation } from '../../contract/drill.ts';
import { createExerciseCalendar, listExerciseDates } from '../../engine/data-folder/exercises/calendar.ts';
import { renderExerciseCalendar } from '../../engine/data-folder/exercises/calendar-file.ts';
import { listDueExercises } from '../../engine/data-folder/exercises/due-drills.ts';
import { writeReport } from '../../engine/reports/run-report/write-report.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { CliCommand } from '../cli-command.ts';
import { DAY_MS, pluralize } from '../../contract/wording.ts';
import { wholeNumber } from '../option-values.ts';
import { paperSourceOf } from '../../engine/recovery/tabletop/exercise-papers.ts';
import { HANDOUT_OPTION, type PaperFiles, SHEET_OPTION, writePapers } from '../write-papers.ts';
import { drillFirstCommand } from './demo.ts';
import { drillScoreCommand } from './drill-score.ts';

export function drillCommand(): CliCommand {
  return new CliCommand('exercises')
    .description('show the exercise schedule, and print or score tabletop exercises')
    .addCommand(drillFirstCommand())
    .addCommand(dueCommand())
    .addCommand(scheduleCommand())
    .addCommand(drillPrintCommand())
    .addCommand(drillScoreCommand());
}

function dueCommand(): CliCommand {
  return new CliCommand('due')
    .description('list due exercises, most overdue first')
    .example('blackstart exercises due --json')
    .handle(({ terminal, reader }) => {
      const { library, runs } = reader();
      const runbooks = library.inUse.runbooks();
      const due = listDueExercises(runbooks, runs.summaries(), Date.now());
      terminal.document({
        drills: due.map(({ runbook, title, kind, at, last, overdue_days, rehearsal_emulates }) => ({
          runbook,
          title,
          kind,
          at,
          last,
          overdue_days,
          rehearsal_emulates,
        })),
      });
      for (const drill of due)
        terminal.line(
          `${drill.at.slice(0, 10)}  ${drill.overdue_days > 0 ? terminal.paint('red', `${pluralize(drill.overdue_days, 'day', 'days')} overdue`) : 'not yet due'}  ${drill.runbook}: ${drill.title}`,
        );
      for (const note of emulationNotes(due)) terminal.line(note);
      return due.some(({ overdue_days }) => overdue_days > 0) ? EXIT.bad : EXIT.good;
    });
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
    .description('show the exercise schedule, overdue exercises first')
    .option('--days <n>', 'number of days to look ahead', wholeNumber(1, 3650), 365)
    .option('--ics <file>', 'also export the schedule as an iCalendar file')
    .example('blackstart exercises schedule --days 90 --ics exercises.ics')
    .handle(({ terminal, reader, path }, { days, ics }: { days: number; ics?: string }) => {
      const { library, runs } = reader();
      const now = Date.now();
      const { drills, after_events, results } = createExerciseCalendar(library.inUse.runbooks(), runs.summaries(), now);
      const dates = listExerciseDates(drills, now, now + days * DAY_MS);
      if (ics !== undefined) writeReport(path(ics), renderExerciseCalendar(dates, now));
      terminal.document({
        schedule: dates.map(({ at, drill }) => ({ ...drill, at })),
        after_events,
        results,
        ics: ics === undefined ? null : path(ics),
      });
      for (const { at, drill } of dates)
        terminal.line(
          `${at.slice(0, 10)}  ${drill.kind.padEnd(12)}  ${drill.runbook}: ${drill.title}${Date.parse(at) < now ? terminal.paint('red', `  ${pluralize(drill.overdue_days, 'day', 'days')} overdue`) : ''}`,
        );
      for (const drill of after_events)
        terminal.line(`after ${drill.after}  ${drill.kind}  ${drill.runbook}: ${drill.title}`);
      for (const note of emulationNotes([...dates.map(({ drill }) => drill), ...after_events])) terminal.line(note);
      if (ics !== undefined) terminal.line(`Wrote ${path(ics)}`);
    });
}

function drillPrintCommand(): CliCommand {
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
