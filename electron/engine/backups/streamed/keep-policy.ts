/** Decides which files the first pass writes to disk, because a check may open them later. */
import { freeBytes } from '../../base/files/file-access.ts';
import type { ReadTask } from '../core/reading.ts';
import { mayBeSettings } from '../core/settings-files.ts';
import { isChecksumList } from '../core/sums-beside.ts';
import { RESERVE } from '../core/with-free-space.ts';
import { leadsInto, matchesPath } from '../names/selection.ts';

const MIB = 1024 ** 2;
const BLOCK_BYTES = 4096;
const MANIFEST =
  /^(?:[^/]+\/){0,3}(?:manifest\.json|backup\.json|meta(?:data)?\.json|backup_information\.yml|pct\.conf)$/u;
const MAX_MANIFEST_BYTES = 16 * MIB;
const MAX_SPARE_BYTES = 16 * MIB;
export const LARGEST_SPARE = 4 * MIB;
const LARGEST_IN_RESTORE = 64 * MIB;

/**
 * - `part`: a likely dump, database or archive. `beginning`: the start of one that is too large.
 * - `settings`: also manifests and checksum lists.
 * - `spare`: any small file, so that a small backup never needs a second pass.
 * - `extracted`: all others, in a test that measures the restore time.
 */
export type KeptAs = 'part' | 'beginning' | 'settings' | 'spare' | 'extracted';

/** How full the space that all restores of this process share may get. Small, certain needs can use the rest. */
const RESTORE_LIMITS: Record<KeptAs, number> = {
  extracted: 0,
  spare: 48 * MIB,
  part: 96 * MIB,
  beginning: 120 * MIB,
  settings: 128 * MIB,
};
let bytesOfRestores = 0;

export const diskBytesOf = (size: number): number => Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES;

export const isManifestOrList = (name: string, size: number): boolean =>
  size <= MAX_MANIFEST_BYTES && (MANIFEST.test(name) || (/sum/iu.test(name) && isChecksumList(name)));

/** The only read of a backup must also give the restore time. A tar archive has no index that is cheaper to read. */
export const extractsOnTheWay = (task: ReadTask): boolean =>
  (readsOnce(task) || task.spec.engine === 'tar') &&
  (task.context.streamsFiles !== true || task.spec.full_size !== undefined) &&
  task.isRestore !== true;

/** Elsewhere, a rare second pass costs less than preparing for it each time. */
export const readsOnce = ({ context, isRestore, isCostlyToRead }: ReadTask): boolean =>
  isRestore === true || isCostlyToRead === true || context.reads !== undefined;

export class KeepPolicy {
  bytes = 0;
  readonly #task: ReadTask;
  /** The other half of the disk is left for the databases that a test loads. */
  readonly #limit: number;
  readonly #filesLeft = { part: 500, beginning: 50, settings: 500, spare: 2000, extracted: Infinity };
  #spareBytes = 0;

  constructor(folder: string, task: ReadTask) {
    this.#task = task;
    this.#limit = (freeBytes(folder) - RESERVE) / 2;
  }

  fits(size: number): boolean {
    return this.bytes + diskBytesOf(size) <= this.#limit;
  }

  /** Reserves the space for a file that is worth keeping. */
  keeps(name: string, size: number, isPart: boolean): boolean {
    if (isPart && size <= this.#largestPart(name) && this.reserve('part', size)) return true;
    if ((isManifestOrList(name, size) || mayBeSettings({ name, size })) && this.reserve('settings', size)) return true;
    const isSpare = readsOnce(this.#task) && size <= LARGEST_SPARE && this.#spareBytes + size <= MAX_SPARE_BYTES;
    return isSpare && this.reserve('spare', size);
  }

  reserve(kind: KeptAs, size: number): boolean {
    if (this.#filesLeft[kind] === 0 || !this.fits(size)) return false;
    if (this.#task.isRestore === true && bytesOfRestores + size > RESTORE_LIMITS[kind]) return false;
    this.#filesLeft[kind] -= 1;
    if (kind === 'spare') this.#spareBytes += size;
    this.count(diskBytesOf(size));
    return true;
  }

  /** @param bytes Negative for files that were removed. */
  count(bytes: number): void {
    this.bytes += bytes;
    if (this.#task.isRestore === true) bytesOfRestores += bytes;
  }

  #largestPart(name: string): number {
    const { isRestore, only } = this.#task;
    if (isRestore !== true) return Infinity;
    return only === undefined || matchesPath(only, name) || leadsInto(only, name) ? LARGEST_IN_RESTORE : LARGEST_SPARE;
  }
}
