/** Renders the sections after the first page: a summary by stage, and the steps that a rehearsal did not verify. */
import type { Report } from '../../../contract/report.ts';
import { pluralize } from '../../../contract/wording.ts';
import type { ReportBlock, ReportPart } from '../../base/document/block.ts';
import { lineCells } from './execution-part.ts';

export function summaryParts({ lines, not_proven, not_taken = [] }: Report): ReportPart[] {
  return [
    ...(lines === undefined ? [] : [{ id: 'lines', title: 'The recovery in short', blocks: linesBlocks(lines) }]),
    ...(not_proven === undefined
      ? []
      : [{ id: 'not-proven', title: 'Not proven', blocks: [...notProven(not_proven), ...notTaken(not_taken)] }]),
  ];
}

function linesBlocks(lines: NonNullable<Report['lines']>): ReportBlock[] {
  return [
    { kind: 'table', head: ['', 'What', 'Result', 'Target', 'Measured'], rows: lines.map(lineCells), none: 'None.' },
    { kind: 'text', quiet: true, text: 'The steps of each stage are in part 7.' },
  ];
}

function notProven(steps: NonNullable<Report['not_proven']>): ReportBlock[] {
  if (steps.length === 0)
    return [{ kind: 'text', text: 'None: every step on the way that was taken succeeded in this rehearsal.' }];
  return [
    { kind: 'text', text: `${pluralize(steps.length, 'step is', 'steps are')} not proven by this rehearsal.` },
    {
      kind: 'table',
      head: ['', 'Step', 'Why not', 'What would prove it'],
      rows: steps.map(({ number, title, why, proven_by }) => [number, title, why, proven_by]),
      none: '',
    },
  ];
}

function notTaken(steps: NonNullable<Report['not_taken']>): ReportBlock[] {
  if (steps.length === 0) return [];
  return [
    { kind: 'title', text: 'Ways not taken' },
    { kind: 'text', text: 'This rehearsal says nothing about these steps. To try them, rehearse the other way.' },
    {
      kind: 'table',
      head: ['', 'Step', 'Why'],
      rows: steps.map(({ number, title, why }) => [number, title, why]),
      none: '',
    },
  ];
}
