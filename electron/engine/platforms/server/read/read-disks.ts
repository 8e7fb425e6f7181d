/** Takes everything on a server's disks, and subtracts what comes back in another way or is not needed. */
import { posix } from 'node:path';
import type { ServerStorage, StorageClass, StoragePart } from '../../../../contract/server-storage.ts';
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import type { SettingsOf } from '../../../runbooks/system-file/platforms/platform-model.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import { isInside } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { ConfigFile, FetchFiles } from '../../../snapshots/store/source.ts';
import { isOwnSnap } from '../name-patterns.ts';
import { selectOwnFiles } from '../own-files.ts';
import { DiskClasses } from './disk-classes.ts';
import { listDisks, SLOW_ANSWER } from './disk-listing.ts';
import type { Layout } from './layout.ts';
import type { PackageFiles } from './package-files.ts';
import { type DiskPlan, planLayers, selectReviewed } from './plan-layers.ts';
import { readSettingsFiles } from './settings-files.ts';
import { deviceOf } from '../../../snapshots/compose-file/bound-volumes.ts';
import type { OtherSystem } from '../../../snapshots/sources/source-request.ts';

interface DiskRequest {
  settings: SettingsOf<'server'>;
  layout: Layout;
  packages: PackageFiles;
  /** The container systems of this server. */
  neighbours: readonly OtherSystem[];
  /** Dumps replace the first. The second can also come back as files. */
  databaseFolders: { dumped: readonly string[]; copied: readonly string[] };
  usedCaches: readonly string[];
  /** Those of fstab. The copy of a lost server does not use them. */
  swapFiles: readonly string[];
  fetchFiles: FetchFiles;
  signal: AbortSignal;
}

export interface DiskReading extends Omit<DiskPlan, 'parts'> {
  classes: DiskClasses;
  files: ConfigFile[];
  ownFiles: ConfigFile[];
  /** See `ServerSetup`. */
  attributed: string[];
  storage: ServerStorage;
}

/** A file system's own records, and deleted files that are still open, take some space too. */
const TOLERANCE = { bytes: 1_000_000_000, share: 0.05 };

const normalise = (paths: readonly string[] = []): string[] => paths.map((path) => posix.resolve('/', path));

function listApart({ layout, neighbours, databaseFolders, swapFiles }: DiskRequest): [string, StorageClass][] {
  const items = neighbours.flatMap(({ data }) => data);
  const ofOthers = items.map((item) => (item.kind === 'folder' ? (item.path ?? '') : deviceOf(item)));
  // A container may mount a system folder, which the server needs itself.
  const isOwn = (path: string): boolean => /^\/?$|^\/(?:etc|home|root|usr|var|var\/lib|var\/log)$/u.test(path);
  const classes = new Map<string, StorageClass>();
  for (const path of [...layout.engineFolders, ...ofOthers]) classes.set(path, 'other-system');
  for (const path of databaseFolders.dumped) classes.set(path, 'databases');
  for (const path of [...layout.notNeeded, ...swapFiles]) classes.set(path, 'not-needed');
  const paths = [...classes.keys()].filter((path) => !isOwn(path));
  const isCovered = (path: string): boolean =>
    layout.unlisted.some((mount) => isInside(path, mount)) ||
    paths.some((other) => other !== path && isInside(path, other));
  return [...classes].filter(([path]) => !isOwn(path) && !isCovered(path));
}

async function measure(host: ProductionHost, [path, kind]: [string, StorageClass]): Promise<StoragePart[]> {
  const { stdout } = await host.ask('disk_usage', [path], SLOW_ANSWER);
  const bytes = Number.parseInt(stdout.toString(), 10);
  return Number.isNaN(bytes) ? [] : [{ class: kind, path, bytes, files: null }];
}

export function checkSum({ parts, used_bytes: used }: ServerStorage): SnapshotGap[] {
  const counted = parts.reduce((sum, { bytes }) => sum + bytes, 0);
  if (used === null || used - counted <= Math.max(TOLERANCE.bytes, used * TOLERANCE.share)) return [];
  const text =
    'The disks use more space than their files account for, so some files may be hidden below a mount point.';
  return [gap('backups', 'unknown', `${text} Compare df with du, or exclude "disk-usage".`, 'disk-usage')];
}

function nameUnrestored({ snaps, machines, networkMounts }: Layout): SnapshotGap[] {
  const named = (id: string, text: string): SnapshotGap =>
    gap('config', 'warn', `${text} If it comes back in another way, exclude "${id}".`, id);
  return [
    ...snaps.filter((name) => !isOwnSnap(name)).map((name) => named(`snap:${name}`, `The snap ${name} is not stored.`)),
    ...machines.map((name) => named(`machine:${name}`, `The virtual machine ${name} is not read or tested.`)),
    ...networkMounts.map(({ path, source }) =>
      named(`mount:${path}`, `${path} is mounted from ${source}, so its content is not stored.`),
    ),
  ];
}

export async function readDisks(host: ProductionHost, request: DiskRequest): Promise<DiskReading> {
  const { settings, layout, packages, neighbours } = request;
  const apart = listApart(request);
  const paths = apart.map(([path]) => path);
  const excluded = (prefix: string): string[] =>
    Object.keys(settings.exclude ?? {}).flatMap((key) =>
      key.startsWith(`${prefix}/`) ? key.slice(prefix.length) : [],
    );
  const ofOthers = neighbours.flatMap(({ files }) => files).filter(({ kind }) => kind !== 'folder');
  const classes = new DiskClasses({
    packages,
    apart: paths,
    otherFiles: new Set(ofOthers.map(({ path }) => path).filter((path) => !/^\/(?:etc|usr)\//u.test(path))),
    data: normalise([...(settings.data ?? []), ...excluded('folder:'), ...request.databaseFolders.copied]),
    usedCaches: request.usedCaches,
    include: normalise(settings.include),
    excludedFiles: normalise(excluded('file:')),
  });
  const errors = await listDisks(host, [...layout.unlisted, ...paths], (entry) => classes.add(entry));
  const reviewed = selectReviewed(classes, (path) => packages.ownerOf(path) !== undefined);
  const own = selectOwnFiles(classes.ownFiles);
  const wanted = [...reviewed, ...own];
  const [{ files: fetched, plain }, measured] = await Promise.all([
    readSettingsFiles(request.fetchFiles(wanted, 'gzip', request.signal), wanted),
    Promise.all(apart.map((one) => measure(host, one))),
  ]);
  const isOwn = (file: ConfigFile): boolean => own.some(({ path }) => path === file.path);
  const files = fetched.filter((file) => !isOwn(file));
  const { parts, ...plan } = planLayers(classes, plain);
  const markSwap = (part: StoragePart): StoragePart =>
    request.swapFiles.includes(part.path) ? { ...part, is_swap: true } : part;
  const storage = { parts: [...parts, ...measured.flat().map(markSwap)], used_bytes: layout.usedBytes };
  const unlisted = errors.map((error) =>
    gap('backups', 'unknown', `Some files could not be listed (${error}). Fix this, then refresh the snapshot.`),
  );
  const gaps = [...plan.gaps, ...unlisted, ...checkSum(storage), ...nameUnrestored(layout)];
  const attributed = files.map(({ path }) => path).filter((path) => !plain.has(path));
  return { ...plan, attributed, classes, files, ownFiles: fetched.filter(isOwn), storage, gaps };
}
