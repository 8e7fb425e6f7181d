/** Renders the results of health checks as report blocks. */
import { describeHealth, type HealthResult, ORIGIN_LABELS, RESULT_LABELS } from '../../../contract/health-results.ts';
import {
  type CheckedSystem,
  describeProduction,
  HEALTH_TEXTS,
  nameRow,
  toHealthTable,
} from '../../../contract/health-table.ts';
import { type IncidentSummary, listLastAttempts } from '../../../contract/incident-summary.ts';
import type { Report } from '../../../contract/report.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { type ReportBlock, type ReportPart, type StatusMark, statusMark } from '../../base/document/block.ts';

const MARKS: Readonly<Record<HealthResult, StatusMark>> = {
  passed: statusMark('good', RESULT_LABELS.passed, '✓'),
  failed: statusMark('bad', RESULT_LABELS.failed, '×'),
  unknown: statusMark('care', RESULT_LABELS.unknown, '?'),
  skipped: statusMark('quiet', RESULT_LABELS.skipped, '–'),
};

export function healthBlocks(systems: readonly CheckedSystem[], isLive: boolean): ReportBlock[] {
  const table = toHealthTable(systems);
  if (table === null) return [];
  const { check, origin, production, site } = HEALTH_TEXTS;
  const there = describeProduction(table, (at) => `on ${formatUtcDateTime(at)}`);
  const rows = table.rows.map((row) => [
    nameRow(row),
    ORIGIN_LABELS[row.origin],
    MARKS[row.production ?? 'skipped'],
    MARKS[row.result],
    row.detail || '–',
  ]);
  const uncovered = `${HEALTH_TEXTS.uncovered(table)}: ${table.uncovered.join(', ')}.`;
  return [
    { kind: 'text', text: `${describeHealth(table.summary)} ${there}` },
    { kind: 'table', head: [check, origin, production, site(isLive ? 'live' : 'rehearsal'), 'Detail'], rows, none: '' },
    ...(table.uncovered.length === 0 ? [] : [{ kind: 'text', text: uncovered } as const]),
  ];
}

const toParts = (blocks: ReportBlock[]): ReportPart[] =>
  blocks.length === 0 ? [] : [{ id: 'health-checks', title: HEALTH_TEXTS.title, blocks }];

export const isLiveIncident = ({ incident }: IncidentSummary): boolean => incident?.is_rehearsal !== true;

/** One table has the last attempts of all systems, so that a script which they share appears once. */
export const incidentHealthParts = (outage: IncidentSummary): ReportPart[] =>
  toParts(healthBlocks(listLastAttempts(outage.attempts), isLiveIncident(outage)));

/** In the report of an incident, its annex has the checks of every attempt. */
export function healthParts({ outage, identity, health_checks }: Report): ReportPart[] {
  if (outage !== undefined) return [];
  return toParts(healthBlocks([{ system: identity.system, health_checks }], identity.type === 'live'));
}
