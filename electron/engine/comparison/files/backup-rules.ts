/** What existed before a backup was taken and still exists must be in it. */
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import { BackupTimeline, type Order } from './backup-timeline.ts';
import { countPresences, type Fate, type FileRules } from './findings.ts';
import { fingerprintsOf } from './fingerprints.ts';
import type { FileGroup, MeasuredTree, TreeEntry } from './measured.ts';
import { LIKENESS, Moves } from './moves.ts';
import { below, isCacheOrLog, isDatabaseFile, isRuntimeFile, isWithin, lineageOf } from './paths.ts';
import { hasSameMtime, TreeIndex, wholeSeconds } from './tree-index.ts';

const IF_DIFFERING: Readonly<Record<Order, Fate>> = { before: 'altered', around: 'concurrent', after: 'changed' };
/** A rename stamps the file and its folder one after the other. */
const STAMP_MS = 10;

export const isMeasuredAfter = (production: MeasuredTree, backup: MeasuredTree): boolean =>
  production.at + (production.host?.lag_ms ?? 0) >= backup.at;

export function backupRules(production: TreeIndex, backup: TreeIndex, history: readonly MeasuredTree[]): FileRules {
  if (!isMeasuredAfter(production.tree, backup.tree)) return earlierBaselineRules(production, backup);
  return new LaterBaselineRules(production, backup, history);
}

/**
 * Looks at the innermost of these folders that the backup has. Adding or removing an entry would have changed its
 * mtime, unless that happened within the same second and the backup has no fractions of seconds.
 */
function hasSameEntries(folder: string, production: TreeIndex, backup: TreeIndex, until: number): boolean {
  const nearest = lineageOf(folder).findLast((path) => backup.get(path) !== undefined) ?? '';
  const original = production.get(nearest);
  const copy = backup.get(nearest);
  if (original === undefined || copy === undefined) return false;
  if (copy.mtime % 1000 !== 0 && copy.mtime === original.mtime) return true;
  return hasSameMtime(original, copy) && wholeSeconds(original.mtime) < wholeSeconds(until);
}

/** A database's own backup command writes other bytes than its file has. Its tables are compared instead. */
function mayBeDatabaseCopy(file: TreeEntry, copy: TreeEntry | undefined): boolean {
  if (copy === undefined || !isDatabaseFile(file.path)) return false;
  return [file, copy].every(({ size }) => size > 0 && size % 512 === 0);
}

/** Anything may have been deleted or changed between the baseline and the backup. Only the backup's mtimes can tell. */
function earlierBaselineRules(production: TreeIndex, backup: TreeIndex): FileRules {
  const { at } = production.tree;
  const renamed = new Moves(
    backup.files.filter((file) => production.find(file) !== 'present'),
    LIKENESS.untouched,
  );
  const rotated = new Moves(production.files, LIKENESS.untouched);
  const identical = new Moves(
    production.files.filter(({ digest }) => digest !== undefined),
    LIKENESS.content,
  );
  const isEmpty = backup.tree.files === 0;
  return {
    absent(file) {
      if (hasSameEntries(parentOf(file.path), production, backup, at)) return 'missing';
      if (renamed.claim(file)) return 'moved';
      return isEmpty && backup.get('') === undefined ? 'missing' : 'maybe-deleted';
    },
    differing(file, copy) {
      if (copy === undefined || file.size === 0 || mayBeDatabaseCopy(file, copy)) return 'changed';
      if (wholeSeconds(copy.mtime) >= wholeSeconds(at)) return 'changed';
      const isFolderUnchanged = hasSameEntries(parentOf(file.path), production, backup, at);
      if (hasSameMtime(file, copy)) return !isFolderUnchanged && identical.claim(copy) ? 'moved' : 'altered';
      if (rotated.claim(copy)) return 'moved';
      return isFolderUnchanged ? 'altered' : 'maybe-deleted';
    },
    grouped({ folder }, presence) {
      if (presence === 'resized') return 'maybe-deleted';
      const isLeftOut = backup.get(folder) === undefined && hasSameEntries(folder, production, backup, at);
      return isLeftOut ? 'missing' : 'maybe-deleted';
    },
  };
}

class LaterBaselineRules implements FileRules {
  readonly #production: TreeIndex;
  readonly #backup: TreeIndex;
  readonly #timeline: BackupTimeline;
  /** The baselines from before the backup, oldest first. */
  readonly #earlier: readonly TreeIndex[];
  readonly #untouched: Moves;
  readonly #rotated: Moves;
  readonly #moves: readonly Moves[];
  readonly #possibleMoves: readonly Moves[];
  /** The backup's files that production no longer has, whatever they look like. */
  readonly #gone: Moves;
  readonly #emptyBefore = new Map<string, boolean>();
  /** How many files of the backup may be production's under another name, where names are not all known. */
  #spare: number | undefined;

  constructor(production: TreeIndex, backup: TreeIndex, history: readonly MeasuredTree[]) {
    const timeline = new BackupTimeline(production, backup);
    this.#production = production;
    this.#backup = backup;
    this.#timeline = timeline;
    this.#earlier = history.filter(({ at }) => at < timeline.latestStart).map((tree) => new TreeIndex(tree));
    const gone = backup.files.filter((file) => !production.has(file));
    const replaced = backup.files.filter(({ path }) => (production.get(path)?.born ?? 0) > timeline.latestStart);
    const vacated = backup.files.filter((file) => production.find(file) !== 'present');
    this.#untouched = new Moves(vacated, LIKENESS.untouched);
    this.#rotated = new Moves(vacated, (file) => `${LIKENESS.name(file)}/${LIKENESS.untouched(file)}`);
    this.#moves = [new Moves(gone, LIKENESS.name), new Moves(replaced, LIKENESS.stem)];
    this.#possibleMoves = [new Moves(gone, LIKENESS.stem), new Moves(gone, LIKENESS.kind)];
    this.#gone = new Moves(
      gone.filter((file) => !isRuntimeFile(file) && !isCacheOrLog(file.path)),
      () => '',
    );
  }

  absent(file: TreeEntry): Fate {
    const timeline = this.#timeline;
    const atPath = timeline.orderOfArrival(file, file.since);
    if (atPath === 'before') return 'missing';
    const created = timeline.orderOfArrival(file, this.#inVolumeSince(file));
    if (this.#wasAlwaysThere(file) || this.#isInUnchangedFolder(file)) return 'missing';
    // Rotated folders such as daily.0 and daily.1 swap their names, and have many file names in common.
    if (timeline.hasStayed(file)) return this.#rotated.claim(file) ? 'moved' : 'missing';
    if (this.#untouched.claim(file)) return 'moved';
    if (created !== 'after' && this.#moves.some((moves) => moves.claim(file))) return 'moved';
    if (created === 'before') return this.#mayBeMoved(file) ? 'undated' : 'missing';
    if (this.#isInOmittedFolder(file)) return 'missing';
    if (this.#isOldCopy(file)) return 'missing';
    if (atPath === 'around' || created === 'around') return 'concurrent';
    if (timeline.orderOf(file.born ?? file.mtime) === 'after') return 'newer';
    return this.#earlier.at(-1)?.find(file) === 'absent' ? 'newer' : 'undated';
  }

  differing(file: TreeEntry, copy: TreeEntry | undefined): Fate {
    // An empty file may be the mount point of another, which a backup from inside the container has instead.
    if (file.size === 0 || mayBeDatabaseCopy(file, copy)) return 'changed';
    const timeline = this.#timeline;
    const order = timeline.orderOfChange(file, Math.max(file.ctime, file.since));
    const isCopyLater = copy !== undefined && wholeSeconds(copy.mtime) > wholeSeconds(file.mtime);
    if (order === 'around' && timeline.isFresh && isCopyLater) return 'altered';
    if (this.#isOldCopy(file) && !this.#untouched.claim(file)) return 'altered';
    if (order === 'before' || wholeSeconds(file.mtime) >= wholeSeconds(timeline.earliestStart))
      return IF_DIFFERING[order];
    // Only the ctime is new, as after chown -R.
    const before = this.#earlier.at(-1)?.get(file.path);
    if (before?.mtime === file.mtime && before.size === file.size && before.digest === file.digest) return 'altered';
    if (copy === undefined || !hasSameMtime(file, copy)) return IF_DIFFERING[order];
    return timeline.isCopied ? 'altered' : 'undated';
  }

  grouped(group: FileGroup, presence: 'absent' | 'resized', count: number): Fate {
    const { ctime, since } = group;
    const orderOf = (time: number): Order => {
      const order = this.#timeline.orderOf(time);
      return order === 'around' && this.#timeline.isFresh ? 'before' : order;
    };
    if (orderOf(ctime) === 'before' && this.#hadSamePaths(group, presence))
      return presence === 'absent' ? 'missing' : 'altered';
    if (presence === 'resized') return orderOf(Math.max(ctime, since)) === 'before' ? 'altered' : 'undated';
    if (orderOf(since) === 'before') return 'missing';
    // A group's time is that of its newest file, which says nothing about the others.
    return orderOf(ctime) === 'before' && !this.#takeSpare(count) ? 'missing' : 'undated';
  }

  /** A plain copy of an SQLite file lacks the commits that are only in its write-ahead log. */
  needsLog(log: TreeEntry, database: TreeEntry): boolean {
    const copy = this.#backup.get(database.path);
    if (copy?.size !== database.size || log.size === 0 || log.mtime <= database.mtime) return false;
    const isPlainCopy = database.digest === undefined ? hasSameMtime(database, copy) : database.digest === copy.digest;
    const order = this.#timeline.orderOf(log.mtime);
    return isPlainCopy && (order === 'before' || (order === 'around' && this.#timeline.isFresh));
  }

  /** For a file that is older than the backup. The doubt ends once a baseline has seen it here before a backup. */
  #mayBeMoved(file: TreeEntry): boolean {
    const before = this.#earlier.at(-1);
    const wasHere = before !== undefined && before.tree.at >= (file.born ?? file.ctime) ? before.has(file) : undefined;
    if (wasHere === true) return false;
    if (this.#possibleMoves.some((moves) => moves.claim(file)) || this.#takeSpare(1)) return true;
    // With a new folder, name and size, nothing identifies it. It may even have come from outside the volume.
    const isEdited = file.mtime >= this.#timeline.likelyStart;
    return isEdited && (wasHere === false || this.#gone.claim(file));
  }

  /** An mtime is the weakest evidence, so it only counts if there is no baseline from before the backup. */
  #isOldCopy(file: TreeEntry): boolean {
    return this.#earlier.length === 0 && this.#timeline.isOldCopy(file) && !this.#mayBeRotated(file);
  }

  /** Whether its name extends that of another file, as that of a rotated or compressed log does. */
  #mayBeRotated({ path }: TreeEntry): boolean {
    const endings = [...path.matchAll(/[.-](?=[^/]*$)/gu)];
    return endings.some(({ index }) => this.#backup.get(path.slice(0, index))?.type === 'file');
  }

  /** Whether the last baseline before the backup rules out that a folder was renamed. */
  #hadSamePaths(group: FileGroup, presence: 'absent' | 'resized'): boolean {
    const before = this.#earlier.at(-1);
    const affected = fingerprintsOf(group).filter(
      (fingerprint) => this.#backup.findFingerprint(fingerprint) === presence,
    );
    // A few fingerprints match by chance.
    return (
      affected.filter((fingerprint) => before?.findFingerprint(fingerprint) === 'present').length * 2 > affected.length
    );
  }

  /** The file may have had another name then. Its birth only counts if its last change cannot have moved it here. */
  #inVolumeSince({ path, born, mtime, ctime }: TreeEntry): number {
    const folderMtime = this.#production.get(parentOf(path))?.mtime ?? Infinity;
    const isChangedInPlace = mtime === ctime || folderMtime < ctime - STAMP_MS;
    return isChangedInPlace ? (born ?? ctime) : ctime;
  }

  /** A file that is replaced atomically is always new by its own times. */
  #wasAlwaysThere(file: TreeEntry): boolean {
    const [first] = this.#earlier;
    if (first === undefined || file.size === 0 || this.#isPackedReference(file)) return false;
    if (!this.#earlier.every((baseline) => baseline.has(file))) return false;
    return this.#timeline.isFresh || this.#timeline.orderOf(first.get(file.path)?.since ?? first.tree.at) === 'before';
  }

  /** git gc moves a branch into packed-refs, and the next push writes its file again. */
  #isPackedReference({ path }: TreeEntry): boolean {
    const at = `/${path}`.indexOf('/refs/');
    return at >= 0 && this.#backup.get(below(parentOf(path.slice(0, at)), 'packed-refs')) !== undefined;
  }

  #isInUnchangedFolder({ path, born = 0 }: TreeEntry): boolean {
    const { isCopied, latestStart, likelyStart } = this.#timeline;
    if (born > latestStart && !isCopied) return false;
    return hasSameEntries(parentOf(path), this.#production, this.#backup, likelyStart);
  }

  /** All files of an old folder can be new. An earlier baseline may show that there was nothing to back up. */
  #isInOmittedFolder(file: TreeEntry): boolean {
    const recordsFolders = this.#backup.get('') !== undefined;
    const path = lineageOf(parentOf(file.path)).find((folder) => this.#backup.get(folder) === undefined);
    const folder = path === undefined ? undefined : this.#production.get(path);
    if (!recordsFolders || folder === undefined) return false;
    const timeline = this.#timeline;
    const parent = this.#production.get(parentOf(folder.path));
    const copy = this.#backup.get(parentOf(folder.path));
    const hasSameParent = parent !== undefined && copy !== undefined && hasSameMtime(parent, copy);
    const hasKeptName = this.#earlier.at(-1)?.get(folder.path) !== undefined || (timeline.isCopied && hasSameParent);
    const since = hasKeptName ? Math.min(folder.since, folder.born ?? Infinity) : folder.since;
    const wasListed = timeline.isFresh && since <= Math.min(copy?.mtime ?? 0, timeline.end);
    const isOlder = wasListed || timeline.orderOfChange(folder, since) === 'before';
    return isOlder && !this.#wasEmpty(folder.path);
  }

  #wasEmpty(folder: string): boolean {
    const wasEmpty =
      this.#emptyBefore.get(folder) ??
      this.#earlier.some(({ files }) => !files.some(({ path }) => isWithin(path, folder)));
    this.#emptyBefore.set(folder, wasEmpty);
    return wasEmpty;
  }

  #takeSpare(count: number): boolean {
    const production = this.#production;
    const { files, tree } = this.#backup;
    if (production.tree.groups.length + tree.groups.length === 0) return false;
    this.#spare ??= tree.groups.reduce(
      (sum, group) => sum + group.files - countPresences(group, production).present,
      files.filter((file) => production.find(file) !== 'present').length,
    );
    if (this.#spare < count) return false;
    this.#spare -= count;
    return true;
  }
}
