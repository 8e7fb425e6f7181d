/** Finds the folder of a backup that holds a volume or folder. Whether it is complete is for the comparison to say. */
import type { DataItem } from '../../../contract/snapshot.ts';
import { countOf } from '../../../contract/wording.ts';
import { concatenate, type FileList, filesWithPrefix, type Named } from '../../backups/core/file-list.ts';
import type { RestoredFile, RestoredFiles } from '../../backups/core/restored-files.ts';
import type { BackupPeriod } from '../occasion.ts';
import { digestBackupFiles, keyIdOf } from './digests.ts';
import { type MeasuredFiles, type MeasuredTree, type TreeEntry, treesOf } from './measured.ts';
import { below, isDatabaseFile, isWithin, ownNameOf } from './paths.ts';
import { TreeIndex } from './tree-index.ts';
import { fingerprintOf, hashPath } from './fingerprints.ts';
import { examineRoot, type RootFacts } from './shared-root.ts';

export interface FolderCandidate {
  /** Empty for the root of the backup. */
  folder: string;
  /** If false, the folder is only not ruled out, and a person must select it. */
  isMatch: boolean;
  /** Completes the sentence "The backup …". */
  evidence: string;
  /** Production has no files in it, so later backups need none either. */
  isEmpty?: boolean;
}

export interface LocateRequest extends Omit<RootFacts, 'tree'> {
  files: RestoredFiles;
  production: MeasuredFiles;
  key: Buffer;
  period: BackupPeriod;
}

interface Evidence {
  folder: string;
  /** The files in the folder, and those of them that production has. */
  inside: number;
  shared: number;
  /** The shared files that should not have changed since the backup. */
  old: { original: TreeEntry; copy: RestoredFile }[];
}

const MAX_CANDIDATES = 20;

/** Returns the best candidate first, or none if the evidence rules the backup out. */
export async function locateFolder(request: LocateRequest): Promise<FolderCandidate[]> {
  const { files, item, production, key, period } = request;
  const [tree] = treesOf([production], item.id);
  if (tree === undefined || tree.files === 0) return locateWithoutContent(request, tree);
  const atPath = findAtOwnPath(files.list, item);
  const index = new TreeIndex(tree);
  const folders = new Set([atPath ?? [], findByContent(files.list, index, item)].flat());
  const found = [...folders].map((folder) => collectEvidence(files.list, folder, index, period));
  const sampled = found
    .flatMap(({ old }) => old)
    .flatMap(({ original, copy }) => (original.digest !== undefined && original.size === copy.size ? copy : []));
  const digests = await digestBackupFiles(files, tree.key_id === keyIdOf(key) ? sampled : [], key);

  const ranked = found.map(({ folder, inside, shared, old }) => {
    const differing = old.filter(
      ({ original, copy }) =>
        original.size !== copy.size || (digests.get(copy.name) ?? original.digest) !== original.digest,
    );
    const same = old.length - differing.length;
    // A database's own backup command writes other bytes than its file has.
    const other = differing.filter(({ original }) => !isDatabaseFile(original.path)).length;
    const hasContent = same + other === 0 ? shared * 2 > tree.files : same > other;
    // Unrelated folders can share a boilerplate file, so most files of the backup must be production's.
    const isMatch = folder === atPath || (hasContent && shared * 2 >= inside);
    const count = `${Math.min(shared, tree.files).toLocaleString('en-US')} of ${countOf(tree.files, 'file', 'files')}`;
    const doubt = other > 0 ? `, ${other} with other content` : '';
    const evidence = isMatch || other > 0 ? `has ${count}${doubt}` : `has only ${count}, among ${inside}`;
    const score = folder === atPath ? Infinity : shared + same - other + Number(isNamedAfter(folder, item)) / 2;
    return { candidate: { folder, isMatch, evidence }, score };
  });
  ranked.sort((a, b) => Number(b.candidate.isMatch) - Number(a.candidate.isMatch) || b.score - a.score);
  return ranked.map(({ candidate, score }) => ({
    ...candidate,
    isMatch: candidate.isMatch && score === ranked[0]?.score,
  }));
}

function locateWithoutContent(request: LocateRequest, tree: MeasuredTree | undefined): FolderCandidate[] {
  const { files, item } = request;
  const isEmpty = tree !== undefined && tree.incomplete === undefined;
  const why = isEmpty ? 'it is empty in production' : 'production was not listed';
  const folders = [...files.folders()].map((name) => ({ name: `${name}/` }));
  // A backup job that skips a mount still records its empty folder.
  const entries = isEmpty ? concatenate<Named>(files.list, folders) : files.list;
  const atPath = findAtOwnPath(entries, item);
  if (atPath !== null) return [{ folder: atPath, isMatch: true, isEmpty, evidence: `has ${item.path ?? ''} (${why})` }];
  const unconfirmed = { isMatch: false, isEmpty, evidence: `was not compared, because ${why}` };
  const named = findByName(entries, item);
  if (named !== null) return [{ ...unconfirmed, folder: named }];
  const root = examineRoot({ ...request, tree });
  const isOfServer = Iterator.from(concatenate<Named>(files.list, folders)).some(
    ({ name }) => root.serverPathOf(name) !== undefined,
  );
  return root.isUnrelated || isOfServer ? [] : [{ ...unconfirmed, folder: '' }];
}

/** A path such as /data is only a name, which any backup may contain. */
function findAtOwnPath(files: Iterable<Named>, { path }: DataItem): string | null {
  return path?.includes('/', 1) === true ? findByPath(files, path) : null;
}

function collectEvidence(
  files: FileList,
  folder: string,
  production: TreeIndex,
  { startedMs, endedMs }: BackupPeriod,
): Evidence {
  const evidence: Evidence = { folder, inside: 0, shared: 0, old: [] };
  const { groups, thinning } = production.tree;
  const prefixLength = below(folder, '').length;
  for (const copy of filesWithPrefix(files, folder)) {
    if (!isWithin(copy.name, folder)) continue;
    evidence.inside += 1;
    const path = copy.name.slice(prefixLength);
    const original = production.get(path);
    if (original !== undefined) {
      evidence.shared += 1;
      if (original.size > 0 && original.mtime <= (startedMs ?? endedMs)) evidence.old.push({ original, copy });
    } else if (
      groups.length > 0 &&
      production.findFingerprint(fingerprintOf(hashPath(path), copy.size)) === 'present'
    ) {
      evidence.shared += thinning;
    }
  }
  return evidence;
}

/** A volume's path ends in NAME/_data wherever the engine stores it. A copy of a folder is deeper than the original. */
function findByPath(files: Iterable<Named>, path: string): string | null {
  const ending = `${/\/[^/]+\/_data$/u.exec(path)?.[0] ?? path}/`;
  let shortest: string | null = null;
  for (const { name } of files) {
    const at = `/${name}`.indexOf(ending);
    const length = at + ending.length - 2;
    if (at >= 0 && length < (shortest?.length ?? Infinity)) shortest = name.slice(0, length);
  }
  return shortest;
}

function findByName(files: Iterable<Named>, { path }: DataItem): string | null {
  return path === null ? null : findByPath(files, `/${ownNameOf(path)}`);
}

function isNamedAfter(folder: string, { name, path }: DataItem): boolean {
  return [name, path ?? name].map(ownNameOf).includes(ownNameOf(folder));
}

/** Returns the folders under which the most of production's files appear. */
function findByContent(files: FileList, production: TreeIndex, item: DataItem): string[] {
  const votes = new Map<string, number>();
  for (const { name, size } of files)
    for (let at = 0; at >= 0; at = name.indexOf('/', at) + 1 || -1) {
      const known = production.get(name.slice(at));
      if (known?.type !== 'file') continue;
      const folder = name.slice(0, Math.max(0, at - 1));
      const earlier = votes.get(folder) ?? Number(isNamedAfter(folder, item)) / 2;
      votes.set(folder, earlier + (known.size === size ? 2 : 1));
    }
  const best = [...votes].toSorted(([, a], [, b]) => b - a).slice(0, MAX_CANDIDATES);
  const most = best[0]?.[1] ?? 0;
  return best.flatMap(([folder, count]) => (count * 3 >= most ? folder : []));
}
