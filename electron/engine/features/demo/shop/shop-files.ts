/** The folders of the demo's shop: its server, its backups, its share sheets and its runbook. */
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stringify } from 'yaml';
import { SHOP_DEMO_ID } from '../../../../contract/demo.ts';
import { HOUR_MS, iso } from '../../../../contract/wording.ts';
import { findRunbook } from '../../../runbooks/format/library.ts';

const ASSETS = fileURLToPath(new URL('../../../../../assets/demo-shop/', import.meta.url));
const PRODUCTS = ['Green tea', 'Tea strainer', 'Assam', 'Two cups', 'Rooibos'];
const EARLIER_ORDERS = 12;

export const SHOP_SYSTEM = 'tea-shop';

export interface ShopFolders {
  /** The name of the top folder, and the id of the key. */
  system: string;
  top: string;
  server: string;
  newServer: string;
  backups: string;
  /** The sheets that the custodians have brought. */
  sheets: string;
  runbook: string;
}

export function shopFoldersOf(dataDir: string, system: string, backups: string): ShopFolders {
  const top = join(dataDir, system);
  return {
    system,
    top,
    server: join(top, 'server'),
    newServer: join(top, 'new-server'),
    backups: join(top, backups),
    sheets: join(top, 'sheets'),
    runbook: join(top, 'runbook'),
  };
}

/** The backup job reads it there. It is lost with the server. */
export const keyFileOf = ({ server }: ShopFolders): string => `${server}.key`;

export const sheetFileOf = ({ sheets }: ShopFolders, number: number): string => join(sheets, `sheet-${number}.share`);

/** Replaces what an earlier demo has left. */
export function createShopFolders(folders: ShopFolders, now: number): void {
  rmSync(folders.top, { recursive: true, force: true });
  for (const folder of [folders.backups, folders.sheets]) mkdirSync(folder, { recursive: true });
  fillServer(folders.server, now);
}

export function destroyServer(folders: ShopFolders): void {
  rmSync(folders.server, { recursive: true });
  rmSync(keyFileOf(folders));
}

function fillServer(server: string, now: number): void {
  for (const folder of ['orders', 'receipts']) mkdirSync(join(server, folder), { recursive: true });
  writeFileSync(join(server, 'shop.mjs'), readFileSync(join(ASSETS, 'shop.mjs')));
  for (let id = 1; id <= EARLIER_ORDERS; id += 1) {
    const placed = new Date(now - (EARLIER_ORDERS + 1 - id) * HOUR_MS);
    const files = {
      [`orders/${id}.json`]: JSON.stringify({ id, product: PRODUCTS[id % PRODUCTS.length], placed_at: placed }),
      [`receipts/${id}.txt`]: `Paid €${6 + (id % 5) * 3}.50, receipt ${(id * 987_643).toString(16).toUpperCase()}\n`,
    };
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(server, name), text);
      utimesSync(join(server, name), placed, placed);
    }
  }
}

export function writeShopRunbook(
  { runbook, backups }: ShopFolders,
  values: { node: string; port: number },
  now: number,
): void {
  const known = stringify({ reviewed: iso(now).slice(0, 10), values: { ...values, backups } });
  mkdirSync(runbook);
  writeFileSync(join(runbook, 'system.yaml'), readFileSync(join(ASSETS, 'system.yaml'), 'utf8') + known);
  copyFileSync(join(ASSETS, 'rebuild.runbook.md'), join(runbook, 'rebuild.runbook.md'));
}

/** Returns null for any other id, and before the first demo. */
export function findShopRunbook(dataDir: string, id: string): ReturnType<typeof findRunbook> | null {
  const folder = join(dataDir, SHOP_SYSTEM, 'runbook');
  return id === SHOP_DEMO_ID && existsSync(folder) ? findRunbook(id, [folder]) : null;
}
