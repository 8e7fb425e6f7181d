/** Finds copies of the systems' backups in the imported kit, on a kit's drive, and at a location that the user names. */
import { join, posix, resolve } from 'node:path';
import type { BackupSearch } from '../../../contract/restore-points.ts';
import { EngineError } from '../../../contract/errors.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';
import {
  fullAddress,
  type LocatedCopy,
  readLocatedCopies,
  saveLocatedCopies,
} from '../../detection/recognise/located-copies.ts';
import { sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { findMoved } from '../../base/files/find-moved.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findKitFolder } from '../../runbooks/kit/find-kit-folder.ts';
import { type KitBackup, listKitBackups, readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { nameOfBackup } from '../../runbooks/system-file/backups.ts';
import { backupsOf, listOwnEntries } from '../nightly/own-backups.ts';
import { readLastPacked } from '../../runbooks/kit/kit-events.ts';

interface Wanted extends Pick<LocatedCopy, 'of' | 'stanza' | 'wal'> {
  system: string;
  backup: string;
}

/**
 * All systems are searched together, so that none gets the backup of another.
 * @throws EngineError `not-found` if the folder does not exist
 */
export function locateBackups(folder: DataFolder, selected: string): BackupSearch {
  if (isRemoteLocation(selected)) return locateInStore(folder, selected);
  if (!isFolder(selected))
    throw new EngineError('not-found', `Folder ${selected} does not exist.`, {
      hint: 'Mount the drive or share that has the backups.',
    });
  const wanted = listWanted(folder);
  const { copies, ambiguous } = searchFolder(wanted, resolve(selected));
  const drive = findKitFolder(selected);
  const found = [...copies, ...listImported(folder, wanted, drive), ...listPacked(folder, wanted, drive)];
  return { found: remember(folder, selected, found), ambiguous };
}

/** A remote store is not searched. The address stands for the one backup location that ends with the same name. */
function locateInStore(folder: DataFolder, selected: string): BackupSearch {
  const at = fullAddress(selected, { resolve });
  const nameOf = (address: string): string => posix.basename(address.replaceAll(':', '/'));
  const namesakes = listWanted(folder).filter(({ of }) => nameOf(of) === nameOf(at));
  const usual = [...new Set(namesakes.map(({ of }) => of))];
  if (usual.length > 1)
    throw new EngineError('usage', `${at} could be the new location of several backups: ${usual.join(', ')}.`, {
      hint: 'Copy them to this laptop with their parent folders, and name that folder instead.',
    });
  const copies = namesakes.map(({ of, stanza }) => ({ of, stanza, at, wal: null, is_in_kit: false }));
  return { found: remember(folder, at, copies), ambiguous: [] };
}

/** Returns the locations of the copies, which replace those that were located before. */
function remember(folder: DataFolder, selected: string, found: readonly LocatedCopy[]): string[] {
  const isReplaced = (old: LocatedCopy): boolean =>
    found.some(({ of, is_in_kit }) => of === old.of && is_in_kit === old.is_in_kit);
  save(folder, selected, [...found, ...readLocatedCopies(folder.dataDir).filter((old) => !isReplaced(old))]);
  return [...new Set(found.map(({ at }) => at))];
}

/** Replaces the copies of the previous kit with those of the one that was just imported from `drive`. */
export function locateKitBackups(folder: DataFolder, drive: string): void {
  const wanted = listWanted(folder);
  const added = searchFolder(wanted, join(kitRoot(folder.dataDir), KIT_PATHS.ownBackups)).copies;
  save(folder, drive, [
    ...listImported(folder, wanted, drive),
    ...added.map((copy) => ({ ...copy, is_in_kit: true })),
    ...readLocatedCopies(folder.dataDir).filter(({ is_in_kit }) => !is_in_kit),
  ]);
}

/** Replaces the copies of the kit that was packed before with those that are now on `drive`. */
export function locatePackedBackups(folder: DataFolder, drive: string): void {
  const others = readLocatedCopies(folder.dataDir).filter(({ is_packed_here }) => is_packed_here !== true);
  save(folder, drive, [...others, ...listPacked(folder, listWanted(folder), drive)]);
}

function listWanted(folder: DataFolder): Wanted[] {
  const backups = listOwnEntries(folder).flatMap(({ runbook }) => backupsOf(folder, runbook));
  return backups.flatMap(({ runbook, check }) => {
    const [source] = sourcesOf(check);
    if (source === undefined) return [];
    const { at, stanza = null, wal = null } = source;
    const backup = nameOfBackup(runbook, check.id);
    return [{ system: runbook.front.system, backup, of: fullAddress(at, { resolve }), stanza, wal }];
  });
}

function listImported({ dataDir }: DataFolder, wanted: readonly Wanted[], drive: string): LocatedCopy[] {
  return matchKitBackups(wanted, listKitBackups(drive, readKitContents(kitRoot(dataDir))));
}

function listPacked({ journal }: DataFolder, wanted: readonly Wanted[], drive: string): LocatedCopy[] {
  const copies = matchKitBackups(wanted, listKitBackups(drive, readLastPacked(journal)));
  return copies.map((copy) => ({ ...copy, is_packed_here: true }));
}

function matchKitBackups(wanted: readonly Wanted[], backups: readonly KitBackup[]): LocatedCopy[] {
  return backups.flatMap(({ system, backup, location }) =>
    wanted
      .filter((one) => one.system === system && one.backup === backup)
      .map(({ of, stanza }) => ({ of, stanza, at: location, wal: null, is_in_kit: true })),
  );
}

function searchFolder(wanted: readonly Wanted[], root: string): { copies: LocatedCopy[]; ambiguous: string[] } {
  const matches = findMoved(
    wanted.flatMap(({ of, wal }) => (wal === null ? [of] : [of, wal])),
    root,
    KIT_PATHS.backups,
  );
  const onlyMatch = (address: string | null): string | null => {
    const [found = null, second] = matches.get(address ?? '') ?? [];
    return second === undefined ? found : null;
  };
  const copies = wanted.flatMap(({ of, stanza, wal }) => {
    const at = onlyMatch(of);
    return at === null ? [] : [{ of, stanza, at, wal: onlyMatch(wal), is_in_kit: false }];
  });
  return { copies, ambiguous: [...matches.values()].filter(({ length }) => length > 1).flat() };
}

function save({ journal, dataDir }: DataFolder, folder: string, all: readonly LocatedCopy[]): void {
  const moved = all.filter(({ of, at }) => at !== of);
  const copies = [...new Map(moved.map((copy) => [JSON.stringify(copy), copy])).values()];
  const text = JSON.stringify(copies);
  if (text === JSON.stringify(readLocatedCopies(dataDir))) return;
  const locations = { ...journal.blobs.put(Buffer.from(text)) };
  journal.append({ type: 'backups.located', run: null, actor: 'engine', data: { folder, locations } });
  saveLocatedCopies(dataDir, copies);
}
