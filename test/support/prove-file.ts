/** Detects the format of a single backup and tests it in-process. */
import { join } from 'node:path';
import type { BackupFormatId } from '../../electron/contract/check.ts';
import { detectContent } from '../../electron/engine/detection/restore-points/detect-content.ts';
import type { Bench } from './probe.ts';
import type { ProbeContext } from '../../electron/engine/checks/readiness/probe.ts';
import { verifyBackup, type BackupResult } from '../../electron/engine/restore/verify/verify-backup.ts';

export type FileProof = BackupResult & { rows: Record<string, number> };

export async function proveAs(
  bench: Bench,
  engine: BackupFormatId,
  name: string,
  more: Partial<ProbeContext> = {},
): Promise<FileProof> {
  const probe = { kind: 'backup', engine, level: 'restored', at: join(bench.folder, name) } as const;
  const result = await verifyBackup(probe, bench.context(more), { name, against: 'nothing' });
  return { ...result, rows: Object.fromEntries(result.tables.map((table) => [table.name, table.rows])) };
}

export async function engineOf(bench: Bench, name: string): Promise<BackupFormatId | null> {
  return (await detectContent(join(bench.folder, name), bench.context())).engine;
}
