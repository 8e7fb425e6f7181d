/** The parts of the nightly run that concern systems with snapshots. A fault in one system never stops the run. */
import { escrowSourcesOf } from '../../../contract/front-matter.ts';
import { dependenciesInUse } from '../../data-folder/open/system-dependencies.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { describeError } from '../../../contract/errors.ts';
import { isVerified, type NightlySystem } from '../../../contract/nightly.ts';
import { measureCoverage } from '../../recovery/run/state/coverage.ts';
import { measureRto } from '../../recovery/run/state/clocks.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { SNAPSHOT_KEY } from '../../../contract/snapshot.ts';
import { isRebuild } from '../../../contract/step.ts';
import { findSuspicion } from '../../../contract/suspicion.ts';
import { unknown } from '../../backups/core/outcome.ts';
import { sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { pruneSnapshots } from '../refresh/keep-snapshots.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { listSettledRebuilds } from '../../recovery/incident/carried-findings.ts';
import { listAttempts, type Attempt, isFullyCompared } from '../status/rehearsals.ts';
import {
  readNightlyRehearsals,
  recordMissedRehearsal,
  recordNightlyRehearsal,
} from '../../rebuild/nightly-rehearsals.ts';
import { recogniseOwnBackup } from '../../data-folder/open/list-restore-points.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles, type OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import {
  type CheckRequest,
  runReadinessChecks,
  withRunbookSecrets,
} from '../../data-folder/open/run-readiness-checks.ts';
import { backupsOf, listOwnEntries, type OwnBackup } from './own-backups.ts';
import { rehearseUnattended, type UnattendedRehearsal } from './rehearse-unattended.ts';
import { listChecksToRun } from '../status/prerequisite-checks.ts';
import { inAllTiers } from '../../backups/names/rotation.ts';
import { waiveDifferences } from '../../checks/readiness/waive-differences.ts';
import { readAcceptances } from '../../findings/acceptances.ts';
import { selectBaseline } from '../../rebuild/select-baseline.ts';
import { howToSign } from '../../runbooks/own-runbooks/how-to-sign.ts';
import { awaitsSandbox } from '../../checks/readiness/sandbox-restores.ts';
import { loadsInRehearsal } from '../system-plan/sandbox-target.ts';
import { prerequisiteOf } from '../../../contract/prerequisites.ts';
import { measureSteps } from '../../recovery/run/rules/rehearsed-times.ts';
import { sampledIn } from '../../comparison/files/measure-backup.ts';
import { BaselineStore } from '../../comparison/store.ts';
import { filesOfBaselines } from '../../comparison/backups/restore-measurement.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import { isCurrent } from '../status/judge-rehearsals.ts';
import { addressOfStandby } from '../../runbooks/system-file/standby-of.ts';
import { recordStandbyEvent } from '../../rebuild/standby-events.ts';
import { standbyOf } from '../../../contract/standby.ts';

const NOT_EXAMINED = 'The system was not refreshed, checked or rehearsed.';

interface SnapshotSystems {
  trusted: OwnSystemFile[];
  /** For each system that was changed after it was signed, why it is left out. */
  altered: Map<string, string>;
}

/** Leaves out systems whose runbooks are all skipped. */
export function listSnapshotSystems(folder: DataFolder, skip: readonly string[]): SnapshotSystems {
  const entries = listOwnEntries(folder).filter(({ signature }) => signature.state === 'altered');
  const systems: SnapshotSystems = { trusted: [], altered: new Map() };
  for (const file of listOwnSystemFiles(folder.library)) {
    const { system, snapshot } = file.definition;
    if (snapshot === undefined || file.runbooks.every(({ front }) => skip.includes(front.id))) continue;
    const entry = entries.find(({ runbook }) => runbook?.front.system === system);
    if (entry === undefined) systems.trusted.push(file);
    else
      systems.altered.set(system, `${NOT_EXAMINED} ${entry.signature.reason ?? ''} ${howToSign(folder, entry.path)}`);
  }
  return systems;
}

/** Selects the files that any system's comparison with production digests, so that one read serves them all. */
export function selectSampledFiles(
  { dataDir, options }: DataFolder,
  files: readonly OwnSystemFile[],
): ReturnType<typeof sampledIn> {
  const baselines = new BaselineStore(dataDir);
  const selected = files.flatMap(({ definition }) => baselines.around(definition.system, options.clock.now()) ?? []);
  return sampledIn(selected.flatMap(filesOfBaselines));
}

/** Also renews the quick checks that would otherwise expire. The backups have been tested, and the rest need a person. */
export async function checkPrerequisites(
  folder: DataFolder,
  { runbooks }: OwnSystemFile,
  request: CheckRequest,
): Promise<void> {
  const due = listChecksToRun(runbooks, (runbook) => folder.readiness.view(runbook))
    .filter((check) => check.kind === 'tool' || prerequisiteOf(check) !== undefined)
    .filter(({ kind }) => kind !== 'backup' && kind !== 'known-answer');
  for (const [runbook, checks] of Map.groupBy(due, (check) => check.runbook))
    await runReadinessChecks(folder, runbook, { ...request, only: checks.map(({ id }) => id) });
}

/** The rebuild and the restore in place use the same backups, and one test gives both their result. */
export function isSameBackup(a: OwnBackup, b: OwnBackup): boolean {
  const keyOf = ({ runbook, check }: OwnBackup): string =>
    JSON.stringify([runbook.front.system, { ...check, severity: null }]);
  return a.runbook.system?.definition.snapshot !== undefined && keyOf(a) === keyOf(b);
}

/** Returns the runbook to rehearse if it has a standby or its latest snapshot no current rehearsal, and nothing is known to be broken. */
export function findDueRehearsal(
  folder: DataFolder,
  { definition: { system }, runbooks }: OwnSystemFile,
): Runbook | null {
  const runbook = runbooks.find(isRebuild);
  const latest = new SnapshotCatalog(folder.dataDir).latestId(system);
  if (
    runbook === undefined ||
    latest === undefined ||
    waiveDifferences(folder.readiness.view(runbook)).state === 'NOT_READY'
  )
    return null;
  // Only the custodians can unseal a Vault, so the last rehearsal with them has to do. A rekey is a finding of its own.
  if (needsCustodians(folder, system)) return null;
  if (standbyOf(runbook.system?.definition) !== null) return runbook;
  const awaited = folder.readiness.view(runbook).checks.filter(awaitsSandbox);
  if (awaited.some((check) => loadsInRehearsal(runbook.system?.definition, check))) return runbook;
  const runs = folder.runs.summaries().filter((run) => run.system === system);
  const nightly = readNightlyRehearsals(folder.journal).filter((one) => one.system === system);
  const acceptances = readAcceptances(folder.journal, system);
  const attempts = listAttempts(runs, nightly, true, runbooks, acceptances, listSettledRebuilds(folder.journal));
  const last = attempts.find(({ coverage, result }) => coverage.snapshot === latest && result !== 'partial');
  const now = folder.options.clock.now();
  const hasBaseline = (): boolean => selectBaseline(folder.dataDir, { system, id: latest }, now) !== null;
  return last === undefined || needsRepeating(last, now, hasBaseline) ? runbook : null;
}

function needsCustodians({ dataDir, library }: DataFolder, system: string): boolean {
  const runbooks = ownRunbooksIn(library.list());
  const dependencies = dependenciesInUse(dataDir, runbooks);
  const needed = new Set([system]);
  for (const one of needed) for (const other of dependencies.get(one) ?? []) needed.add(other);
  const needsShares = ({ front, steps }: Runbook): boolean =>
    steps.some(({ block }) => block.at?.verb === 'unseal') ||
    Object.values(front.secrets ?? {}).some(
      (spec) =>
        escrowSourcesOf(spec).some(({ vault }) => vault !== undefined) &&
        spec.sources.every((source) => source === 'prompt' || 'escrow' in source),
    );
  return runbooks.some((runbook) => needed.has(runbook.front.system) && isRebuild(runbook) && needsShares(runbook));
}

type NightlyRehearsal = NonNullable<NightlySystem['rehearsal']>;

/** Rehearses the systems once, together with their dependencies. Returns the results by system. */
export async function rehearseSnapshots(
  folder: DataFolder,
  runbooks: readonly Runbook[],
  signal: AbortSignal,
): Promise<Map<string, NightlyRehearsal>> {
  const results = new Map<string, UnattendedRehearsal>();
  try {
    for (const runbook of runbooks) {
      if (await withRunbookSecrets(folder, runbook, async (secrets) => secrets.get(SNAPSHOT_KEY) !== null)) continue;
      const fix = `Unlock the credential store for the nightly run, or run: blackstart rehearse ${runbook.front.id}`;
      const result = unknown('secret-missing', `The snapshot key is locked or missing. ${fix}`);
      results.set(runbook.front.system, { result, run: null });
    }
    const withKey = runbooks.filter(({ front }) => !results.has(front.system));
    for (const [system, rehearsal] of await rehearseUnattended(folder, withKey, signal)) results.set(system, rehearsal);
  } catch (thrown) {
    const result = unknown('not-started', describeError(thrown));
    for (const { front } of runbooks) if (!results.has(front.system)) results.set(front.system, { result, run: null });
  }
  const runbookOf = (system: string) => runbooks.find(({ front }) => front.system === system);
  return new Map(
    [...results].map(([system, one]) => [system, recordRehearsal(folder, system, runbookOf(system), one)]),
  );
}

/** A rehearsal that could not run on this laptop says nothing about the snapshot, so only its reason is recorded. */
function recordRehearsal(
  folder: DataFolder,
  system: string,
  runbook: Runbook | undefined,
  { result, run, isOnlyLate = false }: UnattendedRehearsal,
): NightlyRehearsal {
  const snapshot = new SnapshotCatalog(folder.dataDir).latestId(system) ?? '';
  const { outcome, summary } = result;
  if (run !== null && (outcome === 'pass' || outcome === 'fail')) {
    const seconds = Math.round(measureRto(run).achieved_s ?? (run.last.wall - run.createdAt.wall) / 1000);
    recordNightlyRehearsal(folder.journal, {
      system,
      // The status compares the recorded time with the RTO that applies then.
      outcome: isOnlyLate ? 'pass' : outcome,
      coverage: measureCoverage(run),
      seconds,
      step_ms: measureSteps(run),
    });
  } else {
    const reason = summary.slice(0, 1_000);
    recordMissedRehearsal(folder.journal, { system, snapshot, reason });
    const address = addressOfStandby(runbook?.system?.definition);
    if (address !== null)
      recordStandbyEvent(folder.journal, { type: 'standby.held', data: { system, address, reason } });
  }
  return { outcome, summary };
}

/**
 * Keeps every snapshot unless all backups have passed their test, could be listed and are not suspect. Ransomware
 * replaces the old backups with new files, and the offline copies then need the old snapshots.
 */
export async function pruneUnneeded(
  folder: DataFolder,
  { definition: { system }, runbooks }: OwnSystemFile,
): Promise<void> {
  if (new SnapshotCatalog(folder.dataDir).ids(system).length < 2) return;
  if (findSuspicion(folder.suspicions().get(system) ?? [], Infinity) !== undefined) return;
  const tests = runbooks.flatMap((one) => folder.readiness.view(one).checks).filter(({ kind }) => kind === 'backup');
  if (tests.some(({ outcome, expired }) => outcome === 'overridden' || !isVerified(outcome) || expired)) return;
  const times: number[] = [];
  for (const { runbook, check } of runbooks.flatMap((one) => backupsOf(folder, one))) {
    const sources = sourcesOf(check);
    if (sources.length === 0) return;
    for (const source of sources) {
      // The weekly and monthly backups next to last/ need their snapshots too.
      const backup = await recogniseOwnBackup(folder, { ...source, at: inAllTiers(source.at) }, runbook);
      if ('outcome' in backup || backup.copies.length === 0) return;
      if (inAllTiers(source.at) !== source.at && backup.others.length > 0) return;
      times.push(backup.copies.reduce((oldest, copy) => Math.min(oldest, Date.parse(copy.made_at)), Infinity));
    }
  }
  const oldest = Math.min(...times);
  if (Number.isFinite(oldest)) await pruneSnapshots(folder, system, oldest);
}

/** A rehearsal is repeated before it expires, because the laptop may miss some nights. */
const RENEW_EARLY_MS = 7 * DAY_MS;
/** A system that has passed its health check may have a part that can never be compared. */
const COMPARE_AGAIN_MS = 7 * DAY_MS;

/**
 * Decides whether the nightly run rehearses a snapshot again. Each new backup may have fixed a failure or a difference,
 * so those are rehearsed every night.
 */
export function needsRepeating(last: Attempt, now: number, hasBaseline: () => boolean): boolean {
  const { result, coverage, at } = last;
  if (result !== 'passed' && result !== 'unconfirmed') return true;
  if (!isCurrent(last, now) || !isCurrent(last, now + RENEW_EARLY_MS)) return true;
  if (isFullyCompared(coverage) || !hasBaseline()) return false;
  if (result === 'unconfirmed' || coverage.comparison?.has_baseline !== true) return true;
  return now - Date.parse(at) > COMPARE_AGAIN_MS;
}
