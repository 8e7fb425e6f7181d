/**
 * Renders the incident summary report: each system's recovery time against its RTO, the total, and the critical path.
 */
import type { IncidentReport } from '../../../contract/incident.ts';
import { pluralize } from '../../../contract/wording.ts';
import type { CriticalPathPart, IncidentMember } from '../../../contract/incident-view.ts';
import {
  formatReportDateTime,
  statusMark,
  formatSpan,
  formatReportTime,
  type ReportBlock,
  type ReportCell,
  pairs,
} from '../../base/document/block.ts';
import { sheetHtml } from '../../base/document/sheet.ts';
import { outageCorrectionRows } from '../../../contract/outage-correction.ts';

export function renderIncidentReport(report: IncidentReport): string {
  const { incident, headline } = report;
  const { total } = incident;
  return sheetHtml({
    title: `${incident.title}, incident ${incident.id}`,
    banner: incident.mode === 'live' ? null : 'REHEARSAL: no production system was changed',
    heading: incident.title,
    sub: `${incident.mode === 'live' ? 'Incident' : 'Rehearsed incident'}, started ${formatReportDateTime(incident.outage_at) ?? ''}`,
    verdict: { met: total.met, sentence: headline },
    parts: [
      { id: 'incident', title: 'Incident', blocks: aboutBlocks(report) },
      { id: 'systems', title: 'Recovery time by system', blocks: [systemsTable(incident.members)] },
      { id: 'critical', title: 'Critical path', blocks: [pathTable(incident.critical)] },
      { id: 'notes', title: 'Deviations', blocks: [deviations(incident.members)] },
    ],
  });
}

function aboutBlocks({ incident: i, laptop, generated_at, generated_with }: IncidentReport): ReportBlock[] {
  return [
    pairs([
      ['Incident', i.id],
      ['Incident start', formatReportDateTime(i.outage_at)],
      ...outageCorrectionRows(i.outage_corrections),
      ['Disaster declared', formatReportDateTime(i.declared_at)],
      ['Opened', `by ${i.opened.by}, ${formatReportDateTime(i.opened.at) ?? ''}`],
      [
        'Closed',
        i.closed === null
          ? 'still open'
          : `by ${i.closed.by}, ${formatReportDateTime(i.closed.at) ?? ''}${i.closed.reason === null ? '' : `: “${i.closed.reason}”`}`,
      ],
      ['Recovery time', i.total.achieved_s === null ? 'not all systems recovered' : formatSpan(i.total.achieved_s)],
      [
        'Forecast',
        i.total.forecast_at === null
          ? '–'
          : `${formatSpan(i.total.forecast_s) ?? ''}, at ${formatReportDateTime(i.total.forecast_at) ?? ''}`,
      ],
      ['Longest RTO (recovery time objective)', formatSpan(i.total.target_s) ?? 'not set'],
      ['Report created', `${formatReportDateTime(generated_at) ?? ''} on ${laptop}, Blackstart ${generated_with}`],
    ]),
  ];
}

function systemsTable(members: readonly IncidentMember[]): ReportBlock {
  return {
    kind: 'table',
    head: ['System', 'Runbook', 'Depends on', 'Run started', 'Recovered', 'Downtime', 'RTO', 'Result', 'Run'],
    none: 'None.',
    rows: members.map((m): ReportCell[] => [
      m.system,
      m.runbook,
      m.after.length === 0 ? 'nothing' : m.after.join(', '),
      m.run === null ? '–' : formatReportTime(m.run.begun_at),
      m.recovered_at === null ? '–' : formatReportTime(m.recovered_at),
      formatSpan(m.achieved_s) ?? '–',
      formatSpan(m.target_s) ?? 'none',
      resultOf(m),
      m.run?.id ?? '–',
    ]),
  };
}

function resultOf({ met, state, target_s }: IncidentMember): ReportCell {
  if (met !== null) return met ? statusMark('good', 'met') : statusMark('bad', 'missed');
  if (state === 'recovered') return statusMark('quiet', target_s === null ? 'recovered, no RTO' : 'recovered');
  if (state === 'ended') return statusMark('care', 'run ended', '×');
  return statusMark('care', { blocked: 'waiting', ready: 'not started', open: 'running' }[state]);
}

function pathTable(critical: readonly CriticalPathPart[]): ReportBlock {
  return {
    kind: 'table',
    head: ['System', 'From', 'To', 'Duration', 'Reason'],
    none: 'Unknown: some systems are not recovered and have no forecast.',
    rows: critical.map(({ system, from, to, measured, why }) => [
      system,
      formatReportTime(from),
      `${formatReportTime(to)}${measured ? '' : ' forecast'}`,
      formatSpan((Date.parse(to) - Date.parse(from)) / 1000),
      why,
    ]),
  };
}

function deviations(members: readonly IncidentMember[]): ReportBlock {
  const rows = members.flatMap((m): ReportCell[][] => [
    ...(m.despite === null
      ? []
      : [
          [
            m.system,
            `Started before the recovery of ${m.despite.lacking.join(', ')}`,
            `${m.despite.by}: “${m.despite.reason}”`,
          ],
        ]),
    ...(m.run?.from == null ? [] : [[m.system, `Run taken over from laptop ${m.run.from}`, m.run.operator ?? '–']]),
    ...(m.earlier.length === 0
      ? []
      : [[m.system, `${pluralize(m.earlier.length, 'other run', 'other runs')}`, m.earlier.join(', ')]]),
  ]);
  return { kind: 'table', head: ['System', 'Deviation', 'Person and reason'], rows, none: 'None.' };
}
