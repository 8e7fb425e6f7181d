/**
 * Measures the throughput of the independent audit log verifier, relative to plain hashing (one `createHash` leaf hash
 * per entry over the same bytes). The baseline keeps its input in memory; the verifier reads it from a copy of the
 * database.
 * Usage: node test/bench/journal-verify.ts [entries, default 1,000,000]. Goal: ≥ 0.5.
 */
import Database from 'better-sqlite3';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { verifyAuditLog } from '../../electron/engine/audit-log/verify/verify-audit-log.ts';
import {
  benchSize,
  makeBenchFolder,
  median,
  say,
  sayGrowth,
  printGoal,
  secondsOf,
  type TimeAtSize,
} from '../support/bench-figures.ts';

const BATCH = 1000;
/** The baseline hashes a sample of this many entries several times, because the full set would not fit in memory. */
const HASHED = 50_000;
const entries = Math.round(benchSize(1_000_000));
const dir = makeBenchFolder('verify');

/** Appends events of the same size as a real step result. */
function write(first: number, end: number): void {
  const journal = openJournal({ dataDir: dir, clock: systemClock() });
  for (let from = first; from < end; from += BATCH) {
    journal.appendAll(
      Array.from({ length: Math.min(BATCH, end - from) }, (_, index) => ({
        type: 'step.result',
        run: '01996f0e-5b0c-7e43',
        actor: 'engine',
        data: {
          step: 'restore-database',
          attempt: 1,
          purpose: 'work',
          block: createHash('sha256')
            .update(String(from + index))
            .digest('hex'),
          ok: true,
          how: 'exited',
          exit_codes: [0],
          captures: {},
          duration_ms: 1234 + index,
          survivors: [],
          reason: null,
        },
      })),
    );
  }
  journal.checkpoint('bench');
  journal.close();
}

/** Returns the baseline hashing time per entry, in seconds. */
async function timeHash(): Promise<number> {
  const db = new Database(join(dir, 'journal.sqlite'), { readonly: true });
  const rows = db.prepare<[number], Buffer>('SELECT bytes FROM entry ORDER BY seq LIMIT ?').pluck().all(HASHED);
  db.close();
  const zero = Buffer.from([0]);
  const hashAll = (): void => {
    for (const bytes of rows) createHash('sha256').update(zero).update(bytes).digest();
  };
  return median([await secondsOf(hashAll), await secondsOf(hashAll), await secondsOf(hashAll)]) / rows.length;
}

async function measure(size: number): Promise<TimeAtSize & { ratio: number }> {
  const before = await timeHash();
  const seconds = await secondsOf(async () => {
    const found = await verifyAuditLog(dir);
    if (!found.ok) throw new Error(found.problems[0]?.message ?? 'the record does not verify');
  });
  const ours = seconds / size;
  const peer = (before + (await timeHash())) / 2;
  say(
    `${size.toLocaleString('en')} entries: verify ${(1e6 * ours).toFixed(1)} µs an entry   one SHA-256 ${(1e6 * peer).toFixed(1)} µs   ${(peer / ours).toFixed(2)} ×`,
  );
  return { size, seconds, ratio: peer / ours };
}

const tenth = Math.ceil(entries / 10);
write(0, tenth);
const small = await measure(tenth);
write(tenth, entries);
const large = await measure(entries);
sayGrowth('entry', small, large);
say(`most memory ${Math.round(process.resourceUsage().maxRSS / 1000)} MB`);
printGoal(
  'at least 0.5 × one SHA-256 of each',
  large.ratio >= 0.5,
  'the two hashes of the tree, reading the row and JSON.parse alone use up the mark; more needs threads in a verifier that must stay easy to audit',
);
