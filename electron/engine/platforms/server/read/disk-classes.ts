/** Puts each entry of a server's disks into exactly one class. No side effects. */
import { posix } from 'node:path';
import { SERVER_LIMITS, type StorageClass, type StoragePart } from '../../../../contract/server-storage.ts';
import type { Package } from '../dpkg/database.ts';
import { followsSystemd, isOwnUnit, pathMatcher } from '../name-patterns.ts';
import { NOT_NEEDED, OWN_PATHS } from '../not-restored.ts';
import { changeTimeOf, type DiskEntry } from './disk-listing.ts';
import { isServicePemFile } from './own-certificates.ts';
import type { PackageFiles } from './package-files.ts';
import { isStartFileOfAccount } from '../../../snapshots/store/start-files.ts';
import { PACKAGE_RECORDS } from '../../../snapshots/store/date-changes.ts';

export interface DiskRules {
  packages: Pick<PackageFiles, 'ownerOf' | 'isUnchanged' | 'isModified'>;
  /** The paths that the listing leaves out. No data folder may contain one, because a restore replaces it whole. */
  apart: readonly string[];
  /** The files that another system stores. */
  otherFiles: ReadonlySet<string>;
  /** These folders are data whatever their size. */
  data: readonly string[];
  /** These paths have the limits of programs. */
  include: readonly string[];
  excludedFiles: readonly string[];
  /** These folders are needed, although their names say otherwise. */
  usedCaches: readonly string[];
}

/** A folder with everything in it that no package has, or else the files directly in a folder that is divided. */
export interface FileGroup {
  path: string;
  /** Null for loose files, which a backup cannot bring back as a folder. */
  top: DiskEntry | null;
  /** It has programs, or the system's own records. */
  isSettings: boolean;
  /** It may be inside a data folder, so it never becomes one itself. */
  isInnerCache: boolean;
  limit: { bytes: number; files: number };
  /** Null once it exceeds its limit, or if it is declared as data. */
  entries: DiskEntry[] | null;
  bytes: number;
  diskBytes: number;
  files: number;
}

/** The standard folders whose children are unrelated to each other. */
const DIVIDED =
  /^\/(?:etc|media|mnt|opt|srv|usr(?:\/[^/]+)?|var(?:\/(?:cache|cache\/private|lib|lib\/private|local|opt|snap|spool))?)$/u;
const REVIEWED = ['/etc', '/var/spool/cron/crontabs', '/{root,home/*}/.ssh'];
const matchReviewed = pathMatcher(REVIEWED);
const matchSettings = pathMatcher([
  ...REVIEWED,
  '/{bin,lib,lib64,sbin,usr}',
  '/var/{cache/debconf,spool/cron}',
  '/var/lib/{apt,dpkg,pam,systemd,ucf}',
]);
const matchOwn = pathMatcher(OWN_PATHS);
const matchNotNeeded = pathMatcher(NOT_NEEDED);
const EXPECTED_FOLDER = /^\/var\/(?:backups|cache|log(?!\/journal\/)|tmp(?!\/systemd-))(?:\/[^/]+){0,2}$/u;
const CURRENT_LOG = /^\/var\/log\/(?:[^/]+\/){0,2}[^/]*log$/u;
const PROGRAM = /^\/(?:s?bin|lib\w*|opt|usr)\//u;
const MAX_EXPECTED = 2_000;
const MAX_GROUPS = 4_000;

export function ancestorsOf(path: string): string[] {
  const names = path.split('/').slice(1, -1);
  return names.map((_, index) => `/${names.slice(0, index + 1).join('/')}`);
}

/** Its changes are shown before a rebuild. */
export const isReviewed = (path: string): boolean => matchReviewed(path) !== '' && !path.includes('/known_hosts');

const findAround = (folders: readonly string[], path: string): string =>
  folders.find((folder) => path === folder || path.startsWith(`${folder}/`)) ?? '';

export class DiskClasses {
  readonly software = new Map<Package, DiskEntry[]>();
  readonly groups = new Map<string, FileGroup>();
  /** The folders that are in no group. */
  readonly folders: DiskEntry[] = [];
  /** Logs come back empty, because a service may not be allowed to create its own. */
  readonly logs: DiskEntry[] = [];
  readonly devices: string[] = [];
  /** These are reviewed like settings, but keep the class of their folder. */
  readonly startFiles: DiskEntry[] = [];
  readonly modifiedPrograms: string[] = [];
  readonly sparseFiles: string[] = [];
  /** The certificates and keys among the state of services. */
  readonly pemFiles: string[] = [];
  /** The files in /etc that stay the new server's own. */
  readonly ownFiles: DiskEntry[] = [];
  /** See `ServerSetup`. */
  readonly leftOut: string[] = [];
  readonly #packageRecords: DiskEntry[] = [];
  readonly #parts = new Map<string, StoragePart & { files: number }>();
  readonly #rules: DiskRules;
  readonly #divided: ReadonlySet<string>;
  readonly #wanted: readonly string[];
  readonly #innerCaches: readonly string[];

  constructor(rules: DiskRules) {
    this.#rules = rules;
    this.#wanted = [...rules.data, ...rules.include];
    this.#innerCaches = rules.usedCaches.filter(
      (path) => !path.startsWith('/var/cache/') && !this.#wanted.includes(path),
    );
    this.#divided = new Set([...rules.apart, ...this.#wanted].flatMap(ancestorsOf));
  }

  /** Lists what is in no group. */
  get parts(): StoragePart[] {
    return [...this.#parts.values()];
  }

  /** See `Reading.fileTimes`. */
  times(): Map<string, number> {
    const grouped = [...this.groups.values()].flatMap(({ entries }) => entries ?? []);
    const all = [...this.folders, ...grouped, ...this.startFiles, ...this.#packageRecords];
    return new Map(all.map((entry) => [entry.path, changeTimeOf(entry)]));
  }

  add(entry: DiskEntry): void {
    const { path, type } = entry;
    const { packages, otherFiles, excludedFiles, usedCaches } = this.#rules;
    if (path.startsWith(PACKAGE_RECORDS)) this.#packageRecords.push(entry);
    const owner = packages.ownerOf(path);
    const isOwnLink = path.startsWith('/etc/systemd/system/') && isOwnUnit(posix.basename(path));
    const isOfOwnPackage = type !== 'd' && owner !== undefined && owner.isOwn && !followsSystemd(owner.name);
    if (isOwnLink) return this.#leaveOut('own', entry);
    if (path === '/' || isOfOwnPackage || matchOwn(path) !== '') return this.#addOwn(entry);
    if (owner !== undefined && this.#isSoftware(entry, owner)) return this.#addSoftware(entry, owner);
    if (packages.isModified(path) && PROGRAM.test(path)) this.modifiedPrograms.push(path);
    if (otherFiles.has(path)) return this.#leaveOut('other-system', entry);
    if (!'fdlp'.includes(type)) return this.#addSpecial(entry);
    // The more specific rule wins.
    const kept = Math.max(
      matchSettings(path).length,
      findAround(this.#wanted, path).length,
      findAround(usedCaches, path).length,
    );
    if (matchNotNeeded(path).length > kept) return this.#addNotNeeded(entry);
    if (excludedFiles.includes(path)) return this.#leaveOut('not-needed', entry);
    if (findAround(excludedFiles, path) !== '') return this.#count('not-needed', entry);
    if (type !== 'd' || !this.#isDivided(path)) return this.#addToGroup(entry);
    this.folders.push(entry);
    this.#count('settings', entry);
  }

  /** dpkg does not record the owner and mode of a folder, so only the usual ones count as unchanged. */
  #isSoftware(entry: DiskEntry, owner: Package): boolean {
    if (entry.type !== 'd') return this.#rules.packages.isUnchanged(entry);
    const isUsual = entry.path.startsWith('/usr/') && entry.stamp.startsWith('755:0:0:');
    return isUsual && !owner.isOwn && !this.#wanted.includes(entry.path);
  }

  #addSoftware(entry: DiskEntry, owner: Package): void {
    const entries = this.software.get(owner) ?? [];
    // Another package's update changes the times of a shared folder.
    entries.push(entry.type === 'd' ? { ...entry, stamp: '', modified: 0 } : entry);
    this.software.set(owner, entries);
    this.#count('software', entry);
  }

  #addOwn(entry: DiskEntry): void {
    const isSetting = entry.type === 'f' && entry.path.startsWith('/etc/') && !this.#rules.packages.isUnchanged(entry);
    if (isSetting && this.ownFiles.length < MAX_EXPECTED) this.ownFiles.push(entry);
    this.#count('own', entry);
  }

  #leaveOut(kind: StorageClass, entry: DiskEntry): void {
    if (this.leftOut.length < MAX_EXPECTED) this.leftOut.push(entry.path.toWellFormed());
    this.#count(kind, entry);
  }

  #addSpecial(entry: DiskEntry): void {
    if (entry.type === 'c' && this.devices.length < MAX_EXPECTED) this.devices.push(entry.path);
    this.#count('not-needed', entry);
  }

  #addNotNeeded(entry: DiskEntry): void {
    const { path, type } = entry;
    const isShallow = path.split('/').length <= 4;
    const isExpected = EXPECTED_FOLDER.test(path) && (isShallow || this.folders.length < MAX_EXPECTED);
    if (type === 'd' && (isExpected || this.#rules.packages.ownerOf(path) !== undefined)) this.folders.push(entry);
    if (type === 'f' && CURRENT_LOG.test(path) && this.logs.length < MAX_EXPECTED) this.logs.push(entry);
    this.#count('not-needed', entry);
  }

  #isDivided(folder: string): boolean {
    return this.#divided.has(folder) || (DIVIDED.test(folder) && !this.#rules.data.includes(folder));
  }

  #addToGroup(entry: DiskEntry): void {
    const group = this.#groupOf(entry);
    if (entry.type !== 'd' && isStartFileOfAccount(entry.path) && this.startFiles.length < MAX_EXPECTED)
      this.startFiles.push(entry);
    if (entry.isSparse === true && this.sparseFiles.length < MAX_EXPECTED) this.sparseFiles.push(entry.path);
    if (entry.type === 'f' && isServicePemFile(entry) && this.pemFiles.length < MAX_EXPECTED)
      this.pemFiles.push(entry.path);
    group.bytes += entry.size;
    group.diskBytes += entry.diskBytes;
    if (entry.type !== 'd') group.files += 1;
    group.entries?.push(entry);
    if (group.bytes > group.limit.bytes || (group.entries?.length ?? 0) > group.limit.files) group.entries = null;
  }

  #pathOfGroup({ path, type, size }: DiskEntry): string {
    // SSH keys are settings, also inside a data folder.
    const reviewed = matchReviewed(path);
    if (reviewed.endsWith('/.ssh')) return reviewed;
    // So is a program in a cache, which backups usually exclude.
    const cache = findAround(this.#innerCaches, path);
    if (cache !== '') return cache;
    for (let end = path.indexOf('/', 1); end !== -1; end = path.indexOf('/', end + 1))
      if (!this.#isDivided(path.slice(0, end))) return path.slice(0, end);
    // One large file must not take the others out of the snapshot.
    const isAlone = type === 'd' || size > SERVER_LIMITS.state.bytes;
    return isAlone ? path : posix.dirname(path);
  }

  #groupOf(entry: DiskEntry): FileGroup {
    const { data, include } = this.#rules;
    const own = this.#pathOfGroup(entry);
    const isSurplus = this.groups.size >= MAX_GROUPS && !this.groups.has(own) && !data.includes(own);
    const path = isSurplus ? posix.dirname(own) : own;
    const known = this.groups.get(path);
    if (known !== undefined) return known;
    const isSettings =
      matchSettings(path) !== '' || findAround(include, path) !== '' || this.#innerCaches.includes(path);
    const group: FileGroup = {
      path,
      isInnerCache: this.#innerCaches.includes(path),
      top: entry.type === 'd' && entry.path === path && path.isWellFormed() ? entry : null,
      isSettings,
      limit: isSettings || path.startsWith('/opt/') ? SERVER_LIMITS.programs : SERVER_LIMITS.state,
      entries: data.includes(path) ? null : [],
      bytes: 0,
      diskBytes: 0,
      files: 0,
    };
    this.groups.set(path, group);
    return group;
  }

  #count(kind: StorageClass, { path: full, type, diskBytes }: DiskEntry): void {
    const path = /^\/(?:(?:usr|var)\/)?[^/]*/u.exec(full)?.[0].toWellFormed() ?? '/';
    const key = `${kind} ${path}`;
    const part = this.#parts.get(key) ?? { class: kind, path, bytes: 0, files: 0 };
    part.bytes += diskBytes;
    if (type !== 'd') part.files += 1;
    this.#parts.set(key, part);
  }
}
