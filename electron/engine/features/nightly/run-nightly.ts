/**
 * The nightly run. It refreshes the snapshots, tests the latest backup of each series and periodically an older one,
 * and then checks and rehearses the snapshots.
 */
import { watchKeys } from '../../keys/register/watch-keys.ts';
import { STALE_DAYS } from '../../../contract/tried-backups.ts';
import { randomInt } from 'node:crypto';
import { hostname } from 'node:os';
import { describeError } from '../../../contract/errors.ts';
import { isVerified, type NightlyItem, type NightlyResult } from '../../../contract/nightly.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { DAY_MS, iso, pluralize } from '../../../contract/wording.ts';
import { withRunbookSecrets, runReadinessChecks } from '../../data-folder/open/run-readiness-checks.ts';
import type { Clock } from '../../base/platform/clock.ts';
import {
  backupsOf,
  coversBackup,
  findCheckResult,
  isSkipped,
  listOwnEntries,
  type OwnBackup,
  howToProvideSecret,
  warnOfUnknownSkips,
} from './own-backups.ts';
import { testRestorePointByCheck } from './test-by-check.ts';
import { readAheadDuring } from './read-ahead.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { WORST_FIRST } from '../../../contract/restore-test-tree.ts';
import { HEALTH_CHECK } from '../../../contract/application.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { listNightlyApplications, type NightlyApplication, rehearseUnattended } from './rehearse-unattended.ts';
import { sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { warn, unknown } from '../../backups/core/outcome.ts';
import { describeAlarm, describeLastClean, findAlarm, RANSOMWARE } from '../../../contract/comparison.ts';
import {
  isFaulty,
  isRestoreTest,
  matchesRestorePoint,
  readRestoreTestMarks,
} from '../../recovery/point-selection/test-results.ts';
import { readComparedPoints, withComparedLoss } from '../../recovery/point-selection/point-findings.ts';
import { findRecoverableAt } from '../../recovery/point-selection/recoverable-at.ts';
import type { Suspicions } from '../../recovery/point-selection/spread-suspicion.ts';
import { factsOf, findOldestPart } from '../../../contract/backup-facts.ts';
import type { RefreshResult } from '../../../contract/snapshot.ts';
import type { OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import {
  checkPrerequisites,
  findDueRehearsal,
  isSameBackup,
  listSnapshotSystems,
  pruneUnneeded,
  rehearseSnapshots,
  selectSampledFiles,
} from './nightly-snapshots.ts';
import { type SnapshotWork, withFindings } from './nightly-systems.ts';
import { withEscrowedKeys } from './nightly-keys.ts';
import { refreshSystem, hasProduction } from '../refresh/refresh-system.ts';
import { SnapshotChecks } from '../../snapshots/checks/snapshot-checks.ts';
import { locationOf } from '../../../contract/restore-test.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { recordProtection } from './record-protection.ts';
import { recordUntestedBackups } from './untested-nights.ts';
import { describeSuspicion, findSuspicion } from '../../../contract/suspicion.ts';
import { howToSign } from '../../runbooks/own-runbooks/how-to-sign.ts';
import { judgeClock } from '../../audit-log/journal/judge-clock.ts';
import { warnOfClock } from '../../../contract/wrong-clock.ts';
import { sharedScopeOf } from '../../backups/core/restore-scope.ts';
import { ROTATED_FROM_BYTES, type SharedReads, withSharedReads } from '../../backups/core/shared-reads.ts';
import { listOtherBackups } from '../../checks/readiness/related-checks.ts';
import { hostsOfSystem } from '../../snapshots/store/catalog.ts';
import { checkRemoteDisks } from './nightly-disk-space.ts';
import { loadsInRehearsal } from '../system-plan/sandbox-target.ts';
import { isOpen } from '../../../contract/findings.ts';
import { applyAcceptances, readAcceptances } from '../../findings/acceptances.ts';
import { findingsOfCheck } from '../../findings/of-check.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { readServerStatus } from '../servers/server-status.ts';
import { keyOfBackup } from '../../checks/restore-test/test-context.ts';
import { checkProduction, scanServers } from './scan-servers.ts';

const OLDER_EVERY_DAYS = 7;
export const NOTHING_TO_TEST =
  'None of your runbooks has a backup to test. Add a system, or save a restore test (blackstart prove PATH --save).';

export interface NightlyRunRequest {
  by: string;
  /** Interval in days, or 0 to disable. */
  olderEvery?: number | undefined;
  /** Names in the format `RUNBOOK` or `RUNBOOK/CHECK`. */
  skip?: readonly string[];
  /** The size from which a repository is read in rotation. Only tests set it. */
  rotatedFromBytes?: number;
  signal: AbortSignal;
  onBackup?: (backup: OwnBackup) => void;
  onApplication?: (runbook: Runbook) => void;
  onSnapshot?: (system: string, doing: 'refresh' | 'check' | 'rehearse') => void;
}

type NightlyRun = NightlyRunRequest & {
  snapshots: SnapshotChecks;
  reads: SharedReads;
  /** The name of the older restore point that was drawn at each address. */
  draws: Map<string, string>;
  suspicions(): Suspicions;
};

/** Only a new alarm makes more backups suspect, so the suspicions are not read again without one. */
function cacheSuspicions(folder: DataFolder): () => Suspicions {
  let last: { alarms: number; suspicions: Suspicions } | undefined;
  return () => {
    const alarms = readRestoreTestMarks(folder.journal).filter(({ fault }) => fault === 'ransomware').length;
    if (last?.alarms !== alarms) last = { alarms, suspicions: folder.suspicions() };
    return last.suspicions;
  };
}

/** Runs tests sequentially, so only one restore at a time needs disk space. A test that cannot run is `unknown`. */
export function testAll(folder: DataFolder, request: NightlyRunRequest): Promise<NightlyResult> {
  return withSharedReads(folder.dataDir, (reads) => runNightly(folder, request, reads));
}

async function runNightly(folder: DataFolder, given: NightlyRunRequest, reads: SharedReads): Promise<NightlyResult> {
  // One instance serves the whole night, so the snapshot checks reuse what the restore tests found.
  const request: NightlyRun = {
    ...given,
    snapshots: new SnapshotChecks(folder.dataDir),
    reads,
    draws: new Map(),
    suspicions: cacheSuspicions(folder),
  };
  const { skip = [] } = request;
  const entriesBefore = folder.journal.head.size;
  const items: NightlyItem[] = [];
  const known: OwnBackup[] = [];
  const due: OwnBackup[] = [];
  const skipped: string[] = [];
  const { trusted, altered } = listSnapshotSystems(folder, skip);
  const refreshed = await refreshSystems(folder, trusted, request);
  for (const { path, runbook, error, signature } of listOwnEntries(folder)) {
    if (runbook === null) items.push(toItem(path, null, unknown('runbook-invalid', describeError(error))));
    for (const own of backupsOf(folder, runbook)) {
      if (known.some((other) => isSameBackup(own, other) && !isSkipped(other, skip))) continue;
      known.push(own);
      const id = own.runbook.front.id;
      const check = own.check.id;
      if (isSkipped(own, skip)) skipped.push(`${id}/${check} (skipped with --skip)`);
      else if (signature.state !== 'altered') due.push(own);
      else
        items.push(
          toItem(id, check, unknown('runbook-changed', `${signature.reason ?? ''} ${howToSign(folder, path)}`)),
        );
    }
  }
  for (const users of Map.groupBy(due, ({ check }) => check.at).values())
    items.push(...(await testLocation(folder, users, request)));
  await reads.makeRoom();
  // The result must be delivered even if the audit log cannot be written.
  attempt(() => recordUntestedBackups(folder.journal, entriesBefore, items));
  for (const application of listNightlyApplications(folder)) {
    const { id } = application.runbook.front;
    if (skip.includes(id) || skip.includes(`${id}/${HEALTH_CHECK}`))
      skipped.push(`${id}/${HEALTH_CHECK} (skipped with --skip)`);
    else items.push(await startApplication(folder, application, request));
  }
  const unwatched = await watchKeys(folder.escrow.host, { env: folder.options.env, signal: request.signal }).catch(
    (thrown: unknown) => [{ key: 'escrow', text: describeError(thrown) }],
  );
  const unchecked = await checkProduction(folder, refreshed, request.signal);
  const work = await examineSnapshots(folder, refreshed, request);
  for (const [system, problem] of altered) work.set(system, { refresh: null, rehearsal: null, problems: [problem] });
  for (const { system, problem } of await checkRemoteDisks(folder, skip, request.signal)) {
    const done = work.get(system) ?? { refresh: null, rehearsal: null, problems: [] };
    work.set(system, { ...done, problems: [...done.problems, problem] });
  }
  attempt(() => recordProtection(folder));
  const loose = folder.proofs
    .list()
    .filter(({ backup, copy }) => !known.some((own) => coversBackup(own, backup, copy)))
    .map(({ backup }) => `${backup.pattern} (not checked by any runbook)`);
  const result = {
    ...summarize(
      folder.options.clock,
      markSuspect(
        folder,
        items.map((item) => withLaterResults(folder, item)),
      ),
    ),
    not_included: [...skipped, ...new Set(loose)],
  };
  const earlierScans = readServerStatus(folder, ownRunbooksIn(folder.library.list()));
  const scanned = withWarning(withWarning(result, unchecked), await scanServers(folder, refreshed, request.signal));
  const complete = withEscrowedKeys(await withFindings(scanned, folder, work, earlierScans), folder, unwatched);
  const { wrong } = judgeClock(folder.journal, folder.options.clock);
  const dated = withWarning(complete, wrong && warnOfClock(wrong));
  return withWarning(dated, warnOfUnknownSkips(folder, skip));
}

async function refreshSystems(
  folder: DataFolder,
  files: readonly OwnSystemFile[],
  { reads, signal, skip = [], rotatedFromBytes: fromBytes = ROTATED_FROM_BYTES, onSnapshot }: NightlyRun,
): Promise<Map<OwnSystemFile, RefreshResult>> {
  const refreshed = new Map<OwnSystemFile, RefreshResult>();
  const backups = files.flatMap(({ runbooks }) => runbooks).flatMap((runbook) => backupsOf(folder, runbook));
  const due = backups.filter((own) => !isSkipped(own, skip));
  // A baseline samples nearly the same files as the one before it.
  reads.rotation = { purpose: 'night', fromBytes, digestsFile: selectSampledFiles(folder, files) };
  await readAheadDuring(folder, due, { reads, signal }, async () => {
    for (const file of files.filter(hasProduction)) {
      onSnapshot?.(file.definition.system, 'refresh');
      refreshed.set(file, await refreshSystem(folder, file, { by: null, signal }));
    }
  });
  reads.rotation.digestsFile = selectSampledFiles(folder, files);
  return refreshed;
}

function withWarning(result: NightlyResult, warning: string | null): NightlyResult {
  if (warning === null) return result;
  const outcome = result.outcome === 'pass' ? 'warn' : result.outcome;
  return { ...result, outcome, summary: `${result.summary} ${warning}` };
}

/** Returns the work by system. All systems are checked first, so that one rehearsal serves all that are due. */
async function examineSnapshots(
  folder: DataFolder,
  refreshed: ReadonlyMap<OwnSystemFile, RefreshResult>,
  { signal, snapshots, reads, onSnapshot }: NightlyRun,
): Promise<Map<string, SnapshotWork>> {
  const problems = new Map<OwnSystemFile, string[]>();
  const unlessStopped = async <T>(files: Iterable<OwnSystemFile>, work: () => Promise<T>): Promise<T | null> => {
    try {
      signal.throwIfAborted();
      return await work();
    } catch (thrown) {
      const problem = signal.aborted ? 'The nightly run was stopped.' : describeError(thrown);
      for (const file of files) problems.set(file, [...(problems.get(file) ?? []), problem]);
      return null;
    }
  };
  const due = new Map<OwnSystemFile, Runbook>();
  for (const file of refreshed.keys()) {
    onSnapshot?.(file.definition.system, 'check');
    await unlessStopped([file], () => checkPrerequisites(folder, file, { signal, snapshots, reads, hidesData: true }));
    const runbook = await unlessStopped([file], async () => findDueRehearsal(folder, file));
    if (runbook !== null) due.set(file, runbook);
  }
  const rehearsals = await unlessStopped(due.keys(), async () => {
    // The rehearsal needs the disk space of the opened backups.
    await reads.close();
    for (const { definition } of due.keys()) onSnapshot?.(definition.system, 'rehearse');
    return rehearseSnapshots(folder, [...due.values()], signal);
  });
  const work = new Map<string, SnapshotWork>();
  for (const [file, refresh] of refreshed) {
    const { system } = file.definition;
    await unlessStopped([file], () => pruneUnneeded(folder, file));
    work.set(system, {
      refresh,
      rehearsal: rehearsals?.get(system) ?? null,
      problems: [...new Set(problems.get(file))],
    });
  }
  return work;
}

/** Creates the result for a nightly run that could not start or continue. The user must be notified of that too. */
export function emptyNightlyResult(clock: Clock, why: string): NightlyResult {
  const ended = iso(clock.now());
  return {
    outcome: 'unknown',
    summary: `No backups were verified. ${why}`,
    host: hostname(),
    ended_at: ended,
    backups: [],
    not_included: [],
  };
}

/** The comparison may have found data missing, and the rehearsal may have loaded a dump that did not fit on this laptop. */
function withLaterResults({ library, readiness, journal }: DataFolder, item: NightlyItem): NightlyItem {
  if (item.copy !== 'newest' || !isVerified(item.outcome)) return item;
  const runbook = library.runbooks().find(({ front }) => front.id === item.runbook);
  if (runbook === undefined) return item;
  const check = readiness.view(runbook).checks.find(({ id }) => id === item.check);
  if (check === undefined || (check.evidence['made_at'] ?? null) !== item.made_at) return item;
  const tested = { outcome: item.outcome, summary: item.summary, evidence: check.evidence };
  const { outcome, summary } = withComparedLoss(readComparedPoints(journal), tested, runbook.front.system);
  if (outcome === 'fail') return { ...item, outcome, summary, brief: 'FAILED (incomplete)' };
  const isLoaded =
    item.outcome === 'warn' && check.evidence['is_restored_in_sandbox'] === true && check.outcome === 'pass';
  return isLoaded ? { ...item, outcome: 'pass', summary: check.summary, brief: 'verified in the sandbox' } : item;
}

/** This runs last, because the signs may be found in a backup that is tested after the others of its host. */
function markSuspect(folder: DataFolder, items: readonly NightlyItem[]): NightlyItem[] {
  const suspicions = folder.suspicions();
  const systems = new Map(folder.library.runbooks().map(({ front }) => [front.id, front.system]));
  return items.map((item) => {
    // An archive can be suspect although the dump in it is older than the attack.
    const times = [item.recoverable_at ?? [], item.made_at ?? []].flat().map((time) => Date.parse(time));
    const at = times.length === 0 ? Number.NaN : Math.max(...times);
    const suspicion = findSuspicion(suspicions.get(systems.get(item.runbook) ?? '') ?? [], at);
    if (suspicion === undefined || !isVerified(item.outcome)) return item;
    return {
      ...item,
      outcome: 'warn',
      is_suspect: true,
      summary: `This backup is suspect. ${describeSuspicion(suspicion)} ${item.summary}`,
      brief: `SUSPECT (${RANSOMWARE.toLowerCase()} in another backup of its host; ${describeLastClean(suspicion)})`,
    };
  });
}

function summarize(clock: Clock, backups: NightlyItem[]): NightlyResult {
  const empty = emptyNightlyResult(clock, NOTHING_TO_TEST);
  const worst = WORST_FIRST.find((one) => backups.some(({ outcome }) => outcome === one));
  if (worst === undefined) return empty;
  const count = (kind: NightlyItem['copy'] | 'application', one: string, many: string): string[] => {
    const all = backups.filter((item) => (item.is_application === true ? 'application' : item.copy) === kind);
    const good = all.filter(({ outcome, is_suspect }) => isVerified(outcome) && is_suspect !== true);
    return all.length === 0 ? [] : [`${good.length} of ${pluralize(all.length, one, many)}`];
  };
  const counts = [
    ...count('newest', 'backup', 'backups'),
    ...count('older', 'older backup', 'older backups'),
    ...count('application', 'application', 'applications'),
  ];
  const alarms = backups.flatMap(({ runbook, ransomware }) =>
    ransomware === undefined ? [] : [describeAlarm(`a backup of ${runbook}`, ransomware)],
  );
  const suspect = backups.filter(({ is_suspect }) => is_suspect).length;
  const spread =
    suspect === 0 ? [] : [`${pluralize(suspect, 'backup restores, but is', 'backups restore, but are')} suspect.`];
  const summary = [...new Set(alarms), ...spread, `${counts.join(' and ')} verified.`].join(' ');
  return { ...empty, outcome: worst, summary, backups };
}

async function startApplication(
  folder: DataFolder,
  application: NightlyApplication,
  request: NightlyRunRequest,
): Promise<NightlyItem> {
  const { runbook } = application;
  request.onApplication?.(runbook);
  const start = folder.options.clock.uptime();
  const rehearsal = await rehearseUnattended(folder, [runbook], request.signal)
    .then((results) => results.get(runbook.front.system))
    .catch((thrown: unknown) => ({ result: unknown('not-started', describeError(thrown)), isOnlyLate: false }));
  const result = rehearsal?.result ?? unknown('fault', 'The rehearsal has no result.');
  const fault = rehearsal?.isOnlyLate ? 'missed an objective' : 'does not work with the restored data';
  const item = toItem(runbook.front.id, HEALTH_CHECK, result);
  const brief = result.outcome === 'fail' ? `FAILED (the application ${fault})` : item.brief;
  return { ...item, is_application: true, brief, duration_ms: Math.round(folder.options.clock.uptime() - start) };
}

/** All checks of one location test a restore point before the next is opened, so the disk only has to hold one. */
async function testLocation(
  folder: DataFolder,
  users: readonly OwnBackup[],
  request: NightlyRun,
): Promise<NightlyItem[]> {
  const results = new Map<OwnBackup, NightlyItem[]>();
  for (const own of users) {
    request.onBackup?.(own);
    results.set(own, await testBackup(folder, own, 'newest', request));
  }
  for (const [own, items] of results)
    if (items.every(({ outcome }) => isVerified(outcome)))
      items.push(...(await testBackup(folder, own, 'older', request)));
  return [...results.values()].flat();
}

/** Returns no item if no test is due. */
async function testBackup(
  folder: DataFolder,
  own: OwnBackup,
  copy: NightlyItem['copy'],
  request: NightlyRun,
): Promise<NightlyItem[]> {
  const { clock } = folder.options;
  const prove = copy === 'newest' ? testLatest : testOlder;
  const start = clock.uptime();
  const result = request.signal.aborted
    ? unknown('cancelled', 'The restore test was cancelled.')
    : await prove(folder, own, request).catch((thrown: unknown) => unknown('not-started', describeError(thrown)));
  if (result === null) return [];
  const item = { ...toItem(own.runbook.front.id, own.check.id, result), copy, duration_ms: clock.uptime() - start };
  const recoverableAt =
    findRecoverableAt(result.evidence, iso(clock.now())) ?? findOldestPart(result.evidence)?.made_at;
  return [recoverableAt === undefined ? item : { ...item, recoverable_at: recoverableAt }];
}

/** Runs the test as a runbook check, so the result also updates the runbook's readiness. */
async function testLatest(
  folder: DataFolder,
  { runbook, check }: OwnBackup,
  { signal, snapshots, reads }: NightlyRun,
): Promise<ProbeResult> {
  const { checks, wrong_clock: wrongClock } = await runReadinessChecks(folder, runbook, {
    only: [check.id],
    prove: true,
    hidesData: true,
    signal,
    snapshots,
    reads,
  });
  const result = checks.find(({ id }) => id === check.id);
  if (result === undefined || result.outcome === 'overridden') return unknown('fault', 'The check returned no result.');
  const { reason, missing_secret: missing = (check.cipher ?? check.key)?.secret } = factsOf(result.evidence);
  const secret = reason === 'secret-missing' ? missing : undefined;
  const advice =
    secret === undefined ? '' : ` A nightly run cannot prompt for secrets. ${howToProvideSecret(runbook, secret)}`;
  return warnOfWeakCheck(
    withoutAcceptedWarnings(
      folder,
      { runbook, check },
      { ...result, summary: `${result.summary}${advice}`, outcome: result.outcome },
    ),
    check,
    wrongClock === undefined,
  );
}

function withoutAcceptedWarnings(
  { readiness, journal }: DataFolder,
  { runbook, check }: Pick<OwnBackup, 'runbook' | 'check'>,
  result: ProbeResult,
): ProbeResult {
  const latest =
    result.outcome === 'warn' ? readiness.view(runbook).checks.find(({ id }) => id === check.id) : undefined;
  if (latest === undefined) return result;
  const { system } = runbook.front;
  const findings = applyAcceptances(
    findingsOfCheck(system, { ...latest, ...result }),
    readAcceptances(journal, system),
  );
  return findings.some(isOpen) ? result : { ...result, outcome: 'pass' };
}

/** A check without queries passes on an empty database, and one without an age limit misses a stalled backup job. */
function warnOfWeakCheck(result: ProbeResult, check: OwnBackup['check'], isAgeKnown: boolean): ProbeResult {
  const { age_s = 0, newest_s: age = age_s } = factsOf(result.evidence);
  const days = Math.floor((age * 1000) / DAY_MS);
  const warnings: string[] = [];
  // A check with `rows` counts the restored rows even if it lists no tables.
  if ((check.assert ?? check.key ?? check.rows ?? check.holds) === undefined)
    warnings.push('The contents were not checked. Add `assert` to the check.');
  if (isAgeKnown && (check.max_age ?? check.rpo) === undefined && days >= STALE_DAYS)
    warnings.push(`The backup is ${days} days old. Check the backup job, or add \`max_age\` to the check.`);
  if (!isVerified(result.outcome) || warnings.length === 0) return result;
  return warn([result.summary, ...warnings].join(' '), { ...result.evidence, weakness: warnings.join(' ') });
}

function isLeftToRehearsal(folder: DataFolder, own: OwnBackup): boolean {
  const result = findCheckResult(folder, own);
  return result?.evidence['not_loaded'] === true && loadsInRehearsal(own.runbook.system?.definition, result);
}

const isReadInRotation = (folder: DataFolder, own: OwnBackup): boolean =>
  factsOf(findCheckResult(folder, own)?.evidence ?? {}).all_read_since !== undefined;

/** Returns null if no test is due or there is no older backup. */
async function testOlder(folder: DataFolder, own: OwnBackup, request: NightlyRun): Promise<ProbeResult | null> {
  const { by, signal, reads, draws, olderEvery = OLDER_EVERY_DAYS } = request;
  if (olderEvery === 0) return null;
  // This laptop could not load an older dump either.
  if (isLeftToRehearsal(folder, own)) return null;
  // Subtract half a day, because last week's test ended at a slightly later time of day than this one starts.
  const since = folder.options.clock.now() - (olderEvery - 0.5) * DAY_MS;
  const last = folder.proofs
    .list()
    .filter(({ evidence }) => [undefined, own.runbook.front.system].includes(factsOf(evidence).judged_for))
    .findLast(({ choice, backup, copy }) => choice.by === 'chance' && coversBackup(own, backup, copy));
  if (last !== undefined && isVerified(last.outcome) && Date.parse(last.ended_at) > since) return null;
  return withRunbookSecrets(folder, own.runbook, async (secrets) => {
    const { database, ...named } = sourcesOf(own.check)[0] ?? own.check;
    const hosts = hostsOfSystem(folder.dataDir, own.runbook.system?.definition);
    const access = { secrets, signal, hosts, reads, ...keyOfBackup(own.runbook, own.check) };
    const backup = await folder.proofs.recognise({ ...locationOf(named), database }, access);
    if (backup.copies.length === 0) return unknown('not-started', backup.summary);
    // A backup from a past attack, or one that failed while it was the latest, must not alert again.
    const marks = readRestoreTestMarks(folder.journal);
    const alarms = marks.filter((mark) => mark.fault === 'ransomware' || (mark.check !== null && isFaulty(mark)));
    // The rotation reads its data again within a week anyway.
    const recent = isReadInRotation(folder, own)
      ? marks.filter((mark) => mark.check === own.check.id && isRestoreTest(mark) && Date.parse(mark.at) > since)
      : [];
    const passedOver = [...alarms, ...recent];
    const place = { at: backup.source.at, check: own.check.id };
    const suspicions = request.suspicions().get(own.runbook.front.system) ?? [];
    const older = backup.copies
      .slice(1)
      .filter((one) => !passedOver.some((mark) => matchesRestorePoint(mark, one, place)))
      .filter(({ made_at }) => findSuspicion(suspicions, Date.parse(made_at)) === undefined);
    const among = older.length;
    if (among === 0) return null;
    const copy = older.find(({ name }) => name === draws.get(named.at)) ?? older[randomInt(among)];
    if (copy === undefined) return null;
    draws.set(named.at, copy.name);
    const others = listOtherBackups(folder.library.runbooks(), own.runbook);
    const scope = sharedScopeOf({ ...own.check, at: named.at }, own.runbook, others);
    const result = await testRestorePointByCheck(
      folder,
      own,
      { ...access, scope, backup, copy, by, choice: { by: 'chance', among } },
      'lowered',
    );
    return withoutAcceptedWarnings(folder, own, result);
  });
}

function toItem(runbook: string, check: string | null, result: ProbeResult): NightlyItem {
  const {
    outcome,
    summary,
    evidence: { made_at: madeAt },
  } = result;
  const ransomware = findAlarm(result.evidence);
  return {
    ...(ransomware === undefined ? {} : { ransomware }),
    runbook,
    check,
    copy: 'newest',
    outcome,
    summary,
    brief: describeBriefly(result),
    made_at: typeof madeAt === 'string' ? madeAt : null,
    duration_ms: null,
  };
}

function describeBriefly({ outcome, evidence }: ProbeResult): string {
  const { fault, reason, changes, databases_not_restored: unopened, all_read_since: since } = factsOf(evidence);
  const alarm = findAlarm(evidence);
  if (alarm !== undefined) return `FAILED (${RANSOMWARE.toLowerCase()}; ${describeLastClean(alarm)})`;
  if (outcome === 'warn' && changes !== undefined) return 'verified, but differs from the previous backup';
  if (outcome === 'warn' && unopened !== undefined)
    return 'verified with a warning (a database in the backup was not restored)';
  if (typeof evidence['weakness'] === 'string') return `verified with a warning. ${evidence['weakness']}`;
  if (outcome === 'pass' && since !== undefined)
    return `verified (read in rotation, all of it since ${since.slice(0, 10)})`;
  if (isVerified(outcome)) return outcome === 'pass' ? 'verified' : 'verified with a warning';
  const cause = outcome === 'fail' ? fault : reason;
  return `${outcome === 'fail' ? 'FAILED' : 'NOT verified'}${cause === undefined ? '' : ` (${cause.replaceAll('-', ' ')})`}`;
}
