/** Builds the annex sections about the incident as a whole. They have everything that page one shortens. */
import { listIncidentWarnings } from '../../../contract/incident-outcome.ts';
import { listOpenItems } from '../../../contract/incident-open-items.ts';
import { listKeyEvents } from '../../../contract/incident-timeline.ts';
import type { IncidentFacts, IncidentSummary } from '../../../contract/incident-summary.ts';
import { listCaveats, ROTATION_TEXTS, SECRET_KINDS, type SecretRotation } from '../../../contract/secret-rotation.ts';
import { systemName } from '../../../contract/wording.ts';
import {
  formatReportDateTime,
  formatReportTime,
  formatSpan,
  pairs,
  type ReportBlock,
  type ReportPart,
} from '../../base/document/block.ts';

const names = (systems: readonly string[]): string => systems.map(systemName).join(', ');
const texts = (lines: readonly string[]): ReportBlock[] => lines.map((text) => ({ kind: 'text', text }));
const titled = (text: string, blocks: readonly ReportBlock[]): ReportBlock[] =>
  blocks.length === 0 ? [] : [{ kind: 'title', text }, ...blocks];

export function incidentParts(outage: IncidentSummary): ReportPart[] {
  const { incident, closing } = outage;
  const parts: ReportPart[] = [
    {
      id: 'incident',
      title: 'Annex: the incident',
      blocks: incident === undefined ? [] : aboutBlocks(outage, incident),
    },
    {
      id: 'rotation',
      title: ROTATION_TEXTS.title,
      blocks: incident === undefined ? [] : rotationBlocks(incident.rotation),
    },
    { id: 'warnings', title: 'All warnings', blocks: texts(listIncidentWarnings(outage)) },
    {
      id: 'key-events',
      title: 'All key events',
      blocks: texts(listKeyEvents(outage).map(({ at, text }) => `${formatReportTime(at)}: ${text}`)),
    },
    { id: 'open-items', title: 'All open items', blocks: texts(listOpenItems(outage, true)) },
    { id: 'runbook-changes', title: 'All runbook changes', blocks: texts(closing?.kept ?? []) },
  ];
  return parts.filter(({ blocks }) => blocks.length > 0);
}

function aboutBlocks(outage: IncidentSummary, incident: IncidentFacts): ReportBlock[] {
  const { id, title, closed, restore_point, tampering, critical } = incident;
  const reason = closed?.reason == null ? '' : `: “${closed.reason}”`;
  return [
    pairs([
      ['Incident', `${title} (${id})`],
      ['Incident start', formatReportDateTime(outage.since)],
      ...(restore_point === null ? [] : [['Restore point', formatReportDateTime(restore_point)] as const]),
      ['Closed', closed === null ? 'still open' : `by ${closed.by}, ${formatReportDateTime(closed.at) ?? ''}${reason}`],
    ]),
    ...titled('Signs of tampering', texts(tampering?.signs ?? [])),
    ...titled('Latest failed restore tests', texts(incident.failed_tests?.latest ?? [])),
    ...titled('Systems', [systemsTable(outage, incident)]),
    ...titled('Critical path', outage.systems.length > 1 ? [pathTable(critical)] : []),
  ];
}

function systemsTable({ systems }: IncidentSummary, { members }: IncidentFacts): ReportBlock {
  return {
    kind: 'table',
    head: ['System', 'Depends on', 'Old site', 'Restored on', 'Recovered at', 'Confirmed by'],
    none: 'None.',
    rows: systems.map(({ system, site, back_at, back_by, said }) => [
      systemName(system),
      names(members.filter((member) => member.system === system).flatMap(({ after }) => after)) || '–',
      site?.old ?? '–',
      site?.new ?? '–',
      formatReportTime(back_at),
      [...(back_by === null ? [] : [`step “${back_by}”`]), ...(said === 'yes' ? ['the operator'] : [])].join(', ') ||
        '–',
    ]),
  };
}

function pathTable(critical: IncidentFacts['critical']): ReportBlock {
  return {
    kind: 'table',
    head: ['System', 'From', 'To', 'Duration', 'Reason'],
    none: 'Unknown: some systems are not recovered and have no forecast.',
    rows: critical.map(({ system, from, to, measured, why }) => [
      systemName(system),
      formatReportTime(from),
      `${formatReportTime(to)}${measured ? '' : ' forecast'}`,
      formatSpan((Date.parse(to) - Date.parse(from)) / 1000),
      why,
    ]),
  };
}

function rotationBlocks({ secrets, incomplete }: SecretRotation): ReportBlock[] {
  if (secrets.length + incomplete.length === 0) return [];
  return [
    ...texts([[ROTATION_TEXTS.intro, ...listCaveats({ incomplete })].join(' ')]),
    ...[...Map.groupBy(secrets, ({ kind }) => kind)].flatMap(([kind, same]) =>
      titled(SECRET_KINDS[kind].label, [
        { kind: 'text', text: SECRET_KINDS[kind].advice, quiet: true },
        {
          kind: 'table',
          head: ['Name', 'System', 'Location'],
          rows: same.map(({ name, systems, where }) => [name, names(systems), where]),
          none: '',
        },
      ]),
    ),
  ];
}
