/** Finds where a system's backups are stored, from their addresses and the mount table. */
import { findStorage, type Mount } from '../../base/files/mount-table.ts';
import {
  hostOfSite,
  isLoopback,
  LAPTOP_SITE,
  type Site,
  siteOfBackup,
  siteOfHost,
} from '../../runbooks/system-file/site-of.ts';
import { nameOfBackup } from '../../runbooks/system-file/backups.ts';
import { hasFallbackAddress } from '../../backups/sources/store-addresses.ts';
import type { FilledRunbook } from './filled-runbook.ts';
import { parseRepositoryAddress } from '../../../contract/repository-address.ts';

export interface StoredLocation {
  /** Equal names are the same place. */
  name: string;
  /** The name with its server's address, if that is known. */
  identity?: string;
  isOn(site: Site): boolean;
  /** The name or address of its server. */
  host?: string;
  /** It is still reached if that name does not resolve, once its address is known. */
  hasFallback?: boolean;
}

export interface PlacedBackup {
  name: string;
  /** The first location and the second one, if any. Null if it cannot be told. */
  places: (StoredLocation | null)[];
}

const named = (name: string): StoredLocation => ({ name, isOn: () => false });

/** A mount or an HTTP server has no SSH port to compare. A loopback address may be a tunnel to anywhere. */
function onHost(address: string, name?: string): StoredLocation | null {
  const host = siteOfHost(address);
  return host === null
    ? null
    : { name: name ?? host, host, isOn: (site) => hostOfSite(site) === host && !isLoopback(host) };
}

function locationOfUrl(at: string, endpoint: string): StoredLocation | null {
  const { backend, host = '' } = parseRepositoryAddress(at) ?? {};
  if (backend !== undefined) return ['s3', 'rest'].includes(backend) ? onHost(host) : named(`${backend}://${host}`);
  const store = /^(?:s3|rclone):\/\/[^/]+/iu.exec(at)?.[0];
  if (store === undefined) return null;
  const server = /^s3:/iu.test(store) ? URL.parse(endpoint) : null;
  return server?.hostname ? onHost(server.hostname, `${store} at ${server.host}`) : named(store);
}

export function placeOfBackup(
  at: string,
  endpoint: string,
  filled: FilledRunbook,
  mounts: readonly Mount[],
): StoredLocation | null {
  if (at === '' || `${at}${endpoint}`.includes('{{')) return null;
  const site = siteOfBackup(at);
  const hasFallback = hasFallbackAddress(at, endpoint);
  if (site !== null) return { name: site, host: hostOfSite(site), hasFallback, isOn: (other) => other === site };
  // A single letter before the colon is a Windows drive.
  if (/^[a-z][a-z\d]+:/iu.test(at)) {
    const place = locationOfUrl(at, endpoint);
    return place && { ...place, hasFallback };
  }
  const storage = findStorage(filled.pathOf(at), mounts);
  if (storage === null) return null;
  if (storage.kind === 'server') return onHost(storage.host);
  return named(storage.kind === 'laptop' ? LAPTOP_SITE : `the file system mounted at ${storage.point}`);
}

/** A backup that several runbooks check is listed once. */
export function placeBackups(runbooks: readonly FilledRunbook[], mounts: readonly Mount[]): PlacedBackup[] {
  const found = new Map<string, PlacedBackup>();
  for (const filled of runbooks)
    for (const { id, block } of filled.runbook.checks) {
      if (block.kind !== 'backup') continue;
      const sources = [block, ...(block.or_at === undefined ? [] : [block.or_at])].map(
        ({ at, endpoint = block.endpoint ?? '' }) => [filled.fill(at), filled.fill(endpoint)] as const,
      );
      const key = JSON.stringify([id, sources]);
      if (found.has(key)) continue;
      const places = sources.map(([at, endpoint]) => placeOfBackup(at, endpoint, filled, mounts));
      found.set(key, { name: nameOfBackup(filled.runbook, id), places });
    }
  return [...found.values()];
}
