/** Renders the takeover section: where the run started, what was done there, and who took it over and why. */
import type { Report } from '../../../contract/report.ts';
import type { TakeoverOrigin } from '../../../contract/run/summary.ts';
import { formatReportDateTime, type ReportBlock, pairs } from '../../base/document/block.ts';

export function takenOverPart({ execution, integrity, identity }: Report, taken: TakeoverOrigin): ReportBlock[] {
  return [
    {
      kind: 'text',
      text: `This run began on the laptop ${taken.device}. ${taken.by} took it over on ${integrity.device}: “${taken.reason}”`,
    },
    pairs([
      ['There', `${taken.device}, run ${taken.run}${taken.operator === null ? '' : `, led by ${taken.operator}`}`],
      ['Here', `${integrity.device}, run ${identity.run}`],
      ['Last entry there', formatReportDateTime(taken.at)],
      ['Its record', `${taken.head.size} entries, root ${taken.head.hash}`],
      ['Its bundle, SHA-256', taken.bundle],
      ['Its key', `${taken.vkey}${taken.known ? '' : `, not known here; accepted because: “${taken.stranger ?? ''}”`}`],
      [
        'Runbook',
        taken.runbook === 'same'
          ? 'the same digest on both laptops'
          : `from the bundle; accepted because: “${taken.acknowledged ?? ''}”`,
      ],
      ['New values', taken.params.length === 0 ? 'none' : taken.params.join(', ')],
    ]),
    { kind: 'title', text: 'State of the steps there' },
    {
      kind: 'table',
      head: ['Step', 'There', 'Now'],
      rows: execution.flatMap(({ number, title, there, state }) =>
        there === undefined
          ? []
          : [
              [
                `${number} ${title}`,
                there.state === 'running' ? 'running, outcome unknown' : there.state,
                there.state === state ? 'as there' : state,
              ],
            ],
      ),
      none: 'No step had begun.',
    },
  ];
}
