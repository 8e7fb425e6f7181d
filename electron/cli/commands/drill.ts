import { join } from 'node:path';
import { describeEmulation, FIRST_DRILL_ID, FIRST_DRILL_MISTAKE } from '../../contract/drill.ts';
import { EngineError } from '../../contract/errors.ts';
import { drillEnvironment, openFirstDrill } from '../../engine/console/drill/open-first-drill.ts';
import { DRILL_TOOLS, runDrillTool } from '../../engine/console/drill/drill-tool.ts';
import { createDrillCalendar, listDrillDates } from '../../engine/console/drill/calendar.ts';
import { renderDrillCalendar } from '../../engine/console/drill/calendar-file.ts';
import { listDueDrills } from '../../engine/console/drill/due-drills.ts';
import { writeReport } from '../../engine/reports/run-report/write-report.ts';
import { exportReport } from '../../engine/console/tasks/export-report.ts';
import { runReadinessChecks } from '../../engine/console/data-folder/run-readiness-checks.ts';
import { isInteractiveSession, runInTerminal } from '../run-in-terminal.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import type { Session } from '../session.ts';
import { drillPrintCommand } from './drill-print.ts';
import { drillScoreCommand } from './drill-score.ts';
import { CliCommand } from '../cli-command.ts';
import { DAY_MS, pluralize } from '../../contract/wording.ts';
import { wholeNumber } from '../option-values.ts';

export function drillCommand(): CliCommand {
  return new CliCommand('exercises')
    .description('show the exercise schedule, and print or score tabletop exercises')
    .addCommand(firstCommand())
    .addCommand(prepareCommand())
    .addCommand(dueCommand())
    .addCommand(scheduleCommand())
    .addCommand(drillPrintCommand())
    .addCommand(drillScoreCommand())
    .addCommand(toolCommand());
}

function firstCommand(): CliCommand {
  return new CliCommand('first')
    .description('run the demo: recover a sample service and generate a report')
    .option('--fresh', 'recreate the sample service')
    .option('--by-hand', 'run the demo interactively; one step fails and you fix it')
    .option('--json-lines', 'stream events as JSON lines, followed by a run summary')
    .example('blackstart drill first')
    .handle(firstDrill);
}

async function firstDrill(
  session: Session,
  options: { fresh?: boolean; jsonLines?: boolean; byHand?: boolean },
): Promise<ExitStatus> {
  const isByHand = options.byHand === true;
  if (isByHand && !isInteractiveSession(session))
    throw new EngineError('usage', '--by-hand requires an interactive terminal.', {
      hint: 'Run the command in a terminal without --json, or omit --by-hand.',
    });
  const io = { ...session.io, env: { ...session.io.env, ...drillEnvironment() } };
  const { folder, made } = await openFirstDrill(session.folderOptions, options.fresh);
  try {
    session.terminal.progress(
      made
        ? 'Created a sample service with a backup, keys, certificates and an image.'
        : 'Using the existing sample service.',
    );
    const { checks, state } = await runReadinessChecks(folder, folder.library.find(FIRST_DRILL_ID).runbook);
    for (const { outcome, title, summary } of checks)
      session.terminal.progress(`  ${outcome === 'pass' ? '✓' : '✕'} ${title}: ${summary}`);
    session.terminal.progress(`Readiness: ${state.toLowerCase().replaceAll('_', ' ')}`);
    const answers = join(session.installation.runbooks, FIRST_DRILL_ID, 'answers.yaml');
    const params = isByHand ? FIRST_DRILL_MISTAKE : {};
    const status = await runInTerminal(
      { ...session, io },
      folder,
      {
        startAgain: ['drill', 'first', '--fresh', ...(isByHand ? ['--by-hand'] : [])],
        ...(isByHand ? {} : { answers }),
        ...(options.jsonLines === undefined ? {} : { jsonLines: options.jsonLines }),
      },
      async () =>
        folder.runs.start(
          { id: FIRST_DRILL_ID, mode: 'rehearsal', params, operator: 'Robin Vale' },
          isByHand ? 'step' : 'auto',
        ),
    );
    const report = join(folder.dataDir, 'first-drill-report.html');
    await exportReport(folder, { run: 'last', format: 'html', path: report });
    session.terminal.progress(`Report: ${report}`);
    return status;
  } finally {
    await folder.close();
  }
}

function prepareCommand(): CliCommand {
  return new CliCommand('prepare')
    .description('create the sample service without running the demo')
    .option('--fresh', 'recreate the sample service')
    .example('blackstart drill prepare --fresh')
    .handle(async ({ terminal, folderOptions }, { fresh }: { fresh?: boolean }) => {
      const { folder, made } = await openFirstDrill(folderOptions, fresh);
      await folder.close();
      terminal.document({ made, data_dir: folder.dataDir });
      terminal.line(`${made ? 'Created' : 'Already exists'}: ${folder.dataDir}`);
    });
}

function dueCommand(): CliCommand {
  return new CliCommand('due')
    .description('list due exercises, most overdue first')
    .example('blackstart drill due --json')
    .handle(({ terminal, reader }) => {
      const { library, runs } = reader();
      const runbooks = library.inUse.runbooks();
      const due = listDueDrills(runbooks, runs.summaries(), Date.now());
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
    .example('blackstart drill schedule --days 90 --ics exercises.ics')
    .handle(({ terminal, reader, path }, { days, ics }: { days: number; ics?: string }) => {
      const { library, runs } = reader();
      const now = Date.now();
      const { drills, after_events, results } = createDrillCalendar(library.inUse.runbooks(), runs.summaries(), now);
      const dates = listDrillDates(drills, now, now + days * DAY_MS);
      if (ics !== undefined) writeReport(path(ics), renderDrillCalendar(dates, now));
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

/** Helper tools called by the demo's steps. They do not open a data folder. */
function toolCommand(): CliCommand {
  return new CliCommand('tool')
    .description(`run a helper tool of the demo: ${Object.keys(DRILL_TOOLS).join(', ')}`)
    .argument('<argv...>', 'tool name and arguments')
    .allowUnknownOption()
    .example('blackstart drill tool query --database lanterns.sqlite --sql "SELECT count(*) FROM lanterns"')
    .action(async (argv: string[]) => {
      await runDrillTool(argv, (text) => void process.stdout.write(text));
    });
}
