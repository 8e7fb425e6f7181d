/** Lists the snapshots of a data folder and what is known about them. It needs no key, lock or journal. */
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import {
  RefreshResult,
  type Snapshot,
  SnapshotChange,
  SnapshotId,
  SnapshotManifest,
} from '../../../contract/snapshot.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { namesInFolder, tryReadText } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { MANIFEST_FILE, systemFolder, systemsFolder } from './paths.ts';
import { DatedSnapshot, pairSnapshots } from '../../../contract/snapshot-pairing.ts';
import { ProductionHealth } from '../../../contract/health-results.ts';
import type { Suspicion } from '../../../contract/suspicion.ts';
import { iso } from '../../../contract/wording.ts';
import { UnrestoredFiles } from './unrestored-files.ts';
import { completes, earliestStarts, findUpgrade, Software, StartTimes } from './upgrades.ts';
import { runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { compactSightings, HostSighting, listStays, sightingsOf, withBackupNames } from './host-history.ts';
import type { HostStay } from '../../backups/names/host-stays.ts';
import type { SystemFile } from '../../../contract/system.ts';
import { hasMainRoleStopped, RunningState, runsRole } from './stopped.ts';
import { upgradeManifest } from './upgrade-manifest.ts';

/** Each note has its own file, because different processes write them without a lock. */
const NOTES = {
  refresh: z.object({
    last: RefreshResult,
    confirmed: z.record(SnapshotId, z.iso.datetime()),
    started: z.record(SnapshotId, StartTimes).optional(),
  }),
  /** Null if production's files did not date the snapshot's changes. */
  changed: z.record(SnapshotId, DatedSnapshot.shape.changed.unwrap().nullable()),
  accepted: z.object({ id: SnapshotId }),
  /** Replaces the date in the id and the manifest, if a clock that was ahead made it impossible. */
  dates: z.record(SnapshotId, z.iso.datetime()),
  fits: z.array(z.object({ made_at: z.number(), id: SnapshotId, is_decisive: z.boolean().optional() })),
  hosts: z.array(HostSighting),
  exclusions: z.array(z.string()),
  unrestored: z.array(UnrestoredFiles),
  health: ProductionHealth,
  rebuilt: z.object({ at: z.number(), cluster_id: z.string().nullable() }),
  /** Exists once a nightly server has supplied anything. The digests in the manifests are then only its claims. */
  fetched: z.object({
    /** The fetched snapshots that no person has accepted, and the times of such baselines. */
    snapshots: z.array(SnapshotId),
    baselines: z.array(z.number()),
    /** What this laptop has found in the content of each snapshot, compared with the accepted one, `since`. */
    changes: z.record(SnapshotId, z.object({ since: SnapshotId, found: z.array(SnapshotChange) })),
  }),
};
export type FetchedNote = z.infer<typeof NOTES.fetched>;
export type ChangeTimes = z.infer<typeof NOTES.changed>;
/** The notes that a kit has as they are. */
export const NOTE_FILES = Object.keys(NOTES).flatMap((note) => (note === 'health' ? [] : `${note}.json`));
const MAX_FITS = 1_000;
/** Keyed by the folder of a snapshot, which is never modified. The start page asks on every refresh. */
const RUNNING_STATES = new Map<string, RunningState | undefined>();

export interface SnapshotHistory {
  last: RefreshResult | null;
  /** The snapshot that a person last reviewed. */
  accepted: string | null;
  /** When production was last seen to match each snapshot. */
  confirmed: Record<string, string>;
}

export function snapshotIdOf(takenAt: string, manifestText: string): string {
  return `${takenAt.slice(0, 19).replace(/[-:]/gu, '')}Z-${hash('sha256', manifestText).slice(0, 8)}`;
}

export const timeOfSnapshotId = (id: string): number =>
  Date.parse(id.replace(/^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\dZ).*/u, '$1-$2-$3:$4:$5'));

/** The last manifest of each system. Validating one costs far more than reading and hashing it again. */
const MANIFESTS = new Map<string, { text: string; manifest: SnapshotManifest | undefined }>();

/** The result is shared and must not be changed. */
function parseManifest(system: string, text: string): SnapshotManifest | undefined {
  if (MANIFESTS.get(system)?.text !== text) {
    const stored = SnapshotManifest.safeParse(parseJson(text)).data;
    MANIFESTS.set(system, { text, manifest: stored && upgradeManifest(stored) });
  }
  return MANIFESTS.get(system)?.manifest;
}

export class SnapshotCatalog {
  readonly dataDir: string;

  constructor(dataDir: string) {
    this.dataDir = dataDir;
  }

  systems(): string[] {
    return namesInFolder(systemsFolder(this.dataDir)).filter((name) => !name.startsWith('.'));
  }

  /** Oldest first, including corrupt snapshots. */
  ids(system: string): string[] {
    return namesInFolder(systemFolder(this.dataDir, system))
      .filter((name) => SnapshotId.safeParse(name).success)
      .toSorted();
  }

  folderOf({ system, id }: Pick<Snapshot, 'system' | 'id'>): string {
    return join(systemFolder(this.dataDir, system), id);
  }

  /** Returns null if the snapshot is missing, or its manifest does not match the digest in its id. */
  find(system: string, id: string): Snapshot | null {
    if (!SnapshotId.safeParse(id).success) return null;
    const text = this.#manifestText(system, id);
    const manifest = parseManifest(system, text);
    if (manifest?.system !== system || snapshotIdOf(manifest.taken_at, text) !== id) return null;
    return { ...manifest, id, taken_at: this.#dates(system)[id] ?? manifest.taken_at };
  }

  /** When the snapshot was taken, also if it is corrupt. Its id only gives the order for certain. */
  timeOf(system: string, id: string): number {
    const corrected = this.#dates(system)[id];
    return corrected === undefined ? timeOfSnapshotId(id) : Date.parse(corrected);
  }

  /**
   * Forgets each match with production that is dated after `latestPossible`. A snapshot with such a date gets the earliest
   * time at which it is known to have existed.
   */
  correctDates(system: string, latestPossible: number, readAt: number): void {
    const refresh = NOTES.refresh.safeParse(this.#read(system, 'refresh')).data;
    const matches = Object.entries(refresh?.confirmed ?? {});
    const possible = matches.filter(([, at]) => Date.parse(at) <= latestPossible);
    if (refresh !== undefined && possible.length < matches.length)
      this.#write(system, 'refresh', { ...refresh, confirmed: Object.fromEntries(possible) });
    const impossible = this.ids(system).filter((id) => this.timeOf(system, id) > latestPossible);
    const dates = impossible.map((id) => {
      const later = possible.filter(([other]) => other >= id).map(([, at]) => Date.parse(at));
      return [id, iso(Math.min(readAt, ...later))] as const;
    });
    if (dates.length > 0) this.#write(system, 'dates', { ...this.#dates(system), ...Object.fromEntries(dates) });
  }

  /** @throws EngineError `not-found`, or `refused` if it is corrupt */
  get(system: string, id: string): Snapshot {
    const snapshot = this.find(system, id);
    if (snapshot !== null) return snapshot;
    const hint = `To list the snapshots, run: blackstart system snapshots ${system}`;
    throw this.ids(system).includes(id)
      ? new EngineError('refused', `Snapshot ${id} of ${system} is corrupt.`, { hint })
      : new EngineError('not-found', `System ${system} has no snapshot ${id}.`, { hint });
  }

  /** Oldest first. */
  list(system: string): Snapshot[] {
    return this.ids(system).flatMap((id) => this.find(system, id) ?? []);
  }

  /** The snapshots of all systems, which share their images. */
  listAll(): Snapshot[] {
    return this.systems().flatMap((system) => this.list(system));
  }

  /** Whether an earlier release stored it while the system was stopped. The last running state then takes its place. */
  isStopped(system: string, id: string): boolean {
    const own = this.#runningState(system, id);
    if (own === undefined || own.rules !== undefined || runsRole(own.workloads, 'application')) return false;
    return this.ids(system).some(
      (other) => other < id && hasMainRoleStopped(this.#runningState(system, other)?.workloads ?? [], own.workloads),
    );
  }

  #runningState(system: string, id: string): RunningState | undefined {
    const folder = this.folderOf({ system, id });
    if (!RUNNING_STATES.has(folder) && this.isIntact(system, id))
      RUNNING_STATES.set(folder, RunningState.safeParse(parseJson(this.#manifestText(system, id))).data);
    return RUNNING_STATES.get(folder);
  }

  /** Unlike `latest`, it may be of a corrupt snapshot. */
  latestId(system: string): string | undefined {
    return this.ids(system).findLast((id) => !this.isStopped(system, id));
  }

  latest(system: string): Snapshot | null {
    for (const id of this.ids(system).toReversed()) {
      const snapshot = this.isStopped(system, id) ? null : this.find(system, id);
      if (snapshot !== null) return snapshot;
    }
    return null;
  }

  /** Returns the snapshots that may describe production when a backup was made, most likely first. */
  forBackup(system: string, madeAt: number, suspicions: readonly Suspicion[] = [], isAttack = false): Snapshot[] {
    return pairSnapshots(this.dated(system), madeAt, suspicions, isAttack).flatMap(
      ({ id }) => this.find(system, id) ?? [],
    );
  }

  /** Oldest first, including corrupt snapshots, but none that is stopped or that the next one completes. */
  dated(system: string): DatedSnapshot[] {
    const { confirmed } = this.history(system);
    const started = this.startTimes(system);
    const changeTimes = this.changeTimes(system);
    const fits = Map.groupBy(this.#fits(system), ({ id }) => id);
    const running = this.ids(system).filter((id) => !this.isStopped(system, id));
    const stored = running.map((id) => {
      const taken = iso(this.timeOf(system, id));
      const software = Software.safeParse(parseJson(this.#manifestText(system, id))).data;
      return { id, taken_at: taken, confirmed_at: confirmed[id] ?? taken, software };
    });
    const all = stored.filter(({ software }, index) => !completes(stored[index + 1]?.software, software));
    return all.map(({ software, ...snapshot }, index) => {
      const before = all[index - 1];
      const lastSeen = Date.parse(before?.confirmed_at ?? '');
      const upgrade =
        software && before?.software && findUpgrade(before.software, software, started[snapshot.id] ?? {}, lastSeen);
      // Earlier versions recorded the nearer snapshot as a fit, also if the data fitted both.
      const halfway = (lastSeen + Date.parse(snapshot.taken_at)) / 2;
      const times = (fits.get(snapshot.id) ?? [])
        .filter(({ made_at, is_decisive }) => is_decisive === true || upgrade === undefined || made_at < halfway)
        .map(({ made_at }) => made_at);
      const changed = changeTimes[snapshot.id];
      return { ...snapshot, fits: times, ...(changed && { changed }), ...(upgrade === undefined ? {} : { upgrade }) };
    });
  }

  /** Only compares the manifest with the digest in the id, which is much faster than parsing it. */
  isIntact(system: string, id: string): boolean {
    const text = this.#manifestText(system, id);
    return snapshotIdOf(iso(timeOfSnapshotId(id)), text) === id;
  }

  /** Records that the backup's content selects this snapshot, whatever the backup's time suggests. */
  recordFit(system: string, madeAt: number, id: string): void {
    const fits = this.#fits(system);
    if (fits.some((one) => one.made_at === madeAt && one.id === id && one.is_decisive === true)) return;
    const others = fits.filter((one) => one.made_at !== madeAt);
    this.#write(system, 'fits', [...others, { made_at: madeAt, id, is_decisive: true }].slice(-MAX_FITS));
  }

  /** Returns the snapshots that were verified against a backup from this time or later. */
  fittingSince(system: string, madeAt: number): string[] {
    return this.#fits(system).flatMap((one) => (one.made_at >= madeAt ? one.id : []));
  }

  history(system: string): SnapshotHistory {
    const refresh = NOTES.refresh.safeParse(this.#read(system, 'refresh')).data;
    const accepted = NOTES.accepted.safeParse(this.#read(system, 'accepted')).data;
    return { last: refresh?.last ?? null, confirmed: refresh?.confirmed ?? {}, accepted: accepted?.id ?? null };
  }

  /** @param starts Those of the reading, if it matched the result's snapshot. */
  recordRefresh(last: RefreshResult, starts?: StartTimes): void {
    const { system, snapshot } = last;
    const ids = this.ids(system);
    const confirmed = Object.fromEntries(
      Object.entries(this.history(system).confirmed).filter(([id]) => ids.includes(id)),
    );
    if (snapshot !== null) confirmed[snapshot.id] = snapshot.confirmed_at;
    const started = Object.fromEntries(Object.entries(this.startTimes(system)).filter(([id]) => ids.includes(id)));
    if (snapshot !== null && starts !== undefined) started[snapshot.id] = earliestStarts(started[snapshot.id], starts);
    this.#write(system, 'refresh', { last, confirmed, started });
  }

  /** Keyed by the id of the snapshot. */
  changeTimes(system: string): ChangeTimes {
    return NOTES.changed.safeParse(this.#read(system, 'changed')).data ?? {};
  }

  /** A recorded time stays, so that production cannot move it later. */
  recordChangeTimes(system: string, more: ChangeTimes): void {
    if (Object.keys(more).length === 0) return;
    const ids = this.ids(system);
    const all = Object.entries({ ...more, ...this.changeTimes(system) });
    this.#write(system, 'changed', Object.fromEntries(all.filter(([id]) => ids.includes(id))));
  }

  /** Returns the exclusions with which the latest snapshot was taken or confirmed. */
  exclusions(system: string): string[] {
    return NOTES.exclusions.safeParse(this.#read(system, 'exclusions')).data ?? [];
  }

  recordExclusions(system: string, keys: string[]): void {
    if (keys.join() !== this.exclusions(system).join()) this.#write(system, 'exclusions', keys);
  }

  /** Returns the hosts that the system has run on, oldest first. */
  hosts(system: string): HostStay[] {
    const stays = listStays(this.#sightings(system));
    if (stays.length < 2) return stays;
    const sightings = this.systems().flatMap((other) => this.#sightings(other));
    return stays.map((stay) => withBackupNames(stay, sightings));
  }

  /** This note outlives the snapshots, because a system file can name a backup series after its first host. */
  recordHosts(system: string, more: readonly HostSighting[]): void {
    if (more.length > 0) this.#write(system, 'hosts', compactSightings([...this.#sightings(system), ...more]));
  }

  /** Earlier releases only recorded the host in each snapshot. */
  #sightings(system: string): HostSighting[] {
    const recorded = NOTES.hosts.safeParse(this.#read(system, 'hosts')).data;
    return (
      recorded ??
      compactSightings(this.list(system).flatMap((snapshot) => sightingsOf(snapshot, Date.parse(snapshot.taken_at))))
    );
  }

  /** Returns what the latest test of each file backup found that no system restores. */
  unrestored(system: string): UnrestoredFiles[] {
    return NOTES.unrestored.safeParse(this.#read(system, 'unrestored')).data ?? [];
  }

  recordUnrestored(system: string, backups: UnrestoredFiles[]): void {
    this.#write(system, 'unrestored', backups);
  }

  /** Returns null if the client checks have never run on production. */
  productionHealth(system: string): ProductionHealth | null {
    return NOTES.health.safeParse(this.#read(system, 'health')).data ?? null;
  }

  recordProductionHealth(system: string, health: ProductionHealth): void {
    this.#write(system, 'health', health);
  }

  recordAccepted(system: string, id: string): void {
    this.#write(system, 'accepted', { id });
  }

  /** Returns null unless a nightly server has supplied a snapshot or baseline of the system. */
  fetched(system: string): FetchedNote | null {
    return NOTES.fetched.safeParse(this.#read(system, 'fetched')).data ?? null;
  }

  updateFetched(system: string, change: (note: FetchedNote) => FetchedNote): void {
    this.#write(system, 'fetched', change(this.fetched(system) ?? { snapshots: [], baselines: [], changes: {} }));
  }

  /** Like `list`, without the snapshots of a nightly server that no person has accepted. */
  listTrusted(system: string): Snapshot[] {
    const unreviewed = this.fetched(system)?.snapshots ?? [];
    return this.list(system).filter(({ id }) => !unreviewed.includes(id));
  }

  /** Records the cluster of a live rebuild, which no snapshot has yet. The id is null if it could not be read. */
  recordRebuilt(system: string, at: number, clusterId: string | null): void {
    this.#write(system, 'rebuilt', { at, cluster_id: clusterId });
  }

  /** Returns the ids of the clusters that are or were production, or null if the current one is unknown. */
  productionClusters(system: string): string[] | null {
    const { confirmed } = this.history(system);
    const seen = this.list(system).flatMap(({ id, runtime, taken_at }) => {
      const cluster = runtimeFacts({ runtime }).cluster?.id ?? null;
      return cluster === null ? [] : { cluster, at: Date.parse(confirmed[id] ?? taken_at) };
    });
    const ids = seen.map(({ cluster }) => cluster);
    const rebuilt = NOTES.rebuilt.safeParse(this.#read(system, 'rebuilt')).data;
    // A later refresh shows where production really is, also if the rebuild was abandoned.
    if (rebuilt === undefined || seen.some(({ at }) => at > rebuilt.at)) return ids.length === 0 ? null : ids;
    return rebuilt.cluster_id === null ? null : [...ids, rebuilt.cluster_id];
  }

  /** Adds what another laptop knew about the system's snapshots. Where both know something, the later entry wins. */
  mergeHistory(system: string, other: SnapshotCatalog): void {
    const own = this.history(system);
    const theirs = other.history(system);
    const last = own.last === null || (theirs.last?.at ?? '') > own.last.at ? theirs.last : own.last;
    const times = [own, theirs].flatMap(({ confirmed }) => Object.entries(confirmed));
    const confirmed = Object.fromEntries(times.toSorted(([, a], [, b]) => Date.parse(a) - Date.parse(b)));
    const started = this.startTimes(system);
    for (const [id, starts] of Object.entries(other.startTimes(system)))
      started[id] = earliestStarts(started[id], starts);
    if (last !== null) this.#write(system, 'refresh', { last, confirmed, started });
    if (theirs.accepted !== null && theirs.accepted > (own.accepted ?? ''))
      this.recordAccepted(system, theirs.accepted);
    const fetched = other.fetched(system);
    if (fetched !== null)
      this.updateFetched(system, ({ snapshots, baselines }) => ({
        snapshots: [...new Set([...snapshots, ...fetched.snapshots])].filter(
          (id) => id !== this.history(system).accepted,
        ),
        baselines: [...new Set([...baselines, ...fetched.baselines])],
        changes: fetched.changes,
      }));
    const fits = new Map([...other.#fits(system), ...this.#fits(system)].map((one) => [one.made_at, one]));
    if (fits.size > 0) this.#write(system, 'fits', [...fits.values()].slice(-MAX_FITS));
    const dates = { ...other.#dates(system), ...this.#dates(system) };
    if (Object.keys(dates).length > 0) this.#write(system, 'dates', dates);
    this.recordChangeTimes(system, other.changeTimes(system));
    this.recordHosts(system, other.#sightings(system));
    const tests = [...other.unrestored(system), ...this.unrestored(system)].toSorted((a, b) => a.made_at - b.made_at);
    const unrestored = new Map(tests.map((one) => [one.check, one]));
    if (unrestored.size > 0) this.recordUnrestored(system, [...unrestored.values()]);
    const health = other.productionHealth(system);
    if (health !== null && health.at > (this.productionHealth(system)?.at ?? ''))
      this.recordProductionHealth(system, health);
    const [rebuilt, rebuiltThere] = [this, other].map(
      (one) => NOTES.rebuilt.safeParse(one.#read(system, 'rebuilt')).data,
    );
    if (rebuiltThere !== undefined && rebuiltThere.at > (rebuilt?.at ?? 0))
      this.#write(system, 'rebuilt', rebuiltThere);
  }

  #manifestText(system: string, id: string): string {
    return tryReadText(join(this.folderOf({ system, id }), MANIFEST_FILE)) ?? '';
  }

  /** Keyed by the id of the snapshot. */
  startTimes(system: string): Record<string, StartTimes> {
    return NOTES.refresh.safeParse(this.#read(system, 'refresh')).data?.started ?? {};
  }

  #dates(system: string): z.infer<typeof NOTES.dates> {
    return NOTES.dates.safeParse(this.#read(system, 'dates')).data ?? {};
  }

  #fits(system: string): z.infer<typeof NOTES.fits> {
    return NOTES.fits.safeParse(this.#read(system, 'fits')).data ?? [];
  }

  #read(system: string, note: keyof typeof NOTES): unknown {
    return parseJson(tryReadText(join(systemFolder(this.dataDir, system), `${note}.json`)) ?? '');
  }

  #write<Note extends keyof typeof NOTES>(system: string, note: Note, value: z.infer<(typeof NOTES)[Note]>): void {
    const folder = systemFolder(this.dataDir, system);
    withDiskErrors('saving the snapshot history', () => {
      createPrivateFolder(folder);
      writeFileDurably(join(folder, `${note}.json`), `${JSON.stringify(value)}\n`);
    });
  }
}

/** Returns the `hosts` of a backup context. They are read on first use. */
export function hostsOfSystem(
  dataDir: string,
  definition: Pick<SystemFile, 'system' | 'snapshot'> | undefined,
): () => HostStay[] {
  if (definition?.snapshot === undefined) return () => [];
  let stays: HostStay[] | undefined;
  return () => (stays ??= new SnapshotCatalog(dataDir).hosts(definition.system));
}
