/** Takes a folder that the target has restored, removes what a restore must not create, and lists it. */
import { REFUSED_ATTRIBUTES } from '../../base/files/attribute-rules.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { FileOwner, RestoredFile } from '../core/restored-files.ts';
import { plainPath } from '../streamed/entry-tree.ts';
import { nameOfBytes } from '../transfer/exact-names.ts';
import type { BackupFolder } from './restore-folders.ts';
import { type TargetCommands, TargetUnable } from './target-commands.ts';

const TAKE = scriptFile(new URL('./take.sh', import.meta.url));
const LIST_TREE = scriptFile(new URL('./list-tree.pl', import.meta.url));
const RECORD = /^([fdls]) (\d+) (\d+) ([0-7]+) (\d+) (-?\d+) (.*)$/su;
const TYPES: Readonly<Record<string, TargetEntry['type']>> = { f: 'file', d: 'folder', l: 'symlink' };

export interface TargetEntry extends RestoredFile {
  /** A special file has been removed. */
  type: 'file' | 'folder' | 'symlink' | 'special';
  /** The name with its exact bytes, which need not be UTF-8. */
  path: string;
  target: string;
  owner: FileOwner;
}

export interface TargetTree {
  /** Paths are those in the backup, whose top has the empty name. */
  entries: TargetEntry[];
  hasAttributes: boolean;
  hasAcls: boolean;
  /** Each kind of attribute that was removed, with the first path that had it. */
  removed: Map<string, string>;
}

/** @throws TargetUnable */
export async function takeFolder(commands: TargetCommands, { id, path }: BackupFolder): Promise<TargetTree> {
  const args = [id, path, commands.tree, LIST_TREE, ...REFUSED_ATTRIBUTES];
  const listing = await commands.read({ title: 'List the restored files', script: TAKE, args });
  const tree: TargetTree = { entries: [], hasAttributes: false, hasAcls: false, removed: new Map() };
  for (const [record, detail] of recordsOf(listing)) {
    if (record === 'end') return tree;
    if (record === 'kept any') tree.hasAttributes = true;
    else if (record === 'kept acl') tree.hasAcls = true;
    else if (record.startsWith('removed ')) tree.removed.set(record.slice('removed '.length), detail.slice(2));
    else tree.entries.push(parseEntry(record, detail));
  }
  throw new TargetUnable('it could not list the restored files');
}

function* recordsOf(listing: Buffer): Generator<[string, string]> {
  for (let start = 0; ;) {
    const middle = listing.indexOf(0, start);
    const end = middle < 0 ? -1 : listing.indexOf(0, middle + 1);
    if (end < 0) return;
    yield [listing.toString('latin1', start, middle), listing.toString('utf8', middle + 1, end)];
    start = end + 1;
  }
}

/** @param record Has one character for each byte. */
export function parseEntry(record: string, target: string): TargetEntry {
  const [, letter = '', uid, gid, mode = '', size, modified, path] = RECORD.exec(record) ?? [];
  // Files are copied to this laptop under these names.
  if (path === undefined || plainPath(path) !== path) throw new TargetUnable('its listing is invalid');
  const bytes = Buffer.from(path, 'latin1');
  const exact = nameOfBytes(bytes);
  return {
    type: TYPES[letter] ?? 'special',
    name: exact.isWellFormed() ? exact : bytes.toString(),
    path: exact,
    target,
    size: Number(size),
    mtimeMs: Number(modified) * 1000,
    owner: { uid: Number(uid), gid: Number(gid), mode: Number.parseInt(mode, 8) },
  };
}
