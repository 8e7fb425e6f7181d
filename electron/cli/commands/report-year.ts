import { EngineError } from '../../contract/errors.ts';
import { writeReport } from '../../engine/reports/run-report/write-report.ts';
import { buildYear, type ReportPeriod } from '../../engine/console/year/build-year.ts';
import { readRecordedTests } from '../../engine/console/year/recorded-tests.ts';
import { withKeyGaps } from '../../engine/console/year/key-gaps.ts';
import { NO_CLAIM } from '../../engine/console/year/requirements.ts';
import { yearCsv } from '../../engine/console/year/year-csv.ts';
import { listOverdueItems } from '../../engine/console/year/overdue-items.ts';
import { readYearSources } from '../../engine/console/year/year-sources.ts';
import { nameSystems, summariseYear, yearPaper } from '../../engine/console/year/year-page.ts';
import { signPaper } from '../../engine/reports/signed-pages/paper.ts';
import { CliCommand } from '../cli-command.ts';
import { parseDayOption } from '../option-values.ts';
import { DAY_MS } from '../../contract/wording.ts';

export function reportYearCommand(): CliCommand {
  return new CliCommand('year')
    .description('compare a year of tests with DORA, NIS2, ISO 27001 and SOC 2 requirements (HTML or CSV)')
    .argument('[year]', 'calendar year (default: the last 12 months)')
    .option('--from <day>', 'start date of a custom period')
    .option('--to <day>', 'end date of a custom period (default: today)')
    .example('blackstart report year 2026 -o tests.html')
    .handle(async (session, named: string | undefined, days: Partial<ReportPeriod>, command: CliCommand) => {
      const { terminal, folderOptions } = session;
      const { output, format } = command.optsWithGlobals<{ output?: string; format: string }>();
      if (!['html', 'csv'].includes(format) || /\.(?:pdf|json|md)$/iu.test(output ?? ''))
        throw new EngineError('usage', 'The annual report is only available as HTML or CSV.', {
          hint: 'Use -o FILE.html, -o FILE.csv or --json.',
        });
      const period = periodOf(named, days, new Date(folderOptions.clock.now()).toISOString().slice(0, 10));
      const sources = readYearSources(session.reader(), folderOptions.clock);
      const year = withKeyGaps(
        buildYear(readRecordedTests(sources), sources.own, period, listOverdueItems(sources, period.to)),
        sources,
      );
      const isCsv = format === 'csv' || /\.csv$/iu.test(output ?? '');
      const path = output === undefined ? null : session.path(output);
      if (path !== null)
        writeReport(path, isCsv ? yearCsv(year) : signPaper((await session.signing()).journal, yearPaper(year)));
      terminal.document({ ...year, path });
      if (isCsv && path === null) {
        if (!terminal.json) session.io.stdout.write(`${yearCsv(year).trimEnd()}\n`);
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

/** The period is capped at today, so future days are not reported as gaps. */
function periodOf(year: string | undefined, days: Partial<ReportPeriod>, today: string): ReportPeriod {
  const hint = 'Specify either a year, such as 2026, or --from DAY and --to DAY.';
  if (year !== undefined && (!/^2\d{3}$/u.test(year) || (days.from ?? days.to) !== undefined))
    throw new EngineError('usage', 'The reporting period is invalid.', { hint });
  const last = year === undefined ? parseDayOption('--to', days.to ?? today) : `${year}-12-31`;
  const to = last < today ? last : today;
  const start = new Date(Date.parse(to) + DAY_MS);
  start.setUTCFullYear(start.getUTCFullYear() - 1);
  const from =
    year === undefined ? parseDayOption('--from', days.from ?? start.toISOString().slice(0, 10)) : `${year}-01-01`;
  if (from > to) throw new EngineError('usage', `The start date ${from} is after the end date ${to}.`, { hint });
  return { from, to };
}
