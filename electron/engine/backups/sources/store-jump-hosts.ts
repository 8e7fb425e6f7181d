/** Remembers the jump hosts through which this laptop has reached a backup store, because a disaster may take them too. */
import { join } from 'node:path';
import { z } from 'zod';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import { readStoreAddresses } from './store-addresses.ts';

const FILE = 'store-jump-hosts.json';
const JumpHosts = z.record(z.string(), z.array(z.string()));

/** The key is the store's host as its address names it, in lower case. The first jump host is next to the laptop. */
export function readJumpHosts(dataDir: string): Map<string, string[]> {
  return new Map(Object.entries(JumpHosts.safeParse(parseJson(tryReadText(join(dataDir, FILE)) ?? '')).data ?? {}));
}

/** @param jumpHosts Empty for a direct connection. */
export function rememberJumpHosts(dataDir: string, store: string, jumpHosts: readonly string[]): void {
  const known = readJumpHosts(dataDir);
  const key = store.toLowerCase();
  if ((known.get(key) ?? []).join() === jumpHosts.join()) return;
  if (jumpHosts.length === 0) known.delete(key);
  else known.set(key, [...jumpHosts]);
  attempt(() => writeFileDurably(join(dataDir, FILE), JSON.stringify(Object.fromEntries(known))));
}

/** Returns a sentence for each store behind a jump host, for whoever must reach it from another laptop. */
export function describeJumpHosts(dataDir: string): string[] {
  const addresses = readStoreAddresses(dataDir);
  const withAddress = (host: string): string => (addresses.has(host) ? `${host} (${addresses.get(host) ?? ''})` : host);
  return [...readJumpHosts(dataDir)].map(
    ([store, jumpHosts]) =>
      `The backup store ${withAddress(store)} is reached through the SSH jump host ${jumpHosts.map(withAddress).join(', then ')}. If that is lost, let the store admit the recovery laptop directly.`,
  );
}
