/** Derives a running step's progress from row counts or command output. Elapsed time is never used as progress. */
import type { StepView } from '../../../../../electron/contract/run.ts';
import { PROGRESS } from './texts.ts';
import { TRANSFER_LINE } from '../../../../../electron/contract/transfer-progress.ts';

export interface Progress {
  done: number;
  total: number;
  words: string;
  /** Blackstart itself sends the data. */
  isTransfer?: true;
}

/** A progress line is stale once this many other lines have followed it. */
const RECENT_LINES = 3;
const UNITS = ['Bytes', 'KiB', 'MiB', 'GiB', 'TiB'];

function bytesOf(size: string): number {
  return Number.parseFloat(size) * 1024 ** UNITS.findIndex((unit) => size.endsWith(unit));
}

function percent(done: string): Progress {
  return { done: Number(done), total: 100, words: PROGRESS.percent(Math.floor(Number(done))) };
}

/** Match only formats known to report overall progress. Other percentages may refer to disk usage or a single file. */
const PROGRESS_PATTERNS: readonly [pattern: RegExp, read: (done: string, total: string) => Progress][] = [
  [TRANSFER_LINE, (done, words) => ({ done: Number(done), total: 100, words, isTransfer: true })],
  [/: (?:restore|backup) file .*B, (\d+(?:\.\d+)?)%\)/u, percent], // pgBackRest
  [/\d kB \((\d+)%\), \d+\/\d+ tablespace/u, percent], // pg_basebackup
  [
    /^Completed ([\d.]+ (?:Bytes|[KMGT]iB))\/([\d.]+ (?:Bytes|[KMGT]iB)) \(/u, // aws s3
    (done, total) => ({ done: bytesOf(done), total: bytesOf(total), words: PROGRESS.size(done, total) }),
  ],
  [
    /rollout to finish: (\d+) of (\d+) updated \w+ are available/u, // kubectl rollout status
    (done, total) => ({ done: Number(done), total: Number(total), words: PROGRESS.available(done, total) }),
  ],
];

export function readProgress(output: string): Progress | null {
  const lines = output.trimEnd().split(/[\r\n]+/u);
  for (const line of lines.slice(-RECENT_LINES).reverse())
    for (const [pattern, read] of PROGRESS_PATTERNS) {
      const [, done, total = ''] = pattern.exec(line) ?? [];
      if (done === undefined) continue;
      const progress = read(done, total);
      return progress.total > 0 && progress.done <= progress.total ? progress : null;
    }
  return null;
}

export function countRows(rows: NonNullable<StepView['rows']>): Progress {
  const done = rows.filter((row) => row.done).length;
  return { done, total: rows.length, words: PROGRESS.rows(done, rows.length) };
}
