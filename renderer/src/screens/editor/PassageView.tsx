/** Renders passages without active content. Rows of one table are separate items, so they share their column widths. */
import { memo } from 'react';
import type { Passage } from '../../../../electron/contract/editor/draft.ts';
import { cellsOf } from '../../../../electron/contract/editor/passages.ts';
import { Prose } from '../../components/Prose.tsx';

const NARROWEST = 4;
const WIDEST = 36;

const cellLengths = (row: string): number[] =>
  row
    .replace(/^\s*\||\|\s*$/gu, '')
    .split(/(?<!\\)\|/u)
    .map((cell) => cell.trim().length);

/** Returns the CSS grid columns for each table head. It only measures the source, which is much cheaper than parsing. */
export function measureTables(passages: readonly Passage[]): Map<string, string> {
  const tables = new Map<string, number[]>();
  for (const { text, head } of passages) {
    if (head === undefined) continue;
    const widths = tables.get(head) ?? cellLengths(head.split('\n')[0] ?? '');
    const lengths = cellLengths(text);
    const widened = widths.map((width, index) => Math.max(width, lengths[index] ?? 0));
    tables.set(head, widened);
  }
  const toTrack = (width: number): string => `minmax(0, ${Math.min(WIDEST, width + NARROWEST)}fr)`;
  return new Map([...tables].map(([head, widths]) => [head, widths.map(toTrack).join(' ')]));
}

interface RowProps {
  text: string;
  head: string;
  columns: string | undefined;
  part: 'column' | 'text';
}

export const TableRow = memo(function TableRow({ text, head, columns, part }: RowProps) {
  return (
    <div className={`passage-cells is-${part}`} style={{ gridTemplateColumns: columns }}>
      {cellsOf({ text, head, line: null }).map((cell, index) => (
        <span key={index}>{cell[part]}</span>
      ))}
    </div>
  );
});

export function PassageView({ passage: { text, head }, columns }: { passage: Passage; columns: string | undefined }) {
  return head === undefined ? (
    <Prose text={text} />
  ) : (
    <TableRow text={text} head={head} columns={columns} part="text" />
  );
}
