/** Collects what a rebuild merges with the target's own instead of copying it. No side effects. */
import { posix } from 'node:path';
import type { HostJob } from '../../../../contract/host-jobs.ts';
import type { ConfigFile, ServerSetup } from '../../../snapshots/store/source.ts';
import { sortedByPath } from '../../../snapshots/store/digest-reading.ts';
import { isPartOfOs } from '../../systemd/read/operating-system.ts';
import { followsSystemd, isOwnUnit, pathMatcher } from '../name-patterns.ts';
import { OWN_PATHS } from '../not-restored.ts';
import { describeOwnFiles } from '../own-files.ts';
import type { DiskClasses } from './disk-classes.ts';
import { ownerOfEntry } from './disk-listing.ts';
import type { Layout } from './layout.ts';
import type { PackageAnswers, PackageFiles } from './package-files.ts';
import type { ServerUnits } from './server-units.ts';

interface Evidence {
  answers: PackageAnswers;
  packages: PackageFiles;
  classes: DiskClasses;
  layout: Layout;
  units: ServerUnits;
  jobs: readonly HostJob[];
  fstab: string;
  attributed: string[];
  ownFiles: readonly ConfigFile[];
}

/** cron ignores a name with a dot. */
const HELD_PREFIX = '.blackstart-held-';
const CRON_SCRIPT = /^\/etc\/cron\.\w+\/[\w-]+$/u;
const matchOwn = pathMatcher(OWN_PATHS);

/** The new server has its own disks and swap. It must still boot if one of the other mounts fails. */
export function selectMounts(fstab: string): string[] {
  return fstab.split('\n').flatMap((line) => {
    const [source = '', path = '', type = '', options = 'defaults'] = line.trim().split(/\s+/u);
    const isDisk = /^(?:#|\/dev\/|[A-Z]+=)/u.test(source) || ['swap', 'zfs'].includes(type);
    if (isDisk || !/^\/./u.test(path) || matchOwn(path) !== '') return [];
    return `${source} ${path} ${type} ${[...new Set([...options.split(','), 'nofail'])].join(',')} 0 0`;
  });
}

export function selectSwapFiles(fstab: string): string[] {
  return fstab.split('\n').flatMap((line) => {
    const [source = '', , type] = line.trim().split(/\s+/u);
    return type === 'swap' && /^\/(?!dev\/)./u.test(source) ? source : [];
  });
}

export function describeSetup({
  answers,
  packages,
  classes,
  layout,
  units,
  jobs,
  fstab,
  attributed,
  ownFiles,
}: Evidence): ServerSetup & { cronFiles: string[] } {
  const lists = [...classes.software.values(), ...[...classes.groups.values()].map(({ entries }) => entries ?? [])];
  const inEtc = lists.flatMap((entries) => entries.filter(({ path }) => path.startsWith('/etc/')));
  const present = new Set(inEtc.map(({ path }) => path.replace(HELD_PREFIX, '')));
  const isHeld = (path: string): boolean => {
    const owner = packages.ownerOf(path);
    const isRoutine =
      owner !== undefined && (isPartOfOs(owner.name) || owner.isEssential || isPartOfOs(posix.basename(path)));
    return CRON_SCRIPT.test(path) && !isRoutine && !jobs.some(({ file }) => file === path);
  };
  const conffiles = packages.packages.filter(({ isOwn }) => !isOwn).flatMap((one) => one.conffiles);
  return {
    status: answers.status,
    diversions: answers.diversions,
    deleted: conffiles.filter((path) => path.startsWith('/etc/') && !present.has(path) && matchOwn(path) === ''),
    disabled: layout.disabledUnits.filter((name) => !isOwnUnit(name)),
    supporting: units.supporting,
    attributed,
    cronFiles: [...present].filter(isHeld).sort(),
    mounts: selectMounts(fstab),
    sparse_files: classes.sparseFiles.map((path) => path.toWellFormed()),
    left_out: classes.leftOut.toSorted(),
    own_updates: packages.packages.filter(({ name }) => followsSystemd(name)).map(({ id }) => id),
    own_files: describeOwnFiles(sortedByPath(ownFiles)),
    interface: layout.interfaces[0] ?? '',
    logs: classes.logs.map((entry) => ({ path: entry.path.toWellFormed(), ...ownerOfEntry(entry) })),
    devices: classes.devices.map((path) => path.toWellFormed()),
  };
}
