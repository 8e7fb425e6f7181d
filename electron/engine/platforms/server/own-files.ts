/** Selects the files that a snapshot stores although the new server keeps its own. No side effects. */
import type { ConfigFile, ServerSetup } from '../../snapshots/store/source.ts';
import { pathMatcher } from './name-patterns.ts';
import type { DiskEntry } from './read/disk-listing.ts';

type OwnFile = NonNullable<ServerSetup['own_files']>[number];

const MAX_BYTES = 65_536;
const MAX_FILES = 100;
const MACHINE_ID = '/etc/machine-id';
/** These describe the old disks and network, and are of no use on another server. */
const matchHardware = pathMatcher(['/etc/{adjtime,crypttab,fstab,iscsi,lvm,mdadm,multipath*,nvme,resolv.conf,zfs}']);
const GENERATED = /^#.*(?:generated|cloud-init|curtin|subiquity)/imu;

const isHostKey = ({ path }: { path: string }): boolean => /^\/etc\/ssh\/ssh_host_[\w.-]+$/u.test(path);

/** The machine id dates the first boot. What is older came with the provider's image. */
export function selectOwnFiles(entries: readonly DiskEntry[]): DiskEntry[] {
  const firstBoot = entries.find(({ path }) => path === MACHINE_ID)?.modified ?? Infinity;
  const small = entries.filter(({ path, size }) => size <= MAX_BYTES && path.isWellFormed());
  const edited = small.filter((one) => one.modified > firstBoot && !isHostKey(one) && matchHardware(one.path) === '');
  return [...small.filter(isHostKey), ...edited].slice(0, MAX_FILES);
}

export function describeOwnFiles(files: readonly ConfigFile[]): OwnFile[] {
  return files.flatMap(({ path, content }) => {
    const bytes = Buffer.from(content);
    return GENERATED.test(bytes.toString()) ? [] : { path, base64: bytes.toString('base64') };
  });
}

export const contentOf = ({ base64 }: OwnFile): Buffer => Buffer.from(base64, 'base64');
export const listHostKeys = ({ own_files: files = [] }: ServerSetup): OwnFile[] => files.filter(isHostKey);
export const listOwnEdits = ({ own_files: files = [] }: ServerSetup): OwnFile[] =>
  files.filter((file) => !isHostKey(file));
