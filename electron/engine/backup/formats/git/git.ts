/** The `git-bundle` and `git-bare` formats. git itself restores and verifies the repository history. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isFolder, listFiles, tryReadText } from '../../../base/files/file-access.ts';
import { copyFiles } from '../../contents/copy-files.ts';
import type { FileFormat } from '../format.ts';
import { fetchBundle, joinBundles, readBundleHeader } from './bundle-chain.ts';
import { checkLfsObjects } from './lfs-objects.ts';
import { COMMITS, createRepository, isOfWorkingCopy, restoredByGit } from './scratch-repository.ts';
import { withPlainFile } from '../../stock/stock-command.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { RestoreFailed } from '../../core/restored.ts';

/** Matches only objects and refs. Config, hooks and alternates are excluded. */
const DATA =
  /^(?:packed-refs$|shallow$|refs\/(?!.*\.lock$)|objects\/(?:[0-9a-f]{2}\/[0-9a-f]+|pack\/[^/]+\.(?:pack|idx))$)/u;
const OBJECT = String.raw`objects/(?:pack/pack-[0-9a-f]{40,64}\.(?:pack|idx)|[0-9a-f]{2}/[0-9a-f]{38})`;
/**
 * Old tools wrote commits and trees with these errors. They are part of the history and do not indicate a corrupt
 * backup.
 */
const OLD_MISTAKES = `badDate badDateOverflow badEmail badName badTimezone missingEmail missingNameBeforeEmail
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
        'The bundle was made with --filter, so it lacks some objects. Test a bundle that `git bundle create FILE --all` made.',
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
    if (!isFolder(path)) throw new RestoreFailed('it is a file, and a bare repository is a folder');
    const config = tryReadText(join(path, 'config')) ?? '';
    if (/^\s*(?:refstorage\s*=\s*reftable|partialclone\s*=|promisor\s*=\s*true)/imu.test(config))
      throw new InconclusiveError(
        'unsupported',
        'Blackstart cannot open a partial clone, or a repository with a reftable. Test it with: git fsck',
      );
    const head = tryReadText(join(path, 'HEAD')) ?? '';
    if (!/^(?:ref: refs\/|[0-9a-f]{40})/u.test(head))
      throw new RestoreFailed('it is damaged: its file HEAD is missing or names no branch');
    await createRepository(git, /^\s*objectformat\s*=\s*sha256/imu.test(config));
    await copyFiles(path, folder, context.signal, DATA);
    // A working copy can have staged files without a commit, or a commit without a branch.
    const needsReference = !isOfWorkingCopy(path) && listFiles(join(folder, 'objects')).length > 0;
    if (needsReference && (await git('for-each-ref', '--count=1')) === '')
      throw new RestoreFailed('it is damaged: it has objects, but no branch or tag that leads to them');
    const branch = /^ref: (refs\/\S+)/u.exec(head)?.[1];
    const isBranchMissing = branch !== undefined && (await git('for-each-ref', '--count=1', branch)) === '';
    const checked = await git(
      ...OLD_MISTAKES.flatMap((name) => ['-c', `fsck.${name}=ignore`]),
      'fsck',
      '--full',
      isBranchMissing ? '--dangling' : '--no-dangling',
    ).catch((thrown: unknown) => {
      if (!(thrown instanceof RestoreFailed) || !existsSync(join(path, 'objects/info/alternates'))) throw thrown;
      throw new InconclusiveError(
        'unsupported',
        'The repository borrows objects from another one, and is not whole by itself. Back it up as a bundle, or after `git repack -a`.',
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
      return 'Its default branch is missing, and it has commits that no branch leads to. Check that the backup takes packed-refs and all of refs';
    // Applications are often deployed as shallow clones.
    const isShallow = !isOfWorkingCopy(path) && (await git('rev-parse', '--is-shallow-repository')) === 'true';
    return isShallow
      ? 'It is a shallow clone, so it lacks the older history. Clone with --mirror, and without --depth'
      : lfsWarning;
  }),
};
