/** Renders page one of a live recovery report: a plain-language summary of the incident. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { OutageSummary } from '../../../contract/outage-summary.ts';
import { describeOutage } from '../../../contract/outage-words.ts';
import type { Report } from '../../../contract/report.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { statusMark } from '../../base/document/block.ts';
import { escapeMarkdown } from '../../base/document/markdown.ts';
import { renderStatus } from '../../base/document/render-part.ts';

const signedBy = ({ approval: { signatures } }: Report): string =>
  signatures.length === 0 ? 'Not signed yet.' : `Signed by ${signatures.map(({ name }) => name).join(', ')}.`;

export function outagePage(report: Report, outage: OutageSummary): Element {
  const { headline, figures, sections } = describeOutage(outage);
  return h('div', { class: 'sheet outage' }, [
    h('header', [
      h('p', { class: 'sub' }, `Incident report, ${formatUtcDateTime(outage.since).slice(0, 10)}`),
      h('p', { class: 'brand' }, 'Blackstart'),
    ]),
    h('h1', headline),
    h(
      'div',
      { class: 'figures' },
      figures.map(({ label, value, judgement, met }) =>
        h('div', [
          h('div', { class: 'label' }, label),
          h('div', { class: 'value' }, value),
          renderStatus(statusMark(met === null ? 'quiet' : met ? 'good' : 'bad', judgement)),
        ]),
      ),
    ),
    ...sections.map(({ title, paragraphs, isList }, index) =>
      h(
        'section',
        [
          h('h2', { id: `outage-${index + 1}` }, title),
          isList === true
            ? h(
                'ul',
                paragraphs.map((text) => h('li', text)),
              )
            : paragraphs.map((text) => h('p', text)),
        ].flat(),
      ),
    ),
    h(
      'p',
      { class: 'foot quiet' },
      `${signedBy(report)} All times are UTC. The following annex lists every attempt, command and notification.`,
    ),
  ]);
}

export function outageMarkdown(report: Report, outage: OutageSummary): string[] {
  const { headline, figures, sections } = describeOutage(outage);
  return [
    `# ${escapeMarkdown(headline)}`,
    '',
    ...figures.map(({ label, value, judgement }) => `- ${escapeMarkdown(`${label}: ${value}, ${judgement}`)}`),
    ...sections.flatMap(({ title, paragraphs, isList }) => [
      '',
      `## ${title}`,
      '',
      paragraphs
        .map((text) => `${isList === true ? '- ' : ''}${escapeMarkdown(text)}`)
        .join(isList === true ? '\n' : '\n\n'),
    ]),
    '',
    escapeMarkdown(signedBy(report)),
    '',
  ];
}
