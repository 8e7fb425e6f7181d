/** Prints the results of health checks. */
import {
  describeHealth,
  type HealthResult,
  type HealthRow,
  ORIGIN_LABELS,
  RESULT_LABELS,
  worstRowsFirst,
} from '../contract/health-results.ts';
import {
  describeProduction,
  HEALTH_TEXTS,
  isOpenRow,
  labelTested,
  nameRow,
  splitRows,
  type TableRow,
  toHealthList,
  toHealthTable,
} from '../contract/health-table.ts';
import type { RunView } from '../contract/run.ts';
import type { SystemHealth } from '../contract/system-view.ts';
import { formatUtcDateTime } from '../contract/wording.ts';
import { escapeInvisible } from '../contract/escape-invisible.ts';
import { toOneLine } from './printable.ts';
import type { Terminal } from './terminal.ts';

const TONES = { passed: 'green', failed: 'red', unknown: 'amber', skipped: 'dim' } as const satisfies Record<
  HealthResult,
  string
>;
const LABEL_WIDTH = Math.max(...Object.values(RESULT_LABELS).map(({ length }) => length));

export function printHealthRows(terminal: Terminal, rows: readonly HealthRow[]): void {
  for (const { result, name, detail } of worstRowsFirst(rows)) {
    const label = terminal.paint(TONES[result], RESULT_LABELS[result].padEnd(LABEL_WIDTH));
    terminal.line(`  ${label}  ${name}${detail === '' ? '' : `: ${detail}`}`);
  }
}

type Painter = Pick<Terminal, 'paint'>;

const ORIGIN_WIDTH = Math.max(...Object.values(ORIGIN_LABELS).map(({ length }) => length));

const formatTime = (at: string): string => `on ${formatUtcDateTime(at).slice(0, 16)} UTC`;
/** A script chooses its names and details, so they must not paint or move anything. */
const asText = (text: string): string => escapeInvisible(toOneLine(text));

/** The names come last, because they can be long. */
function formatRows(terminal: Painter, rows: readonly TableRow[], site: string): string[] {
  const width = Math.max(LABEL_WIDTH, site.length);
  const { production: there, origin: from, check } = HEALTH_TEXTS;
  const paint = (result: HealthResult, length: number): string =>
    terminal.paint(TONES[result], RESULT_LABELS[result].padEnd(length));
  const lines = rows.flatMap((row) => {
    const { result, production = 'skipped', origin, detail } = row;
    const cells = [paint(result, width), paint(production, LABEL_WIDTH), ORIGIN_LABELS[origin].padEnd(ORIGIN_WIDTH)];
    const isExplained = detail !== '' && (result !== 'passed' || production === 'failed');
    return [[...cells, asText(nameRow(row))].join('  '), ...(isExplained ? [`    ${asText(detail)}`] : [])];
  });
  const head = [site.padEnd(width), there.padEnd(LABEL_WIDTH), from.padEnd(ORIGIN_WIDTH), check].join('  ');
  return [head, ...lines].map((line) => `  ${line}`);
}

/** Returns no lines for a single direct check. */
export function formatHealthTable(terminal: Painter, runs: readonly RunView[]): string[] {
  const table = toHealthList(runs);
  if (table === null) return [];
  const { shown, rest } = splitRows(table);
  return [
    `${terminal.paint('bold', describeHealth(table.summary))} ${describeProduction(table, formatTime)}`,
    ...formatRows(terminal, shown, HEALTH_TEXTS.site(runs[0]?.mode)),
    ...(rest.length === 0 ? [] : [`  ${HEALTH_TEXTS.morePassed(rest.length)}`]),
    ...(table.uncovered.length === 0
      ? []
      : [asText(`${HEALTH_TEXTS.uncovered(table)}: ${table.uncovered.join(', ')}.`)]),
  ];
}

export function printHealthTable(terminal: Terminal, runs: readonly RunView[]): void {
  const lines = formatHealthTable(terminal, runs);
  if (lines.length > 0) terminal.line('', ...lines);
}

/** Returns the count, and only the checks that have not passed. */
export function formatBriefHealth(terminal: Painter, runs: readonly RunView[]): string[] {
  const table = toHealthList(runs);
  if (table === null) return [];
  const open = table.rows
    .filter(isOpenRow)
    .map((row) => `  ${terminal.paint(TONES[row.result], RESULT_LABELS[row.result])}: ${asText(nameRow(row))}`);
  return [describeHealth(table.summary), ...open];
}

export function formatSystemHealth(terminal: Painter, health: SystemHealth): string[] {
  const { tested, production_at: at } = health;
  const rows = toHealthTable([{ system: '', health_checks: health }])?.rows ?? [];
  const times = [
    ...(tested === undefined ? [] : [`${labelTested(health).toLowerCase()} ${formatTime(tested.at)}`]),
    ...(at === undefined ? [] : [`production ${formatTime(at)}`]),
  ];
  const title = `${HEALTH_TEXTS.title}${times.length === 0 ? '' : ` (${times.join(', ')})`}:`;
  return [title, ...formatRows(terminal, rows, labelTested(health))];
}
