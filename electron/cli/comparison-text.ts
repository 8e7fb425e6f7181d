/** Formats comparisons with production for the terminal. */
import {
  describeComparisons,
  describeRowResult,
  describeTimes,
  listDifferences,
  listOtherRows,
  type RowStatus,
  statusOfRow,
  SUBJECT_LABELS,
} from '../contract/comparison-view.ts';
import { type ComparisonRow, isOpenDifference, type ProductionComparison } from '../contract/production-comparison.ts';
import type { RunView } from '../contract/run.ts';
import type { Session } from './session.ts';
import type { Colour, Terminal } from './terminal.ts';
import { escapeInvisible } from '../contract/escape-invisible.ts';

type Output = Pick<Session, 'terminal' | 'command'>;

const SIGNS: Readonly<Record<RowStatus, readonly [Colour, string]>> = {
  'not-ready': ['red', '✕'],
  'at-risk': ['amber', '!'],
  accepted: ['dim', '◇'],
  'not-compared': ['amber', '?'],
  expected: ['dim', '–'],
  fine: ['green', '✓'],
};

export const paintSign = (terminal: Terminal, row: ComparisonRow): string => terminal.paint(...SIGNS[statusOfRow(row)]);

function formatRow(terminal: Terminal, row: ComparisonRow, subject: ProductionComparison['subject']): string[] {
  const { item, production, found, result, reason, difference } = row;
  const sign = paintSign(terminal, row);
  if (result === 'matches' && production === found) return [`  ${sign} ${escapeInvisible(`${item}: ${found}`)}`];
  const details = [`Production: ${production}`, `${`${SUBJECT_LABELS[subject]}:`.padEnd(11)} ${found}`];
  if (reason !== undefined || difference?.accepted !== undefined) details.push(describeRowResult(row));
  if (isOpenDifference(row)) details.push(...(row.difference.log ?? []).map((line) => `| ${line}`));
  const id = difference === undefined ? '' : ` (ID ${difference.id})`;
  // An imported run can contain the NUL character that marks our own colours, so it is escaped before it joins them.
  return [`  ${sign} ${escapeInvisible(item)}${id}`, ...details.map((line) => `      ${escapeInvisible(line)}`)];
}

/** @param isBrief Leaves out the rows that match or are expected. */
export function formatComparisons(
  terminal: Terminal,
  comparisons: readonly ProductionComparison[],
  { isBrief = false } = {},
): string[] {
  if (comparisons.length === 0) return [];
  const lines = [terminal.paint('bold', describeComparisons(comparisons))];
  lines.push(...comparisons.map((comparison) => describeTimes(comparison)));
  const differences = listDifferences(comparisons).flatMap((row) => formatRow(terminal, row, row.subject));
  if (differences.length > 0) lines.push('Differences:', ...differences);
  for (const { title, subject, rows } of listOtherRows(comparisons)) {
    const shown = rows.filter(({ result }) => !isBrief || result === 'not-compared');
    if (shown.length > 0) lines.push(isBrief ? 'Not compared:' : `${title}:`);
    lines.push(...shown.flatMap((row) => formatRow(terminal, row, subject)));
  }
  return lines;
}

/** Also prints the commands for the worst open difference. */
export function printComparisons(
  { terminal, command }: Output,
  system: string,
  comparisons: readonly ProductionComparison[],
  { isBrief = false } = {},
): void {
  if (comparisons.length === 0) return;
  terminal.line('', ...formatComparisons(terminal, comparisons, { isBrief }));
  const open = listDifferences(comparisons).filter(isOpenDifference);
  const [worst] = open;
  if (worst === undefined) return;
  const [item] = open.flatMap(({ difference }) => difference.data_item ?? []);
  if (item !== undefined) {
    const select = command(['system', 'set', system, '--backup-for', `${item}=PATH`]);
    terminal.line('', 'If another backup has the missing data, run:', `  ${select}`);
  }
  const accept = command(['system', 'accept', system, worst.difference.id, '--reason', 'REASON']);
  terminal.line('', 'To accept a difference, run this with its ID:', `  ${accept}`);
}

export function printRunComparison(output: Output, { system, rebuild }: RunView, { isBrief = false } = {}): void {
  if (rebuild?.comparison !== undefined) printComparisons(output, system, [rebuild.comparison], { isBrief });
}
