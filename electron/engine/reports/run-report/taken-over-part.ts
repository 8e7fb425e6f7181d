/** Renders the takeover section: where the run started, what was done there, and who took it over and why. */
import type { Report } from '../../../contract/report.ts';
import type { TakeoverOrigin } from '../../../contract/run/summary.ts';
import { formatReportDateTime, type ReportBlock, pairs } from '../../base/document/block.ts';

export function takenOverPart({ execution, integrity, identity }: Report, taken: TakeoverOrigin): ReportBlock[] {
  return [
    {
      kind: 'text',
      text: `This run started on laptop ${taken.device}. ${taken.by} took it over on ${integrity.device}: “${taken.reason}”`,
    },
    pairs([
      [
        'Original laptop',
        `${taken.device}, run ${taken.run}${taken.operator === null ? '' : `, operator ${taken.operator}`}`,
      ],
      ['New laptop', `${integrity.device}, run ${identity.run}`],
      ['Last entry before takeover', formatReportDateTime(taken.at)],
      ['Original audit log', `${taken.head.size} entries, root ${taken.head.hash}`],
      ['Bundle SHA-256', taken.bundle],
      [
        'Original device key',
        `${taken.vkey}${taken.known ? '' : `, untrusted; accepted with reason: “${taken.stranger ?? ''}”`}`,
      ],
      [
        'Runbook',
        taken.runbook === 'same'
          ? 'same digest on both laptops'
          : `from the bundle; accepted with reason: “${taken.acknowledged ?? ''}”`,
      ],
      ['Changed parameters', taken.params.length === 0 ? 'none' : taken.params.join(', ')],
    ]),
    { kind: 'title', text: 'Step status at takeover' },
    {
      kind: 'table',
      head: ['Step', 'At takeover', 'Current'],
      rows: execution.flatMap(({ number, title, there, state }) =>
        there === undefined
          ? []
          : [
              [
                `${number} ${title}`,
                there.state === 'running' ? 'running, outcome unknown' : there.state,
                there.state === state ? 'unchanged' : state,
              ],
            ],
      ),
      none: 'No steps had started.',
    },
  ];
}
