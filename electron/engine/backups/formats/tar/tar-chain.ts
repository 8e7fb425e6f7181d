/**
 * Finds the earlier archives of a `tar -g` chain. An archive does not reference its predecessor, so each omitted file
 * is traced back.
 */
import { posix } from 'node:path';
import { countOf, DAY_MS } from '../../../../contract/wording.ts';
import type { Caveats } from '../../core/caveats.ts';
import type { BackupContext } from '../../core/context.ts';
import type { FoundFault } from '../../core/fault.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { areConsecutiveDays, findGapInNames, isNamedDifferential, levelInName } from '../../names/chain-names.ts';
import { parentOf } from '../../streamed/entry-tree.ts';
import { brokenLink, type ChainSource, type EarlierBackup, isUnreadable, missingLink } from '../chain.ts';
import { type Listings, noListings, readListings } from './read-listings.ts';
import type { BackupInput } from '../../core/backup-input.ts';

export interface TarLink {
  backup: EarlierBackup;
  input: BackupInput;
  /** Maps each member that is part of the latest state to its name in that state. */
  supplies: ReadonlyMap<string, string>;
}

export interface TarChain extends Caveats {
  /** Sorted oldest first. */
  links: TarLink[];
  note?: string | undefined;
}

interface Archive {
  name: string;
  listings: Listings;
  level: ArchiveLevel;
}

interface Trace {
  links: TarLink[];
  /** From the tested archive back to the start of its chain, or to the oldest available archive. */
  archives: [Archive, ...Archive[]];
  /** Omitted files that were not found in any archive. */
  unresolved: string[];
}

const isFull = ({ level }: Archive): boolean => level === 'full' || level === 'likely-full';

/** Returns null if the archive is self-contained. */
export async function findTarChain(
  input: BackupInput,
  source: ChainSource,
  context: BackupContext,
): Promise<TarChain | FoundFault | null> {
  const listings = await readListings(input, context);
  // Faults in the tested archive are reported by the reader.
  if (listings.fault !== null) return null;
  const tested = { name: source.name, listings, level: guessLevel(listings, source.name) };
  if (tested.level === 'full') return null;
  const all = await source.listEarlier().catch((thrown: unknown) => {
    // The check's credentials may not allow listing, which a full archive does not require.
    if (thrown instanceof InconclusiveError && thrown.reason === 'denied' && isFull(tested)) return [];
    throw thrown;
  });
  const earlier = all.filter(({ isRelated }) => isRelated);
  const trace = await traceBack(tested, earlier, context);
  if ('fault' in trace) return trace;
  return judgeTrace(trace, [source.name, ...earlier.map(({ name }) => name)], source);
}

async function traceBack(
  tested: Archive,
  earlier: readonly EarlierBackup[],
  context: BackupContext,
): Promise<Trace | FoundFault> {
  const archives: Trace['archives'] = [tested];
  const links: TarLink[] = [];
  const unlisted = new Set(tested.listings.unlisted);
  // The keys are the file names at the time of the next archive to search.
  let wanted = beforeRenames(new Map([...tested.listings.omitted].map((name) => [name, name])), tested.listings);
  let length = 1;
  for (const backup of earlier) {
    const later = archives.at(-1) ?? tested;
    // Two consecutive archives that look full indicate that the job excludes the remaining files.
    const isSettled = archives.slice(length - 1).filter(isFull).length >= 2 && isExcludedByJob(later, wanted);
    if (later.level === 'full' || isSettled) break;
    context.progress('finding earlier archives');
    const input = await backup.open();
    const listings = isUnreadable(input) ? noListings(input) : await readListings(input, context);
    const supplies = new Map([...wanted].filter(([name]) => listings.packed.has(name)));
    if (isUnreadable(input) || listings.fault !== null) {
      const isHarmless =
        archives.slice(length - 1).some(isFull) ||
        [...wanted.keys()].every((name) => listings.omitted.has(name)) ||
        (isNamedDifferential(later.name) && isNamedDifferential(backup.name) && levelInName(backup.name) !== 0);
      if (listings.fault !== null && (supplies.size > 0 || !isHarmless)) return brokenLink(backup, listings.fault);
    } else if ([...listings.folders.keys()].some((name) => tested.listings.folders.has(name))) {
      const isInChain = supplies.size > 0 || !archives.slice(length - 1).some(isFull);
      for (const name of isInChain ? [...listings.unlisted].filter((one) => !unlisted.has(one)) : []) {
        if (!tested.listings.folders.has(parentOf(name))) supplies.set(name, name);
        unlisted.add(name);
      }
      archives.push({ name: backup.name, listings, level: guessLevel(listings, backup.name) });
      const rest = new Map([...wanted].filter(([name]) => !supplies.has(name)));
      wanted = beforeRenames(rest, listings);
      if (supplies.size > 0 || [...rest.keys()].some((name) => !wanted.has(name))) {
        links.unshift({ backup, input, supplies });
        length = archives.length;
        await backup.suspend();
        continue;
      }
    }
    await backup.close();
  }
  const start = archives.findIndex((archive, index) => index >= length - 1 && isFull(archive));
  if (start >= 0) archives.length = start + 1;
  return { links, archives, unresolved: [...wanted.keys()] };
}

const isExcludedByJob = ({ name, listings }: Archive, wanted: ReadonlyMap<string, string>): boolean =>
  levelInName(name) === 0 || withoutUsualExclusions(wanted.keys(), [listings]).length === 0;

function beforeRenames(wanted: ReadonlyMap<string, string>, { renames }: Listings): Map<string, string> {
  const undo = (name: string): string =>
    renames.reduceRight((at, { from, to }) => (at.startsWith(`${to}/`) ? from + at.slice(to.length) : at), name);
  return new Map([...wanted].map(([name, latest]) => [undo(name), latest]));
}

/** @param series The names of the tested archive and all earlier ones, latest first. */
function judgeTrace(trace: Trace, series: readonly string[], source: ChainSource): TarChain | FoundFault {
  const { links, archives, unresolved } = trace;
  const first = archives.at(-1) ?? archives[0];
  const all = archives.map(({ listings }) => listings);
  const isExcluded = isFull(first) ? exclusionsOf(first.listings) : () => false;
  const hasFiles = all.some(({ packed }) => packed.size > 0);
  const missing = (hasFiles ? withoutUsualExclusions(unresolved, all) : unresolved).filter((name) => !isExcluded(name));
  if (missing.length === 0) {
    const excluded = countOf(unresolved.length, 'listed file was', 'listed files were');
    const note = unresolved.length === 0 ? undefined : `${excluded} never archived, apparently because of --exclude.`;
    return { links, loss: describeGap(trace, series), note };
  }
  const lost = `${countOf(missing.length, 'listed file was', 'listed files were')} not found in any archive`;
  const packedKinds = new Set(all.flatMap(({ packed }) => [...packed].map(kindOf)));
  const mayBeExcluded =
    missing.every((name) => !packedKinds.has(kindOf(name))) &&
    (isFull(first) ? areConsecutiveDays(archives.map(({ name }) => name)) : first.level === 'doubtful');
  if (mayBeExcluded)
    return {
      links,
      warning: `${lost}. Unless the backup job excludes them, an earlier archive is missing`,
      loss: describeGap(trace, series),
    };
  const what = isFull(first) ? `an archive after ${first.name}` : 'its full archive';
  return missingLink(source, `the archive is incremental, and ${what} is missing: ${lost}`);
}

/** A missing incremental archive that only modified files cannot be detected from the listings. */
function describeGap({ links, archives }: Trace, series: readonly string[]): string | undefined {
  const skipsChanges = links.length === 1 && archives.slice(1, -1).some(({ listings }) => listings.packed.size > 0);
  if (links.length === 0 || skipsChanges || isNamedDifferential(archives[0].name)) return undefined;
  const gap = findGapInNames(series, series.indexOf(archives.at(-1)?.name ?? '') + 1);
  return gap === null
    ? undefined
    : `The chain has a gap between ${gap[0]} and ${gap[1]}. Changes in the missing archive are lost. Put it back, or take a full backup`;
}

// tar lists excluded files exactly like unchanged ones. These heuristics distinguish a full archive with exclusions
// from an incremental one.

const FOLDERS = String.raw`\.?(?:caches?|te?mp|logs?|sessions?|trash|venv|git|svn)|node_modules|__pycache__|lost\+found|proc|sys|dev|run|mnt`;
const USUAL_NAME = new RegExp(
  String.raw`\.(?:log|te?mp|bak|old|sw[op]|pid|sock|lock|cache|pyc|o|class|iso|part|snar)(?=$|[.-](?:\d|gz$))|~$|^(?:${FOLDERS}|\.DS_Store|Thumbs\.db|swapfile)$`,
  'iu',
);
const USUAL_FOLDER = new RegExp(String.raw`(?<=^|/)(?:${FOLDERS})/`, 'iu');
/** Longer than a monthly backup cycle. */
const OLD_MS = 40 * DAY_MS;
const MAX_EXCLUDE_PATTERNS = 8;

/** `likely-full` is overruled if an earlier archive contains the omitted files. */
type ArchiveLevel = 'full' | 'likely-full' | 'doubtful' | 'increment';

/** Returns what an exclude pattern would match: the extension, or the name without digits if there is no extension. */
const kindOf = (path: string): string => posix.extname(path) || posix.basename(path).replace(/\d+/gu, '');

const usualPattern = (path: string): string | undefined =>
  (USUAL_NAME.exec(posix.basename(path)) ?? USUAL_FOLDER.exec(path))?.[0];

/** Filters out commonly excluded files such as logs and caches, unless the archives contain such files. */
function withoutUsualExclusions(paths: Iterable<string>, archives: readonly Listings[]): string[] {
  const packed = new Set(archives.flatMap((archive) => [...new Set([...archive.packed].map(usualPattern))]));
  return [...paths].filter((path) => {
    const pattern = usualPattern(path);
    return pattern === undefined || packed.has(pattern);
  });
}

/**
 * Infers the backup job's exclude patterns from a full archive, in which every omitted file must have been excluded.
 */
function exclusionsOf({ omitted, packed }: Listings): (path: string) => boolean {
  const onlyOmitted = (keyOf: (path: string) => string): Set<string> => {
    const keys = new Set([...omitted].map(keyOf));
    for (const path of packed) keys.delete(keyOf(path));
    return keys;
  };
  const kinds = onlyOmitted(kindOf);
  const folders = onlyOmitted(parentOf);
  return (path) => omitted.has(path) || kinds.has(kindOf(path)) || folders.has(parentOf(path));
}

function guessLevel(listings: Listings, name: string): ArchiveLevel {
  const { omitted, packed } = listings;
  if (omitted.size === 0) return 'full';
  if (packed.size === 0) return 'increment';
  const unusual = withoutUsualExclusions(omitted, [listings]);
  if (packsOldFolders(listings))
    return unusual.length === 0 && omitted.size * 10 < packed.size ? 'full' : 'likely-full';
  const placeOf = (path: string): string => `${parentOf(path)}/${kindOf(path)}`;
  const places = new Set([...packed].map(placeOf));
  // An exclude pattern would not omit one file and include a similar one in the same directory.
  const mixed = unusual.filter((path) => places.has(placeOf(path))).length;
  const level = levelInName(name);
  if (unusual.length === 0 || (level === 0 && mixed < packed.size)) return 'likely-full';
  const isNamedIncrement = level !== null && level > 0;
  if (mixed > 0)
    return mixed < 3 && unusual.length * 4 <= packed.size && !isNamedIncrement ? 'likely-full' : 'increment';
  const kinds = new Set(unusual.map(kindOf)).size;
  if (unusual.length < packed.size && kinds <= MAX_EXCLUDE_PATTERNS)
    return isNamedIncrement || unusual.length * 4 > packed.size ? 'doubtful' : 'likely-full';
  return kinds <= 2 && packed.size >= 3 && !isNamedIncrement ? 'doubtful' : 'increment';
}

/** An incremental archive omits the files of most directories that have not changed for a long time. */
function packsOldFolders({ folders, packed, omitted }: Listings): boolean {
  const latest = [...folders.values()].reduce((a, b) => Math.max(a, b), 0);
  const oldParents = (paths: ReadonlySet<string>): Set<string> =>
    new Set([...paths].map(parentOf).filter((folder) => (folders.get(folder) ?? latest) < latest - OLD_MS));
  const incomplete = oldParents(omitted);
  const complete = [...oldParents(packed)].filter((folder) => !incomplete.has(folder)).length;
  return complete >= 3 && complete > 4 * incomplete.size;
}
