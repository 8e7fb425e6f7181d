/** Decides for each part of a streamed backup whether it is written to disk, opened as a stream, or left closed. */
import { copyFile } from 'node:fs/promises';
import { statSync } from 'node:fs';
import { namesOfFiles } from '../../backups/core/file-list.ts';
import type { StoredBytes } from '../../backups/core/backup-input.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { readListings } from '../../backups/formats/tar/read-listings.ts';
import { filesOfParts, type FoundPart, possibleOwners } from '../../detection/parts/find-parts.ts';
import { type IdentifiedBackup, identifyRestorePoint } from '../../detection/restore-points/identify-restore-point.ts';
import { THIS_LAPTOP } from '../../detection/restore-points/this-laptop.ts';

/** Each may take its own pass over the enclosing archive. */
const MAX_OPTIONAL_PARTS = 3;

export interface StreamedPart {
  kind: IdentifiedBackup;
  stored: StoredBytes;
}

export interface SuppliedParts {
  streams: Map<FoundPart, StreamedPart>;
  /** Neither needed nor on disk. */
  absent: Set<FoundPart>;
}

/** @param needed The parts that are worth reading the backup again. */
export async function supplyParts(
  files: RestoredFiles,
  parts: readonly FoundPart[],
  needed: readonly FoundPart[],
  context: BackupContext,
): Promise<SuppliedParts> {
  const streams = new Map<FoundPart, StreamedPart>();
  const { streamed } = files;
  if (streamed === undefined || parts.length === 0) return { streams, absent: new Set() };
  const names = namesOfFiles(files.list);
  const chained = await findChained(files, parts, needed, context);
  for (const part of needed.filter((one) => !chained.includes(one))) {
    const stream = await identifyLarge(part, files, context);
    if (stream !== null) streams.set(part, stream);
  }
  const streamedNames = new Set([...streams.keys()].map(({ name }) => name));
  await files.onDisk(filesOfParts([...needed, ...chained], names).filter((name) => !streamedNames.has(name)));
  const others = parts.filter((part) => !needed.includes(part));
  const ofOthers = filesOfParts(others, names);
  const missing = ofOthers.filter((name) => !streamed.isOnDisk(name));
  const incomplete = new Set(missing.flatMap(possibleOwners));
  const absent = new Set(others.filter(({ name }) => incomplete.has(name)));
  // This only adds their empty folders and symlinks.
  await files.onDisk(ofOthers.filter((name) => streamed.isOnDisk(name)));
  return { streams, absent };
}

/** Returns a few of the `wanted` parts that are not on disk, but can be streamed or fit there. */
export async function selectAffordable(
  files: RestoredFiles,
  parts: readonly FoundPart[],
  wanted: readonly FoundPart[],
  context: BackupContext,
): Promise<FoundPart[]> {
  const { streamed } = files;
  if (streamed === undefined) return [];
  const names = namesOfFiles(files.list);
  const missing = filesOfParts(wanted, names).filter((name) => !streamed.isOnDisk(name));
  const incomplete = new Set(missing.flatMap(possibleOwners));
  const candidates = wanted.filter((part) => incomplete.has(part.name) && isEvident(part));
  const affordable: FoundPart[] = [];
  let fetched: string[] = [];
  for (const part of candidates.slice(0, MAX_OPTIONAL_PARTS)) {
    const chained = await findChained(files, parts, [part], context);
    const isStream = chained.length === 0 && (await identifyLarge(part, files, context)) !== null;
    const own = filesOfParts([part, ...chained], names).filter((name) => !isStream || name !== part.name);
    if (!streamed.canFetch(fetched.concat(own))) continue;
    fetched = fetched.concat(own);
    affordable.push(part);
  }
  return affordable;
}

/** Any large file of unknown content could be an encrypted dump, but most are not. */
const isEvident = ({ named, sniffed, layout }: FoundPart): boolean =>
  named !== null || layout !== undefined || sniffed === 'dump' || sniffed === 'database';

/** An incremental archive looks for the earlier ones on disk. */
async function findChained(
  { streamed }: RestoredFiles,
  parts: readonly FoundPart[],
  needed: readonly FoundPart[],
  context: BackupContext,
): Promise<FoundPart[]> {
  const archives = parts.filter(({ named, sniffed }) => named === 'archive' || sniffed === 'archive');
  if (archives.length < 2 || archives.every(({ name }) => streamed?.isOnDisk(name))) return [];
  for (const { name, at } of archives.filter((one) => needed.includes(one))) {
    const start = streamed?.isOnDisk(name) === true ? at : streamed?.largePart(name)?.beginning;
    if (start === undefined) return archives;
    const listings = await readListings(start, context).catch(() => null);
    if (listings !== null && listings.folders.size > 0) return archives;
  }
  return [];
}

/** Returns null unless its start shows a format that is read sequentially. */
async function identifyLarge(
  found: FoundPart,
  { streamed }: RestoredFiles,
  context: BackupContext,
): Promise<StreamedPart | null> {
  const large = found.split === undefined ? streamed?.largePart(found.name) : undefined;
  if (large === undefined) return null;
  const { beginning, stored } = large;
  const copyBeginning = (_at: string, _bytes: number, to: string) => copyFile(beginning, to);
  const start = { ...found, size: statSync(beginning).size };
  const kind = await identifyRestorePoint(start, { ...THIS_LAPTOP, isLocal: false, copyBeginning }, context).catch(
    () => null,
  );
  return kind?.engine != null && 'isSequential' in FORMATS[kind.engine] ? { kind, stored } : null;
}
