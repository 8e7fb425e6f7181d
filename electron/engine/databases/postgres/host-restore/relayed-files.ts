/** Selects the files that the target needs for one restore point, and names them there. No side effects. */
import { posix } from 'node:path';
import { segmentOf, walFileOf } from '../replay/wal-names.ts';

/** Returns the path of a file on the target, or null if it is not needed. */
export type PlaceFile = (name: string) => string | null;

const ARCHIVE = /^(?:base|data|pg_wal|\d+)(?:_\d{4})?\.tar(?:\.(?:gz|zstd?|lz4|bz2|xz|snappy))?$/u;

/** The target passes these files through `decompress.sh`. */
export const mayBeCompressed = (placed: string): boolean => /^(?:wal|\d+\.archives)\//u.test(placed);

/** The histories of all timelines are needed, or the new server could reuse the number of one. */
function isNeededWal(path: string, firstSegment: string): boolean {
  const name = walFileOf(posix.basename(path)) ?? '';
  return name.endsWith('.history') || (segmentOf(name) ?? '') >= firstSegment;
}

interface PgBackRestBackup {
  stanza: string;
  label: string;
  /** Those of all backups. */
  labels: readonly string[];
  firstSegment: string;
}

/** A backup builds on its full backup, the last differential one before it, and the incremental ones since then. */
export function placePgBackRest({ stanza, label, labels, firstSegment }: PgBackRestBackup): PlaceFile {
  const [full = label] = label.split('_');
  const earlier = labels.filter((one) => one.startsWith(full) && one <= label).toSorted();
  const lastDifferential = earlier.findLast((one) => one.endsWith('D')) ?? full;
  const chain = new Set([full, ...earlier.filter((one) => one >= lastDifferential)]);
  return (name) => {
    const [top, owner, entry = ''] = name.split('/');
    if (owner !== stanza) return null;
    const isIndex = /^(?:backup|archive)\.info(?:\.copy)?$/u.test(entry);
    const isNeeded = top === 'backup' ? chain.has(entry) : top === 'archive' && isNeededWal(name, firstSegment);
    return isIndex || isNeeded ? name : null;
  };
}

export const placeWal =
  (firstSegment: string): PlaceFile =>
  (name) =>
    isNeededWal(name, firstSegment) ? `wal/${walFileOf(posix.basename(name)) ?? ''}` : null;

/**
 * @param names All files in the folder of a base backup. Barman may keep the backup in its subfolder `data`, and each
 * tablespace next to that.
 * @param number Its position in the chain of increments.
 */
export function placeBaseBackup(names: readonly string[], number: number): PlaceFile {
  const top = names.some((name) => name.startsWith('data/')) ? 'data/' : '';
  const isPlain = names.includes(`${top}PG_VERSION`);
  return (name) => {
    if (!name.startsWith(top)) return /^\d+\//u.test(name) ? `${number}/pg_tblspc/${name}` : null;
    const path = name.slice(top.length);
    if (isPlain || path === 'backup_manifest') return `${number}/${path}`;
    return ARCHIVE.test(path) ? `${number}.archives/${path}` : null;
  };
}
