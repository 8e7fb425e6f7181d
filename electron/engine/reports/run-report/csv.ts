/**
 * Exports the step table as CSV (RFC 4180) for quarterly reviews. Cells that a spreadsheet would treat as formulas are
 * escaped.
 */
import { stringify } from 'csv-stringify/sync';
import { shellPipeline } from '../../../contract/quoting.ts';
import type { Report, ReportStep } from '../../../contract/report.ts';
import { escapeInvisible } from '../../../contract/escape-invisible.ts';
import { describeRowResult } from '../../../contract/comparison-view.ts';
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { describeFinding, type Finding, labelOf } from '../../../contract/findings.ts';

const COLUMNS: Readonly<Record<string, (step: ReportStep) => string | number | null>> = {
  number: (step) => step.number,
  id: (step) => step.id,
  title: (step) => step.title,
  phase: (step) => step.phase,
  kind: (step) => step.kind,
  state: (step) => step.state,
  verdict: (step) => step.verdict,
  target_s: (step) => step.target_s,
  measured_s: (step) => step.measured_s,
  planned_start: (step) => step.planned_start,
  planned_end: (step) => step.planned_end,
  started_at: (step) => step.started_at,
  finished_at: (step) => step.finished_at,
  tool_s: (step) => step.tool_s,
  human_s: (step) => step.human_s,
  executor: (step) => step.executor,
  approvers: (step) =>
    step.approvers
      .map(({ name, role, signature }) => `${name} (${role})${signature?.state === 'invalid' ? ', NOT VALID' : ''}`)
      .join('; '),
  tools: (step) =>
    step.tools
      .map(({ program, version, sha256 }) =>
        [program, version ?? 'version not recorded', ...(sha256 === null ? [] : [`sha256 ${sha256}`])].join(', '),
      )
      .join('; '),
  command: (step) => (step.actions ?? [step]).map(({ commands }) => shellPipeline(commands)).join('\n'),
  exit_codes: (step) => step.exit_codes.join(' '),
  output_sha256: (step) => step.output?.sha256 ?? null,
  assertions: (step) =>
    step.assertions
      .map(({ ok, expected, actual }) => `${ok ? 'passed' : 'failed'}: expected ${expected}, actual ${actual}`)
      .join('; '),
  attempts: (step) => step.attempts,
  deviation: (step) => step.deviation,
};

/** Compared items and findings use the columns of a step, so that the file stays one table. */
const toRecord = (cells: Readonly<Record<string, string | undefined>>): (string | null)[] =>
  Object.keys(COLUMNS).map((column) => cells[column] ?? null);

const findingRecord = (one: Finding): (string | null)[] =>
  toRecord({ id: one.id, title: one.subject, kind: 'finding', state: labelOf(one), verdict: describeFinding(one) });

function comparisonRecord(row: ComparisonRow): (string | null)[] {
  return toRecord({
    id: row.difference?.id,
    title: row.item,
    kind: 'comparison',
    state: row.result,
    verdict: describeRowResult(row),
    assertions: `expected ${row.production}, actual ${row.found}`,
  });
}

export function reportCsv(report: Report): string {
  const rows = report.execution.map((step) => Object.values(COLUMNS).map((column) => column(step)));
  const compared = report.rebuild?.comparison?.rows.map(comparisonRecord) ?? [];
  const findings = report.carried_findings?.map(findingRecord) ?? [];
  return stringify([Object.keys(COLUMNS), ...rows, ...compared, ...findings], {
    escape_formulas: true,
    record_delimiter: 'windows',
    cast: { string: (text) => escapeInvisible(text) },
  });
}
