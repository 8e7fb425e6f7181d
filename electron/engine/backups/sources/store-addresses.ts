/**
 * Remembers the IP address of each backup store, because the DNS server that knew it may be lost too. Only a connection
 * that verifies a host key or a certificate may fall back to one, so this file needs no protection.
 */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { z } from 'zod';
import { isOverSsh, parseRepositoryAddress } from '../../../contract/repository-address.ts';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { waitAtMost } from '../../base/platform/answer-timeout.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';

const FILE = 'store-addresses.json';
const Addresses = z.record(
  z.string(),
  z.string().refine((address) => isIP(address) !== 0),
);
const ANSWER_MS = 4_000;
/** A lost DNS server makes each lookup wait for its timeout. */
const RETRY_MS = 5 * 60_000;

const failedAt = new Map<string, number>();

export function readStoreAddresses(dataDir: string): Map<string, string> {
  return new Map(Object.entries(Addresses.safeParse(parseJson(tryReadText(join(dataDir, FILE)) ?? '')).data ?? {}));
}

/** Returns true if the reader of this location uses a remembered address. */
export function hasFallbackAddress(at: string, endpoint = ''): boolean {
  const repository = parseRepositoryAddress(at);
  if (repository === null) return at.startsWith('s3://') && !endpoint.startsWith('http:');
  return isOverSsh(repository) || /^(?:rest:https:|s3:(?!http:))/u.test(at);
}

/** Adds those that another machine has seen. The next lookup that succeeds corrects an outdated one. */
export function rememberStoreAddresses(dataDir: string, addresses: Readonly<Record<string, string>> = {}): void {
  for (const [host, address] of Object.entries(addresses)) if (isIP(address) !== 0) remember(dataDir, host, address);
}

function remember(dataDir: string, host: string, address: string): void {
  const known = readStoreAddresses(dataDir);
  if (known.get(host) === address) return;
  attempt(() => writeFileDurably(join(dataDir, FILE), JSON.stringify(Object.fromEntries(known.set(host, address)))));
}

/** Returns the last known address if the name does not resolve now. Otherwise it remembers the current one. */
export async function findFallbackAddress(dataDir: string, host: string): Promise<string | undefined> {
  if (isIP(host) !== 0 || host === 'localhost') return undefined;
  const known = readStoreAddresses(dataDir).get(host);
  if (performance.now() - (failedAt.get(host) ?? -Infinity) < RETRY_MS) return known;
  const found = await waitAtMost(lookup(host, { order: 'ipv4first' }), ANSWER_MS).catch(() => null);
  if (found === null) {
    failedAt.set(host, performance.now());
    return known;
  }
  remember(dataDir, host, found.address);
  return undefined;
}
