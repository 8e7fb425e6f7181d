/** Builds a replica in the Litestream 0.3 layout from real SQLite files: an empty snapshot and two WALs. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import Database from 'better-sqlite3';

export const GENERATION = 'generations/00112233aabbccdd';

/**
 * @param rows number of `lamps` rows in each WAL, one per segment
 * @returns the segment paths, relative to `into`
 */
export function writeLitestreamReplica(into: string, work: string, rows: number): string[] {
  const store = (name: string, input: Buffer): string => {
    mkdirSync(dirname(join(into, GENERATION, name)), { recursive: true });
    writeFileSync(join(into, GENERATION, name), execFileSync('lz4', ['-c'], { input }));
    return join(GENERATION, name);
  };
  const live = join(work, 'live.db');
  const segments = new Array<string>();
  const database = new Database(live);
  database.exec('PRAGMA journal_mode = WAL; CREATE TABLE lamps(id); PRAGMA wal_checkpoint(TRUNCATE)');
  store('snapshots/00000000.snapshot.lz4', readFileSync(live));
  for (const index of ['00000000', '00000001']) {
    for (let row = 0, offset = 0; row < rows; row += 1) {
      database.prepare('INSERT INTO lamps VALUES (?)').run(row);
      const log = readFileSync(`${live}-wal`);
      segments.push(store(`wal/${index}_${offset.toString(16).padStart(8, '0')}.wal.lz4`, log.subarray(offset)));
      offset = log.length;
    }
    database.pragma('wal_checkpoint(TRUNCATE)');
  }
  database.close();
  return segments;
}
