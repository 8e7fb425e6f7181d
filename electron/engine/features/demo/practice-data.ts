/** The sample data of the practice run: what is left of the demo's shop once its server is gone. */
import { statSync } from 'node:fs';
import { SHEETS_NEEDED } from '../../../contract/shop-demo.ts';
import { HOUR_MS } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { createShopFolders, destroyServer, sheetFileOf, shopFoldersOf, type ShopFolders } from './shop/shop-files.ts';

/** With a folder and a key of its own, a paused practice run survives a new start of the demo. */
const SYSTEM = 'demo-shop';
/** Older data would soon miss the RPO. */
const KEEP_MS = 12 * HOUR_MS;

const foldersOf = (dataDir: string): ShopFolders => shopFoldersOf(dataDir, SYSTEM, 'backup');

/** Returns null if the data is missing or incomplete. The last sheet is written last. */
export function findPracticeDataTime(dataDir: string): number | null {
  return statSync(sheetFileOf(foldersOf(dataDir), SHEETS_NEEDED), { throwIfNoEntry: false })?.mtimeMs ?? null;
}

export function needsPracticeData(dataDir: string, now: number): boolean {
  const createdAt = findPracticeDataTime(dataDir);
  return createdAt === null || now - createdAt > KEEP_MS;
}

/** Replaces earlier data. The caller must hold the folder's lock. */
export async function createPracticeData({ dataDir, options, escrow }: DataFolder): Promise<void> {
  // Imported lazily, because their libraries would slow down startup.
  const { bringSheet, createShopKey } = await import('./shop/shop-key.ts');
  const { runBackupJob } = await import('./shop/backup-job.ts');
  const folders = foldersOf(dataDir);
  createShopFolders(folders, options.clock.now());
  const sheets = await createShopKey(escrow.host, folders);
  await runBackupJob(folders, ['shop.mjs', 'orders', 'receipts'], 'shop.tar.age');
  destroyServer(folders);
  for (const sheet of sheets.slice(0, SHEETS_NEEDED)) bringSheet(folders, sheet);
}
