/** Stores the latest inventory of each server. It has names and paths, never commands or secrets. */
import { hash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { ServerStatus } from '../../../contract/not-protected.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { ServerItem } from '../../platforms/server/server-item.ts';

const StoredInventory = ServerStatus.pick({ server: true, login: true, scanned_at: true, problems: true }).extend({
  items: z.array(ServerItem.extend({ since: z.string(), system: z.string().nullable() })),
});
export type StoredInventory = z.infer<typeof StoredInventory>;

const pathOf = (dataDir: string, server: string): string =>
  join(dataDir, 'inventories', `${hash('sha256', server).slice(0, 16)}.json`);

export function readInventory(dataDir: string, server: string): StoredInventory | undefined {
  return StoredInventory.safeParse(parseJson(tryReadText(pathOf(dataDir, server)) ?? '')).data;
}

export function writeInventory(dataDir: string, inventory: StoredInventory): void {
  const path = pathOf(dataDir, inventory.server);
  withDiskErrors('saving the inventory of the server', () => {
    createPrivateFolder(dirname(path));
    writeFileDurably(path, `${JSON.stringify(inventory)}\n`);
  });
}
