import { systemName } from '../../contract/wording.ts';
import type { IncidentMode } from '../../contract/incident-view.ts';
import { printIncident } from '../incident-text.ts';
import { CliCommand } from '../cli-command.ts';
import { incidentReportText } from '../../engine/features/after-incident/export-report.ts';
import { writeReport } from '../../engine/reports/run-report/write-report.ts';
import { wholeNumber } from '../option-values.ts';
import { NOTHING_SAID, OpenWork, HealthCheckAnswer } from '../../contract/closing.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { concludeIncident } from '../../engine/features/after-incident/close-incident.ts';
import { askToClose } from '../run-in-terminal/closing.ts';
import { newReportFile } from '../new-report-file.ts';
import { isInteractiveSession } from '../terminal.ts';
import { toRunDocument } from '../../engine/recovery/run/state/run-document.ts';
import { EngineError } from '../../contract/errors.ts';
import { prepareDataTime } from '../../engine/features/after-incident/date-restored-data.ts';
import { printResult } from '../run-text.ts';

const INCIDENT = 'incident ID, ID prefix, or "last" for the latest open incident';

export function incidentCommand(): CliCommand {
  return new CliCommand('incident')
    .description('manage incidents: affected systems, runs and reports')
    .addCommand(openCommand())
    .addCommand(addCommand())
    .addCommand(removeCommand())
    .addCommand(showCommand())
    .addCommand(incidentCorrectCommand())
    .addCommand(listCommand())
    .addCommand(closeCommand())
    .addCommand(markUpCommand())
    .addCommand(reportCommand());
}

function openCommand(): CliCommand {
  return new CliCommand('open')
    .description('open an incident; recovery time for all its runs is measured from the incident start')
    .argument('<title>', 'short description of the incident')
    .choiceOption('--mode <mode>', 'mode for all runs in the incident', ['live', 'rehearsal'], 'live')
    .timeOption('--incident-start <time>', 'incident start time; optional for a rehearsal')
    .timeOption('--declared-at <time>', 'when your organisation declared the disaster, for the report')
    .option('--runbook <id...>', 'runbooks of the affected systems, in recovery order')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .example(
      'blackstart incident open "Data centre lost" --incident-start 2026-04-25T14:30:00Z --runbook ampora-total-loss akko-full-cluster --by "Priya Raman"',
    )
    .handle(
      (
        session,
        title: string,
        options: { mode: IncidentMode; incidentStart?: string; declaredAt?: string; runbook?: string[]; by: string },
      ) => {
        const { mode, incidentStart: outage_at, declaredAt: declared_at, runbook: runbooks = [], by } = options;
        const folder = session.writer();
        const times = { outage_at, outage_as_typed: outage_at, declared_at };
        printIncident(session, folder, folder.incidents.open({ title, mode, ...times, runbooks, by }));
      },
    );
}

function addCommand(): CliCommand {
  return new CliCommand('add')
    .description('add runbooks to an incident, or change their dependencies and order')
    .argument('<incident>', INCIDENT)
    .argument('<runbook...>', 'runbook IDs')
    .option('--after <name...>', 'runbooks or systems in the incident that must be recovered first', [])
    .option(
      '--position <number>',
      'position in the recovery order, starting at 1 (default: last, or unchanged)',
      wholeNumber(1, 999),
    )
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .example('blackstart incident add last akko-full-cluster --after ampora --by "Priya Raman"')
    .handle(
      (
        session,
        incident: string,
        runbooks: string[],
        { after, position: place, by }: { after: string[]; position?: number; by: string },
      ) => {
        const folder = session.writer();
        printIncident(session, folder, folder.incidents.add(incident, { runbooks, after, place, by }));
      },
    );
}

function removeCommand(): CliCommand {
  return new CliCommand('remove')
    .description('remove a runbook that has not been started from an incident')
    .argument('<incident>', INCIDENT)
    .argument('<runbook>', 'runbook ID')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .requiredOption('--reason <text>', 'reason, recorded in the audit log')
    .example(
      'blackstart incident remove last veza-cluster-rebuild --by "Priya Raman" --reason "Running at another site"',
    )
    .handle((session, incident: string, runbook: string, options: { by: string; reason: string }) => {
      const folder = session.writer();
      printIncident(session, folder, folder.incidents.remove(incident, { runbook, ...options }));
    });
}

function showCommand(): CliCommand {
  return new CliCommand('show')
    .description('show the systems in an incident and the estimated time to full recovery')
    .argument('[incident]', INCIDENT, 'last')
    .example('blackstart incident show')
    .handle((session, incident: string) => {
      const folder = session.reader();
      printIncident(session, folder, folder.incidents.show(incident));
    });
}

function listCommand(): CliCommand {
  return new CliCommand('list')
    .description('list incidents, open ones first')
    .example('blackstart incident list --json')
    .handle(({ terminal, reader }) => {
      const incidents = reader().incidents.list();
      terminal.document({ incidents });
      for (const { id, mode, state, title, total } of incidents)
        terminal.line(
          `${id}  ${mode.padEnd(9)}  ${state.padEnd(6)}  ${total.recovered} of ${total.of} recovered  ${title}`,
        );
      if (incidents.length === 0) terminal.line('No incidents yet.');
    });
}

interface CloseOptions {
  by: string;
  reason?: string;
  recovered?: HealthCheckAnswer;
  recoveredAt?: string;
  open: string[];
  dataAsOf?: string;
}

function closeCommand(): CliCommand {
  return new CliCommand('close')
    .description('close an incident; requires a reason if runs are still open or systems are not recovered')
    .argument('[incident]', INCIDENT, 'last')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .option('--reason <text>', 'reason for closing early, recorded in the audit log')
    .choiceOption(
      '--recovered <answer>',
      'whether the systems are working again; prompted for in a terminal',
      HealthCheckAnswer.options,
    )
    .timeOption(
      '--recovered-at <time>',
      'when the systems were working again, if the recovery has recorded another time',
    )
    .timeOption('--data-as-of <time>', 'time of the restored data, if the recovery did not measure it')
    .repeatableOption('--open <text>', 'remaining work, saved as an action item')
    .example('blackstart incident close last --by "Priya Raman" --recovered yes')
    .handle(
      async (session, id: string, { by, reason, recovered: works, recoveredAt, open, dataAsOf }: CloseOptions) => {
        const folder = await session.signing();
        const { mode, members, state } = folder.incidents.show(id);
        const isSaid = works !== undefined || open.length > 0 || (dataAsOf ?? recoveredAt) !== undefined;
        if (isInteractiveSession(session) && mode === 'live' && state === 'open' && !isSaid && reason === undefined)
          return (await askToClose(session, folder, id, by)) ? EXIT.good : EXIT.waiting;
        const said = works === undefined ? {} : Object.fromEntries(members.map(({ system }) => [system, works]));
        const answers = {
          ...NOTHING_SAID,
          works: said,
          works_at: recoveredAt ?? null,
          open: open.map((title) => OpenWork.parse({ title: title.slice(0, 300), owner: '', due: null })),
        };
        printIncident(
          session,
          folder,
          await concludeIncident(folder, {
            id,
            by,
            reason,
            answers: isSaid ? answers : undefined,
            data_as_of: dataAsOf,
          }),
        );
        return EXIT.good;
      },
    );
}

function markUpCommand(): CliCommand {
  return new CliCommand('mark-up')
    .description('mark a system as up if it was still down when its incident was closed')
    .argument('<system>', 'system ID')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .example('blackstart incident mark-up wiki --by "Priya Raman"')
    .handle(({ terminal, writer }, system: string, { by }: { by: string }) => {
      terminal.document({ incident: writer().incidents.markUp(system, by) });
      terminal.line(`Marked ${systemName(system)} as up.`);
    });
}

function reportCommand(): CliCommand {
  return new CliCommand('report')
    .description('export an incident report covering all recovery attempts')
    .argument('[incident]', INCIDENT, 'last')
    .choiceOption('--format <format>', 'output format', ['html', 'json'], 'html')
    .option('-o, --output <file>', 'output file (default: incident-ID.html or .json)')
    .example('blackstart incident report last -o incident.html')
    .handle(
      async (
        { terminal, reader, path, exportPaper },
        incident: string,
        { format, output }: { format: 'html' | 'json'; output?: string },
      ) => {
        const folder = reader();
        const file =
          output === undefined
            ? newReportFile(path(`incident-${folder.incidents.show(incident).id}`), format)
            : path(output);
        writeReport(file, await incidentReportText({ ...folder, exportPaper }, incident, format));
        terminal.document({ path: file });
        terminal.line(`Wrote ${file}`);
      },
    );
}

interface Options {
  incidentStart?: string;
  dataAsOf?: string;
  reason: string;
  by: string;
}

function incidentCorrectCommand(): CliCommand {
  return new CliCommand('correct')
    .description('correct the incident start of a run, or state the time of its restored data')
    .runArgument()
    .timeOption('--incident-start <time>', 'actual incident start time; the audit log keeps both times')
    .timeOption('--data-as-of <time>', 'time of the restored data, if the run did not measure it')
    .requiredOption('--reason <text>', 'source of the corrected time, recorded in the audit log')
    .requiredOption('--by <name>', 'your name, recorded in the audit log')
    .example('blackstart incident correct last --incident-start "2 h ago" --reason "First alert" --by "Priya Raman"')
    .handle(async ({ terminal, signing }, run: string, { incidentStart, dataAsOf: asOf, reason, by }: Options) => {
      if (incidentStart === undefined && asOf === undefined)
        throw new EngineError('usage', 'There is nothing to correct.', {
          hint: 'Add --incident-start TIME or --data-as-of TIME.',
        });
      const folder = await signing();
      const { runs } = folder;
      if (incidentStart !== undefined) runs.correctOutageTime({ run, outage_at: incidentStart, reason, by });
      if (asOf !== undefined) prepareDataTime(folder, [runs.view(run)], { asOf, by, reason })();
      const view = runs.view(run);
      terminal.document({ run: toRunDocument(view) });
      printResult(terminal, view);
      if (incidentStart !== undefined && view.incident !== undefined)
        terminal.line('The new time also applies to the incident and its other runs.');
    });
}
