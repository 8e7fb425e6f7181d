/** A step that is carried out row by row: its command for each row of a table (`for_each`), or its actions in turn. */
import { quoteTemplate } from '../../../contract/quoting.ts';
import { actionsOf, type StepAction, StepBlock } from '../../../contract/step.ts';

type Row = Readonly<Record<string, string>>;

export interface TableRow {
  /** The first column as written, or the title of the action. */
  name: string;
  /** The step as if it were written for this row alone. */
  block: StepBlock;
  action?: StepAction;
}

export function tableOf(block: StepBlock): readonly Row[] {
  return (block.kind === 'run' ? block.for_each : undefined) ?? [];
}

export function rowName(row: Row): string {
  return Object.values(row)[0] ?? '';
}

/** `{{row.COLUMN}}` becomes what the author wrote into the table, templates included: values are filled in later, once. */
function replaceColumns(text: string, cell: (column: string) => string | undefined): string {
  return text.replace(/\{\{\{\{|\{\{row\.(\w+)([|a-z]*)\}\}/gu, (whole, column: string | undefined, marks: string) => {
    const written = column === undefined ? undefined : cell(column);
    return written === undefined ? whole : quoteTemplate(written, marks);
  });
}

/** For people: a text that stands for all rows. */
export function withColumnNames(text: string): string {
  return replaceColumns(text, (column) => `‹${column}›`);
}

const known = new WeakMap<StepBlock, TableRow[]>();

/** None for a step with one command. */
export function rowsOf(block: StepBlock): TableRow[] {
  const rows = known.get(block) ?? [...rowsOfTable(block), ...actionsOf(block).map((one) => rowOfAction(block, one))];
  known.set(block, rows);
  return rows;
}

function rowOfAction(block: StepBlock, action: StepAction): TableRow {
  const { title, stage: _stage, by_hand: _byHand, only_if: _onlyIf, hides_rows: _hidesRows, ...rest } = action;
  const { on_failure: _onFailure, ...program } = rest;
  return { name: title, action, block: { ...block, kind: 'run', actions: undefined, ...program } };
}

function rowsOfTable(block: StepBlock): TableRow[] {
  return tableOf(block).map((row) => {
    const cells = new Map(Object.entries(row));
    const text = JSON.stringify({ ...block, for_each: undefined }, (_key, value: unknown) =>
      typeof value === 'string' ? replaceColumns(value, (column) => cells.get(column)) : value,
    );
    // Only a column in a pattern can fail here, and the rules for texts refuse that runbook.
    return { name: rowName(row), block: StepBlock.safeParse(JSON.parse(text)).data ?? withoutTable(block) };
  });
}

function withoutTable(block: StepBlock): StepBlock {
  return block.kind === 'run' ? { ...block, for_each: undefined } : block;
}
