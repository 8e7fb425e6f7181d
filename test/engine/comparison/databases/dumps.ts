/** Takes and measures dumps at a known time between the changes of a test. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import type { BackupFormatId } from '../../../../electron/contract/check.ts';
import type { ComparisonRow } from '../../../../electron/contract/production-comparison.ts';
import { DAY_MS } from '../../../../electron/contract/wording.ts';
import { type LocalDatabase, measureDump } from '../../../support/measure-databases.ts';

export function makeFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'baseline-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** @param resolutionMs The resolution of the server's times. Only a change that is older is known to precede the dump. */
export async function backUp(database: LocalDatabase, engine: BackupFormatId, dump: () => Buffer, resolutionMs = 30) {
  await sleep(resolutionMs);
  const at = join(makeFolder(), 'dump');
  const startedMs = Date.now();
  writeFileSync(at, dump());
  return measureDump(database, { engine, at }, { startedMs, endedMs: Date.now() });
}

/** Returns the age in days of each database's content that is older than its backup. */
export const contentAges = (rows: readonly ComparisonRow[]): number[] =>
  rows.flatMap(({ content_at: at }) => (at === undefined ? [] : Math.round((Date.now() - Date.parse(at)) / DAY_MS)));
