/**
 * Calculates how many rows of each list fit on page one. Signed files are rendered without a browser, so heights are
 * estimated from character counts.
 */

export interface SheetList {
  /** The height of each row, in lines. */
  rows: readonly number[];
  /** A list with weight 2 can be twice as tall as one with weight 1 before it loses a row. */
  weight: number;
  /** Lists in the same band are laid out side by side. */
  band: string;
}

/** Extra row height for padding and the border, in lines. */
const ROW_PADDING = 0.32;
/** Height of the note that counts the omitted rows, in lines. */
const MORE_LINE = 1.3;

/** @param cells For each cell, its text length and the number of characters per line. */
export function rowHeight(...cells: (readonly [number, number])[]): number {
  return Math.max(1, ...cells.map(([length, width]) => Math.ceil(length / width))) + ROW_PADDING;
}

/** Collapses whitespace and truncates the text to `most` characters. */
export function shorten(text: string, most: number): string {
  const line = text.replace(/\s+/gu, ' ').trim();
  return line.length <= most ? line : `${line.slice(0, most - 1).replace(/\s\S{0,20}$|\p{Cs}$/u, '')}…`;
}

/** Returns the number of rows to show for each list. A non-empty list always shows at least one. */
export function fitRows(lists: readonly SheetList[], lines: number): Map<SheetList, number> {
  const shown = new Map(lists.map((list) => [list, Math.min(list.rows.length, Math.ceil(lines))]));
  const countOf = (list: SheetList): number => shown.get(list) ?? 0;
  const heightOf = (list: SheetList): number =>
    list.rows.slice(0, countOf(list)).reduce((sum, row) => sum + row, countOf(list) < list.rows.length ? MORE_LINE : 0);
  const bands = [...Map.groupBy(lists, ({ band }) => band).values()];
  const tallestOf = (band: readonly SheetList[]): SheetList[] =>
    band.toSorted((a, b) => heightOf(b) - heightOf(a)).slice(0, 1);
  for (;;) {
    const tallest = bands.flatMap(tallestOf);
    const [next] = tallest
      .filter((list) => countOf(list) > 1)
      .sort((a, b) => heightOf(b) / b.weight - heightOf(a) / a.weight);
    if (next === undefined || tallest.reduce((sum, list) => sum + heightOf(list), 0) <= lines) return shown;
    shown.set(next, countOf(next) - 1);
  }
}
