/** Builds the rows of a comparison within its limits. No side effects. */
import { hash } from 'node:crypto';
import { COMPARISON_LIMITS, type ComparisonRow, type Difference } from '../../contract/production-comparison.ts';
import { truncate } from '../../contract/wording.ts';

export type Cells = Pick<ComparisonRow, 'part' | 'item' | 'production' | 'found'>;

interface FoundDifference extends Omit<Difference, 'id' | 'accepted'> {
  /** Names the item and what is wrong with it in codes, without anything that changes from night to night. */
  identity: readonly string[];
}

function shorten(measured: string): string {
  // A log or a page title can contain NUL, which marks our own colours in the terminal.
  return truncate(measured.replaceAll('\0', '\uFFFD'), COMPARISON_LIMITS.text);
}

function shortenCells({ part, item, production, found }: Cells): Cells {
  return { part, item: shorten(item), production: shorten(production), found: shorten(found) };
}

export const matching = (cells: Cells): ComparisonRow => ({ ...shortenCells(cells), result: 'matches' });

export function expected(cells: Cells, reason: string): ComparisonRow {
  return { ...shortenCells(cells), result: 'expected', reason: shorten(reason) };
}

export function notCompared(cells: Cells, reason: string): ComparisonRow {
  return { ...shortenCells(cells), result: 'not-compared', reason: shorten(reason) };
}

export function different(
  cells: Cells,
  { identity, effect, data_item, log, is_shared }: FoundDifference,
): ComparisonRow {
  const id = hash('sha256', JSON.stringify([cells.part, effect, identity])).slice(0, 12);
  const difference: Difference = { id, effect };
  if (data_item !== undefined) difference.data_item = data_item;
  if (is_shared) difference.is_shared = is_shared;
  if (log !== undefined) difference.log = log.slice(-COMPARISON_LIMITS.logLines).map(shorten);
  return { ...shortenCells(cells), result: 'different', difference };
}

function rankOf({ result, difference, raises }: ComparisonRow): number {
  if (difference !== undefined) return difference.effect === 'not-ready' ? 0 : 1;
  if (raises !== undefined) return 2;
  return result === 'not-compared' ? 3 : 4;
}

/** Puts the worst rows first, and lists each difference once. One row with their worst result replaces those over the limit. */
export function arrangeRows(rows: readonly ComparisonRow[]): ComparisonRow[] {
  const unique = new Map(rows.map((row, index) => [row.difference?.id ?? index, row]));
  const sorted = [...unique.values()].toSorted((a, b) => rankOf(a) - rankOf(b));
  if (sorted.length <= COMPARISON_LIMITS.rows) return sorted;
  const rest = sorted.splice(COMPARISON_LIMITS.rows - 1);
  return [...sorted, ...summarize(rest)];
}

function summarize(sorted: readonly ComparisonRow[]): ComparisonRow[] {
  const [worst] = sorted;
  if (worst === undefined) return [];
  const cells = {
    part: worst.part,
    item: `${sorted.length} more items`,
    production: 'Not listed',
    found: 'Not listed',
  };
  if (worst.difference !== undefined) {
    const identity = sorted.flatMap(({ difference }) => difference?.id ?? []).toSorted();
    return [different({ ...cells, found: `${identity.length} differ` }, { identity, effect: worst.difference.effect })];
  }
  if (worst.result === 'not-compared') return [notCompared(cells, 'Some of them were not measured.')];
  return [expected(cells, 'none of them differs')];
}
