/** Finds the mounts whose files are not in a backup of a root file system. Most backup tools skip them silently. */
import { posix } from 'node:path';
import { withoutCredentials } from '../../base/secrets/without-credentials.ts';
import { unescapeMountField } from '../../base/files/mount-table.ts';

export interface AbsentMount {
  /** Absolute, without a trailing slash. */
  path: string;
  source: string;
}

/** The texts of /etc/fstab and /etc/vzdump/pct.conf, where the backup has them. */
export interface MountFiles {
  fstab?: string | null | undefined;
  pctConf?: string | null | undefined;
}

const TYPES_WITHOUT_DATA =
  /^(?:swap|ignore|proc|devpts|mqueue|cgroup2?|bpf|pstore|binfmt_misc|nfsd|iso9660|udf|(?:tmp|ram|devtmp|sys|debug|trace|config|security|hugetlb|efivar|rpc_pipe)fs)(?:,|$)/u;
const PATHS_WITHOUT_DATA = /^\/(?:$|(?:var\/)?tmp$|(?:boot|efi|dev|proc|sys)(?:\/|$)|media\/(?:cdrom|floppy)\d*$)/u;

function parseEntry(line: string): (AbsentMount & { isBind: boolean })[] {
  const [source = '', path = '', type = '', options = ''] = line.trim().split(/\s+/u).map(unescapeMountField);
  if (source.startsWith('#') || path === '' || TYPES_WITHOUT_DATA.test(type)) return [];
  const isBind = /(?:^|,)r?bind(?:,|$)/u.test(options);
  if (isBind && /^\/(?:dev|proc|sys|run)(?:\/|$)/u.test(source)) return [];
  return [{ path: posix.resolve('/', path), source, isBind }];
}

function parsePctLine(line: string): AbsentMount[] {
  const [, key, value = ''] = /^(mp\d+|lxc\.mount\.entry)\s*[:=]\s*(.*)$/u.exec(line.trim()) ?? [];
  if (key === 'lxc.mount.entry') return parseEntry(value);
  const fields = value.split(',');
  const valueOf = (name: string): string | undefined =>
    fields.find((field) => field.startsWith(`${name}=`))?.slice(name.length + 1);
  const path = valueOf('mp');
  const source = valueOf('volume') ?? fields.find((field) => !field.includes('=')) ?? '';
  // vzdump saves a storage volume that has backup=1, so one without files was empty.
  const isSaved = valueOf('backup') === '1' && !source.startsWith('/');
  return path === undefined || isSaved ? [] : [{ path: posix.resolve('/', path), source }];
}

/** The source of a FUSE mount may contain its password. */
function describeSource(source: string): string {
  const isPlain = /^(?:\/(?!\/)|[A-Z]+=|[^@=?]*$)/u.test(source);
  return isPlain ? source : (withoutCredentials(source) ?? 'a remote server');
}

/** @param hasFiles Whether the backup has a file at or below an absolute path. */
export function listAbsentMounts({ fstab, pctConf }: MountFiles, hasFiles: (path: string) => boolean): AbsentMount[] {
  // The files of a bind mount may be stored under its source.
  const ofFstab = (fstab ?? '')
    .split('\n')
    .flatMap(parseEntry)
    .filter(({ source, isBind }) => !(isBind && hasFiles(posix.resolve('/', source))));
  // The sections that follow describe snapshots and pending changes.
  const [current = ''] = (pctConf ?? '').split(/^\[/mu);
  const mounts = [...ofFstab, ...current.split('\n').flatMap(parsePctLine)];
  const byPath = new Map(mounts.map(({ path, source }) => [path, { path, source: describeSource(source) }]));
  return [...byPath.values()].filter(({ path }) => !PATHS_WITHOUT_DATA.test(path) && !hasFiles(path));
}
