/** Decides whether something happened in production before a backup read it. All times are by the host's clock. */
import { DAY_MS, HOUR_MS } from '../../../contract/wording.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import type { TreeEntry } from './measured.ts';
import { endingOf } from './paths.ts';
import { hasSameMtime, type TreeIndex } from './tree-index.ts';

/** `around` means that the backup may already have been running. */
export type Order = 'before' | 'around' | 'after';

/** The speed of a slow backup job. */
const SLOW = { bytesPerMs: 2_000, msPerFile: 5, pauseMs: 600_000 };
/** For a volume that was filled within the hour before its backup. */
const FRESH = { batchMs: 1_000, pauseMs: 10_000, backdatedMs: 60_000, busyFiles: 3 };

const arrivalOf = ({ born, since }: TreeEntry): number => born ?? since;
const latestOf = (times: readonly number[]): number => times.reduce((a, b) => Math.max(a, b), -Infinity);

function findBusyFolders(files: readonly TreeEntry[], end: number): Set<string> {
  const next = files.filter(({ ctime }) => ctime > end && ctime < end + FRESH.pauseMs);
  const byFolder = Map.groupBy(next, ({ path }) => parentOf(path));
  return new Set([...byFolder].flatMap(([folder, { length }]) => (length >= FRESH.busyFiles ? folder : [])));
}

export class BackupTimeline {
  /** The backup started between these two times. */
  readonly earliestStart: number;
  readonly latestStart: number;
  readonly end: number;
  /** Production's files were all created after the backup, as on a rebuilt server, so only their mtimes are old. */
  readonly isCopied: boolean;
  readonly isFresh: boolean;
  readonly #readMs: number;
  readonly #filledAt: number;
  readonly #heldEndings: ReadonlySet<string>;
  /** For each folder, when the last of its files that are in the backup was created. It was listed after that. */
  readonly #listedAfter = new Map<string, number>();
  /** The folders that kept receiving files as the backup ended. */
  readonly #busy: ReadonlySet<string>;

  constructor(production: TreeIndex, backup: TreeIndex) {
    const lag = production.tree.host?.lag_ms ?? 0;
    const started = backup.tree.backup?.started ?? null;
    const held = production.files.filter((file) => backup.find(file) === 'present');
    const arrivals = held.map(arrivalOf).sort((a, b) => a - b);
    this.end = backup.tree.at - lag;
    this.isCopied = held.some(({ born }) => born !== undefined) && (arrivals[0] ?? 0) > this.end;
    this.isFresh = production.tree.named.every((entry) => arrivalOf(entry) > this.end - HOUR_MS);
    this.#readMs = backup.tree.bytes / SLOW.bytesPerMs + backup.tree.files * SLOW.msPerFile;
    this.#filledAt = arrivals[arrivals.length >>> 1] ?? this.end;
    this.#heldEndings = new Set(held.map(({ path }) => endingOf(path)));
    this.#busy = findBusyFolders(production.files, this.end);
    for (const file of held) this.#noteListing(file, backup.get(file.path));

    // A backup's time may be that of a later copy or of another clock, but it did run after its newest content.
    const writes = [...arrivals, ...backup.files.map(({ mtime }) => mtime)];
    const newest = latestOf(writes.filter((time) => time <= this.end));
    if (started === null) {
      this.latestStart = this.end;
      this.earliestStart = Math.max(newest - SLOW.pauseMs, this.end - DAY_MS) - this.#readMs;
    } else {
      const start = started - lag;
      this.latestStart = started % 1000 === 0 ? start + 999 : start;
      this.earliestStart = this.isFresh ? start : Math.min(start, Math.max(newest - SLOW.pauseMs, start - HOUR_MS));
    }
  }

  orderOf(time: number): Order {
    if (time < this.earliestStart) return 'before';
    return time > this.latestStart ? 'after' : 'around';
  }

  /** For the last change of a file. A backup cannot have started before the volume was filled. */
  orderOfChange(file: TreeEntry, time: number): Order {
    const order = this.orderOf(time);
    if (order !== 'around' || !this.isFresh) return order;
    if (file.mtime < time - FRESH.backdatedMs || time <= this.#filledAt) return 'before';
    if (this.#busy.has(parentOf(file.path))) return order;
    const isEarly = time <= this.#filledAt + FRESH.batchMs || time < this.end - this.#readMs - FRESH.pauseMs;
    return isEarly ? 'before' : order;
  }

  /** For the time since which a file that the backup lacks has existed. */
  orderOfArrival(file: TreeEntry, time: number): Order {
    const folder = parentOf(file.path);
    const listedAfter = this.#listedAfter.get(folder);
    const order = this.orderOfChange(file, time);
    if (order !== 'around') return order;
    if (listedAfter !== undefined && time < listedAfter) return 'before';
    const isUnusual = listedAfter === undefined || !this.#heldEndings.has(endingOf(file.path));
    return this.isFresh && isUnusual && !this.#busy.has(folder) ? 'before' : order;
  }

  /** Whether neither the file nor its folder can have been renamed since the backup. */
  hasStayed(file: TreeEntry): boolean {
    return this.#listedAfter.has(parentOf(file.path)) && this.orderOfArrival(file, file.ctime) === 'before';
  }

  #noteListing(file: TreeEntry, copy: TreeEntry | undefined): void {
    const folder = parentOf(file.path);
    const { born = Infinity } = file;
    const isSameFile = copy !== undefined && hasSameMtime(file, copy) && born <= this.end;
    this.#listedAfter.set(folder, Math.max(this.#listedAfter.get(folder) ?? 0, isSameFile ? born : 0));
  }
}
