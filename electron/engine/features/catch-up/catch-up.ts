/**
 * Looks for settings and software in a restore point that are newer than the server's snapshot. A backup of the root is
 * then started in a sandbox and stored as a new snapshot, as for a lost server. Of any other backup, they are only named.
 */
import { isIPv4 } from 'node:net';
import { dirname } from 'node:path';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { formatBytes, formatUtcDateTime, iso } from '../../../contract/wording.ts';
import { repositoryOf } from '../../backups/formats/formats.ts';
import { unpackListing } from '../../baselines/host/disk-listing.ts';
import { BaselineStore } from '../../baselines/store.ts';
import { keyOfBackup } from '../../checks/restore-test/proof-context.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { openSource } from '../../platforms/open-source.ts';
import { ownAddresses } from '../../rebuild/addresses.ts';
import { type CatchUpRequest, type CaughtUp, lastMatchOf } from '../../rebuild/catch-up.ts';
import { requireSnapshots } from '../../runbooks/system-file/rebuild/compile-rebuild.ts';
import { listNames } from '../../snapshots/links/describe-need.ts';
import { isSameHost } from '../../snapshots/links/provides.ts';
import type { SourceRequest } from '../../snapshots/sources/source-request.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import type { RootRequest } from '../lost-server/restore-root.ts';
import { startServerCopy } from '../lost-server/server-copy.ts';
import { measureProduction } from '../refresh/record-baseline.ts';
import { takeSnapshot } from '../refresh/take-snapshot.ts';
import { type OpenRestorePoint, withOfferedRestorePoint } from '../test-and-restore/prove-offered-restore-point.ts';
import { completeCopy } from './complete-copy.ts';
import { listBackup } from './list-backup.ts';
import {
  hasSameDatabaseServers,
  listNewData,
  mergeMeasurements,
  mergeReadings,
  withKnownPrograms,
} from './merge-readings.ts';
import { findNewerFiles, type KnownServer } from './newer-files.ts';

/** Reading a larger backup twice would delay the recovery by too much. */
const MAX_BYTES = 20e9;
const PACKAGE_DATABASE = '/var/lib/dpkg/status';

function describeKnown(store: SnapshotStore, snapshot: Snapshot): KnownServer {
  const matchedMs = lastMatchOf(store, snapshot);
  const disk = new BaselineStore(store.dataDir).around(snapshot.system, matchedMs, snapshot.id)?.baseline.measurement
    .server?.disk;
  const others = store.systems().flatMap((system) => (system === snapshot.system ? [] : (store.latest(system) ?? [])));
  const neighbours = others.filter(({ host }) => isSameHost(host, snapshot.host));
  return { snapshot, neighbours, matchedMs, disk: disk && unpackListing(disk.entries) };
}

async function readRoot(
  folder: DataFolder,
  request: CatchUpRequest,
  { own }: OpenRestorePoint,
  root: RootRequest,
): Promise<CaughtUp> {
  const { snapshot: earlier, opened, by, print, signal } = request;
  if (root.copy.size > MAX_BYTES)
    throw new EngineError('refused', `The backup is larger than ${formatBytes(MAX_BYTES)}.`);
  const store = new SnapshotStore(folder.dataDir);
  const { system: definition, settings } = requireSnapshots(own.runbook.system?.definition ?? null);
  const { system } = definition;
  const baseline = new BaselineStore(folder.dataDir).around(system, lastMatchOf(store, earlier), earlier.id)?.baseline;
  const copy = await startServerCopy(folder, {
    ...root,
    sandbox: null,
    onStage: (doing) => print(`${doing}.`),
    known: {
      addresses: ownAddresses(earlier).filter((address) => isIPv4(address)),
      interface: opened.values.server?.interface || 'eth0',
      complete: (host, restored) => completeCopy({ store, snapshot: earlier, opened }, host, restored),
    },
  });
  try {
    const ofCopy: SourceRequest = { settings, definition, baseDir: dirname(own.runbook.path), copy };
    const source = openSource(folder, ofCopy);
    const found = await source.read(signal);
    if (!hasSameDatabaseServers(found.deployment, earlier))
      throw new EngineError('refused', 'It has other database servers.');
    const measured = await measureProduction(folder, { system, request: ofCopy, reading: found, signal });
    const sides = baseline && measured && { copy: measured.measurement, earlier: baseline.measurement };
    const reading = withKnownPrograms(mergeReadings(found, earlier, opened), earlier, sides ?? null);
    const merged = sides && baseline && { ...baseline, measurement: mergeMeasurements(sides, reading.deployment) };
    const measure = async () => merged ?? null;
    const taken = { system, source, reading, measure, by, signal, at: copy.madeAt, exclude: settings.exclude };
    const result = await takeSnapshot(folder, taken);
    const snapshot = store.get(system, result.snapshot?.id ?? '');
    const unrestored = listNewData(found.deployment, earlier).map(({ name }) => name);
    const lacking = `No step restores the new data in ${listNames(unrestored)}. Fetch it with "blackstart restore".`;
    return { snapshot, isCurrent: true, lacking: unrestored.length === 0 ? undefined : lacking };
  } finally {
    await copy.stop();
  }
}

/** Returns null if the backup has no settings. */
async function examine(folder: DataFolder, request: CatchUpRequest, point: OpenRestorePoint): Promise<CaughtUp | null> {
  const { snapshot, by, print, signal } = request;
  const { own, backup, copy, secrets } = point;
  const known = describeKnown(new SnapshotStore(folder.dataDir), snapshot);
  const isListedQuickly =
    copy.size <= MAX_BYTES || (backup.engine !== null && repositoryOf(backup.engine) !== undefined);
  if (Date.parse(copy.made_at) <= known.matchedMs || !isListedQuickly) return null;
  const root: RootRequest = { ...keyOfBackup(own.runbook, own.check), backup, copy, secrets, by, signal };
  const listing = await listBackup(folder, root);
  if (listing === null) return null;
  const newer = findNewerFiles(listing, known);
  if (newer.length === 0) {
    print('The restore point has the same settings and software as the snapshot.');
    return { snapshot, isCurrent: listing.settings.some(({ name }) => name === '/etc/passwd') };
  }
  const found = `The restore point has newer versions of ${listNames(newer)}.`;
  const advice = 'Fetch what you need with "blackstart restore".';
  if (!listing.others.some(({ name }) => name === PACKAGE_DATABASE)) return { snapshot, lacking: `${found} ${advice}` };
  print(`${found} Reading it in a sandbox.`);
  try {
    return { ...(await readRoot(folder, request, point, root)), newer };
  } catch (thrown) {
    signal.throwIfAborted();
    return { snapshot, lacking: `${found} It could not be used. ${describeError(thrown)} ${advice}` };
  }
}

/** A failure must not stop the recovery, which can still use the snapshot. */
export async function catchUp(folder: DataFolder, request: CatchUpRequest): Promise<CaughtUp> {
  const { runbook, snapshot, slots, print, signal } = request;
  const since = formatUtcDateTime(iso(lastMatchOf(new SnapshotStore(folder.dataDir), snapshot)));
  for (const { called = runbook, check, chosen } of slots) {
    if (chosen === null) continue;
    const offered = { id: called, check, copy: chosen.name, location: chosen.location };
    try {
      const result = await withOfferedRestorePoint(folder, offered, (point) => examine(folder, request, point));
      if (result !== null) return result;
    } catch (thrown) {
      signal.throwIfAborted();
      print(`Warning: ${chosen.name} could not be searched for newer settings. ${describeError(thrown)}`);
    }
  }
  print(`Only the data is from the restore point. The settings and software are those of ${since}.`);
  return { snapshot };
}
