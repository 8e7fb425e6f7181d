/** Only root can restore file ownership, so owners are read from the backup and tracked separately from the files. */
import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { FileOwner } from '../core/restored-files.ts';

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
