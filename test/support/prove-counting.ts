/** Runs an in-process restore test that counts the restored data. */
import type { BackupFormatId } from '../../electron/contract/check.ts';
import type { Bench } from './probe.ts';
import {
  type VerifyRequest,
  verifyBackup,
  type BackupResult,
} from '../../electron/engine/restore/verify/verify-backup.ts';

/** @returns the result plus `rows`, keyed by "table" or "database/table" */
export async function proveCounting(
  bench: Bench,
  engine: BackupFormatId,
  at: string,
  { database, ...questions }: VerifyRequest & { database?: string } = {},
): Promise<BackupResult & { rows: Record<string, number> }> {
  const probe = { kind: 'backup', engine, at, level: 'restored', database } as const;
  const result = await verifyBackup(probe, bench.context(), { name: at, against: 'nothing', ...questions });
  const rows = result.tables.map(
    ({ part, name, rows: count }) => [part === undefined ? name : `${part}/${name}`, count] as const,
  );
  return { ...result, rows: Object.fromEntries(rows) };
}
