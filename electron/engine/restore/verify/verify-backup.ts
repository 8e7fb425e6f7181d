/**
 * Runs a restore test: opens the backup, evaluates it, and compares it with the previous one. Used by `prove`, checks
 * and the nightly run.
 */
import { type Comparison, hasRansomware, needsAccepting } from '../../../contract/comparison.ts';
import { isVerified } from '../../../contract/nightly.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { CountedBackup, Counts } from '../../comparison/previous/counts.ts';
import {
  compareWithReference,
  type ComparisonOptions,
  keepAsReference,
  lacksReference,
} from '../../comparison/previous/compare-with-reference.ts';
import { findReference } from '../../comparison/previous/find-reference.ts';
import { identifyBackup, nameOfCopy } from '../../comparison/previous/identify-backup.ts';
import { CountsStore } from '../../comparison/previous/kept-counts.ts';
import { Tally } from '../../comparison/previous/tally.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';
import { unknown } from '../../backups/core/outcome.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { judgeComparison } from '../judge/judge-comparison.ts';
import { judgeVeleroClaims } from '../judge/judge-velero-claims.ts';
import { isVeleroPath, type VeleroListing } from '../../../contract/velero.ts';
import { WantedPaths } from '../judge/judge-demands.ts';
import { judge } from '../judge/judge.ts';
import type { NodeVerdict } from '../judge/node-verdict.ts';
import { openBackup, type OpenRequest, type RestoredQuestions } from '../open/open-backup.ts';
import type { Inventory } from '../consistency/inventory.ts';
import { judgeLayouts, judgeTogether } from '../consistency/judge-together.ts';
import type { BackupNode } from '../read/node.ts';
import { EVERY_PATH, filterOf, filterOfOthers, type PathFilter } from '../../backups/core/restore-scope.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { countPreviousPoint, type PreviousPoint } from './previous-point.ts';
import { RestoreSizes } from './restore-sizes.ts';
import { judgeIfLoaded } from '../judge/judge-if-loaded.ts';
import { listSuspiciousFiles } from '../../comparison/previous/measure-content.ts';
import { addWarnings, AWAITS_REHEARSAL, warnOfData } from '../../../contract/backup-facts.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';

export interface VerifyRequest extends RestoredQuestions, Pick<OpenRequest, 'name' | 'isCheck'> {
  /** Pattern or repository that identifies the whole series. Defaults to the address of the backup. */
  pattern?: string | undefined;
  /**
   * The reference backup. Defaults to the last earlier backup that was verified here. With any other value, the counts are not
   * stored.
   */
  against?: CountedBackup | 'nothing' | undefined;
  /**
   * Only called if no reference backup is stored. That restore point is then read to become one. Absent if the caller has
   * another reference.
   */
  findPrevious?: (() => Promise<PreviousPoint | undefined>) | undefined;
  /** If the backup's changes concern only some of its systems, the result is this one's. Defaults to an affected one. */
  forSystem?: string | undefined;
  onCounted?: ((copy: CountedBackup) => void) | undefined;
  /** For callers that will evaluate this backup together with others. */
  onInventory?: ((inventory: Inventory) => void) | undefined;
}

export type BackupResult = NodeVerdict & { comparison?: Comparison };

export async function verifyBackup(
  spec: BackupSpec,
  context: BackupContext,
  request: VerifyRequest = {},
): Promise<BackupResult> {
  const result = await testAndCompare(spec, context, request);
  return result.evidence.is_deferred === true ? asNotRead(result) : result;
}

/** Samples can show a fault, but they cannot verify a backup. */
function asNotRead(result: BackupResult): BackupResult {
  const { if_loaded: _ifLoaded, if_accepted: _ifAccepted, ...facts } = result.evidence;
  if (!isVerified(result.outcome)) return { ...result, evidence: facts };
  const rungs = (facts.rungs ?? []).filter(({ level }) => level === 'seen' || level === 'listed');
  const summary =
    'The backup was searched, but not tested in full. The rehearsal of its new system completes the test.';
  return { ...result, ...unknown(AWAITS_REHEARSAL, summary, { ...facts, level: 'listed', rungs }) };
}

async function testAndCompare(spec: BackupSpec, context: BackupContext, request: VerifyRequest): Promise<BackupResult> {
  const { pattern, against, isCheck, onCounted } = request;
  const kept = new CountsStore(context.dataDir);
  // If the data folder is read-only, the backup is tested without a comparison.
  const key = isRestoredLevel(spec.level) ? attempt(() => kept.key()) : null;
  const tally = key === null ? undefined : new Tally(key);
  const { tree, verdict, isInScope, suspicious } = await openAndJudge(spec, context, request, tally);
  const { outcome, evidence } = verdict;
  const counts = tally?.counts;
  if (counts === undefined || (counts.database ?? counts.files) === undefined || context.signal.aborted) return verdict;
  // A failed backup has incomplete counts, so it is only checked for signs of ransomware.
  const isComplete = isVerified(outcome);
  if (isComplete && isCheck === true && spec.assert === undefined && isEmptyCache(counts))
    return {
      ...verdict,
      outcome: 'warn',
      summary: `${verdict.summary} However, the backup is empty. Check the source of the backup job.`,
      evidence: addWarnings(evidence, [warnOfData('The backup is empty. Check the source of the backup job.')]),
    };
  const madeMs = timeOf(tree, context);
  const copy = { name: nameOfCopy(evidence), madeMs: Math.trunc(madeMs), size: evidence.size ?? 0, counts };
  if (isComplete) onCounted?.(copy);
  const at = pattern ?? (isRemoteLocation(spec.at) ? spec.at : context.resolve(spec.at));
  const series = identifyBackup(at, spec.stanza, evidence);
  const options: ComparisonOptions = {
    stamp: stampOf(evidence),
    against: isComplete ? against : 'nothing',
    isComplete,
    isInScope,
    rebuiltMs: context.hosts?.().findLast(({ isRebuilt, since }) => isRebuilt && since <= madeMs)?.since,
  };
  const note = await provideReference({ spec, context, kept, series, copy }, options, request.findPrevious);
  if (context.signal.aborted) return { ...verdict, ...unknown('cancelled', 'The restore test was cancelled.') };
  const compare = (own?: Partial<ComparisonOptions>) =>
    compareWithReference(kept, series, copy, { ...options, ...own });
  const compared = compareForSystems(compare, context, suspicious, request.forSystem);
  const judged = withComparison({ ...verdict, summary: `${verdict.summary}${note}` }, compared, copy.name);
  return hasOtherReference(request, context) ? judged : doubtEncrypted(judged, compared.comparison);
}

const hasOtherReference = ({ findPrevious }: VerifyRequest, { witnesses = [] }: BackupContext): boolean =>
  findPrevious === undefined || witnesses.length > 0;

/** Without a clean backup to compare with, only a person can tell an application's encryption from an attacker's. */
function doubtEncrypted(result: BackupResult, comparison: Comparison | null): BackupResult {
  if (comparison?.before !== null || !needsAccepting(comparison) || !isVerified(result.outcome)) return result;
  if (!comparison.changes.some(({ kind }) => kind === 'noise')) return result;
  return { ...result, outcome: 'unknown', evidence: { ...result.evidence, reason: 'random-data' } };
}

interface TestedBackup {
  spec: BackupSpec;
  context: BackupContext;
  kept: CountsStore;
  series: string;
  copy: CountedBackup;
}

/** Returns text for the summary if no earlier restore point is a reference. That is no fault of the tested one. */
async function provideReference(
  { spec, context, kept, series, copy }: TestedBackup,
  options: ComparisonOptions,
  findPrevious: VerifyRequest['findPrevious'],
): Promise<string> {
  const { against, rebuiltMs = -Infinity } = options;
  const isFirst = against === undefined && lacksReference(kept, series, copy, options);
  const previous = isFirst ? await findPrevious?.() : undefined;
  if (previous === undefined || Date.parse(previous.copy.made_at) < rebuiltMs) return '';
  const { backup } = previous;
  const earlier = backup.copies.slice(backup.copies.indexOf(previous.copy));
  const reference = await findReference(
    earlier.filter(({ made_at }) => Date.parse(made_at) >= rebuiltMs),
    async (point) => {
      const tally = new Tally(kept.key());
      const counted = await countPreviousPoint({ backup, copy: point }, spec, context, tally);
      if (counted === null) return null;
      const { facts } = counted;
      const madeMs = Math.min(counted.madeMs, copy.madeMs);
      return { name: nameOfCopy(facts), madeMs, size: facts.size ?? 0, counts: tally.counts, stamp: stampOf(facts) };
    },
  );
  if (reference !== null && keepAsReference(kept, series, reference)) return '';
  return ` It was not compared with the previous backup, ${toDisplayName(previous.copy.name)}, which is not verified.`;
}

function withComparison(verdict: NodeVerdict, { system, comparison }: SystemComparison, name: string): BackupResult {
  const judged = system === undefined ? verdict : { ...verdict, evidence: { judged_for: system, ...verdict.evidence } };
  return comparison === null ? judged : { ...judgeComparison(judged, comparison, name), comparison };
}

interface SystemComparison {
  /** Undefined if the result holds for every system. */
  system?: string | undefined;
  comparison: Comparison | null;
}

/** One read serves all systems of a backup, unless some of them have changes to accept. */
function compareForSystems(
  compare: (own?: Partial<ComparisonOptions>) => Comparison | null,
  { witnesses = [] }: BackupContext,
  suspicious: Iterable<string>,
  wanted: string | undefined,
): SystemComparison {
  const all = witnesses.map((witness): SystemComparison => {
    const { scope } = witness;
    const isInScope = scope === undefined ? EVERY_PATH : filterOf(scope.paths);
    const isOfOthers = filterOfOthers(scope);
    const counts = { own: 0, ofOthers: 0 };
    for (const name of suspicious) counts[isOfOthers(name) ? 'ofOthers' : 'own'] += 1;
    const system = { witness, isOfOthers, suspicious: counts };
    return { system: scope?.system, comparison: compare({ system, isInScope }) };
  });
  if (all[0] === undefined) return { comparison: compare() };
  const open = all.filter(({ comparison }) => comparison !== null && needsAccepting(comparison));
  if (open[0] === undefined) return { comparison: all[0].comparison };
  const alarm = open.find(({ comparison }) => comparison !== null && hasRansomware(comparison));
  const own = wanted === undefined ? undefined : [...open, ...all].find(({ system }) => system === wanted);
  return alarm ?? own ?? open[0];
}

/** A repository's restore points have unique names, and their stored ids do not include the time. */
const stampOf = ({ dated_by, made_at }: NodeVerdict['evidence']) => (dated_by === undefined ? undefined : made_at);

const timeOf = (tree: BackupNode, { clock }: BackupContext): number =>
  (tree.state === 'opened' ? tree.timing?.at : undefined) ?? clock.now();

const isEmptyCache = ({ database }: Counts): boolean =>
  database?.isLoose === true && database.tables.every(({ rows }) => rows === 0);

async function openAndJudge(
  given: BackupSpec,
  context: BackupContext,
  request: VerifyRequest,
  tally: Tally | undefined,
): Promise<{ tree: BackupNode; verdict: NodeVerdict; isInScope: PathFilter; suspicious: Iterable<string> }> {
  const { isCheck, onInventory } = request;
  const claims = (given.restores ?? []).map(({ only }) => only).filter(isVeleroPath);
  // A claim is not among the files of its backup.
  const spec = claims.length === 0 ? given : { ...given, only: undefined, restores: [] };
  let listing: VeleroListing | undefined;
  const wantedPaths = new WantedPaths([...(spec.holds ?? []), spec.only]);
  const restoredPaths = new WantedPaths(spec.restores?.map(({ only }) => only));
  const isOneOfSeveral = onInventory !== undefined;
  const sizes = new RestoreSizes(spec);
  const isShared = context.witnesses?.some(({ scope }) => (scope?.ofOthers ?? []).length > 0) === true;
  let suspicious: Iterable<string> = [];
  const onOpened: BackupContext['onOpened'] = async (content) => {
    sizes.see(content);
    listing ??= content.restored?.velero;
    const files = content.isPart ? undefined : content.restored?.files;
    if (isShared && files !== undefined) suspicious = await listSuspiciousFiles(files);
    await context.onOpened?.(content);
  };
  const observed = spec.restores === undefined ? context : { ...context, onOpened };
  const { tree, inventory, isInScope } = await openBackup(spec, observed, {
    ...request,
    isOneOfSeveral,
    tally,
    wantedPaths,
    restoredPaths,
  });
  onInventory?.(inventory);
  const together = context.signal.aborted
    ? []
    : isOneOfSeveral
      ? judgeLayouts(inventory)
      : await judgeTogether(inventory, [], context);
  const moment = { now: context.clock.now(), outageMs: context.outageMs };
  const missingPaths = wantedPaths.describeMissing();
  const unmatchedPaths = restoredPaths.missing;
  const demands = { ...spec, ...moment, isCheck, missingPaths, unmatchedPaths, together };
  const verdict = claims.length === 0 ? judge(tree, demands) : judgeVeleroClaims(tree, demands, listing, claims);
  if (verdict.evidence.not_loaded === true) verdict.evidence = { ...verdict.evidence, ...judgeIfLoaded(tree, demands) };
  if (context.scope !== undefined && (isInScope !== EVERY_PATH || claims.length > 0))
    verdict.evidence = { judged_for: context.scope.system, ...verdict.evidence };
  const measured = sizes.list(tree);
  if (measured.length > 0) verdict.evidence = { ...verdict.evidence, restore_sizes: measured };
  return { tree, verdict, isInScope, suspicious };
}
