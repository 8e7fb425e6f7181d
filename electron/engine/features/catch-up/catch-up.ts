/**
 * Looks for settings and software in a restore point that are newer than the server's snapshot. A backup with all of /etc
 * is then started in a sandbox and stored as a new snapshot, as for a lost server. Of any other, they are only named.
 */
import { isIPv4 } from 'node:net';
import { dirname } from 'node:path';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { shellCommand } from '../../../contract/quoting.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { formatBytes, formatUtcDateTime, iso } from '../../../contract/wording.ts';
import { findFile, FILE_PACKING, type FileList } from '../../backups/core/file-list.ts';
import { repositoryOf, FORMATS } from '../../detection/formats/registry.ts';
import { packListing, unpackListing } from '../../comparison/host/disk-listing.ts';
import type { Measurement } from '../../comparison/measurement.ts';
import { BaselineStore } from '../../comparison/store.ts';
import { keyOfBackup } from '../../checks/restore-test/test-context.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { openSource } from '../../platforms/open-source.ts';
import { serverOf, setupOf } from '../../platforms/server/rebuild/server-snapshot.ts';
import { ownAddresses } from '../../rebuild/addresses.ts';
import { type CatchUpRequest, type CaughtUp, lastMatchOf } from '../../rebuild/catch-up.ts';
import { requireSnapshots } from '../../runbooks/system-file/rebuild/compile-rebuild.ts';
import { listUsedIds, planIdMap } from '../../sandbox/id-map.ts';
import { listNames } from '../../snapshots/links/describe-need.ts';
import { isSameHost } from '../../snapshots/links/provides.ts';
import type { SourceRequest } from '../../snapshots/sources/source-request.ts';
import { listStoredLayers } from '../../snapshots/store/layer-images.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import type { CopyHost } from '../lost-server/copy-host.ts';
import { hasAllSettings, hasSoftware } from '../lost-server/find-root.ts';
import { type RestoredRoot, type RootRequest, restoreToSandbox } from '../lost-server/restore-root.ts';
import { startServerCopy } from '../lost-server/server-copy.ts';
import { withoutCredentials } from '../recovery-plan/safe-text.ts';
import { measureProduction } from '../refresh/record-baseline.ts';
import { takeSnapshot } from '../refresh/take-snapshot.ts';
import { type OpenRestorePoint, withOfferedRestorePoint } from '../test-and-restore/test-offered-restore-point.ts';
import { completeCopy, completePartialCopy } from './complete-copy.ts';
import {
  hasSameDatabaseServers,
  listNewData,
  mergeMeasurements,
  mergeReadings,
  withKnownPrograms,
} from './merge-readings.ts';
import { findNewerFiles, type KnownServer, type BackupListing } from './newer-files.ts';
import {
  isExcluded,
  listUnitsWithoutPackage,
  mergeListings,
  type PartialBackup,
  withEarlierLayers,
} from './partial-backup.ts';
import { FILES } from '../../backups/contents/content.ts';
import { PackedList } from '../../backups/core/packed-list.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { listWholeBackup, type RestoredFile } from '../../backups/core/restored-files.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { judgeNode } from '../../restore/judge/judge-node.ts';
import { openForRestore } from '../../restore/open/open-for-restore.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';

/** Reading a larger backup twice would delay the recovery by too much, so only its /etc is read. */
const MAX_BYTES = 20e9;
const PACKAGE_DATABASE = '/var/lib/dpkg/status';
const RELEASE_FILES = new Map([
  ['debian', { file: 'etc/debian_version', version: /^(\d+)\./u }],
  ['ubuntu', { file: 'etc/lsb-release', version: /^DISTRIB_RELEASE=(.+)/mu }],
]);

const isSetting = (path: string): boolean => path.startsWith('/etc/');

function describeKnown(store: SnapshotStore, snapshot: Snapshot): KnownServer {
  const matchedMs = lastMatchOf(store, snapshot);
  const disk = new BaselineStore(store.dataDir).around(snapshot.system, matchedMs, snapshot.id)?.baseline.measurement
    .server?.disk;
  const others = store.systems().flatMap((system) => (system === snapshot.system ? [] : (store.latest(system) ?? [])));
  const neighbours = others.filter(({ host }) => isSameHost(host, snapshot.host));
  return { snapshot, neighbours, matchedMs, disk: disk && unpackListing(disk.entries) };
}

/** Settings must come with their owners, and must fit the snapshot's software. */
async function requireUsableSettings(
  host: CopyHost,
  { folder, paths }: RestoredRoot,
  earlier: Snapshot,
): Promise<void> {
  if (paths.get('etc/shadow')?.recorded?.uid !== 0)
    throw new EngineError('refused', 'It does not have the owners of the files.');
  const [distribution = '', release = ''] = serverOf(earlier).release.split(' ');
  const { file, version } = RELEASE_FILES.get(distribution) ?? {};
  const found = file === undefined ? undefined : version?.exec(await host.read(folder + file))?.[1];
  if (found !== undefined && /^\d/u.test(release) && found !== release)
    throw new EngineError('refused', `Its settings are for release ${found}, and the snapshot has ${release}.`);
}

function withMergedListing(measurement: Measurement, earlier: Measurement, backup: PartialBackup): Measurement {
  const { server } = measurement;
  const disk = earlier.server?.disk;
  if (server?.disk === undefined || disk === undefined) return measurement;
  const entries = packListing(mergeListings(backup, unpackListing(server.disk.entries)));
  return { ...measurement, server: { ...server, disk: { ...disk, entries } } };
}

/** @param unused The newer paths that the copy did not get. */
function describeLacking(unrestored: readonly string[], units: readonly string[], unused: readonly string[]): string {
  const files = unused.filter((path) => path !== PACKAGE_DATABASE);
  const sentences = [
    unrestored.length > 0 &&
      `No step restores the new data in ${listNames(unrestored)}. Fetch it with "blackstart restore".`,
    files.length > 0 &&
      `Of a backup above ${formatBytes(MAX_BYTES)}, only /etc is used. Fetch the newer ${listNames(files)} with "blackstart restore".`,
    units.length > 0 && `The restore point enables ${listNames(units)}, whose package the snapshot lacks. Install it.`,
    files.length < unused.length && "Production's packages have changed since the snapshot. Update them.",
  ];
  return sentences.filter(Boolean).join(' ');
}

function adviseFetching({ backup, copy }: OpenRestorePoint): string {
  // --time selects the latest restore point before it.
  const time = `${iso(Date.parse(copy.made_at) + 1000).slice(0, 19)}Z`;
  const options = ['--time', time, '--only', 'etc', '--to', 'NEW-FOLDER'];
  const command = shellCommand(['blackstart', 'restore', withoutCredentials(backup.pattern), ...options]);
  return `To fetch the settings, run: ${command}`;
}

async function readCopy(
  folder: DataFolder,
  request: CatchUpRequest,
  { own }: OpenRestorePoint,
  root: RootRequest,
  { isPartial, newer, disk, matchedMs }: KnownServer & { isPartial: boolean; newer: string[] },
): Promise<CaughtUp> {
  const { snapshot: earlier, opened, by, print, signal } = request;
  const store = new SnapshotStore(folder.dataDir);
  const { system: definition, settings } = requireSnapshots(own.runbook.system?.definition ?? null);
  const { system } = definition;
  const baseline = new BaselineStore(folder.dataDir).around(system, lastMatchOf(store, earlier), earlier.id)?.baseline;
  const stored = { store, snapshot: earlier, opened };
  let partial: PartialBackup | undefined;
  const complete = async (host: CopyHost, restored: RestoredRoot): Promise<void> => {
    if (!isPartial) return completeCopy(stored, host, restored);
    await requireUsableSettings(host, restored, earlier);
    partial = { root: restored, snapshot: earlier, setup: setupOf(opened), disk, matchedMs };
    await completePartialCopy(stored, host, restored, partial);
  };
  const copy = await startServerCopy(folder, {
    ...root,
    sandbox: null,
    onStage: (doing) => print(`${doing}.`),
    known: {
      addresses: ownAddresses(earlier).filter((address) => isIPv4(address)),
      interface: opened.values.server?.interface || 'eth0',
      isPartial,
      ids: planIdMap(listUsedIds(earlier, baseline?.measurement)),
      complete,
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
    let reading = withKnownPrograms(mergeReadings(found, earlier, opened), earlier, sides ?? null);
    let measurement = sides && mergeMeasurements(sides, reading.deployment);
    if (partial !== undefined) {
      reading = withEarlierLayers(reading, partial, listStoredLayers(store.images, earlier));
      measurement &&= baseline && withMergedListing(measurement, baseline.measurement, partial);
    }
    const measure = async () => (baseline && measurement ? { ...baseline, measurement } : null);
    const taken = { system, source, reading, measure, by, signal, at: copy.madeAt, exclude: settings.exclude };
    const result = await takeSnapshot(folder, taken);
    if (result.outcome === 'stopped') throw new EngineError('refused', 'Its services do not start in a sandbox.');
    const snapshot = store.get(system, result.snapshot?.id ?? '');
    const unrestored = listNewData(found.deployment, earlier).map(({ name }) => name);
    const units = partial === undefined ? [] : listUnitsWithoutPackage(partial);
    const unused = newer.filter((path) => (root.part ? !isSetting(path) : isPartial && path === PACKAGE_DATABASE));
    const isUsed = (path: string): boolean => !unused.includes(path) && !(partial && isExcluded(partial, path));
    const lacking = describeLacking(unrestored, units, unused) || undefined;
    return { snapshot, isCurrent: true, newer: newer.filter(isUsed), lacking };
  } finally {
    await copy.stop();
  }
}

/** Returns null if the backup has no settings. */
async function examine(folder: DataFolder, request: CatchUpRequest, point: OpenRestorePoint): Promise<CaughtUp | null> {
  const { snapshot, by, isAttack, print, signal } = request;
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
  const advice = adviseFetching(point);
  const has = (path: string): boolean =>
    findFile(listing.others, `/${path}`) !== undefined || listing.settings.some(({ name }) => name === `/${path}`);
  const isLarge = copy.size > MAX_BYTES;
  const isPartial = isLarge || !hasSoftware(has);
  if (isPartial && isAttack) return { snapshot, lacking: `${found} They are not used after an attack. ${advice}` };
  if (!hasAllSettings(has) || (isLarge && !newer.some(isSetting))) return { snapshot, lacking: `${found} ${advice}` };
  print(`${found} Reading it in a sandbox.`);
  try {
    const bytes = listing.settings.reduce((sum, { size }) => sum + size, 0);
    const wanted = isLarge ? { ...root, part: { path: 'etc', bytes } } : root;
    return await readCopy(folder, request, point, wanted, { ...known, isPartial, newer });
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

const SETTINGS = 'etc';

/** @throws EngineError `bad` if the backup cannot be read */
async function listFiles(spec: BackupSpec, given: BackupContext): Promise<FileList> {
  const withoutSettings = new AbortController();
  const context: BackupContext = {
    ...given,
    passwordSecret: spec.cipher?.secret ?? given.passwordSecret,
    signal: AbortSignal.any([given.signal, withoutSettings.signal]),
  };
  const onListed = (names: Iterable<string>): void => {
    if (!Iterator.from(names).some((name) => name.startsWith(`${SETTINGS}/`))) withoutSettings.abort();
  };
  let files: FileList | undefined;
  const opening = { spec: { ...spec, level: 'restored' }, context, isPart: false, enclosure: undefined } as const;
  const node = await openForRestore(
    { ...opening, only: SETTINGS, paths: [SETTINGS], onListed },
    async ({ restored }) => {
      files = restored?.files && listWholeBackup(restored.files);
    },
  );
  if (withoutSettings.signal.aborted) return [];
  if (files === undefined) throw new EngineError('bad', judgeNode(node, { isCheck: true }).summary);
  return files;
}

/**
 * Lists a restore point's files. Of a repository, only /etc is read for that. Returns null if the backup has no /etc at
 * its top.
 */
function listBackup(folder: DataFolder, request: RootRequest): Promise<BackupListing | null> {
  return restoreToSandbox(folder, request, SETTINGS, async (spec, context) => {
    if (FORMATS[spec.engine].content !== FILES) return null;
    const files = await withStoredCredentials(spec, context, (withKeys) => listFiles(spec, withKeys));
    const settings: RestoredFile[] = [];
    const others = new PackedList(FILE_PACKING);
    for (const { name, size, mtimeMs } of files)
      (name.startsWith(`${SETTINGS}/`) ? settings : others).push({ name: `/${name}`, size, mtimeMs });
    return settings.length === 0 ? null : { settings, others };
  });
}
