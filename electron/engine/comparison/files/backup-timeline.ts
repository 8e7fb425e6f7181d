/** Decides whether something happened in production before a backup read it. All times are by the host's clock. */
import { DAY_MS, HOUR_MS } from '../../../contract/wording.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import type { TreeEntry } from './measured.ts';
import { endingOf, lineageOf } from './paths.ts';
import { hasSameMtime, type TreeIndex, wholeSeconds } from './tree-index.ts';

/** `around` means that the backup may already have been running. */
export type Order = 'before' | 'around' | 'after';

/** The speed of a slow backup job. */
const SLOW = { bytesPerMs: 2_000, msPerFile: 5, pauseMs: 600_000 };
/** For a volume that was filled so shortly before its backup that no file is certain to be older. */
const FRESH = { batchMs: 1_000, pauseMs: 10_000, backdatedMs: 60_000, busyFiles: 3 };

const arrivalOf = ({ born, since }: TreeEntry): number => born ?? since;
const latestOf = (times: readonly number[]): number => times.reduce((a, b) => Math.max(a, b), -Infinity);

/** Most formats round their start down to a second, and some have no end of their own. */
function latestStartOf(started: number | null, end: number): number {
  if (started === null || started % 1000 !== 0) return started ?? end;
  return end > started ? Math.min(started + 999, end) : started + 999;
}

function findBusyFolders(files: readonly TreeEntry[], end: number): Set<string> {
  const next = files.filter(({ ctime }) => ctime > end && ctime < end + FRESH.pauseMs);
  const byFolder = Map.groupBy(next, ({ path }) => parentOf(path));
  return new Set([...byFolder].flatMap(([folder, { length }]) => (length >= FRESH.busyFiles ? folder : [])));
}

/** A backup's date may be too early, but it did run after each write of production that it has recorded. */
function findLastRecordedWrite(production: TreeIndex, backup: TreeIndex, isCopied: boolean): number {
  const writes = production.tree.named.flatMap((entry) => {
    const copy = backup.get(entry.path);
    if (copy === undefined || entry.mtime !== entry.ctime || !hasSameMtime(entry, copy)) return [];
    // An archive rounds an mtime down, which can be before the volume was filled.
    return isCopied ? Math.max(copy.mtime, entry.born ?? 0) : copy.mtime;
  });
  return latestOf(writes);
}

/** Creating a file stamps its folder, so an earlier mtime in the backup shows that the backup had passed that folder. */
function isCreatedAfterListing({ path, born }: TreeEntry, production: TreeIndex, backup: TreeIndex): boolean {
  const folder = lineageOf(parentOf(path)).findLast((one) => backup.get(one) !== undefined) ?? '';
  const stamped = backup.get(folder)?.mtime;
  const folderBorn = production.get(folder)?.born;
  // A file in a subfolder does not stamp this folder, but the creation of that subfolder did.
  const entry = lineageOf(parentOf(path)).find((one) => one.length > folder.length);
  const created = entry === undefined ? born : production.get(entry)?.born;
  if (stamped === undefined || folderBorn === undefined || created === undefined) return false;
  // An mtime from before the folder existed was set by a program, and proves nothing.
  return wholeSeconds(folderBorn) <= wholeSeconds(stamped) && wholeSeconds(stamped) < wholeSeconds(created);
}

export class BackupTimeline {
  /** The backup started between these two times. */
  readonly earliestStart: number;
  readonly latestStart: number;
  /** When it started if its date is right. */
  readonly likelyStart: number;
  readonly end: number;
  /** Production's files were all created after the backup's date. The server was rebuilt, or that date is wrong. */
  readonly isCopied: boolean;
  readonly isFresh: boolean;
  readonly #production: TreeIndex;
  readonly #backup: TreeIndex;
  readonly #readMs: number;
  readonly #statedStart: number;
  readonly #filledAt: number;
  readonly #copiedUntil: number;
  readonly #heldEndings: ReadonlySet<string>;
  /** For each folder, when the last of its files that are in the backup was created. It was listed after that. */
  readonly #listedAfter = new Map<string, number>();
  /** The folders that kept receiving files as the backup ended. */
  readonly #busy: ReadonlySet<string>;

  constructor(production: TreeIndex, backup: TreeIndex) {
    this.#production = production;
    this.#backup = backup;
    const lag = production.tree.host?.lag_ms ?? 0;
    const started = backup.tree.backup?.started ?? null;
    const held = production.files.filter((file) => backup.find(file) === 'present');
    const arrivals = held.map(arrivalOf).sort((a, b) => a - b);
    this.#statedStart = latestStartOf(started, backup.tree.at) - lag;
    this.isCopied = held.some(({ born }) => born !== undefined) && (arrivals[0] ?? 0) > this.#statedStart;
    this.end = Math.max(backup.tree.at - lag, findLastRecordedWrite(production, backup, this.isCopied));
    // An upgrade can replace all files too, with the old mtimes of its package, but it keeps the volume.
    const isNewVolume = this.isCopied && (production.get('')?.born ?? 0) > this.#statedStart;
    this.#copiedUntil = isNewVolume ? latestOf(arrivals) + FRESH.pauseMs : -Infinity;
    this.#readMs = backup.tree.bytes / SLOW.bytesPerMs + backup.tree.files * SLOW.msPerFile;
    this.#filledAt = arrivals[arrivals.length >>> 1] ?? this.end;
    this.#heldEndings = new Set(held.map(({ path }) => endingOf(path)));
    this.#busy = findBusyFolders(production.files, this.end);
    for (const file of held) this.#noteListing(file, backup.get(file.path));

    // A backup's time may be that of a later copy or of another clock, but it did run after its newest content.
    const writes = [...arrivals, ...backup.files.map(({ mtime }) => mtime)];
    const newest = latestOf(writes.filter((time) => time <= this.end));
    const isFilledAfter = (time: number): boolean =>
      production.tree.named.every((entry) => arrivalOf(entry) > Math.min(time, this.end - HOUR_MS));
    if (started === null || this.isCopied) {
      this.latestStart = this.end;
      this.likelyStart = this.end - this.#readMs;
      this.earliestStart = Math.max(newest - SLOW.pauseMs, this.end - DAY_MS) - this.#readMs;
      this.isFresh = isFilledAfter(this.earliestStart);
    } else {
      const start = started - lag;
      this.latestStart = this.#statedStart;
      this.likelyStart = start;
      this.isFresh = isFilledAfter(start);
      this.earliestStart = this.isFresh ? start : Math.min(start, Math.max(newest - SLOW.pauseMs, start - HOUR_MS));
    }
  }

  /** Whether the file was copied here together with the backup's files, and is older than the backup by its mtime. */
  isOldCopy(file: TreeEntry): boolean {
    const isOld = file.mtime < this.#statedStart - this.#readMs - SLOW.pauseMs;
    return isOld && arrivalOf(file) <= this.#copiedUntil;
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
    if (!this.isFresh || !isUnusual || this.#busy.has(folder)) return order;
    return isCreatedAfterListing(file, this.#production, this.#backup) ? order : 'before';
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
