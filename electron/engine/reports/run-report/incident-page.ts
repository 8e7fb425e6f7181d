/** Renders the summary of an incident's report: at most two pages in plain language, with one timeline. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { IncidentSummary } from '../../../contract/incident-summary.ts';
import {
  describeFigures,
  describeIncidentPage,
  INCIDENT_COLUMNS,
  type IncidentPage,
  type IncidentFigure,
  type IncidentSystemRow,
} from '../../../contract/incident-page.ts';
import type { ReportSignature } from '../../../contract/report-signature.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { type ReportCell, statusMark, type StatusMark } from '../../base/document/block.ts';
import { escapeMarkdown } from '../../base/document/markdown.ts';
import type { Paper } from '../../base/document/paper.ts';
import { renderStatus, renderTable } from '../../base/document/render-part.ts';
import { sheetHeader, verdictLine } from '../../base/document/sheet.ts';
import { toVerdict } from './headline.ts';

const ANNEX = 'All times are UTC. The annex lists every attempt.';
const REHEARSAL = 'REHEARSAL: no production system was changed. Downtime and data loss are simulated.';

/** A longer table follows the text, so that it cannot push the open items off the first pages. */
const MAX_ROWS_ON_TOP = 6;

const signedBy = (signatures: readonly ReportSignature[]): string =>
  signatures.length === 0 ? 'Not signed yet.' : `Signed by ${signatures.map(({ name }) => name).join(', ')}.`;

const markOf = ({ met, judgement }: IncidentFigure): StatusMark =>
  statusMark(met === null ? 'quiet' : met ? 'good' : 'bad', judgement);

function cellsOf({ name, status, isBack, downtime, restoredTo, loss }: IncidentSystemRow): ReportCell[] {
  return [
    name,
    statusMark(isBack ? 'good' : 'care', status),
    downtime.value,
    markOf(downtime),
    restoredTo,
    loss.value,
    markOf(loss),
  ];
}

function renderSection({ paragraphs, isList, timeline }: IncidentPage['sections'][number]): Element[] {
  if (timeline !== undefined)
    return [
      h(
        'ol.course',
        timeline.map(({ time, text }) => h('li', [h('b', time), h('span', text)])),
      ),
    ];
  return isList === true
    ? [
        h(
          'ul',
          paragraphs.map((text) => h('li', text)),
        ),
      ]
    : paragraphs.map((text) => h('p', text));
}

export function incidentPage(outage: IncidentSummary): Pick<Paper, 'body' | 'classes'> {
  const { headline, outcome, warnings, figures, systems, sections } = describeIncidentPage(outage);
  const warningItems = warnings.map((text) => h('li', text));
  const table = systems.length === 0 ? [] : [renderTable(INCIDENT_COLUMNS, systems.map(cellsOf))];
  const isTableLong = systems.length > MAX_ROWS_ON_TOP;
  const isDense = systems.length > 0 || outage.incident?.is_attack === true;
  const body = [
    ...(outage.incident?.is_rehearsal === true ? [h('p', { class: 'exercise' }, REHEARSAL)] : []),
    sheetHeader(headline, `Incident report, ${formatUtcDateTime(outage.since).slice(0, 10)}. ${ANNEX}`),
    ...(outcome === null ? [] : [verdictLine(toVerdict(outcome))]),
    ...(warningItems.length === 0 ? [] : [h('ul.warnings', warningItems)]),
    h(
      'div',
      { class: 'figures' },
      figures.map((figure) =>
        h('div', [
          h('div', { class: 'label' }, figure.label),
          h('div', { class: 'value' }, figure.value),
          renderStatus(markOf(figure)),
        ]),
      ),
    ),
    ...(isTableLong ? [] : table),
    ...sections.map((section, index) =>
      h('section', [h('h2', { id: `outage-${index + 1}` }, section.title), ...renderSection(section)]),
    ),
    ...(isTableLong ? [h('h2', { id: 'outage-systems' }, 'Systems'), ...table] : []),
  ];
  return { body, classes: ['outage', ...(isDense ? ['dense'] : [])] };
}

export function incidentMarkdown(outage: IncidentSummary, signatures: readonly ReportSignature[]): string[] {
  const { headline, outcome, warnings, figures, systems, sections } = describeIncidentPage(outage);
  return [
    `# ${escapeMarkdown(headline)}`,
    '',
    ...(outage.incident?.is_rehearsal === true ? [REHEARSAL, ''] : []),
    ...(outcome === null ? [] : [`**${escapeMarkdown(`${outcome.title}. ${outcome.summary}`)}**`, '']),
    ...warnings.flatMap((text) => [escapeMarkdown(text), '']),
    ...describeFigures({ figures, systems }).map((line) => `- ${escapeMarkdown(line)}`),
    ...sections.flatMap(({ title, paragraphs, isList }) => [
      '',
      `## ${title}`,
      '',
      paragraphs
        .map((text) => `${isList === true ? '- ' : ''}${escapeMarkdown(text)}`)
        .join(isList === true ? '\n' : '\n\n'),
    ]),
    '',
    escapeMarkdown(signedBy(signatures)),
    '',
  ];
}
