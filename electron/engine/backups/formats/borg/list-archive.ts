/** Lists a Borg archive, which reads no file contents. */
import { PackedList, type Packing } from '../../core/packed-list.ts';
import { FaultError } from '../../core/fault.ts';
import { ENTRY_TYPES } from '../../core/file-pass.ts';
import { plainPath } from '../../streamed/entry-tree.ts';
import { shortDigestOf, type VersionedEntry } from '../../streamed/file-versions.ts';
import { pathsTo } from '../plan-extraction.ts';
import { splitOutput } from '../split-output.ts';
import type { BorgRunner } from './run-borg.ts';

export interface BorgListing {
  entries: PackedList<VersionedEntry>;
  /** The devices and FIFOs, which are never extracted. */
  specials: string[];
  size: number;
  loss?: string;
  /** With `--noctime`, Borg lists each mtime twice. */
  hasChangeTimes: boolean;
}

/** With `--noctime`, only the compressed size shows that a file has other content under the same mtime. */
const FORMAT = '{source}{NUL}{type} {size} {health} {csize} {isoctime} {isomtime}{NUL}{path}{NUL}';
const PIECES_PER_ITEM = 3;
const DETAILS = /^(\S) (\d+) (\w*) (\d+ \S+ (\S+))$/u;
const TYPES: Record<string, VersionedEntry['type']> = { '-': 'file', h: 'file', d: 'folder', l: 'symlink' };
const PACKING: Packing<VersionedEntry> = {
  write({ name, type, size, mtimeMs, identity, linkedTo = '' }, texts, numbers) {
    texts.push(name, linkedTo);
    numbers.push(ENTRY_TYPES.indexOf(type), size, mtimeMs, identity);
  },
  read: (fields) => ({
    name: fields.text(),
    type: ENTRY_TYPES[fields.number()] ?? 'other',
    size: fields.number(),
    mtimeMs: fields.number(),
    identity: fields.number(),
    linkedTo: fields.text() || undefined,
  }),
};

/** @throws FaultError if the archive cannot be restored safely */
export async function listArchive(print: BorgRunner['print'], archive: string): Promise<BorgListing> {
  const listing: BorgListing = { entries: new PackedList(PACKING), specials: [], size: 0, hasChangeTimes: false };
  const links = new Set<string>();
  const add = ([source = '', details = '', path = '']: readonly string[]): void => {
    const [, letter, bytes, health, identity = '', mtime = ''] = DETAILS.exec(details) ?? [];
    if (letter === undefined) return;
    if (health === 'broken') listing.loss = 'a repair replaced lost data in its files with zeros';
    if (pathsTo(path).some((above) => links.has(above)))
      throw new FaultError(
        'the archive contains a path through a symlink, which could be written outside the target folder',
      );
    listing.hasChangeTimes ||= !identity.endsWith(` ${mtime} ${mtime}`);
    const type = TYPES[letter] ?? 'special';
    if (type === 'symlink') links.add(path);
    if ('bcp'.includes(letter) && !path.includes('\n')) listing.specials.push(path);
    listing.entries.push({
      name: plainPath(path) ?? path,
      type,
      size: type === 'file' ? Number(bytes) : 0,
      mtimeMs: Date.parse(/[+-]\d\d:\d\d$/u.test(mtime) ? mtime : `${mtime}Z`) || 0,
      identity: shortDigestOf(identity),
      linkedTo: type === 'file' && source !== '' ? (plainPath(source) ?? source) : undefined,
    });
    listing.size += Number(bytes);
  };
  const pieces: string[] = [];
  await splitOutput(print(['list', '--format', FORMAT, archive]), '\0', (piece) => {
    if (pieces.push(piece) === PIECES_PER_ITEM) add(pieces.splice(0));
  });
  return listing;
}
