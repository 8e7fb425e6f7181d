/** Builds the annex of an incident's report: the incident as a whole, then every attempt of every system. */
import {
  type Attempt,
  type IncidentSummary,
  listLastAttempts,
  type IncidentFacts,
} from '../../../contract/incident-summary.ts';
import { DNS_TEXTS } from '../../../contract/rebuild.ts';
import { formatBytes, systemName, toSentence } from '../../../contract/wording.ts';
import {
  formatReportDateTime,
  formatReportTime,
  pairs,
  type ReportBlock,
  type ReportCell,
  type ReportPart,
  statusMark,
  formatSpan,
} from '../../base/document/block.ts';
import { healthBlocks, incidentHealthParts, isLiveIncident } from './health-part.ts';
import { comparisonBlocks, findingBlocks } from './comparison-part.ts';
import { listBlocks, toDnsRow } from './rebuild-part.ts';
import { listIncidentWarnings } from '../../../contract/incident-outcome.ts';
import { listOpenItems } from '../../../contract/incident-open-items.ts';
import { listKeyEvents } from '../../../contract/incident-timeline.ts';
import { listCaveats, ROTATION_TEXTS, SECRET_KINDS, type SecretRotation } from '../../../contract/secret-rotation.ts';

/** @param detailed The run that the numbered parts of the report are about. */
export function incidentAnnex(outage: IncidentSummary, detailed: string | null): ReportPart[] {
  const { attempts } = outage;
  const last = listLastAttempts(attempts);
  const rows = attempts.map(({ run, title, state, begun_at, finished_at, operators, aborted }, index) => [
    index + 1,
    title,
    formatReportDateTime(begun_at),
    formatReportTime(finished_at),
    aborted === null ? state : `aborted: ${aborted}`,
    operators.join(', '),
    run === detailed ? `${run} (see parts 1 to 14)` : run,
  ]);
  const table: ReportBlock = {
    kind: 'table',
    head: ['', 'Runbook', 'Started', 'Ended', 'Result', 'Operator', 'Run'],
    rows,
    none: 'No recovery was started.',
  };
  return [
    ...incidentParts(outage),
    ...incidentHealthParts(outage),
    { id: 'attempts', title: 'Recovery attempts', blocks: [table] },
    ...attempts.map((attempt, index) => ({
      id: `attempt-${index + 1}`,
      title: `Attempt ${index + 1}: ${systemName(attempt.system)}`,
      blocks: [
        ...(last.includes(attempt) ? [] : healthBlocks([attempt], isLiveIncident(outage))),
        ...(attempt.run === detailed ? [] : attemptComparison(attempt)),
        ...attemptBlocks(attempt),
        ...adHocBlocks(attempt),
      ],
    })),
  ];
}

function attemptComparison({ comparison, findings }: Attempt): ReportBlock[] {
  return [...findingBlocks(findings), ...(comparison === undefined ? [] : comparisonBlocks([comparison]))];
}

function titledTable(text: string, head: readonly string[], rows: readonly ReportCell[][]): ReportBlock[] {
  return rows.length === 0
    ? []
    : [
        { kind: 'title', text },
        { kind: 'table', head, rows, none: '' },
      ];
}

function attemptBlocks({
  run,
  site,
  steps = [],
  restored = [],
  warnings = [],
  notes = [],
  dns = [],
  old_address_lists: lists = [],
}: Attempt): ReportBlock[] {
  return [
    pairs([['Run', run], ...(site === undefined ? [] : [['Target', site.new] as const])]),
    ...titledTable(
      'Steps',
      ['', 'Step', 'Started', 'Ended', 'Result'],
      steps.map(({ number, title, state, started_at, finished_at, reason }) => [
        number,
        title,
        formatReportTime(started_at),
        formatReportTime(finished_at),
        `${state.replace('_', ' ')}${reason === undefined ? '' : `: ${reason}`}`,
      ]),
    ),
    ...titledTable(
      'Restored backups',
      ['Backup', 'Restore point', 'Created', 'Replaced data'],
      restored.map(({ backup, copy, made_at, kept }) => [backup, copy, formatReportDateTime(made_at), kept ?? '–']),
    ),
    ...titledTable('DNS records to change', DNS_TEXTS.columns, dns.map(toDnsRow)),
    ...listBlocks(lists),
    ...(warnings.length === 0 ? [] : [{ kind: 'title', text: 'Warnings' } as const]),
    ...warnings.map((text): ReportBlock => ({ kind: 'text', text })),
    ...titledTable(
      'Notes',
      ['Time', 'Person', 'Note'],
      notes.map(({ at, by, text }) => [formatReportTime(at), by, text]),
    ),
  ];
}

function adHocBlocks({ changed_values: changes, commands }: Attempt): ReportBlock[] {
  return [
    ...titledTable(
      'Changed parameters',
      ['Time', 'Parameter', 'Old value', 'New value', 'Person and reason'],
      changes.map(({ at, name, was, now, by, reason }) => [
        formatReportTime(at),
        name,
        was || '–',
        now || '–',
        `${by}: “${reason}”`,
      ]),
    ),
    ...commands.flatMap(commandBlocks),
  ];
}

function commandBlocks(command: Attempt['commands'][number]): ReportBlock[] {
  const { number, text, target, by, at, end, kept, open_approvals: open } = command;
  const isTerminal = command.terminal === true;
  const endedWell = isTerminal
    ? 'closed; session activity was not assessed'
    : statusMark('good', 'completed without error');
  const result =
    end === null
      ? statusMark('care', 'unknown: Blackstart was stopped', '?')
      : end.problem === null
        ? endedWell
        : toSentence(end.problem);
  return [
    { kind: 'title', text: `Ad-hoc ${isTerminal ? 'terminal' : 'command'} ${number}` },
    ...(isTerminal ? [] : [{ kind: 'code', text, label: 'Command' } as const]),
    pairs([
      ['Run by', `${by}, at ${formatReportTime(at)} UTC`],
      ['Target', target.title],
      ...(isTerminal ? [['Keystrokes', 'not recorded'] as const] : []),
      ...(open.length === 0
        ? []
        : [['Approval', statusMark('bad', `ran while approval of ${open.join(', ')} was pending`)] as const]),
      ['Result', result],
      [
        'Output',
        end === null
          ? null
          : `${formatBytes(end.output_bytes)}, SHA-256 ${end.output_sha256}; ${kept === null ? 'not stored' : 'stored in the audit log'}`,
      ],
    ]),
  ];
}

const names = (systems: readonly string[]): string => systems.map(systemName).join(', ');
const texts = (lines: readonly string[]): ReportBlock[] => lines.map((text) => ({ kind: 'text', text }));
const titled = (text: string, blocks: readonly ReportBlock[]): ReportBlock[] =>
  blocks.length === 0 ? [] : [{ kind: 'title', text }, ...blocks];

/** Builds the annex sections about the incident as a whole. They have everything that page one shortens. */
function incidentParts(outage: IncidentSummary): ReportPart[] {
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
