/**
 * A throwaway host has 65,536 ids, but a directory service gives its accounts far higher ones. Each block of those that
 * production uses takes the place of an unused lower block. No side effects.
 */
import type { Snapshot } from '../../contract/snapshot.ts';
import { unpackListing } from '../comparison/host/disk-listing.ts';
import type { Measurement } from '../comparison/measurement.ts';
import type { HostMount } from './throwaway-host.ts';

const HOST_IDS = 65_536;
/** A whole block is mapped, because a service also uses ids that own no file, and assigns the next ones. */
const BLOCK = 1000;
/** The blocks of 30,000 to 59,999, last first. Distributions assign those last. */
const SPARE_BLOCKS = Array.from({ length: 30 }, (_, index) => 59 - index);
/** The last block that ends below the highest id, which is invalid. */
const LAST_BLOCK = Math.floor(2 ** 32 / BLOCK) - 1;

interface Owned {
  uid: number;
  gid: number;
}

/** Users and groups share one map. */
export function listUsedIds({ data, files }: Pick<Snapshot, 'data' | 'files'>, measured?: Measurement): Set<number> {
  const disk = measured?.server?.disk;
  const owners: Owned[] = [
    ...files,
    ...data.flatMap(({ owner }) => owner ?? []),
    ...(measured?.files ?? []).flatMap((entry) => (entry.kind === 'tree' ? entry.named : [])),
    ...(disk === undefined ? [] : unpackListing(disk.entries)),
  ];
  return new Set(owners.flatMap(({ uid, gid }) => [uid, gid]));
}

export function isMapped(map: readonly HostMount[], id: number): boolean {
  if (map.length === 0) return id < HOST_IDS;
  return map.some(([, first, range]) => id >= Number(first) && id < Number(first) + Number(range.split(':')[1]));
}

/** Returns nothing if the usual map suffices. The lowest blocks are preferred if not all fit. */
export function planIdMap(used: Iterable<number>): HostMount[] {
  const ids = [...used];
  const blocks = new Set(ids.map((id) => Math.floor(id / BLOCK)));
  const high = [...blocks].filter((block) => block * BLOCK >= HOST_IDS && block <= LAST_BLOCK).sort((a, b) => a - b);
  const spare = SPARE_BLOCKS.filter((block) => !blocks.has(block));
  const replacements = new Map(spare.slice(0, high.length).map((block, index) => [block, high[index] ?? block]));
  if (replacements.size === 0) return [];
  const ranges: HostMount[] = [];
  const add = (first: number, offset: number, count: number): void => {
    if (count > 0) ranges.push(['ids', String(first), `${offset}:${count}`]);
  };
  let next = 0;
  for (const [block, replacement] of [...replacements].reverse()) {
    add(next, next, block * BLOCK - next);
    add(replacement * BLOCK, block * BLOCK, BLOCK);
    next = (block + 1) * BLOCK;
  }
  add(next, next, HOST_IDS - next);
  return ranges;
}
