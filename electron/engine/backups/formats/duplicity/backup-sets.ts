/**
 * Derives Duplicity backup sets from file names. This is needed because Duplicity skips a broken set and restores an
 * older one.
 */
import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { FaultError } from '../../core/fault.ts';
import type { ListedFile } from '../../sources/location.ts';

const TIME = String.raw`\d{8}T\d{6}Z`;
const FILE_NAME = new RegExp(
  String.raw`^duplicity-(?:full(?:-signatures)?|(?:inc|new-signatures)\.(?<from>${TIME})\.to)\.(?<to>${TIME})\.(?:(?<manifest>manifest)|vol(?<volume>\d+)\.difftar|sigtar)(?:\.gz|\.gpg)?$`,
  'u',
);

export interface BackupSet {
  /** Creation timestamp, such as 20261001T020000Z. */
  name: string;
  /** Parent set of an incremental backup. */
  from: string | undefined;
  manifest: string | undefined;
  /** File names, keyed by volume number. */
  volumes: Map<number, string>;
  size: number;
}

export function findBackupSets(folder: string): BackupSet[] {
  const sets = new Map<string, BackupSet>();
  // The manifest name determines the parent set. A volume with a different parent does not belong to the set.
  const manifestsFirst = namesInFolder(folder).toSorted(
    (a, b) => Number(b.includes('.manifest')) - Number(a.includes('.manifest')),
  );
  for (const file of manifestsFirst) {
    const { from, to: name, manifest, volume } = FILE_NAME.exec(file)?.groups ?? {};
    if (name === undefined) continue;
    const set = sets.get(name) ?? { name, from, manifest: undefined, volumes: new Map<number, string>(), size: 0 };
    sets.set(name, set);
    if (manifest !== undefined) set.manifest = file;
    if (volume === undefined || from !== set.from) continue;
    set.volumes.set(Number(volume), file);
    set.size += statSync(join(folder, file)).size;
  }
  return [...sets.values()];
}

/** Returns the sets in a local or remote file listing, latest first. */
export function findManifests(
  files: readonly ListedFile[],
): { name: string; manifest?: ListedFile | undefined; size?: number; madeMs?: number }[] {
  const partsOf = ({ at }: ListedFile) => FILE_NAME.exec(basename(at))?.groups ?? {};
  return [...Map.groupBy(files, (file) => partsOf(file)['to'] ?? '')]
    .filter(([name]) => name !== '')
    .map(([name, own]) => ({
      name,
      manifest: own.find((file) => partsOf(file)['manifest'] !== undefined),
      size: own.reduce((sum, { size }) => sum + size, 0),
      madeMs: timeOfSet({ name }),
    }))
    .toSorted((a, b) => b.madeMs - a.madeMs);
}

export const timeOfSet = ({ name }: Pick<BackupSet, 'name'>): number =>
  Date.parse(name.replace(/^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)/u, '$1-$2-$3:$4:'));

/**
 * Returns the chain from the named set back to its full backup. Throws FaultError if a set is missing or incomplete.
 */
export function chainOf(name: string, sets: readonly BackupSet[]): (BackupSet & { manifest: string })[] {
  const set = sets.find((one) => one.name === name);
  if (set === undefined) throw new FaultError(`the backup chain is broken: set ${name} is missing`, 'cut-off');
  const { from, manifest, volumes } = set;
  if (manifest === undefined)
    throw new FaultError(
      `set ${name} has no manifest: the backup is still running or was interrupted, or the file was lost`,
      'cut-off',
    );
  if (volumes.size === 0 || [...volumes.keys()].some((number) => number < 1 || number > volumes.size))
    throw volumeMissing(set);
  if (from !== undefined && from >= name) throw new FaultError(`set ${name} depends on a set that is not older`);
  return [{ ...set, manifest }, ...(from === undefined ? [] : chainOf(from, sets))];
}

export const volumeMissing = ({ name }: BackupSet): FaultError =>
  new FaultError(`a volume of set ${name} is missing`, 'cut-off');
