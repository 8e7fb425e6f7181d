/** Prints a restore test: a progress line while it runs, then the result and the restored contents. */
import {
  type RestoreTest,
  type RestoreTestProgress,
  groupTables,
  type TableGroup,
  findLatestEntry,
  titleOfGroup,
} from '../../contract/restore-test.ts';
import { NOT_ISOLATED } from '../../contract/isolation.ts';
import {
  formatEstimate,
  formatAgo,
  formatElapsed,
  capitalize,
  formatBytes,
  formatDuration,
  formatUtcDateTime,
} from '../../contract/wording.ts';
import type { AmendedRestoreTest } from '../../engine/checks/restore-test/verified-system.ts';
import type { Session } from '../session.ts';
import type { Colour, Terminal } from '../terminal.ts';
import {
  describeNodeOutcome,
  flattenTree,
  type RestoreTestNode,
  partDisplayName,
} from '../../contract/restore-test-tree.ts';
import {
  CHANGES_SHOWN,
  type Comparison,
  describeChange,
  describeLeftOut,
  formatCompared,
  howToAccept,
  needsAccepting,
} from '../../contract/comparison.ts';
import { factsOf } from '../../contract/backup-facts.ts';
import { toOneLine, toPrintable } from '../printable.ts';
import { topicOfTest } from '../../contract/troubleshooting.ts';
import { formatHelpLine } from '../help-line.ts';

const TABLES_SHOWN = 20;
const GROUPS_SHOWN = 4;
/** Interval between progress lines when stderr is not a terminal. */
const LOG_MS = 10_000;
/** In a restore shorter than this, server startup accounts for much of the time. */
const SHORT_SAMPLE_MS = 10_000;
export const CLEAR_LINE = '\r\u001b[K';

const VERDICTS: Readonly<Record<RestoreTest['outcome'], readonly [Colour, string]>> = {
  pass: ['green', '✓ Verified'],
  warn: ['amber', '! Verified with warning'],
  fail: ['red', '✕ Failed'],
  unknown: ['amber', '? Not verified'],
};

export async function withProgressLine<T>(
  { io: { stderr }, terminal }: Session,
  work: (onProgress: (progress: RestoreTestProgress) => void, pause: () => void) => Promise<T>,
): Promise<T> {
  const start = performance.now();
  let latest: RestoreTestProgress | null = null;
  const timer = setInterval(
    () => {
      if (latest === null) return;
      const line = toPrintable(toOneLine(formatProgress(latest, performance.now() - start)));
      if (stderr.isTTY) stderr.write(`${CLEAR_LINE}${line.slice(0, (stderr.columns || 80) - 1)}`);
      else if (!terminal.json) terminal.progress(line);
    },
    stderr.isTTY ? 250 : LOG_MS,
  );
  // A prompt needs the line until the next progress is reported.
  const pause = (): void => {
    latest = null;
    if (stderr.isTTY) stderr.write(CLEAR_LINE);
  };
  try {
    return await work((progress) => void (latest = progress), pause);
  } finally {
    clearInterval(timer);
    if (stderr.isTTY) stderr.write(CLEAR_LINE);
  }
}

function formatProgress(
  { doing, done_bytes: done, total_bytes: total, left_ms: left, tables }: RestoreTestProgress,
  elapsedMs: number,
): string {
  return [
    `  ${formatDuration(elapsedMs / 1000)}: ${capitalize(doing)}`,
    ...(done === null || total === null || done >= total ? [] : [`${Math.floor((100 * done) / total)}%`]),
    ...(left === null ? [] : [`${formatEstimate(left)} remaining`]),
    ...tables
      .filter((table) => !table.is_done)
      .slice(-1)
      .map(({ name }) => name),
  ].join(', ');
}

export function printRestoreTest(terminal: Terminal, proof: RestoreTest): void {
  const [colour, verdict] = VERDICTS[proof.outcome];
  terminal.line(`${terminal.paint(colour, verdict)}: ${proof.summary}`);
  if (proof.tree !== undefined && proof.tree.parts.length > 0) printTree(terminal, proof.tree);
  for (const group of groupTables(proof).slice(0, GROUPS_SHOWN)) printTables(terminal, group);
  if (proof.comparison !== undefined) printComparison(terminal, proof.comparison);
  if (proof.tables.length > 0) terminal.line();
  for (const { title, ok, found } of proof.checks.filter(({ is_sample }) => is_sample !== true))
    terminal.line(`  ${ok ? terminal.paint('green', '✓') : terminal.paint('red', '✕')} ${title}: ${found}`);
  const newest = findLatestEntry(proof);
  const ended = Date.parse(proof.ended_at);
  if (newest !== undefined)
    terminal.line(
      `  Latest record: ${formatAgo(newest.at, ended)} (${partDisplayName(newest.name)}, ${newest.column}).`,
    );
  const { size = 0, restore_ms: took, full_size: full = size, projected_ms: projected = 0 } = factsOf(proof.evidence);
  if (took !== undefined) {
    terminal.line(
      `  Restored ${full === size ? 'the full ' : ''}${formatBytes(size)} in ${formatElapsed(took)}. Total test time: ${formatElapsed(ended - Date.parse(proof.started_at))}.`,
    );
    if (full !== size)
      terminal.line(
        `  At this rate, a full restore (${formatBytes(full)}) would take ${formatEstimate(projected)}.${took < SHORT_SAMPLE_MS ? ' A sample this small overestimates the time.' : ''}`,
      );
  }
  if (factsOf(proof.evidence).streamed === true)
    terminal.line(
      `  The files were read, not extracted. To measure the restore time, add --full-size with the size of the backup.`,
    );
  if (factsOf(proof.evidence).server_isolated === false)
    terminal.line(terminal.paint('amber', `  ${NOT_ISOLATED.restoreTest}`));
  terminal.line(
    `  Recorded as restore test ${proof.id}.${took === undefined ? '' : ' The restored data has been deleted.'}`,
  );
  for (const line of formatHelpLine(topicOfTest(proof))) terminal.line(line);
}

/**
 * Prints the revised result for a backup after it has been evaluated together with the other backups of the same
 * command.
 */
export function printAmended(terminal: Terminal, { proof, nodes }: AmendedRestoreTest): void {
  terminal.line(
    `${terminal.paint(...VERDICTS[proof.outcome])}: ${proof.copy.name}, evaluated together with the other backups.`,
  );
  for (const node of nodes) printNode(terminal, node, 0);
  terminal.line();
}

function printTree(terminal: Terminal, tree: RestoreTestNode): void {
  terminal.line();
  for (const { depth, ...node } of flattenTree(tree)) printNode(terminal, node, depth);
}

function printNode(terminal: Terminal, node: RestoreTestNode, depth: number): void {
  const [colour, verdict] = VERDICTS[node.outcome];
  const state = terminal.paint(colour, `${verdict.slice(0, 1)} ${describeNodeOutcome(node)}`);
  terminal.line(`${'  '.repeat(depth + 1)}${state}: ${partDisplayName(node.name)} (${node.title}). ${node.summary}`);
}

function printTables(terminal: Terminal, group: TableGroup): void {
  const { tables } = group;
  const { item } = group.units;
  const lines = [
    [titleOfGroup(group), capitalize(`${item}s`), item === 'file' ? 'Latest file' : 'Latest record'],
    ...tables
      .slice(0, TABLES_SHOWN)
      .map(({ name, rows, newest }) => [
        partDisplayName(name),
        rows.toLocaleString('en-US'),
        newest === null ? '' : formatUtcDateTime(newest.at),
      ]),
  ];
  const width = (column: number): number => Math.max(...lines.map((cells) => cells[column]?.length ?? 0));
  terminal.line();
  for (const [name = '', rows = '', newest = ''] of lines)
    terminal.line(`  ${name.padEnd(width(0))}  ${rows.padStart(width(1))}  ${newest}`.trimEnd());
  const rest = tables.slice(TABLES_SHOWN);
  if (rest.length > 0)
    terminal.line(
      `  and ${rest.length} more, ${rest.filter(({ rows }) => rows === 0).length} of them empty (use --json to list all)`,
    );
}

function printComparison(terminal: Terminal, comparison: Comparison): void {
  const { before, counts, changes, is_accepted: isAccepted } = comparison;
  const lines = [
    ...(before === null ? [] : [[`Compared with ${before.name}`, 'Before', 'Now', 'Change']]),
    ...counts.slice(0, TABLES_SHOWN).map((count) => [count.title, ...formatCompared(count)]),
  ];
  const width = (column: number): number => Math.max(...lines.map((cells) => cells[column]?.length ?? 0));
  terminal.line();
  for (const [index, cells] of lines.entries()) {
    const line = cells.map((cell, column) => (column === 0 ? cell.padEnd(width(0)) : cell.padStart(width(column))));
    const isWarning = counts[index - 1]?.is_warning === true && !isAccepted;
    terminal.line(`  ${isWarning ? terminal.paint('amber', line.join('  ')) : line.join('  ')}`);
  }
  const leftOut = describeLeftOut(comparison.left_out);
  if (leftOut !== null) terminal.line(`  ${leftOut}`);
  if (isAccepted) terminal.line('  These changes were accepted.');
  // The summary only includes the first few changes.
  else if (changes.length > CHANGES_SHOWN) for (const change of changes) terminal.line(`  ${describeChange(change)}`);
  if (needsAccepting(comparison)) terminal.line(`  ${howToAccept(comparison)}`);
}

export function printRestoreTestList(terminal: Terminal, proofs: readonly RestoreTest[]): void {
  if (proofs.length === 0) terminal.line('No restore tests yet. To test a backup, run: blackstart prove PATH');
  for (const { id, ended_at: at, outcome, backup, copy } of proofs)
    terminal.line(
      `${id}  ${formatUtcDateTime(at)}  ${terminal.paint(...VERDICTS[outcome])}: ${backup.name}, ${copy.name}`,
    );
}
