/**
 * Checks that a repository backup contains the Git LFS objects that its commits reference. This does not require
 * git-lfs.
 */
import { join } from 'node:path';
import { countOf } from '../../../../contract/wording.ts';
import { isFolder, listFiles } from '../../../base/files/file-access.ts';
import { toSlashes } from '../../../base/platform/paths.ts';
import type { BackupContext } from '../../core/context.ts';
import { hashWithProgress } from '../../core/hash-with-progress.ts';
import { RestoreFailed } from '../../core/restored.ts';
import { findLfsPointers, type LfsPointer, listLfsObjects, POINTER_BYTES } from '../../file-types/lfs-pointer.ts';
import type { GitRunner } from './temp-repository.ts';
import { inChunks } from '../../../base/platform/in-chunks.ts';

const TREES_PER_CALL = 200;
const PACKED_STORE = /(?:^|[/._-])lfs[^/]*\.(?:tar|tgz|zip|7z)[^/]*$/iu;
const REMEDY = 'Run `git lfs fetch --all` before the backup, and include the lfs/objects folder';

interface Repository {
  kind: 'bundle' | 'mirror' | 'bare' | 'working-copy';
  path?: string;
  /** The ref that HEAD points to. */
  branch?: string | undefined;
}

/**
 * Returns a warning without a trailing full stop, or null. Throws RestoreFailed if a branch tip references a missing
 * object.
 */
export async function checkLfsObjects(
  git: GitRunner,
  repository: Repository,
  context: BackupContext,
): Promise<string | null> {
  const { kind, path, branch } = repository;
  if (!(await usesLfs(git))) return null;
  // A working copy downloads only the objects that it checks out.
  const tips = kind === 'working-copy' ? [branch ?? []].flat() : ['--branches', '--glob=refs/bundle-hea[d]'];
  if (tips.length === 0) return null;
  const current = await listPointers(git, ['--no-walk', ...tips]);
  const all = kind === 'working-copy' ? current : await listPointers(git, ['--all']);
  const own = path === undefined ? new Set<string>() : await verifyOwnObjects(path, all, context);
  if (all.every(({ oid }) => own.has(oid))) return null;
  const { isPart = false, list } = context.lfsStore ?? {};
  const around = (await list?.()) ?? [];
  const sizes = listLfsObjects(around);
  const isMissing = ({ oid, size }: LfsPointer): boolean => !own.has(oid) && sizes.get(oid) !== size;
  const needed = current.filter(isMissing).length;
  const missing = all.filter(isMissing).length;
  if (missing === 0) return null;
  // GitLab stores LFS objects in a separate archive, which is checked against its database.
  if (Iterator.from(around).some(({ name }) => PACKED_STORE.test(name)))
    return isPart ? null : 'The Git LFS objects were not checked because they are in a separate archive';
  const objects = (count: number): string => countOf(count, 'Git LFS object', 'Git LFS objects');
  if (needed === 0) return `The backup is missing ${objects(missing)} referenced by tags or older commits. ${REMEDY}`;
  const problem = `current files reference ${objects(needed)} missing from the backup. ${REMEDY}`;
  // A git server may keep the objects in an object store, and a working copy contains the checked-out files.
  if (kind === 'working-copy' || (isPart && kind !== 'mirror')) return `The ${problem}`;
  throw new RestoreFailed(`the ${problem}`);
}

async function usesLfs(git: GitRunner): Promise<boolean> {
  const refs = await git('for-each-ref', '--sort=-committerdate', '--format=%(tree)');
  const trees = new Set(refs.match(/^[0-9a-f]{40,64}$/gmu));
  for (const some of inChunks([...trees], TREES_PER_CALL))
    if ((await git('grep', '-l', '-F', 'filter=lfs', ...some, '--', '*.gitattributes')) !== '') return true;
  return false;
}

async function listPointers(git: GitRunner, commits: readonly string[]): Promise<LfsPointer[]> {
  const filter = `--filter=combine:blob:limit=${POINTER_BYTES.most}+object:type=blob`;
  const smallBlobs = ['rev-list', '--objects', '--no-object-names', filter, '--filter-provided-objects', ...commits];
  return findLfsPointers(await git.pipe(smallBlobs, ['cat-file', '--batch']));
}

/** Returns the IDs of the objects stored in the repository. Throws RestoreFailed if one is corrupt. */
async function verifyOwnObjects(
  path: string,
  pointers: readonly LfsPointer[],
  context: BackupContext,
): Promise<Set<string>> {
  const folder = join(path, 'lfs', 'objects');
  const wanted = new Set(pointers.map(({ oid }) => oid));
  const found = new Set<string>();
  for (const file of isFolder(folder) ? listFiles(folder) : []) {
    const oid = toSlashes(file.path).split('/').at(-1) ?? '';
    if (!wanted.has(oid)) continue;
    if ((await hashWithProgress(file.path, context)) !== oid)
      throw new RestoreFailed(`Git LFS object ${oid.slice(0, 12)} is truncated or corrupt`);
    found.add(oid);
  }
  return found;
}
