/**
 * Converts reader reports into restore test progress: the level, the tables, and the time remaining in the current
 * stage.
 */
import type { RestoreTestProgress } from '../../../contract/restore-test.ts';
import type { VerificationLevel } from '../../../contract/vocabulary.ts';
import type { Clock } from '../../base/platform/clock.ts';

const EVERY_MS = 100;

export interface ProgressTracker {
  /** Subsequent reports belong to this verification level. */
  begin: (level: VerificationLevel) => void;
  report: (doing: string, done?: number, total?: number, unit?: 'bytes' | 'items') => void;
  table(name: string, isDone: boolean, rows?: number): void;
}

export function trackProgress(
  clock: Clock,
  onProgress: ((progress: RestoreTestProgress) => void) | undefined,
): ProgressTracker {
  const start = clock.uptime();
  const tables = new Map<string, RestoreTestProgress['tables'][number]>();
  let stage: { doing: string; level: VerificationLevel; since: number } = { doing: '', level: 'seen', since: start };
  let level: VerificationLevel = 'seen';
  let bytes: { done: number; total: number } | null = null;
  let sentAt = -Infinity;
  const send = (): void => {
    const now = clock.uptime();
    if (now - sentAt < EVERY_MS) return;
    sentAt = now;
    const passed = now - stage.since;
    onProgress?.({
      doing: stage.doing,
      level: stage.level,
      done_bytes: bytes?.done ?? null,
      total_bytes: bytes?.total ?? null,
      // Indexes are built after the last byte is read, and there is no estimate for that.
      left_ms:
        bytes === null || passed < 1000 || bytes.done === 0 || bytes.done >= bytes.total
          ? null
          : Math.round((passed / bytes.done) * (bytes.total - bytes.done)),
      tables: [...tables.values()],
    });
  };
  return {
    begin: (next) => void (level = next),
    report(said, done, total, unit) {
      // A restore reads the file a second time.
      const doing = stage.level === 'restored' && unit === 'bytes' ? stage.doing : said;
      if (doing !== stage.doing || done === total) sentAt = -Infinity;
      if (doing !== stage.doing) stage = { doing, level, since: clock.uptime() };
      bytes = unit === 'bytes' && done !== undefined && total !== undefined ? { done, total } : null;
      send();
    },
    table(name, isDone, rows) {
      tables.set(name, { name, rows: rows ?? null, is_done: isDone });
      send();
    },
  };
}
