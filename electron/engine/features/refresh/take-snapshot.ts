/** Reads production, compares it with the latest snapshot, and stores a new one if anything has changed. */
import { describeError, EngineError } from '../../../contract/errors.ts';
import { type RefreshResult, type Snapshot, SNAPSHOT_LIMITS } from '../../../contract/snapshot.ts';
import { iso } from '../../../contract/wording.ts';
import { latestPossibleTime } from '../../audit-log/journal/judge-clock.ts';
import { toDiskError } from '../../base/files/durable-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { createTemporaryFolder, removeAfter, removeLeftoverFolders } from '../../base/tool/temporary-folder.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { compareSnapshots, supersedes } from '../../snapshots/store/changes.ts';
import { describeReading, type ProductionState } from '../../snapshots/store/describe-reading.ts';
import { countUnbundled, listIntactBundles } from '../../snapshots/store/git-bundles.ts';
import { snapshotRecipient } from '../../snapshots/store/key.ts';
import { incomingFolder } from '../../snapshots/store/paths.ts';
import type { Reading, SnapshotSource } from '../../snapshots/store/source.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { type CopyProgress, stageSnapshot } from '../../snapshots/store/write-snapshot.ts';
import type { StartTimes } from '../../snapshots/store/upgrades.ts';
import type { EarlyImages } from '../../snapshots/store/early-images.ts';
import type { MeasuredProduction } from '../../comparison/baseline.ts';
import { recordBaseline } from './record-baseline.ts';
import { sightingsOf } from '../../snapshots/store/host-history.ts';
import { withStoppedProxies } from '../../platforms/links/stopped-proxies.ts';
import { withoutImages } from '../../snapshots/store/omitted-images.ts';
import { listStopped } from '../../snapshots/store/stopped.ts';
import { pausedServices } from '../../rebuild/paused-workloads.ts';
import type { SnapshotSettings } from '../../../contract/system.ts';
import type { ChangeTimes } from '../../snapshots/store/catalog.ts';
import { dateChanges } from '../../snapshots/store/date-changes.ts';

export type SnapshotFolder = Pick<DataFolder, 'dataDir' | 'journal' | 'exclusively'> & {
  options: Pick<DataFolder['options'], 'clock'>;
};

export interface RefreshOptions {
  /** A person's name, or null for a scheduled run. */
  by: string | null;
  /** Only reports drift. */
  checkOnly?: boolean | undefined;
  signal: AbortSignal;
  onProgress?: ((progress: CopyProgress) => void) | undefined;
}

interface TakeOptions extends RefreshOptions {
  system: string;
  source: SnapshotSource;
  /** The exclusions with which the source reads production. */
  exclude?: Readonly<Record<string, string>> | undefined;
  /** A rebuild leaves the services that it pauses stopped, so they do not make a system count as stopped. */
  settings?: SnapshotSettings | undefined;
  /** Used instead of reading production again. */
  reading?: Reading | undefined;
  /** The time of the reading, if it is from a backup. */
  at?: number | undefined;
  /** These are not copied from production again. */
  earlyImages?: EarlyImages | undefined;
  /** Returns the baseline to record with the snapshot, or null if production cannot be measured. */
  measure?: ((reading: Reading) => Promise<MeasuredProduction | null>) | undefined;
}

export const actorOf = (by: string | null): string => (by === null ? 'unattended' : `person/${by}`);

/**
 * The outcome is recorded, also if this throws.
 * @throws EngineError if production cannot be read, or the snapshot cannot be stored
 */
export async function takeSnapshot(folder: SnapshotFolder, options: TakeOptions): Promise<RefreshResult> {
  const { result, cause } = await trySnapshot(folder, options, async () => options.source);
  if (result.error !== null) throw cause;
  return result;
}

/** Returns a failure as a result with an `error`, together with its cause. Earlier snapshots are never changed. */
export async function trySnapshot(
  folder: SnapshotFolder,
  options: Omit<TakeOptions, 'source'>,
  openSource: () => Promise<SnapshotSource>,
): Promise<{ result: RefreshResult; cause?: unknown }> {
  const { system, signal } = options;
  const store = new SnapshotStore(folder.dataDir);
  const now = options.at ?? folder.options.clock.now();
  let latest: Snapshot | null = null;
  let changes: RefreshResult['changes'] = [];
  const resultOf = (outcome: RefreshResult['outcome'], snapshot: Snapshot | null): RefreshResult => {
    const isCurrent = outcome === 'unchanged' || outcome === 'stored';
    const confirmed = isCurrent ? iso(now) : store.history(system).confirmed[snapshot?.id ?? ''];
    return {
      system,
      at: iso(now),
      outcome,
      changes,
      stored_bytes: 0,
      error: null,
      snapshot: snapshot && {
        id: snapshot.id,
        taken_at: snapshot.taken_at,
        confirmed_at: confirmed ?? snapshot.taken_at,
      },
    };
  };
  const record = (result: RefreshResult, started?: StartTimes) => ({
    result: recordResult(folder, store, options.by, result, started),
  });
  try {
    latest = store.latest(system);
    const source = await openSource();
    const reading = withStoppedProxies(options.reading ?? (await source.read(signal)), latest);
    if (latest !== null) store.recordHosts(system, sightingsOf(reading.deployment, now, reading.backupNames));
    const stopped = findStopped(latest, reading, options.settings);
    if (stopped.length > 0) return record(asStopped(resultOf('stopped', latest), stopped, store.history(system).last));
    const state = await describeReading(folder.dataDir, reading, latest);
    // An image that could not be copied last time is no change in production.
    const comparable = withoutImages(state, latest?.omitted_images);
    changes = latest === null ? [] : compareSnapshots(latest, comparable).slice(0, SNAPSHOT_LIMITS.items);
    const isSufficient = (snapshot: Snapshot): boolean =>
      isIntact(store, snapshot) && !supersedes(comparable, snapshot);
    const current =
      latest !== null && changes.length === 0 && (options.checkOnly === true || isSufficient(latest)) ? latest : null;
    if (options.checkOnly === true && current === null) return record(resultOf('drifted', latest));
    const { snapshot, newBytes } =
      current !== null && (options.checkOnly === true || !lacksCopies(store, current))
        ? { snapshot: current, newBytes: 0 }
        : await storeReading(folder, store, { ...options, source, reading, state, now }, current);
    const latestPossible = latestPossibleTime(folder.journal, folder.options.clock);
    store.correctDates(system, latestPossible, now);
    recordExclusions(store, options);
    recordChangeTimes(store, system, reading);
    const measured = await tryBaseline(folder, options, reading, snapshot, latestPossible);
    const outcome = snapshot === current ? 'unchanged' : 'stored';
    const redated = store.get(system, snapshot.id);
    return record({ ...resultOf(outcome, redated), ...measured, stored_bytes: newBytes }, reading.started);
  } catch (thrown) {
    const cause: unknown = signal.aborted ? signal.reason : toDiskError(thrown, 'saving the snapshot');
    if (changes.length === 0) changes = knownDrift(store.history(system).last);
    const error = describeError(cause).slice(0, 4_000);
    const result = { ...resultOf(changes.length > 0 ? 'drifted' : 'failed', latest), error };
    // On a full disk the failure cannot be recorded either, and that must not hide the cause.
    if (!signal.aborted && latest !== null) attempt(() => record(result));
    return { result, cause };
  }
}

/** Drift that an earlier refresh found is still there, as far as anyone knows. */
const knownDrift = (last: RefreshResult | null): RefreshResult['changes'] =>
  last === null || last.outcome === 'stored' ? [] : last.changes;

function findStopped(latest: Snapshot | null, { deployment }: Reading, settings: TakeOptions['settings']): string[] {
  // A local file does not say what production runs.
  if (latest?.host == null || deployment.host === null) return [];
  const paused = settings === undefined ? [] : pausedServices(deployment, settings);
  return listStopped(latest.workloads, deployment.workloads).filter((name) => !paused.includes(name));
}

/** A stopped system shows neither its ports nor its databases, so it cannot clear the drift that is already known. */
function asStopped(result: RefreshResult, workloads: string[], last: RefreshResult | null): RefreshResult {
  const stopped = { since: last?.stopped?.since ?? result.at, workloads };
  if (last?.outcome === 'drifted') return { ...result, stopped, outcome: 'drifted', changes: last.changes };
  return { ...result, stopped };
}

function recordExclusions(
  store: SnapshotStore,
  { system, checkOnly, exclude = {} }: Omit<TakeOptions, 'source'>,
): void {
  if (checkOnly !== true) store.recordExclusions(system, Object.keys(exclude));
}

/** It also dates the snapshots of earlier releases, as far as their files have not changed again. */
function recordChangeTimes(store: SnapshotStore, system: string, reading: Reading): void {
  if (reading.fileTimes === undefined) return;
  const known = store.changeTimes(system);
  const all = store.dated(system);
  const found: ChangeTimes = {};
  for (const [index, { id }] of all.entries()) {
    const earlier = all[index - 1];
    if (earlier === undefined || id in known) continue;
    const before = store.find(system, earlier.id);
    const after = store.find(system, id);
    if (before !== null && after !== null)
      found[id] = dateChanges(before, after, Date.parse(earlier.confirmed_at), reading) ?? null;
  }
  store.recordChangeTimes(system, found);
}

/** A rebuild works without a baseline, so a failure does not fail the refresh. */
async function tryBaseline(
  folder: SnapshotFolder,
  { measure, checkOnly, signal }: Omit<TakeOptions, 'source'>,
  reading: Reading,
  { system, id }: Snapshot,
  latestPossible: number,
): Promise<Pick<RefreshResult, 'baseline_error'>> {
  if (measure === undefined || checkOnly === true) return {};
  try {
    const measured = await measure(reading);
    if (measured !== null) recordBaseline(folder, { ...measured, system, snapshot: id }, latestPossible);
    return {};
  } catch (thrown) {
    signal.throwIfAborted();
    return { baseline_error: describeError(thrown).slice(0, 4_000) };
  }
}

function isIntact(store: SnapshotStore, snapshot: Snapshot): boolean {
  return (
    snapshot.sealed.recipient === snapshotRecipient(store.dataDir) &&
    store.verifySealed(snapshot).length === 0 &&
    snapshot.stored_images.every((image) => store.images.isComplete(image))
  );
}

const countMissingCommits = (store: SnapshotStore, snapshot: Snapshot): number =>
  countUnbundled(snapshot, listIntactBundles(store, snapshot));

const lacksCopies = (store: SnapshotStore, snapshot: Snapshot): boolean =>
  snapshot.omitted_images !== undefined || countMissingCommits(store, snapshot) > 0;

function addsCopies(store: SnapshotStore, staged: Snapshot, current: Snapshot): boolean {
  const bundled = (staged.git_bundles ?? []).filter(({ file }) => typeof file !== 'string');
  return (
    staged.images.length !== current.images.length ||
    countUnbundled(staged, bundled) < countMissingCommits(store, current)
  );
}

/** @param current A snapshot that only lacks images or Git bundles. It is returned if none of them can be copied now either. */
async function storeReading(
  folder: SnapshotFolder,
  store: SnapshotStore,
  request: TakeOptions & { reading: Reading; state: ProductionState; now: number },
  current: Snapshot | null,
): Promise<{ snapshot: Snapshot; newBytes: number }> {
  const recipient = snapshotRecipient(folder.dataDir);
  if (recipient === null)
    throw new EngineError('waiting', 'This laptop has no snapshot key yet.', {
      hint: `To create it, run: blackstart system refresh ${request.system}`,
    });
  const incoming = incomingFolder(folder.dataDir);
  removeLeftoverFolders(incoming);
  return removeAfter(createTemporaryFolder(incoming), async (staging) => {
    const staged = await stageSnapshot(store, { ...request, recipient, staging });
    request.signal.throwIfAborted();
    if (current !== null && !addsCopies(store, staged.snapshot, current)) return { snapshot: current, newBytes: 0 };
    await folder.exclusively(() => {
      const data = { system: request.system, id: staged.snapshot.id, sha256: staged.manifestSha256 };
      folder.journal.append({ type: 'snapshot.storing', run: null, actor: actorOf(request.by), data });
      staged.commit();
    });
    return staged;
  });
}

function recordResult(
  { journal }: SnapshotFolder,
  store: SnapshotStore,
  by: string | null,
  result: RefreshResult,
  started: StartTimes | undefined,
): RefreshResult {
  const { system, outcome, snapshot, changes, stored_bytes, error } = result;
  const data = { system, outcome, id: snapshot?.id ?? null, changes: changes.length, stored_bytes, error };
  journal.append({ type: 'snapshot.refreshed', run: null, actor: actorOf(by), data });
  store.recordRefresh(result, started);
  return result;
}
