/**
 * Checks a disk image against the length implied by its tables, and extracts its backing file. Sources: QEMU
 * docs/interop/qcow2.rst, VMware "Virtual Disk Format 5.0", Microsoft "Virtual Hard Disk Image Format Specification",
 * UEFI "GPT Header", ECMA-119.
 */
import { isShorterThan, type RangeReader, type Structure, truncatedIf } from './structure.ts';

const SECTOR = 512;
const MAX_TABLE_BYTES = 32 * 1024 * 1024;
const QCOW2_OFFSET = 0x00ff_ffff_ffff_fe00n;

interface Tables {
  at: number;
  length: number;
  entryBytes: number;
  /** Returns the offset that an entry points to, or 0. */
  read(table: Buffer, at: number): number;
}

/** Returns the table's offsets in ascending order, or null if the file ends inside the table. */
function* readOffsets({ at, length, entryBytes, read }: Tables): RangeReader<number[] | null> {
  if (length <= 0 || length > MAX_TABLE_BYTES) return [];
  const table = yield { at, length };
  if (table === null) return [];
  if (table.length < length) return null;
  const offsets: number[] = [];
  for (let entry = 0; entry + entryBytes <= length; entry += entryBytes) offsets.push(read(table, entry));
  return offsets.filter((offset) => offset > 0).sort((a, b) => a - b);
}

/** Walks a two-level allocation table and returns true if it points past the end of the file. */
function* pointsBeyondEnd(first: Tables, second: Omit<Tables, 'at'>): RangeReader<boolean> {
  const tables = yield* readOffsets(first);
  if (tables === null) return true;
  let last = 0;
  let end = 0;
  for (const at of tables) {
    // Tables only overlap in a corrupt image, which could have the same bytes read millions of times.
    if (at < end) continue;
    end = at + second.length;
    const offsets = yield* readOffsets({ ...second, at });
    if (offsets === null) return true;
    last = Math.max(last, offsets.at(-1) ?? 0);
  }
  return yield* isShorterThan(last);
}

export function* checkQcow2(head: Buffer): RangeReader<Structure> {
  if (head.length < 104) return { flaw: 'truncated' };
  const nameAt = Number(head.readBigUInt64BE(8));
  const nameLength = head.readUInt32BE(16);
  const bits = head.readUInt32BE(20);
  const features = head.readUInt32BE(4) >= 3 ? head.readUInt32BE(76) : 0;
  const [isCorrupt, hasDataFile, hasLongEntries] = [2, 4, 16].map((bit) => (features & bit) !== 0);
  const name = nameAt === 0 ? '' : head.toString('utf8', nameAt, nameAt + nameLength);
  const refersTo = name === '' ? [] : [name];
  if (isCorrupt === true || bits < 9 || bits > 21) return { flaw: 'malformed', refersTo };
  const offsetIn = (table: Buffer, at: number): number => Number(table.readBigUInt64BE(at) & QCOW2_OFFSET);
  const dataEnd = (table: Buffer, at: number): number => {
    const entry = table.readBigUInt64BE(at);
    const isCompressed = ((entry >> 62n) & 1n) === 1n;
    if (isCompressed) return Number(BigInt.asUintN(70 - bits, entry)) + 1;
    const offset = hasDataFile === true || (entry & 1n) === 1n ? 0 : offsetIn(table, at);
    // The last cluster may be only partially written.
    return offset === 0 ? 0 : offset + 1;
  };
  const isTruncated = yield* pointsBeyondEnd(
    { at: Number(head.readBigUInt64BE(40)), length: head.readUInt32BE(36) * 8, entryBytes: 8, read: offsetIn },
    { length: 2 ** bits, entryBytes: hasLongEntries === true ? 16 : 8, read: dataEnd },
  );
  return { ...truncatedIf(isTruncated), refersTo };
}

const parentsIn = (descriptor: string): string[] => descriptor.match(/(?<=^parentFileNameHint\s*=\s*")[^"]+/gmu) ?? [];

export function* checkSparseVmdk(head: Buffer): RangeReader<Structure> {
  if (head.length < 2 * SECTOR) return { flaw: 'truncated' };
  const refersTo = parentsIn(head.toString('utf8', SECTOR));
  const sectors = (at: number): number => Number(head.readBigInt64LE(at));
  const capacity = sectors(12);
  const grain = sectors(20);
  const entries = head.readUInt32LE(44);
  // The redundant copy of the tables comes first. A stream-optimized image may store them at the end.
  const directory = sectors(48) > 0 ? sectors(48) : sectors(56);
  if (directory <= 0 || grain <= 0 || entries === 0) return { flaw: null, refersTo };
  const offsetIn = (table: Buffer, at: number): number => table.readUInt32LE(at) * SECTOR;
  const isTruncated = yield* pointsBeyondEnd(
    { at: directory * SECTOR, length: Math.ceil(capacity / grain / entries) * 4, entryBytes: 4, read: offsetIn },
    { length: entries * 4, entryBytes: 4, read: (table, at) => offsetIn(table, at) + 1 },
  );
  return { ...truncatedIf(isTruncated), refersTo };
}

export function readVmdkDescriptor(head: Buffer): Structure {
  const text = head.toString('utf8');
  const extents = text.match(/(?<=^(?:RW|RDONLY) \d+ (?:FLAT|SPARSE|VMFS|VMFSSPARSE|SESPARSE) ")[^"]+/gmu) ?? [];
  return { flaw: null, refersTo: [...parentsIn(text), ...extents] };
}

/** A dynamic or differencing image has a copy of its footer at the start. */
export function* checkDynamicVhd(head: Buffer, size: number | null): RangeReader<Structure> {
  if (head.length < 3 * SECTOR) return { flaw: 'truncated' };
  const hasParent = head.readUInt32BE(60) === 4 && head.toString('latin1', SECTOR, SECTOR + 8) === 'cxsparse';
  const name = Buffer.from(head.subarray(SECTOR + 64, 2 * SECTOR + 64)).swap16();
  const refersTo = hasParent ? [name.toString('utf16le').replace(/\0.*/su, '')].filter(Boolean) : [];
  const footer = size === null ? null : yield { at: size - SECTOR, length: SECTOR };
  return { ...truncatedIf(footer !== null && !footer.includes('conectix')), refersTo };
}

/** The backup GPT header is in the last sector of the disk. */
/** Files up to this size may be just a partition table, saved with `dd` or `sgdisk --backup`. */
const LARGEST_SAVED_TABLE = 2 * 1024 * 1024;

export function* checkGptDisk(head: Buffer, size: number | null): RangeReader<Structure> {
  if (size !== null && size <= LARGEST_SAVED_TABLE && size % SECTOR === 0) return { flaw: null };
  if (head.length < 2 * SECTOR) return { flaw: 'truncated' };
  return truncatedIf(yield* isShorterThan(Number(head.readBigUInt64LE(SECTOR + 32)) * SECTOR));
}

export function* checkIso(): RangeReader<Structure> {
  const volume = yield { at: 32_768, length: 132 };
  if (volume?.length !== 132 || volume.toString('latin1', 0, 6) !== '\x01CD001') return { flaw: null };
  return truncatedIf(yield* isShorterThan(volume.readUInt32LE(80) * volume.readUInt16LE(128)));
}
