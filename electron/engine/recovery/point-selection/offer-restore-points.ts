/** Lists the restore points available to a run, each with its restore test result. */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { BackupToTest } from '../../../contract/check.ts';
import type {
  RestorePointSlot,
  RestorePointTestStatus,
  OfferedRestorePoint,
} from '../../../contract/restore-points.ts';
import { describeError, nullIfRefused } from '../../../contract/errors.ts';
import type { DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { pathInScope } from '../run/state/plan.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { addPeriod } from '../../../contract/scalars.ts';
import { formatUtcDateTime, iso } from '../../../contract/wording.ts';
import { dateBackup, nameWithDate } from '../../backups/names/made-at.ts';
import { gaveNoCopy, type NamedBackup, sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { withoutEmptyLimits } from '../../runbooks/format/empty-limits.ts';
import { fillNestedTemplates } from '../../runbooks/format/nested-templates.ts';
import { resolveParams } from '../../runbooks/format/params.ts';
import { fillTemplate, valuesFilledInto, variablesIn } from '../../base/shell/template.ts';
import { type RestorePointUse, listRestorePointUses, type RunToRestore } from './restore-point-uses.ts';
import { isFaulty, matchesRestorePoint, isRestoreTest, type RestoreTestMark } from './test-results.ts';
import { hasWalArchive, RECOVERY_TIME } from '../../../contract/point-in-time.ts';
import { describeCoverage, describeUncovered } from '../../databases/postgres/replay/covered-ranges.ts';
import { latestTimeOf, selectForTime, type TimeLimit } from '../../detection/recognise/select-for-time.ts';
import { namesBackup, parseRestoreLimit } from '../../../contract/restore-limit.ts';
import { earliestLimit, limitOfValue, readTimeLimit } from '../../restore/step/time-limit.ts';
import { describeSuspicion, findSuspicion, type Suspicion } from '../../../contract/suspicion.ts';
import type { Suspicions } from './spread-suspicion.ts';
import { MAX_CLOCK_SKEW_MS } from '../../../contract/wrong-clock.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import { mayRunOnTarget } from '../../../contract/target-fetch.ts';
import {
  atEnteredPath,
  formatLocatedName,
  isPath,
  type Laptop,
  locationsOf,
  nameAtLocation,
  selectableLocationsOf,
} from '../../detection/recognise/backup-locations.ts';
import { fullAddress } from '../../detection/recognise/located-copies.ts';
import { isFile } from '../../base/files/file-access.ts';
import { type ComparedPoint, indexResults } from './point-findings.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';
import { STANDBY } from '../../../contract/standby.ts';

type Found = RecognisedBackup | ProbeResult;

/** Caches storage listings across the lookups for a single run start. */
export type RestorePointListings = Map<string, Promise<Found>>;

export interface RestorePointSources {
  recognise(backup: NamedBackup, runbook: Runbook): Promise<Found>;
  /** In a failover, returns the restore point that the standby has. */
  findHeld?(use: RestorePointUse): Promise<OfferedRestorePoint | null>;
  laptopOf(runbook: Runbook): Laptop;
  marks(): readonly RestoreTestMark[];
  compared(): readonly ComparedPoint[];
  suspicions(): Suspicions;
  builtInsOf(runbook: Runbook): Readonly<Record<string, string>>;
  listings: RestorePointListings;
  dead: readonly string[];
  now: number;
}

/** Adds the test result of the selected restore point, which determines readiness. */
export interface RestorePointOffer extends RestorePointSlot {
  /**
   * Whether the run may pin the selected restore point by name. A step with `before` can tell more than the name shows.
   */
  mayPin: boolean;
  /** A call sets the restore point, so the operator cannot choose it. */
  isFixed: boolean;
  /** Its steps recover to the point in time of the run. */
  takesTime: boolean;
  /** Only `restore` steps read it, which verify it before they replace any data. */
  isVerifiedInRun: boolean;
  /** A location gave no listing, so it may have further restore points. */
  isPartial?: boolean;
  /** What each WAL archive covers, keyed by the `location` of its restore points. */
  coverages?: ReadonlyMap<string | undefined, RecognisedBackup['coverage']>;
  /** The checks for this backup, prefixed with their call paths. */
  checks: string[];
  /**
   * Why no check result applies to the restore point:
   * - `open`: a step selects it during the run, or it is named but cannot be looked up.
   * - `none-early`: no restore point predates the cutoff time.
   * - `too-late`: the named restore point does not predate the cutoff time.
   * - `not-covered`: the backup cannot be recovered to the requested point in time.
   */
  obstacle: 'open' | 'none-early' | 'too-late' | 'not-covered' | null;
  isChosen(mark: RestoreTestMark): boolean;
  mark: RestoreTestMark | null;
}

interface Listing {
  copies: DatedRestorePoint[];
  /** Backups that match the pattern, but belong to another series. */
  others?: DatedRestorePoint[] | undefined;
  at: string;
  engine?: RecognisedBackup['engine'];
  layers?: RecognisedBackup['layers'];
  wal?: string | undefined;
  coverage?: RecognisedBackup['coverage'];
  found?: RestorePointSlot['found'];
  /** Its full address, unless it is the usual location. */
  location?: string | undefined;
  /** The restore step only reads this location if the value names it. */
  isFurther?: true;
}

interface Untried {
  /** The backup's remaining locations, with their full addresses. */
  untried?: [string, NamedBackup][];
  /** A location that was tried gave no listing. */
  isPartial?: boolean;
}

interface Unlisted extends Pick<RestorePointSlot, 'found'> {
  problem: string;
}

const MAX_COPIES = 400;
const FOUND_IN_RUN = 'The restore point is determined by a step during the run.';
const NO_BACKUP = { copies: [], chosen: null, mark: null, isChosen: () => false };

export async function offerRestorePoints(
  run: RunToRestore,
  sources: RestorePointSources,
): Promise<RestorePointOffer[]> {
  const uses = listRestorePointUses(run, (runbook) => sources.builtInsOf(runbook));
  if (uses.length === 0) return [];
  const known = { marks: sources.marks(), compared: sources.compared(), suspicions: sources.suspicions() };
  const byValue = [...Map.groupBy(uses, ({ chooser }) => chooser.path).values()];
  return Promise.all(
    byValue.flatMap(([use, ...more]) => (use === undefined ? [] : [offer(use, [use, ...more], known, sources)])),
  );
}

/** @param all All uses of the same parameter. The restore point must satisfy each of them. */
async function offer(
  use: RestorePointUse,
  all: readonly RestorePointUse[],
  known: Pick<Judging, 'marks' | 'compared'> & { suspicions: Suspicions },
  sources: RestorePointSources,
): Promise<RestorePointOffer> {
  const { chooser, runbook, scope } = use;
  const limit = findLimit(all, sources.now);
  const suspicions = [...(known.suspicions.get(runbook.front.system) ?? [])];
  const about = {
    name: chooser.path,
    title: scope === '' ? use.title : `${use.title} (${runbook.front.title})`,
    ...(scope === '' ? {} : { called: runbook.front.id }),
    ...(limit === null || typeof limit === 'string' ? {} : { before: iso(limit.at) }),
    ...(suspicions.length === 0 ? {} : { suspicions }),
    check: use.check?.id ?? null,
    checks: all.flatMap((one) => (one.check === undefined ? [] : [pathInScope(one.scope, one.check.id)])),
    mayPin: limit === null && !chooser.isFixed && parseRestoreLimit(chooser.value ?? '') === null,
    isFixed: chooser.isFixed,
    isVerifiedInRun: all.every(({ step }) => step !== null),
    takesTime: all.every(({ step }) => variablesIn(step?.time ?? '').includes(RECOVERY_TIME)),
  };
  if (typeof limit === 'string') return { ...about, ...NO_BACKUP, problem: limit, obstacle: 'open' };
  if (chooser.value === null) return { ...about, ...NO_BACKUP, problem: FOUND_IN_RUN, obstacle: 'open' };
  const { value } = chooser;
  const judging = { ...known, use, value, limit, suspicions, now: sources.now };
  const held = (await sources.findHeld?.(use)) ?? null;
  const ofStandby = held && offerHeld(held, judging);
  if (ofStandby !== null && value === STANDBY) return { ...about, ...ofStandby };
  const stored = await offerStored(all, judging, sources);
  return { ...about, ...(ofStandby === null ? stored : withHeld(stored, ofStandby)) };
}

/** The refresh has verified it, so only later signs of an attack speak against it. */
function offerHeld(point: OfferedRestorePoint, judging: Judging): Judged {
  const { name, source, size, made_at } = point;
  const listing: Listing = { at: source, engine: 'folder', copies: [{ name, size, made_at }] };
  const value = judging.value === STANDBY ? '' : judging.value;
  const judged = judge(listing, { ...judging, value, marks: [], compared: [] });
  const copies = judged.copies.map(({ suspect }): OfferedRestorePoint => {
    const proven_at = point.proven_at ?? made_at;
    return { ...point, value: STANDBY, standing: 'proven', proven_at, ...(suspect !== undefined && { suspect }) };
  });
  return { ...judged, copies, chosen: judged.chosen && (copies[0] ?? null) };
}

/** The standby's restore point is the default if the stores have none, or only older ones. */
function withHeld<Stored extends Judged>(stored: Stored, held: Judged): Stored | Judged {
  const isListed = (own: OfferedRestorePoint): boolean =>
    stored.copies.some(({ name, made_at }) => name === own.name && made_at === own.made_at);
  const unlisted = held.copies.filter((own) => !isListed(own));
  const copies = [...stored.copies, ...unlisted].sort((a, b) => Date.parse(b.made_at) - Date.parse(a.made_at));
  const { chosen } = stored;
  const isOlder = (own: OfferedRestorePoint): boolean =>
    chosen === null || (chosen.has_wal_archive !== true && Date.parse(chosen.made_at) < Date.parse(own.made_at));
  return { ...(held.chosen !== null && isOlder(held.chosen) ? held : stored), copies };
}

async function offerStored(
  all: readonly RestorePointUse[],
  judging: Judging,
  sources: RestorePointSources,
): Promise<Judged & Pick<RestorePointOffer, 'coverages' | 'isPartial'>> {
  const { use, value } = judging;
  const usual = await list(use, sources);
  const usualCopies = 'problem' in usual ? [] : judge(usual, { ...judging, value: '' }).copies;
  const asked = await listFurther(usual, usualCopies, judging, sources);
  const further = asked.filter((listing) => typeof listing !== 'string');
  const isPartial = usual.isPartial === true || asked.includes('unknown');
  const elsewhere = further.map((listing) => {
    const name = nameAtLocation(value, listing.location ?? '');
    return { listing, name, judged: judge(listing, { ...judging, value: name ?? '' }) };
  });
  const named = elsewhere.find(({ name }) => name !== null);
  const entered = named === undefined && needsOwnListing(use, value, usual) ? await list(use, sources, value) : null;
  const listed = [usual, ...further, entered].flatMap((one) => (one === null || 'problem' in one ? [] : one));
  const coverages = new Map(listed.map((one) => [one.location, one.coverage]));
  const selected =
    named === undefined
      ? offerFirstLocation(usual, entered, all, judging)
      : {
          ...describeListing(named.listing, all),
          ...named.judged,
          ...findAbsentName(judging, named.judged),
          copies: usualCopies,
        };
  const copies = [...selected.copies, ...elsewhere.flatMap(({ judged }) => judged.copies)];
  if (further.length > 0) copies.sort((a, b) => Date.parse(b.made_at) - Date.parse(a.made_at));
  return { ...selected, coverages, copies, isPartial };
}

/** Offers what the restore step finds by itself, or at a path that the operator has entered. */
function offerFirstLocation(
  usual: Listing | Unlisted,
  entered: Listing | Unlisted | null,
  all: readonly RestorePointUse[],
  judging: Judging,
): Judged {
  const { use, value, marks } = judging;
  if (entered !== null && !('problem' in entered)) {
    const judged = judge(entered, { ...judging, value: '' });
    // Only the path leads the step to this location, so it must remain the value.
    const chosen = judged.chosen && { ...judged.chosen, value };
    const others = 'problem' in usual ? [] : judge(usual, { ...judging, value: '' }).copies;
    const copies = chosen === null ? others : [...others, chosen];
    return { ...describeListing(entered, all), ...judged, chosen, copies };
  }
  if ('problem' in usual) {
    const obstacle = namesBackup(value) ? 'open' : null;
    const fetching = fetchAccessOf(describeUnlisted(use, marks), all);
    const unlisted = entered ?? usual;
    return { ...NO_BACKUP, ...fetching, ...unlisted, problem: withPlannedLimit(unlisted.problem, value), obstacle };
  }
  const judged = judge(usual, judging);
  return { ...describeListing(usual, all), ...judged, ...(entered ?? findAbsentName(judging, judged)) };
}

function withPlannedLimit(problem: string, value: string): string {
  const limit = parseRestoreLimit(value);
  if (limit === null) return problem;
  return `${problem} The run lists it again, and restores no backup from after ${formatUtcDateTime(iso(limit.at))}.`;
}

/** A second remote store may be slow or down, so it is only asked if the first location is in doubt. */
async function listFurther(
  first: (Listing | Unlisted) & Untried,
  usual: readonly OfferedRestorePoint[],
  { use, value }: Judging,
  sources: RestorePointSources,
): Promise<(Listing | 'missing' | 'unknown')[]> {
  const isInDoubt =
    ('engine' in first && first.engine === null) ||
    usual.length === 0 ||
    usual.some(({ standing }) => standing === 'failed');
  const wanted = (first.untried ?? []).filter(
    ([at]) => isInDoubt || !isRemoteLocation(at) || nameAtLocation(value, at) !== null,
  );
  const listings = wanted.map(async ([location, source]): Promise<Listing | 'missing' | 'unknown'> => {
    const found = await recogniseOnce(source, use.runbook, sources).catch(() => null);
    if (found === null) return 'unknown';
    if ('outcome' in found) return isDefinite(found) ? 'missing' : 'unknown';
    return { ...toListing(found), found: 'elsewhere', location, isFurther: true };
  });
  return Promise.all(listings);
}

/** A single file next to a listed series is offered as it is. */
function needsOwnListing({ step }: RestorePointUse, value: string, usual: Listing | Unlisted): boolean {
  if (step === null || !isPath(value)) return false;
  return (
    'problem' in usual || !(isFile(value) || [...usual.copies, ...(usual.others ?? [])].some(({ at }) => at === value))
  );
}

function findAbsentName({ use, value }: Judging, { chosen, problem }: Pick<RestorePointSlot, 'chosen' | 'problem'>) {
  const isAbsent = use.step !== null && chosen === null && problem === null && namesBackup(value);
  return isAbsent ? { found: 'missing' as const } : {};
}

function describeListing(listing: Listing, uses: readonly RestorePointUse[]) {
  const { coverage, found, at } = listing;
  return {
    covered: coverage && describeCoverage(coverage),
    found,
    location: at,
    ...fetchAccessOf(listing, uses),
  };
}

/** A repository's password may only arrive during the run. An earlier test shows whether it has restic's snapshot ids. */
function describeUnlisted({ backup, values }: RestorePointUse, marks: readonly RestoreTestMark[]): BackupToFetch {
  const at = nullIfRefused(() => fillTemplate(backup?.at ?? '', values, { in: 'text' })) ?? '';
  const isOfRestic = ({ path, evidence }: RestoreTestMark): boolean =>
    (at === path || at === `${path}/`) && /^[\da-f]{64}$/u.test(factsOf(evidence).snapshot ?? '');
  return { engine: backup?.engine === 'restic' || marks.some(isOfRestic) ? 'restic' : null };
}

interface BackupToFetch {
  engine?: string | null | undefined;
}

function fetchAccessOf(
  { engine }: BackupToFetch,
  uses: readonly RestorePointUse[],
): Pick<RestorePointSlot, 'fetch_access'> {
  return uses.some(({ step }) => mayRunOnTarget(engine, step?.into ?? '')) ? { fetch_access: 'repository' } : {};
}

/** Returns the earliest time limit, null if there is none, or a message if one cannot be determined. */
function findLimit(uses: readonly RestorePointUse[], now: number): TimeLimit | string | null {
  const limits: (TimeLimit | null)[] = [];
  for (const { step, values, runbook } of uses) {
    const written = [step?.time ?? '', step?.before ?? ''];
    const [time, before] = written.map((text) => nullIfRefused(() => fillTemplate(text, values, { in: 'text' })));
    if (time == null || before == null) {
      const open = written.flatMap((text) => variablesIn(text)).filter((name) => !(name in values));
      if (open.includes(RECOVERY_TIME)) return 'Enter a valid point in time to list its restore points.';
      const isAsked = open.every((name) => runbook.front.params?.[name]?.required === true);
      return isAsked ? 'Enter the cutoff time to list the restore points that predate it.' : FOUND_IN_RUN;
    }
    const limit = readTimeLimit({ time, before }, now);
    if (typeof limit === 'string') return limit;
    limits.push(limit);
  }
  return earliestLimit(limits);
}

/** @param entered A path that replaces the backup's locations. */
async function list(
  { name, backup, step, runbook, values, chooser }: RestorePointUse,
  sources: RestorePointSources,
  entered?: string,
): Promise<(Listing | Unlisted) & Untried> {
  if (backup === null) {
    const { questions } = resolveParams(runbook, {}, 'live', { builtIns: sources.builtInsOf(runbook) });
    const { candidates = [] } = questions.find((one) => one.name === name) ?? {};
    return { at: '', copies: candidates.flatMap(describeFile) };
  }
  if (valuesFilledInto(backup).some((one) => !(one in values)))
    return {
      problem: 'Restore points cannot be listed yet: the backup location depends on a parameter that has no value.',
    };
  try {
    const filled = BackupToTest.strip().parse(
      withoutEmptyLimits(fillNestedTemplates(backup, (text) => fillTemplate(text, values, { in: 'text' }))),
    );
    const isFirstDown = step?.needs_alive.some((service) => sources.dead.includes(service)) === true;
    const laptop = sources.laptopOf(runbook);
    // A runbook's own commands only read the location that they name.
    const known = step === null ? sourcesOf(filled) : locationsOf(filled, laptop);
    const tried =
      entered === undefined ? known.slice(isFirstDown ? 1 : 0) : sourcesOf(atEnteredPath(filled, entered, laptop));
    const problems: ProbeResult[] = [];
    const isSelectable = step !== null && !chooser.isFixed && !isPathParam({ runbook, name });
    const untried = new Map(isSelectable ? [...selectableLocationsOf(filled, laptop)].slice(1) : []);
    for (const source of tried) {
      const location = fullAddress(source.at, laptop);
      untried.delete(location);
      const found = await recogniseOnce(source, runbook, sources);
      if (!('outcome' in found)) {
        const listing = { ...toListing(found), untried: [...untried], isPartial: !problems.every(isDefinite) };
        return source === known[0] ? { ...listing, found: 'usual' } : { ...listing, found: 'elsewhere', location };
      }
      problems.push(found);
      // The restore step would not try the next location either.
      if (isSelectable ? !gaveNoCopy(found) : found.evidence['reason'] === 'ambiguous') break;
    }
    const problem = problems.map(({ summary }) => summary).join(' ') || 'The backup location is marked as down.';
    const isPartial = !problems.every(isDefinite);
    return { problem, found: isPartial ? 'unknown' : 'missing', untried: [...untried], isPartial };
  } catch (thrown) {
    return { problem: describeError(thrown), found: 'unknown', isPartial: true };
  }
}

function recogniseOnce(source: NamedBackup, runbook: Runbook, sources: RestorePointSources): Promise<Found> {
  const key = JSON.stringify([runbook.path, source]);
  const asked = sources.listings.get(key) ?? sources.recognise(source, runbook);
  sources.listings.set(key, asked);
  return asked;
}

const toListing = (found: RecognisedBackup): Listing => ({
  ...found,
  at: found.source.at,
  wal: found.source.wal,
  others: found.other_copies,
});

function isPathParam({ runbook, name }: Pick<RestorePointUse, 'runbook' | 'name'>): boolean {
  const { type } = runbook.front.params?.[name] ?? {};
  return type === 'file' || type === 'directory';
}

/** A store may answer later, and a secret may arrive during the run. */
const isDefinite = ({ evidence }: ProbeResult): boolean =>
  evidence['fault'] === 'missing' || evidence['reason'] === 'ambiguous' || evidence['reason'] === 'not-found';

function describeFile(at: string): DatedRestorePoint[] {
  const file = statSync(at, { throwIfNoEntry: false });
  if (file === undefined) return [];
  const name = basename(at);
  return [
    {
      name,
      at,
      size: file.isFile() ? file.size : 0,
      made_at: iso(dateBackup({ name: nameWithDate(at, name), fileMs: file.mtimeMs }).at),
    },
  ];
}

interface Judging {
  use: RestorePointUse;
  value: string;
  limit: TimeLimit | null;
  marks: readonly RestoreTestMark[];
  compared: readonly ComparedPoint[];
  suspicions: readonly Suspicion[];
  now: number;
}

type Judged = Pick<RestorePointOffer, 'copies' | 'chosen' | 'problem' | 'obstacle' | 'mark' | 'isChosen'>;

function judge(listing: Listing, { use, value, limit, marks, compared, suspicions, now }: Judging): Judged {
  // A check has read the first location, so its result says nothing about another copy of a repository.
  const place = { at: listing.at, check: listing.isFurther ? null : (use.check?.id ?? null) };
  const hasWal = hasWalArchive(listing.engine ?? use.check?.engine, listing.wal);
  const { markOf, findingsOf } = indexResults(
    { marks, compared },
    { place, reader: use, replayedTo: hasWal ? (limit?.at ?? Infinity) : null },
  );
  // Like the restore step, check both the time in the name and the time found by reading the backup.
  const earlyOf = (copies: readonly DatedRestorePoint[]): readonly DatedRestorePoint[] => {
    if (limit === null) return copies;
    const selection = selectForTime(listing, copies, limit);
    const isEarly = (copy: DatedRestorePoint): boolean => Date.parse(markOf(copy)?.made_at ?? copy.made_at) < limit.at;
    return 'problem' in selection ? [] : selection.copies.filter((copy) => hasWal || isEarly(copy));
  };
  const latestOf = (copy: DatedRestorePoint): string | null => {
    if (!hasWal || (listing.coverage ?? limit) === null) return markOf(copy)?.newest_at ?? null;
    const latest = listing.coverage === undefined ? Infinity : latestTimeOf(listing, copy);
    return iso(Math.min(latest, limit?.at ?? Infinity));
  };
  const isMeant = ({ name, at }: DatedRestorePoint): boolean =>
    !namesBackup(value) || [name, at].includes(value) || (/^[\da-f]{8,64}$/u.test(value) && value.startsWith(name));
  const inList = listing.copies.filter(isMeant);
  const { others: matching = [] } = listing;
  const byPath = matching.filter(({ at }) => at === value);
  const named = [inList, byPath].find((found) => found.length > 0) ?? describeFile(value);
  // Later restore points stay in the list, because the operator may still select one.
  const ofValue = limitOfValue(value, hasWal);
  const meant = earlyOf(named).find(({ made_at }) => ofValue === null || Date.parse(made_at) < ofValue.at);
  const missed = meant === undefined && named.length > 0 ? (ofValue ?? limit) : null;
  const early = earlyOf(listing.copies);
  const newer = earlyOf(matching).filter(
    (copy) => early[0] !== undefined && Date.parse(copy.made_at) > Date.parse(early[0].made_at),
  );
  const others = use.chooser.isFixed ? [] : [...newer, ...early.slice(0, MAX_COPIES)];
  const shown = [...new Set([...others, ...(meant === undefined ? [] : [meant])])];
  const copies = shown.map((copy, index): OfferedRestorePoint => {
    const mark = markOf(copy);
    const findings = findingsOf(copy, mark);
    const standing = standingOf(mark, use.check?.expires ?? '7d', now);
    const { files_bytes, database_bytes, restore_sizes } = mark ?? {};
    const madeAt = mark?.made_at ?? copy.made_at;
    // An archive of unknown length is replayed up to the present.
    const replayedTo = (listing.coverage ?? limit) === null ? Infinity : Date.parse(latestOf(copy) ?? madeAt);
    return {
      name: copy.name,
      value: valueOf(copy, listing, use),
      location: listing.location,
      source: copy.at ?? listing.at,
      size: copy.size,
      made_at: madeAt,
      ...identifyContent(copy, mark),
      standing,
      ...(findings.length > 0 && { findings }),
      note: (mark?.summary ?? compareSize(copy, shown.slice(index + 1, index + 6))).slice(0, 500),
      proven_at: standing === 'proven' || standing === 'outdated' ? (mark?.at ?? null) : null,
      newest_at: latestOf(copy),
      ...(hasWal ? { has_wal_archive: true } : {}),
      ...(Date.parse(madeAt) > now + MAX_CLOCK_SKEW_MS ? { is_from_future: true } : {}),
      ...(matching.includes(copy) ? { is_other_series: true } : {}),
      ...warnOfTampering(copy, mark, findSuspicion(suspicions, hasWal ? replayedTo : Date.parse(madeAt))),
      files_bytes,
      database_bytes,
      restore_sizes,
    };
  });
  return {
    copies,
    chosen: meant === undefined ? null : (copies[shown.indexOf(meant)] ?? null),
    ...(missed !== null
      ? describeLate(listing, early.length === 0 || ofValue !== null ? null : value, missed)
      : { problem: copies.length === 0 ? 'No restore points found.' : null, obstacle: null }),
    mark: meant === undefined ? null : markOf(meant),
    isChosen: (mark) => meant !== undefined && matchesRestorePoint(mark, meant, place),
  };
}

const identifyContent = ({ revision }: DatedRestorePoint, mark: RestoreTestMark | null) => ({
  ...(revision === undefined ? {} : { revision }),
  ...(mark?.sha256 == null ? {} : { sha256: mark.sha256 }),
});

function valueOf(copy: DatedRestorePoint, { copies, location = '', isFurther }: Listing, use: RestorePointUse): string {
  if (isPathParam(use) || !copies.includes(copy)) return copy.at ?? copy.name;
  return isFurther ? formatLocatedName(copy.name, location) : copy.name;
}

function warnOfTampering(
  { name }: DatedRestorePoint,
  mark: RestoreTestMark | null,
  suspicion: Suspicion | undefined,
): Pick<OfferedRestorePoint, 'suspect' | 'is_tampered'> {
  const why = suspicion === undefined ? '' : ` ${describeSuspicion(suspicion)}`;
  if (mark?.fault === 'ransomware')
    return { suspect: `Backup ${name} shows signs of tampering.${why}`, is_tampered: true };
  return suspicion === undefined ? {} : { suspect: `Backup ${name} is suspect.${why}` };
}

/** @param named The requested restore point, or null if all restore points are too recent. */
function describeLate(
  listing: Listing,
  named: string | null,
  limit: TimeLimit,
): Pick<RestorePointOffer, 'problem' | 'obstacle'> {
  const time = formatUtcDateTime(iso(limit.at));
  const selection = selectForTime(listing, listing.copies, limit);
  if ('problem' in selection && (!limit.isCutoff || listing.coverage !== undefined))
    return { problem: selection.problem, obstacle: 'not-covered' };
  if (named !== null && listing.coverage !== undefined)
    return { problem: describeUncovered(listing.coverage, limit.at, named), obstacle: 'too-late' };
  return named === null
    ? { problem: `No restore point is older than ${time}.`, obstacle: 'none-early' }
    : { problem: `Restore point ${named} is not older than ${time}.`, obstacle: 'too-late' };
}

function standingOf(mark: RestoreTestMark | null, expires: string, now: number): RestorePointTestStatus {
  if (mark === null) return 'none';
  if (!isRestoreTest(mark)) return isFaulty(mark) ? 'failed' : 'none';
  return addPeriod(new Date(mark.at), expires).getTime() > now ? 'proven' : 'outdated';
}

function compareSize({ size }: DatedRestorePoint, older: readonly DatedRestorePoint[]): string {
  const usual = older.map((one) => one.size).sort((a, b) => a - b)[Math.floor(older.length / 2)] ?? 0;
  return size < usual * 0.8 ? `This backup is ${Math.round((100 * size) / usual)} % of the usual size.` : '';
}
