/** `for_each`: one step whose command is carried out for each row of a table. */
import { StepBlock } from '../../../contract/step.ts';

type Row = Readonly<Record<string, string>>;

export interface TableRow {
  /** The first column, as written. */
  name: string;
  /** The step as if it were written for this row alone. */
  block: StepBlock;
}

export function tableOf(block: StepBlock): readonly Row[] {
  return (block.kind === 'run' ? block.for_each : undefined) ?? [];
}

export function rowName(row: Row): string {
  return Object.values(row)[0] ?? '';
}

/** `{{row.COLUMN}}` becomes what the author wrote into the table, templates included: values are filled in later, once. */
function replaceColumns(text: string, cell: (column: string) => string | undefined): string {
  return text.replace(/\{\{\{\{|\{\{row\.(\w+)\}\}/gu, (whole, column: string | undefined) =>
    column === undefined ? whole : (cell(column) ?? whole),
  );
}

/** For people: a text that stands for all rows. */
export function withColumnNames(text: string): string {
  return replaceColumns(text, (column) => `‹${column}›`);
}

const known = new WeakMap<StepBlock, TableRow[]>();

/** None for a step without a table. */
export function rowsOf(block: StepBlock): TableRow[] {
  const rows =
    known.get(block) ??
    tableOf(block).map((row) => {
      const cells = new Map(Object.entries(row));
      const text = JSON.stringify({ ...block, for_each: undefined }, (_key, value: unknown) =>
        typeof value === 'string' ? replaceColumns(value, (column) => cells.get(column)) : value,
      );
      // Only a column in a pattern can fail here, and the rules for texts refuse that runbook.
      return { name: rowName(row), block: StepBlock.safeParse(JSON.parse(text)).data ?? withoutTable(block) };
    });
  known.set(block, rows);
  return rows;
}

function withoutTable(block: StepBlock): StepBlock {
  return block.kind === 'run' ? { ...block, for_each: undefined } : block;
}
