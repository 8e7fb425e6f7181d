/** Renders the sections after the first page: a summary by stage, and the steps that a rehearsal did not verify. */
import type { Report } from '../../../contract/report.ts';
import { pluralize } from '../../../contract/wording.ts';
import type { ReportBlock, ReportPart } from '../../base/document/block.ts';
import { lineCells } from './execution-part.ts';

export function summaryParts({ lines, not_proven, not_taken = [], rebuild, walk }: Report): ReportPart[] {
  // An attended rehearsal has its own summary, and its own table of steps.
  if (walk !== undefined) return [];
  return [
    ...(lines === undefined ? [] : [{ id: 'lines', title: 'Recovery summary', blocks: linesBlocks(lines) }]),
    ...(not_proven === undefined
      ? []
      : [
          {
            id: 'not-proven',
            title: 'Not verified',
            blocks: [...notVerified(not_proven), ...notTaken(not_taken, rebuild !== undefined)],
          },
        ]),
  ];
}

function linesBlocks(lines: NonNullable<Report['lines']>): ReportBlock[] {
  return [
    {
      kind: 'table',
      head: ['', 'Stage', 'Result', 'Budget', 'Measured'],
      rows: lines.map((line) => lineCells(line)),
      none: 'None.',
    },
    { kind: 'text', quiet: true, text: 'The steps in each stage are listed in part 7.' },
  ];
}

function notVerified(steps: NonNullable<Report['not_proven']>): ReportBlock[] {
  if (steps.length === 0)
    return [{ kind: 'text', text: 'None. Every step on the path taken succeeded in this rehearsal.' }];
  return [
    { kind: 'text', text: `${pluralize(steps.length, 'step was', 'steps were')} not verified by this rehearsal.` },
    {
      kind: 'table',
      head: ['', 'Step', 'Reason', 'Required to verify'],
      rows: steps.map(({ number, title, why, proven_by }) => [number, title, why, proven_by]),
      none: '',
    },
  ];
}

function notTaken(steps: NonNullable<Report['not_taken']>, isRebuild: boolean): ReportBlock[] {
  if (steps.length === 0) return [];
  return [
    { kind: 'title', text: 'Branches not taken' },
    {
      kind: 'text',
      text: `This rehearsal did not cover these steps.${isRebuild ? '' : ' To test them, rehearse the other branch.'}`,
    },
    {
      kind: 'table',
      head: ['', 'Step', 'Reason'],
      rows: steps.map(({ number, title, why }) => [number, title, why]),
      none: '',
    },
  ];
}
