/** Lists the folders that the target has restored, after it has removed what a restore must not create. */
import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { REFUSED_ATTRIBUTES } from '../../base/files/attribute-rules.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { PackedList, type Packing } from '../core/packed-list.ts';
import type { FileOwner, RestoredFile } from '../core/restored-files.ts';
import { plainPath } from '../streamed/entry-tree.ts';
import { nameOfBytes } from '../transfer/exact-names.ts';
import { type TargetCommands, TargetUnable } from './target-commands.ts';
import type { BackupFolder } from './folder-restore.ts';

const LIST = scriptFile(new URL('./list.sh', import.meta.url));
const LIST_TREE = scriptFile(new URL('./list-tree.pl', import.meta.url));
const RECORD = /^([fdls]) (\d+) (\d+) ([0-7]+) (\d+) (-?\d+) (.*)$/su;
const ENTRY = /^[fdls] /u;
const NOT_ASCII = /[^\0-\x7f]/u;
const TYPES: Readonly<Record<string, TargetEntry['type']>> = { f: 'file', d: 'folder', l: 'symlink' };
const ALL_TYPES = ['file', 'folder', 'symlink', 'special'] as const;

export interface TargetEntry extends RestoredFile {
  /** A special file has been removed. */
  type: (typeof ALL_TYPES)[number];
  /** The name with its exact bytes, which need not be UTF-8. */
  path: string;
  target: string;
  owner: FileOwner;
}

export const TARGET_PACKING: Packing<TargetEntry> = {
  write({ type, name, path, target, size, mtimeMs, owner }, texts, numbers) {
    texts.push(name, path === name ? '' : path, target);
    numbers.push(ALL_TYPES.indexOf(type), size, mtimeMs, owner.uid, owner.gid, owner.mode);
  },
  read(fields) {
    const name = fields.text();
    return {
      type: ALL_TYPES[fields.number()] ?? 'special',
      name,
      path: fields.text() || name,
      target: fields.text(),
      size: fields.number(),
      mtimeMs: fields.number(),
      owner: { uid: fields.number(), gid: fields.number(), mode: fields.number() },
    };
  },
};

export class TargetTree {
  readonly folder: BackupFolder;
  files = 0;
  isComplete = false;
  hasAttributes = false;
  hasAcls = false;
  /** The ids in the ACLs of files with several names, which can be in other folders, such as `users 1500`. */
  readonly linkedIds = new Set<string>();
  /** Each kind of attribute that was removed, with the first path that had it. */
  readonly removed = new Map<string, string>();
  readonly #entries = new PackedList(TARGET_PACKING);
  #fault: TargetUnable | undefined;

  constructor(folder: BackupFolder) {
    this.folder = folder;
  }

  /** Takes a record of `list-tree.pl`. Its fields have one character for each byte. */
  add(record: string, detail: string): void {
    if (ENTRY.test(record)) this.#addEntry(record, detail);
    if (record.startsWith('f ')) this.files += 1;
    else if (record === 'end') this.isComplete = true;
    else if (record === 'kept any') this.hasAttributes = true;
    else if (record === 'kept acl') this.hasAcls = true;
    else if (record.startsWith('linked ')) this.linkedIds.add(record.slice('linked '.length));
    else if (record.startsWith('removed '))
      this.removed.set(record.slice('removed '.length), inFolder(this.folder.path, decode(detail).slice(2)));
  }

  /**
   * Paths are those in the backup, whose top has the empty name.
   * @throws TargetUnable
   */
  entries(): Iterable<TargetEntry> {
    if (this.#fault !== undefined) throw this.#fault;
    return this.#entries;
  }

  /** @throws TargetUnable */
  *regularFiles(): Generator<TargetEntry> {
    for (const entry of this.entries()) if (entry.type === 'file') yield entry;
  }

  /** An invalid entry must not stop the listing of the other folders. */
  #addEntry(record: string, target: string): void {
    try {
      this.#entries.push(parseEntry(record, decode(target), this.folder.path));
    } catch (thrown) {
      if (!(thrown instanceof TargetUnable)) throw thrown;
      this.#fault = thrown;
    }
  }
}

const decode = (field: string): string => (field === '' ? '' : Buffer.from(field, 'latin1').toString());
const inFolder = (folder: string, path: string): string =>
  folder === '' || path === '' ? folder + path : `${folder}/${path}`;

/** Leaves out the folders that the target does not have in the work folder. */
export async function listFolders(commands: TargetCommands, folders: readonly BackupFolder[]): Promise<TargetTree[]> {
  const args = [LIST_TREE, REFUSED_ATTRIBUTES.join('\n'), ...folders.map(({ id }) => id)];
  const compressed = await commands.read({ title: 'List the restored files', script: LIST, args });
  const starts = new Map(folders.map((folder) => [`start ${folder.id}`, folder]));
  const trees: TargetTree[] = [];
  let rest = '';
  for await (const text of Readable.from([compressed]).pipe(createGunzip()).setEncoding('latin1')) {
    const fields = `${rest}${String(text)}`.split('\0');
    rest = fields.splice(fields.length % 2 === 0 ? -2 : -1).join('\0');
    for (let index = 0; index < fields.length; index += 2) {
      const record = fields[index] ?? '';
      const started = record.startsWith('start ') ? starts.get(record) : undefined;
      if (started === undefined) trees.at(-1)?.add(record, fields[index + 1] ?? '');
      else trees.push(new TargetTree(started));
    }
  }
  return trees;
}

/**
 * @param record Has one character for each byte.
 * @param folder The path of the listed folder in the backup.
 */
export function parseEntry(record: string, target: string, folder = ''): TargetEntry {
  const [, letter = '', uid, gid, mode = '', size, modified, path] = RECORD.exec(record) ?? [];
  // Files are copied to this laptop under these names.
  if (path === undefined || plainPath(path) !== path) throw new TargetUnable('its listing is invalid');
  const exact = inFolder(folder, NOT_ASCII.test(path) ? nameOfBytes(Buffer.from(path, 'latin1')) : path);
  return {
    type: TYPES[letter] ?? 'special',
    name: exact.isWellFormed() ? exact : inFolder(folder, decode(path)),
    path: exact,
    target,
    size: Number(size),
    mtimeMs: Number(modified) * 1000,
    owner: { uid: Number(uid), gid: Number(gid), mode: Number.parseInt(mode, 8) },
  };
}
