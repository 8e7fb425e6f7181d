/** The `git-bundle` and `git-bare` formats. git itself restores and verifies the repository history. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isFolder, listFiles, tryReadText } from '../../../base/files/file-access.ts';
import { copyFiles } from '../../contents/copy-files.ts';
import type { FileFormat } from '../format.ts';
import { fetchBundle, joinBundles, readBundleHeader } from './bundle-chain.ts';
import { COMMITS, createRepository, isOfWorkingCopy, restoredByGit, type GitRunner } from './temp-repository.ts';
import { withPlainFile } from '../../commands/stock-command.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { RestoreFailed } from '../../core/restored.ts';
import { countOf } from '../../../../contract/wording.ts';
import { toSlashes } from '../../../base/platform/paths.ts';
import type { BackupContext } from '../../core/context.ts';
import { hashWithProgress } from '../../core/hash-with-progress.ts';
import { findLfsPointers, type LfsPointer, listLfsObjects, POINTER_BYTES } from '../../file-types/lfs-pointer.ts';
import { inChunks } from '../../../base/platform/in-chunks.ts';

/** Matches only objects and refs. Config, hooks and alternates are excluded. */
const DATA =
  /^(?:packed-refs$|shallow$|refs\/(?!.*\.lock$)|objects\/(?:[0-9a-f]{2}\/[0-9a-f]+|pack\/[^/]+\.(?:pack|idx))$)/u;
const OBJECT = String.raw`objects/(?:pack/pack-[0-9a-f]{40,64}\.(?:pack|idx)|[0-9a-f]{2}/[0-9a-f]{38})`;
/**
 * Old tools wrote commits and trees with these errors. They are part of the history and do not indicate a corrupt
 * backup.
 */
const IGNORED_FSCK_ERRORS = `badDate badDateOverflow badEmail badName badTimezone missingEmail missingNameBeforeEmail
  missingSpaceBeforeDate missingSpaceBeforeEmail zeroPaddedDate multipleAuthors duplicateEntries treeNotSorted gitmodulesName
  gitmodulesPath gitmodulesSymlink gitmodulesUrl`.split(/\s+/u);

export const gitBundle: FileFormat = {
  title: () => 'git bundle',
  marks: { bytes: /^# v[23] git bundle\n/u },
  content: COMMITS,
  stockCommands: ({ input: last, earlier, folder }) =>
    [...earlier, last].flatMap((input, index) =>
      withPlainFile({ input }, (file) => [
        index === 0
          ? { run: ['git', 'clone', '--mirror', file, folder] }
          : { run: ['git', `--git-dir=${folder}`, 'fetch', file, '+refs/*:refs/*'] },
      ]),
    ),
  needsPlainFile: true,
  findChain: joinBundles,
  ...restoredByGit(async (path, git, _folder, context) => {
    const header = readBundleHeader(path);
    if (header?.isFiltered === true)
      throw new InconclusiveError(
        'unsupported',
        'The bundle was created with --filter, so some objects are missing. Test a bundle created with `git bundle create FILE --all`.',
      );
    await createRepository(git, header?.isSha256 === true);
    await fetchBundle(git, path, header);
    return checkLfsObjects(git, { kind: 'bundle' }, context);
  }),
};

export const gitBare: FileFormat = {
  title: () => 'git repository',
  stockCommands: ({ input, folder }) => [{ run: ['git', 'clone', '--mirror', '--no-local', input.file, folder] }],
  marks: {
    // The object files identify a repository regardless of its directory name.
    folder: new RegExp(
      String.raw`(?:(?<=[^/]\.git)/(?:HEAD|config|packed-refs)|/(?=objects/)(?<!/\.git/.*)${OBJECT})$`,
      'u',
    ),
    folderOfCheck: new RegExp(`/(?:HEAD|${OBJECT})$`, 'u'),
    folderInside: new RegExp(String.raw`(?<=/\.git)/(?:HEAD|${OBJECT})$`, 'u'),
    ownsInnerFolders: true,
  },
  content: COMMITS,
  ...restoredByGit(async (path, git, folder, context) => {
    if (!isFolder(path)) throw new RestoreFailed('expected a bare repository folder but found a file');
    const config = tryReadText(join(path, 'config')) ?? '';
    if (/^\s*(?:refstorage\s*=\s*reftable|partialclone\s*=|promisor\s*=\s*true)/imu.test(config))
      throw new InconclusiveError(
        'unsupported',
        'Partial clones and reftable repositories are not supported. Test this repository with: git fsck',
      );
    const head = tryReadText(join(path, 'HEAD')) ?? '';
    if (!/^(?:ref: refs\/|[0-9a-f]{40})/u.test(head))
      throw new RestoreFailed('the repository is corrupt: HEAD is missing or does not point to a branch');
    await createRepository(git, /^\s*objectformat\s*=\s*sha256/imu.test(config));
    await copyFiles(path, folder, context.signal, DATA);
    // A working copy can have staged files without a commit, or a commit without a branch.
    const needsReference = !isOfWorkingCopy(path) && listFiles(join(folder, 'objects')).length > 0;
    if (needsReference && (await git('for-each-ref', '--count=1')) === '')
      throw new RestoreFailed('the repository is corrupt: it has objects but no branches or tags');
    const branch = /^ref: (refs\/\S+)/u.exec(head)?.[1];
    const isBranchMissing = branch !== undefined && (await git('for-each-ref', '--count=1', branch)) === '';
    const checked = await git(
      ...IGNORED_FSCK_ERRORS.flatMap((name) => ['-c', `fsck.${name}=ignore`]),
      'fsck',
      '--full',
      isBranchMissing ? '--dangling' : '--no-dangling',
    ).catch((thrown: unknown) => {
      if (!(thrown instanceof RestoreFailed) || !existsSync(join(path, 'objects/info/alternates'))) throw thrown;
      throw new InconclusiveError(
        'unsupported',
        'The repository is not self-contained: it borrows objects from another repository. Back it up as a bundle, or run `git repack -a` first.',
      );
    });
    const kind = isOfWorkingCopy(path) ? 'working-copy' : /^\s*mirror\s*=\s*true/imu.test(config) ? 'mirror' : 'bare';
    const lfsWarning = await checkLfsObjects(
      git,
      { kind, path, branch: isBranchMissing ? undefined : branch },
      context,
    );
    // Either condition alone is normal in a healthy repository: a default branch that was never pushed, or abandoned
    // commits.
    if (isBranchMissing && /^dangling commit /mu.test(checked))
      return 'The default branch is missing, and some commits are not reachable from any branch. Check that the backup includes packed-refs and all of refs';
    // Applications are often deployed as shallow clones.
    const isShallow = !isOfWorkingCopy(path) && (await git('rev-parse', '--is-shallow-repository')) === 'true';
    return isShallow
      ? 'The repository is a shallow clone, so older history is missing. Clone with --mirror and without --depth'
      : lfsWarning;
  }),
};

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
 * Checks that a repository backup contains the Git LFS objects that its commits reference. This does not require
 * git-lfs. Returns a warning without a trailing full stop, or null. Throws RestoreFailed if a branch tip references a
 * missing object.
 */
async function checkLfsObjects(git: GitRunner, repository: Repository, context: BackupContext): Promise<string | null> {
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
