import { hasFailedComparison, hasUnrestored } from '../../contract/recovery-time.ts';
import type { RunSummary } from '../../contract/run/summary.ts';
import { toRunDocument, toRunSummary } from '../../engine/recovery/run/state/run-document.ts';
import { formatUtcDateTime } from '../../contract/wording.ts';
import { compareCodeUnits } from '../../contract/compare-code-units.ts';
import { CliCommand } from '../cli-command.ts';
import { OUTCOME_WORDS } from '../../contract/tabletop/result.ts';
import { nameResult } from '../../contract/results.ts';

export function runsCommand(): CliCommand {
  return new CliCommand('runs')
    .description('list runs, latest first')
    .example('blackstart runs --json')
    .handle(async ({ terminal, reader }) => {
      const folder = reader();
      // Only the JSON output includes steps, so summaries are enough otherwise.
      const runs = terminal.json ? folder.runs.documents() : folder.runs.summaries();
      const others = (await folder.imported.list()).filter(
        ({ imported: { run } }) => !runs.some(({ id }) => id === run),
      );
      // Imported runs are verified on every read and marked as imported. If the bundle no longer verifies, the run is
      // listed without content.
      const marked = others.flatMap(({ imported: { summary: _summary, ...imported }, view }) =>
        view === null ? [] : [{ ...(terminal.json ? toRunDocument(view) : toRunSummary(view)), imported }],
      );
      const broken = others.flatMap(({ imported, view }) => (view === null ? [imported] : []));
      const all = [...runs.map((run) => ({ ...run, imported: null })), ...marked].sort((a, b) =>
        compareCodeUnits(b.id, a.id),
      );
      terminal.document({
        runs: all.map(({ imported, ...run }) => (imported === null ? run : { ...run, imported })),
        ...(broken.length === 0
          ? {}
          : { broken_imports: broken.map(({ run, device, problems }) => ({ run, device, problems })) }),
      });
      for (const run of all)
        terminal.line(
          `${run.id}  ${run.mode.padEnd(9)}  ${run.state.padEnd(11)}  ${run.declared_at === null ? '' : formatUtcDateTime(run.declared_at)}  ${run.runbook.id}${formatResult(run)}${run.imported === null ? '' : `  from ${run.imported.device}${run.imported.known ? '' : ' (unknown device key)'}`}`,
        );
      for (const { run, device, problems } of broken)
        terminal.line(
          `${run}  from ${device}: ${terminal.paint('red', 'corrupt evidence bundle')}: ${problems[0] ?? ''}`,
        );
      if (all.length === 0) terminal.line('No runs yet. To try the demo, run: blackstart demo');
    });
}

/** A run can fail although its state is "succeeded". */
function formatResult(run: Pick<RunSummary, 'coverage' | 'tabletop' | 'finished_at' | 'result'>): string {
  const { result } = run;
  if (run.tabletop !== undefined && run.finished_at !== null)
    return `  ${OUTCOME_WORDS[run.tabletop.outcome].toLowerCase()}`;
  if (result === undefined || result === 'aborted') return '';
  if (hasUnrestored(run.coverage)) return `  ${nameResult(result)}: data not restored`;
  return `  ${nameResult(result)}${hasFailedComparison(run.coverage) ? ': differs from production' : ''}`;
}
