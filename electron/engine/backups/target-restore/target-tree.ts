/** Lists the folders that the target has restored, after it has removed what a restore must not create. */
import { Readable } from 'node:stream';
import { createGunzip, deflateRawSync, inflateRawSync } from 'node:zlib';
import { REFUSED_ATTRIBUTES } from '../../base/files/attribute-rules.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { FileOwner, RestoredFile } from '../core/restored-files.ts';
import { plainPath } from '../streamed/entry-tree.ts';
import { nameOfBytes } from '../transfer/exact-names.ts';
import type { BackupFolder } from './restore-folders.ts';
import { type TargetCommands, TargetUnable } from './target-commands.ts';

const LIST = scriptFile(new URL('./list.sh', import.meta.url));
const LIST_TREE = scriptFile(new URL('./list-tree.pl', import.meta.url));
const RECORD = /^([fdls]) (\d+) (\d+) ([0-7]+) (\d+) (-?\d+) (.*)$/su;
const ENTRY = /^[fdls] /u;
const NOT_ASCII = /[^\0-\x7f]/u;
const TYPES: Readonly<Record<string, TargetEntry['type']>> = { f: 'file', d: 'folder', l: 'symlink' };
const BLOCK_RECORDS = 4096;

export interface TargetEntry extends RestoredFile {
  /** A special file has been removed. */
  type: 'file' | 'folder' | 'symlink' | 'special';
  /** The name with its exact bytes, which need not be UTF-8. */
  path: string;
  target: string;
  owner: FileOwner;
}

/** A folder can have millions of entries, so they stay compressed until they are iterated. */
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
  readonly #blocks: Buffer[] = [];
  #fields: string[] = [];

  constructor(folder: BackupFolder) {
    this.folder = folder;
  }

  /** Takes a record of `list-tree.pl`. Its fields have one character for each byte. */
  add(record: string, detail: string): void {
    if (ENTRY.test(record)) this.#fields.push(record, detail);
    if (record.startsWith('f ')) this.files += 1;
    else if (record === 'end') this.isComplete = true;
    else if (record === 'kept any') this.hasAttributes = true;
    else if (record === 'kept acl') this.hasAcls = true;
    else if (record.startsWith('linked ')) this.linkedIds.add(record.slice('linked '.length));
    else if (record.startsWith('removed '))
      this.removed.set(record.slice('removed '.length), inFolder(this.folder.path, decode(detail).slice(2)));
    if (this.isComplete || this.#fields.length === 2 * BLOCK_RECORDS) this.#compress();
  }

  /**
   * Paths are those in the backup, whose top has the empty name.
   * @throws TargetUnable
   */
  *entries(): Generator<TargetEntry> {
    for (const block of this.#blocks) {
      const fields = inflateRawSync(block).toString('latin1').split('\0');
      for (let index = 0; index + 1 < fields.length; index += 2)
        yield parseEntry(fields[index] ?? '', decode(fields[index + 1] ?? ''), this.folder.path);
    }
  }

  #compress(): void {
    // The result of zlib refers to a larger buffer.
    this.#blocks.push(Buffer.from(deflateRawSync(Buffer.from(this.#fields.join('\0'), 'latin1'), { level: 1 })));
    this.#fields = [];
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
