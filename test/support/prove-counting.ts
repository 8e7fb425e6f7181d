/** A proof that counts what came back, in this process. */
import type { BackupEngine } from '../../electron/contract/check.ts';
import { type BackupResult, type Counting, proveBackup } from '../../electron/engine/backup/open/open-backup.ts';
import type { Bench } from './probe.ts';

/** @returns also `rows`, by "table" or "database/table" */
export async function proveCounting(
  bench: Bench,
  engine: BackupEngine,
  at: string,
  { database, ...questions }: Partial<Counting> & { database?: string } = {},
): Promise<BackupResult & { rows: Record<string, number> }> {
  const probe = { kind: 'backup', engine, at, level: 'restored', database } as const;
  const result = await proveBackup(probe, bench.context(), { name: at, madeMs: Date.now(), ...questions });
  const rows = result.tables.map(
    ({ part, name, rows: count }) => [part === undefined ? name : `${part}/${name}`, count] as const,
  );
  return { ...result, rows: Object.fromEntries(rows) };
}
