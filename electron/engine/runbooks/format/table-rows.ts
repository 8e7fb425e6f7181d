/** Expands a step into rows: one per `for_each` entry, or one per action. */
import { quoteTemplate } from '../../../contract/quoting.ts';
import { actionsOf, type StepAction, StepBlock } from '../../../contract/step.ts';

type Row = Readonly<Record<string, string>>;

export interface TableRow {
  /** The unexpanded first column, or the action title. */
  name: string;
  /** The step, specialised for this row. */
  block: StepBlock;
  action?: StepAction;
}

export function tableOf(block: StepBlock): readonly Row[] {
  return (block.kind === 'run' ? block.for_each : undefined) ?? [];
}

export function rowName(row: Row): string {
  return Object.values(row)[0] ?? '';
}

/** Replaces `{{row.COLUMN}}` with the raw cell. Templates in the cell are expanded later, exactly once. */
export function replaceColumns(text: string, cell: (column: string) => string | undefined): string {
  return text.replace(/\{\{\{\{|\{\{row\.(\w+)([|a-z]*)\}\}/gu, (whole, column: string | undefined, marks: string) => {
    const written = column === undefined ? undefined : cell(column);
    return written === undefined ? whole : quoteTemplate(written, marks);
  });
}

/** Returns display text for all rows, with column names as placeholders. */
export function withColumnNames(text: string): string {
  return replaceColumns(text, (column) => `‹${column}›`);
}

const known = new WeakMap<StepBlock, TableRow[]>();

/** Returns an empty array for a step with a single command. */
export function rowsOf(block: StepBlock): TableRow[] {
  const rows = known.get(block) ?? [...rowsOfTable(block), ...actionsOf(block).map((one) => rowOfAction(block, one))];
  known.set(block, rows);
  return rows;
}

function rowOfAction(block: StepBlock, action: StepAction): TableRow {
  const { title, stage: _stage, by_hand: _byHand, only_if: _onlyIf, hides_rows: _hidesRows, ...rest } = action;
  const { on_failure: _onFailure, work: _work, rds: _rds, run_with_feeder: _withFeeder, ...others } = rest;
  const { health_check: _healthCheck, team_script: _teamScript, ...program } = others;
  return { name: title, action, block: { ...block, kind: 'run', actions: undefined, ...program } };
}

function rowsOfTable(block: StepBlock): TableRow[] {
  return tableOf(block).map((row) => {
    const cells = new Map(Object.entries(row));
    const text = JSON.stringify({ ...block, for_each: undefined }, (_key, value: unknown) =>
      typeof value === 'string' ? replaceColumns(value, (column) => cells.get(column)) : value,
    );
    // Parsing can only fail for a column used in a regex, and the text rules already reject that.
    return { name: rowName(row), block: StepBlock.safeParse(JSON.parse(text)).data ?? withoutTable(block) };
  });
}

function withoutTable(block: StepBlock): StepBlock {
  return block.kind === 'run' ? { ...block, for_each: undefined } : block;
}
