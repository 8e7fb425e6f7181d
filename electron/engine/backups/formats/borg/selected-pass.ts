/** Streams selected files of a Borg archive. `export-tar` has no attributes or ACLs, so they come from the metadata. */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { ReadonlyList } from '../../core/packed-list.ts';
import type { EntryVisitor } from '../../core/file-pass.ts';
import { plainPath } from '../../streamed/entry-tree.ts';
import type { ListedEntry } from '../plan-extraction.ts';
import { RecentResult } from '../recent-result.ts';
import type { SelectableSnapshot } from '../stream-selection.ts';
import type { BorgRunner } from './run-borg.ts';
import { writeExclusions, isExcludable } from './write-exclusions.ts';
import { ACL, escapeName, selectAttributes, XATTR } from '../../core/file-attributes.ts';
import type { FileOwner, FileOwners } from '../../core/restored-files.ts';
import { splitOutput } from '../split-output.ts';
import { selectNames } from '../../core/file-list.ts';
import { FaultError } from '../../core/fault.ts';
import type { FindCorruptFiles } from '../corrupt-files.ts';

interface ListedArchive {
  run: BorgRunner;
  archive: string;
  /** Identifies its content. */
  key: string;
  home: string;
  entries: ReadonlyList<ListedEntry>;
}

const recentOwners = new RecentResult<Awaited<ReturnType<typeof readArchiveOwners>>>();

export function openSelectable({ run, archive, key, home, entries }: ListedArchive): SelectableSnapshot {
  // Borg does not promise that its debug commands are stable.
  const dumpOwners = () => readArchiveOwners(run.print(['debug', 'dump-archive', archive, '-']));
  return {
    entries,
    findCorruptFiles: corruptFileFinder(run, { archive, home }, entries),
    readOwners: () => recentOwners.of(key, dumpOwners).catch(() => null),
    pass: (isWanted) => async (visit, context, isRepeated) => {
      // A name that the listing did not preserve could not be included by a pattern, so the others are excluded.
      const patterns = join(home, randomUUID());
      writeExclusions(patterns, entries, isWanted);
      const selecting: EntryVisitor = (entry) => (isWanted(plainPath(entry.name) ?? entry.name) ? visit(entry) : null);
      selecting.ready = visit.ready;
      try {
        await run.passOver(archive, ['--exclude-from', patterns])(selecting, context, isRepeated);
      } finally {
        rmSync(patterns, { force: true });
      }
    },
  };
}

/** Bytes that are not UTF-8 are written as DEL and hexadecimal digits. */
const Bytes = z
  .string()
  .transform((text) => (text.startsWith('\u007F') ? Buffer.from(text.slice(1), 'hex') : Buffer.from(text)));

const Item = z.object({
  path: Bytes,
  uid: z.int().default(0),
  gid: z.int().default(0),
  mode: z.int(),
  xattrs: z.record(z.string(), Bytes.nullable()).default({}),
  acl_access: Bytes.optional(),
  acl_default: Bytes.optional(),
});

/**
 * Parses the output of `borg debug dump-archive`. In Borg 1, no other command prints attributes and ACLs. The output
 * can exceed the size of a string, so the items are told apart by their indentation.
 */
export async function readArchiveOwners(output: AsyncIterable<Buffer>): Promise<FileOwners> {
  const owners = new Map<string, FileOwner>();
  let lines: string[] | null = null;
  let isInItems = false;
  await splitOutput(output, '\n', (line) => {
    if (!isInItems) isInItems = line === '    "_items": [';
    else if (line === '    {') lines = [];
    else if (!line.startsWith('    }')) lines?.push(line);
    else if (lines !== null) {
      const item = Item.parse(JSON.parse(`{${lines.join('')}}`));
      const path = plainPath(item.path.toString());
      if (path !== null) owners.set(path, ownerOf(item));
      lines = null;
    }
  });
  if (owners.size === 0) throw new Error('Borg printed no items');
  return owners;
}

function ownerOf({ uid, gid, mode, xattrs, acl_access, acl_default }: z.infer<typeof Item>): FileOwner {
  const records = new Map<string, string>();
  for (const [name, value] of Object.entries(xattrs))
    records.set(XATTR + escapeName(name), value?.toString('latin1') ?? '');
  if (acl_access !== undefined) records.set(`${ACL}access`, acl_access.toString('latin1'));
  if (acl_default !== undefined) records.set(`${ACL}default`, acl_default.toString('latin1'));
  return { uid, gid, mode: mode & 0o7777, attributes: selectAttributes(records) };
}

/** Each one takes a start of Borg. */
const MAX_CORRUPT_FILES = 100;

/**
 * Borg stops at the first corrupt chunk. So it is started again after each corrupt file, with the files that remain.
 * @param entries In the archive's order.
 */
function corruptFileFinder(
  run: BorgRunner,
  { archive, home }: { archive: string; home: string },
  entries: Iterable<ListedEntry>,
): FindCorruptFiles {
  return async (isWanted, context) => {
    const corrupt: string[] = [];
    const patterns = join(home, randomUUID());
    let remaining = new Set(selectNames(entries, (entry) => isExcludable(entry) && isWanted(entry.name)));
    while (remaining.size > 0) {
      if (corrupt.length === MAX_CORRUPT_FILES) return null;
      const isRemaining = remaining.has.bind(remaining);
      writeExclusions(patterns, entries, isRemaining);
      const failure = await run.tryExport(archive, ['--exclude-from', patterns], context);
      if (failure === null) break;
      if (!(failure.error instanceof FaultError) || failure.error.fault !== 'damaged') throw failure.error;
      const name = plainPath(failure.lastPath) ?? '';
      if (!remaining.has(name)) return null;
      corrupt.push(name);
      const names = [...remaining];
      remaining = new Set(names.slice(names.indexOf(name) + 1));
    }
    return corrupt;
  };
}
