import { EngineError } from '../../contract/errors.ts';
import type { PeriodRequest } from '../../contract/annual-summary.ts';
import { writeReport } from '../../engine/reports/run-report/write-report.ts';
import { signPaper } from '../../engine/reports/signed-pages/paper.ts';
import { readSummary } from '../../engine/features/annual-summary/read-summary.ts';
import { resolvePeriod } from '../../engine/features/annual-summary/report-period.ts';
import { NO_CLAIM } from '../../engine/features/annual-summary/requirements.ts';
import { summaryCsv } from '../../engine/features/annual-summary/summary-csv.ts';
import { readSummarySources } from '../../engine/features/annual-summary/summary-sources.ts';
import { nameSystems, summariseYear, summaryPaper } from '../../engine/features/annual-summary/summary-page.ts';
import { CliCommand } from '../cli-command.ts';

export function withPeriod(command: CliCommand): CliCommand {
  return command
    .argument('[year]', 'calendar year (default: the last 12 months)')
    .option('--from <day>', 'start date of a custom period')
    .option('--to <day>', 'end date of a custom period (default: today)');
}

export function reportYearCommand(): CliCommand {
  return withPeriod(new CliCommand('year'))
    .description('compare a year of tests with DORA, NIS2, ISO 27001 and SOC 2 requirements (HTML or CSV)')
    .example('blackstart report year 2026 -o tests.html')
    .handle(async (session, named: string | undefined, { from, to }: PeriodRequest, command: CliCommand) => {
      const { terminal, folderOptions } = session;
      const { output, format } = command.optsWithGlobals<{ output?: string; format: string }>();
      if (!['html', 'csv'].includes(format) || /\.(?:pdf|json|md)$/iu.test(output ?? ''))
        throw new EngineError('usage', 'The annual report is only available as HTML or CSV.', {
          hint: 'Use -o FILE.html, -o FILE.csv or --json.',
        });
      const period = resolvePeriod({ year: named, from, to }, folderOptions.clock.now());
      const year = readSummary(readSummarySources(session.reader(), folderOptions.clock), period);
      const isCsv = format === 'csv' || /\.csv$/iu.test(output ?? '');
      const path = output === undefined ? null : session.path(output);
      if (path !== null)
        writeReport(path, isCsv ? summaryCsv(year) : signPaper((await session.signing()).journal, summaryPaper(year)));
      terminal.document({ ...year, path });
      if (isCsv && path === null) {
        if (!terminal.json) session.io.stdout.write(`${summaryCsv(year).trimEnd()}\n`);
        return;
      }
      terminal.line(`${year.from} to ${year.to}. ${summariseYear(year)}`);
      for (const { system, text } of year.gaps)
        terminal.line(`  ${terminal.paint('red', '×')} ${nameSystems(year, system)}: ${text}`);
      for (const { system, title, due } of year.overdue)
        terminal.line(`  ${terminal.paint('amber', '!')} ${nameSystems(year, system)}: “${title}” was due on ${due}.`);
      terminal.line(NO_CLAIM);
      terminal.line(path === null ? 'To export the report, add -o FILE.html or -o FILE.csv.' : `Wrote ${path}`);
    });
}
