/** Renders the report section on the people involved in the run. */
import { describeOperator } from '../../../contract/run/operator.ts';
import type { Report } from '../../../contract/report.ts';
import { formatReportDateTime, statusMark, type ReportBlock, pairs } from '../../base/document/block.ts';

function handoverBlocks(handovers: NonNullable<Report['handovers']>): ReportBlock[] {
  return handovers.flatMap((one): ReportBlock[] => [
    { kind: 'title', text: `Handover from ${one.from} to ${one.to}` },
    pairs([
      ['Time', formatReportDateTime(one.at)],
      ['Completed', one.done],
      ['In progress', one.running],
      ['Concerns', one.worries],
      [
        'Signatures',
        // The report does not include the signed note, so its reader cannot check it.
        one.signed ? 'both are stored in the audit log' : statusMark('bad', 'a signature is invalid'),
      ],
    ]),
  ]);
}

export function people({ people: all, handovers, said }: Report): ReportBlock[] {
  const present = (instant: string | null): string | null => formatReportDateTime(instant);
  return [
    {
      kind: 'table',
      head: ['Participation', 'Name', 'Role', 'Organisation', 'Present from', 'Present until'],
      rows: all.map((person) => [
        person.part,
        describeOperator(person),
        person.role,
        person.organisation,
        present(person.from),
        present(person.to),
      ]),
      none: 'No participants recorded.',
    },
    ...handoverBlocks(handovers ?? []),
    {
      kind: 'text',
      quiet: true,
      text: `Times are taken from each person’s first and last audit log entry${said['people'] === undefined ? '.' : `, or were entered by ${said['people'].by}.`} ${independence(all)}`,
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
    : `${both.map(({ name }) => name).join(', ')} acted as both operator and witness and therefore does not count as a witness.`;
}
