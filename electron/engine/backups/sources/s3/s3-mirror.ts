/** Mirrors all objects under a prefix into a directory, for backups that consist of many files. */
import { chmodSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { levelFailed, levelVerified, levelUnverified, type LevelResult } from '../../core/levels.ts';
import type { BackupContext } from '../../core/context.ts';
import { prepareComparison } from './s3-checksum.ts';
import { fetchObject } from './s3-fetch.ts';
import type { S3Store, StoredObject } from './s3-store.ts';
import { requireStorableName } from '../../core/system-limits.ts';
import { prefixFault } from '../../core/fault.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { localFile } from '../stored-file.ts';

/** Downloads run concurrently, because latency dominates for small files. */
export const AT_ONCE = 8;

export interface MirrorOptions {
  /** `name` creates an empty placeholder file instead of downloading the object. */
  choose(key: string): 'fetch' | 'name';
  /** Makes the files world-readable, for server tools that do not run as root. */
  open: boolean;
}

/** Lists the keys under a prefix. The prefix is treated as a directory, with or without a trailing slash. */
export async function listObjectsBelow(
  store: S3Store,
  prefix: string,
  context: BackupContext,
): Promise<StoredObject[]> {
  const folder = prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`;
  const found: StoredObject[] = [];
  for await (const object of store.list(folder)) {
    if (!object.key.endsWith('/')) found.push({ ...object, key: object.key });
    context.progress('listing objects', found.length, undefined, 'items');
  }
  return found;
}

/**
 * Sets each file's mtime from its object. Returns the result of the checksum verification, or the fault of the first
 * mismatching object.
 * @param to An empty directory.
 */
export async function mirrorObjects(
  store: S3Store,
  prefix: string,
  objects: readonly StoredObject[],
  to: string,
  context: BackupContext,
  { choose, open }: MirrorOptions,
): Promise<LevelResult> {
  const folder = prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`;
  const waiting = [...objects];
  const proofs = new Array<LevelResult>();
  let wrong: LevelResult | null = null;
  const work = async (): Promise<void> => {
    for (let object = waiting.shift(); object !== undefined && wrong === null; object = waiting.shift()) {
      context.progress('downloading the backup', objects.length - waiting.length, objects.length, 'items');
      const path = join(to, safeName(object.key.slice(folder.length)));
      makeFolders(dirname(path), to, open);
      const result =
        choose(object.key) === 'name' || object.size === 0 ? null : await fetchOne(store, object, path, context);
      if (result === null) writeFileSync(path, '');
      else if (result.ok === false) wrong ??= levelFailed(result.by, prefixFault(object.key, result));
      else proofs.push(result);
      if (open) chmodSync(path, 0o644);
      utimesSync(path, object.modifiedMs / 1000, object.modifiedMs / 1000);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return wrong ?? sumUpChecksums(proofs);
}

export function sumUpChecksums(proofs: readonly LevelResult[]): LevelResult {
  const proven = proofs.filter(({ ok }) => ok === true).length;
  return proven < proofs.length || proven === 0
    ? levelUnverified('S3 checksums', `the store has checksums for ${proven} of ${proofs.length} objects`)
    : levelVerified('S3 checksums', `all ${proven} objects match the checksums recorded at upload`);
}

async function fetchOne(
  store: S3Store,
  object: StoredObject,
  path: string,
  context: BackupContext,
): Promise<LevelResult> {
  const head = await store.head(object.key);
  if (head === null)
    throw new InconclusiveError('changed', `${object.key} was deleted during the download. Try again.`);
  await fetchObject(store, head, path, { ...context, progress: () => {} });
  const startComparison = await prepareComparison(head, store);
  const comparison = startComparison();
  for await (const chunk of localFile(path).read(context)) comparison.update(chunk);
  return comparison.judge();
}

/** A key can contain sequences that are unsafe in a file path. */
export function safeName(name: string): string {
  const parts = name.split('/');
  if (name === '' || /[\\\0]/u.test(name) || parts.some((part) => part === '' || part === '.' || part === '..'))
    throw new InconclusiveError('refused', `The object name "${name.slice(0, 100)}" points outside the target folder.`);
  return requireStorableName(name);
}

function makeFolders(folder: string, top: string, open: boolean): void {
  mkdirSync(folder, { recursive: true, mode: open ? 0o755 : 0o700 });
  if (open) for (let at = folder; at.startsWith(top) && at !== dirname(top); at = dirname(at)) chmodSync(at, 0o755);
}
