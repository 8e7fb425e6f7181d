/** Only root can restore file ownership, so owners are read from the backup and tracked separately from the files. */
import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { BackupContext } from '../core/context.ts';
import type { FileOwner, FileOwners } from '../core/restored-files.ts';
import { plainPath } from './entry-tree.ts';
import type { FilePass } from '../core/file-pass.ts';
import { type FileAttributes, selectAttributes } from '../core/file-attributes.ts';

/** Attributes are held in memory. */
const MAX_ATTRIBUTE_BYTES = 512 * 1024 ** 2;
const RECORD_OVERHEAD = 100;

const sizeOf = (attributes: FileAttributes | undefined): number =>
  [...(attributes ?? [])].reduce((sum, [key, value]) => sum + key.length + value.length + RECORD_OVERHEAD, 0);

export async function ownersInPass(pass: FilePass<unknown>, context: BackupContext): Promise<FileOwners> {
  const owners = new Map<string, FileOwner>();
  let bytes = 0;
  await pass(
    ({ name, type, target, owner, records }) => {
      const path = plainPath(name);
      if (path === null || owner === undefined) return null;
      // Only the first name of a file has its attributes.
      const linked = type === 'link' ? owners.get(plainPath(target) ?? '') : undefined;
      const attributes = linked?.attributes ?? (records && selectAttributes(records));
      bytes += sizeOf(attributes);
      owners.set(path, attributes === undefined || bytes > MAX_ATTRIBUTE_BYTES ? owner : { ...owner, attributes });
      return null;
    },
    context,
    true,
  );
  return Object.assign(owners, { hasUnreadAttributes: bytes > MAX_ATTRIBUTE_BYTES });
}

/** Returns the owners of everything below `top`. */
export function ownersOnDisk(top: string): Map<string, FileOwner> {
  const owners = new Map<string, FileOwner>();
  const visit = (above: string): void => {
    for (const name of readdirSync(join(top, above))) {
      const state = lstatSync(join(top, above, name), { throwIfNoEntry: false });
      if (state === undefined) continue;
      owners.set(`${above}${name}`, { uid: state.uid, gid: state.gid, mode: state.mode & 0o7777 });
      if (state.isDirectory()) visit(`${above}${name}/`);
    }
  };
  visit('');
  return owners;
}

export const isRoot = (): boolean => process.getuid?.() === 0;
