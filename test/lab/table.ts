/** Formats rehearsal results as a table. */
import type { RunAnswer } from '../integration/command-line.ts';
import type { Count } from './step-fidelity.ts';

export interface Row {
  /** Name from `nameOf`: the runbook, plus the variant if there are several. */
  rehearsal: string;
  result: 'passed' | 'failed' | 'left out';
  /** Reasons why the rehearsal did not pass. */
  reasons: readonly string[];
  /** Absent if no run was started. `seconds` is the total wall-clock time of the run. */
  figures?: {
    count: Count;
    held: number;
    broken: number;
    seconds: number;
    rto: RunAnswer['run']['rto'];
    rpo: RunAnswer['run']['rpo'];
  };
}

const HEADINGS = [
  'rehearsal',
  'not verified',
  'real',
  'emulated',
  'stub',
  'built-in',
  'manual',
  'not taken',
  'assertions',
  'duration',
  'recovery time',
  'data loss',
  'result',
];

export function formatTable(rows: readonly Row[]): string {
  const cells = [HEADINGS, ...rows.map(cellsOf)];
  const widths = HEADINGS.map((_, column) => Math.max(...cells.map((row) => row[column]?.length ?? 0)));
  const lines = cells.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  '));
  const counts = (['passed', 'failed', 'left out'] as const).map(
    (wanted) => `${rows.filter(({ result }) => result === wanted).length} ${wanted}`,
  );
  return [...lines.map((line) => line.trimEnd()), ...rows.flatMap(reasonLines), counts.join(', '), ''].join('\n');
}

export function reasonLines({ rehearsal, result, reasons }: Row): string[] {
  return reasons.map((reason) => `${result.toUpperCase()} ${rehearsal}: ${reason}`);
}

/** Returns one cell for each entry in `HEADINGS`. */
function cellsOf({ rehearsal, result, figures }: Row): string[] {
  if (figures === undefined) return [rehearsal, ...HEADINGS.slice(2).map(() => '–'), result];
  const { count, held, broken, seconds, rto, rpo } = figures;
  const counts = [
    count['not proven'],
    count.real,
    count.emulated,
    count['stand-in'],
    count.judged,
    count.manual,
    count['other way'],
  ].map(String);
  return [
    rehearsal,
    ...counts,
    broken === 0 ? String(held) : `${held}, ${broken} broken`,
    duration(seconds),
    againstTarget(rto),
    againstTarget(rpo),
    result,
  ];
}

/** Formats the measured duration together with its objective. */
function againstTarget({ achieved_s, target_s }: { achieved_s: number | null; target_s: number | null }): string {
  return target_s === null ? duration(achieved_s) : `${duration(achieved_s)} of ${duration(target_s)}`;
}

function duration(seconds: number | null): string {
  if (seconds === null) return '–';
  if (seconds < 120) return `${Math.round(seconds)} s`;
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}
