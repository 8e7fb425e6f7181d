/** Finds the backups that an incremental base backup depends on. Each label names the start of the one before it. */
import { pathOfInput } from '../../../backups/core/backup-input.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { FoundFault } from '../../../backups/core/fault.ts';
import {
  brokenLink,
  type ChainSource,
  type EarlierBackup,
  isUnreadable,
  missingLink,
} from '../../../backups/formats/chain.ts';
import { type BackupLabel, isParentOf, parseBackupLabel, readLocalLabel, readStoredLabel } from './backup-label.ts';

export interface EarlierBase {
  link: EarlierBackup;
  /** On this laptop. */
  path: string;
}

/** Returns them oldest first. A full backup has none. */
export async function findEarlierBases(
  path: string,
  source: ChainSource,
  context: BackupContext,
): Promise<EarlierBase[] | FoundFault> {
  let label = parseBackupLabel(await readLocalLabel(path, context));
  if (label?.parent == null) return [];
  // Two servers can have a backup at the same position, so those with a similar name come first.
  const unused = new Set((await source.listEarlier()).toSorted((a, b) => Number(b.isRelated) - Number(a.isRelated)));
  const labels = new Map<EarlierBackup, BackupLabel | null>();
  const findParent = async (increment: BackupLabel): Promise<EarlierBackup | undefined> => {
    for (const link of unused) {
      const own = labels.has(link) ? labels.get(link) : await readLabel(link, context);
      labels.set(link, own ?? null);
      if (own != null && isParentOf(own, increment)) return link;
    }
    return undefined;
  };
  const bases: EarlierBase[] = [];
  while (label?.parent != null) {
    const link = await findParent(label);
    if (link === undefined) {
      const needing = bases[0] === undefined ? 'it' : bases[0].link.name;
      const detail = `the backup is incremental, and ${needing} depends on the backup that started at WAL position ${label.parent.lsn}, which is missing. Take a new full backup now`;
      return missingLink(source, detail);
    }
    unused.delete(link);
    const opened = await link.open();
    if (isUnreadable(opened)) return brokenLink(link, opened);
    bases.unshift({ link, path: await pathOfInput(opened, context) });
    label = labels.get(link) ?? null;
  }
  return bases;
}

/** A folder is not downloaded for its label. */
async function readLabel(link: EarlierBackup, context: BackupContext): Promise<BackupLabel | null> {
  if (link.folder !== undefined)
    return parseBackupLabel(await readStoredLabel(link.folder.at, link.folder.place, context));
  const opened = await link.open();
  const text = isUnreadable(opened) ? '' : await readLocalLabel(await pathOfInput(opened, context), context);
  await link.close();
  return parseBackupLabel(text);
}
