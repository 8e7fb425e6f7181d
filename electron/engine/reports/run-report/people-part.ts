/** Renders the report section on the people involved in the run. */
import type { Report } from '../../../contract/report.ts';
import { formatReportDateTime, statusMark, type ReportBlock, pairs } from '../../base/document/block.ts';

function handoverBlocks(handovers: NonNullable<Report['handovers']>): ReportBlock[] {
  return handovers.flatMap((one): ReportBlock[] => [
    { kind: 'title', text: `Handover from ${one.from} to ${one.to}` },
    pairs([
      ['At', formatReportDateTime(one.at)],
      ['Done', one.done],
      ['Running', one.running],
      ['Concerns', one.worries],
      [
        'Signed by both',
        one.signed ? statusMark('good', 'both signatures are valid') : statusMark('bad', 'a signature is not valid'),
      ],
    ]),
  ]);
}

export function people({ people: all, handovers, said }: Report): ReportBlock[] {
  const present = (instant: string | null): string | null => formatReportDateTime(instant);
  return [
    {
      kind: 'table',
      head: ['Took part as', 'Name', 'Role', 'Organisation', 'Present from', 'To'],
      rows: all.map((person) => [
        person.part,
        person.name,
        person.role,
        person.organisation,
        present(person.from),
        present(person.to),
      ]),
      none: 'Nobody signed in.',
    },
    ...handoverBlocks(handovers ?? []),
    {
      kind: 'text',
      quiet: true,
      text: `The times are the first and the last entry of a person in the record${said['people'] === undefined ? '.' : `, or what ${said['people'].by} entered.`} ${independence(all)}`,
    },
  ];
}

function independence(all: Report['people']): string {
  const operators = new Set(all.filter(({ part: is }) => is === 'operator').map(({ name }) => name));
  const witnesses = all.filter(({ part: is }) => is === 'witness');
  if (witnesses.length === 0) return 'No witness was recorded.';
  const both = witnesses.filter(({ name }) => operators.has(name));
  return both.length === 0
    ? 'The witnesses are independent of the operators.'
    : `${both.map(({ name }) => name).join(', ')} was operator and witness at the same time, and so does not count as a witness.`;
}
