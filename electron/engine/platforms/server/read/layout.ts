/** Parses the answer to `layout`: a server's mounts, and what else its files do not show. */
import { posix } from 'node:path';
import type { NetworkMount } from '../../../../contract/host-jobs.ts';
import { withoutCredentials } from '../../../base/secrets/without-credentials.ts';
import { unescapeMountField } from '../../../base/files/mount-table.ts';

export interface Layout {
  /** The mounts that are on no local disk, or show a folder a second time. */
  unlisted: string[];
  networkMounts: NetworkMount[];
  usedBytes: number | null;
  /** Swap files and backup repositories. */
  notNeeded: string[];
  engineFolders: string[];
  /** The links into /usr, such as /bin. */
  merged: string[];
  /** The one with the default route comes first. */
  interfaces: string[];
  disabledUnits: string[];
  snaps: string[];
  machines: string[];
}

interface Mount extends NetworkMount {
  device: string;
  /** The folder of the file system that it shows. */
  root: string;
}

const LOCAL_DISK = /^(?:ext[234]|xfs|btrfs|zfs|bcachefs|f2fs|jfs|reiserfs|vfat|exfat|ntfs3?|fuseblk)$/u;
const EXACT_USAGE = /^(?:ext[234]|xfs|vfat)$/u;
const WITHOUT_DATA =
  /^(?:tmpfs|ramfs|squashfs|iso9660|nsfs|proc|sysfs|devtmpfs|devpts|rpc_pipefs|fuse\.(?:lxcfs|snapfuse))$/u;
const KERNEL_FOLDERS = ['/dev', '/proc', '/run', '/sys'];
const ENGINE_FOLDERS = ['/var/lib/containerd', '/var/lib/containers', '/var/lib/docker'];

const contains = (folder: string, path: string): boolean => folder === '/' || `${path}/`.startsWith(`${folder}/`);

function parseMount(line: string): Mount {
  const fields = line.split(' ').map(unescapeMountField);
  const [device = '', root = '', path = ''] = fields.slice(2);
  const [type = '', source = ''] = fields.slice(fields.indexOf('-') + 1);
  return { device, root, path, type, source };
}

export function parseLayout(output: string): Layout {
  const lines = Map.groupBy(output.split('\n'), (line) => line.split(' ', 1)[0]);
  const valuesOf = (key: string): string[] => [...new Set(lines.get(key))].map((line) => line.slice(key.length + 1));
  const engineFolders = [...new Set([...ENGINE_FOLDERS, ...valuesOf('engine').filter((path) => /^\/./u.test(path))])];
  // A later mount hides an earlier one.
  const visible = Map.groupBy(valuesOf('mount').map(parseMount), ({ path }) => path);
  const mounts = [...visible.values()]
    .flatMap((stacked) => stacked.slice(-1))
    .filter(({ path }) => ![...KERNEL_FOLDERS, ...engineFolders].some((folder) => path.startsWith(`${folder}/`)))
    .toSorted((a, b) => Number(b.path === '/') - Number(a.path === '/') || a.root.length - b.root.length);
  const isRepeated = (mount: Mount, index: number): boolean =>
    mounts.slice(0, index).some(({ device, root }) => device === mount.device && contains(root, mount.root));
  const distinct = mounts.filter((mount, index) => !isRepeated(mount, index));
  const disks = distinct.filter(({ path, type }) => path === '/' || LOCAL_DISK.test(type));
  const foreign = distinct.filter((mount) => !disks.includes(mount) && !WITHOUT_DATA.test(mount.type));
  const used = valuesOf('used').filter((line) => disks.some(({ path }) => /^\d{1,15} (.*)/u.exec(line)?.[1] === path));
  const isExact = used.length > 0 && disks.every(({ type, root }) => EXACT_USAGE.test(type) && root === '/');
  return {
    unlisted: [...KERNEL_FOLDERS, ...mounts.filter((mount) => !disks.includes(mount)).map(({ path }) => path)],
    networkMounts: foreign.map(({ path, type, source }) => ({
      path,
      type,
      source: withoutCredentials(source) ?? type,
    })),
    usedBytes: isExact ? used.reduce((sum, line) => sum + Number.parseInt(line, 10), 0) : null,
    notNeeded: [...valuesOf('swap').map(unescapeMountField), ...valuesOf('repository')],
    engineFolders,
    merged: valuesOf('merged'),
    interfaces: valuesOf('interface'),
    disabledUnits: valuesOf('disabled'),
    snaps: valuesOf('snap').map((path) => posix.basename(path)),
    machines: valuesOf('machine').map((name) => posix.parse(name).name),
  };
}
