/**
 * Restores a backup into a temporary git repository. Config and hooks from both the backup and the local machine are
 * ignored.
 */
import { devNull } from 'node:os';
import { basename } from 'node:path';
import { countOf } from '../../../../contract/wording.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../../base/tool/temporary-folder.ts';
import { diskFull, saysDiskFull } from '../../core/laptop-faults.ts';
import type { BackupContext } from '../../core/context.ts';
import { requireAnswer, runProgram } from '../../core/run-program.ts';
import type { Content } from '../../contents/content.ts';
import { type BackupInspection, type BackupReader, notListed } from '../format.ts';
import { levelVerified } from '../../core/levels.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { type RestoredBackup, QueryFailed, RestoreFailed } from '../../core/restored.ts';

/** Runs git and returns stdout. Throws RestoreFailed with a message that contains no file or branch names. */
export interface GitRunner {
  (...words: string[]): Promise<string>;
  /** Pipes the output of one git command into another. */
  pipe(first: readonly string[], second: readonly string[]): Promise<string>;
}
/** Returns a warning without a trailing full stop, or null. */
type Fill = (path: string, git: GitRunner, folder: string, context: BackupContext) => Promise<string | null>;

const MAX_OUTPUT_BYTES = 256 * 1024 * 1024;

/** The repository is missing a bundle's prerequisite commits. */
export class PrerequisitesMissing extends RestoreFailed {}

export const COMMITS: Content = {
  isLoose: true,
  units: { group: 'repo', item: 'commit' },
  isFiles: true,
  isNumerous: true,
  async count({ query, now }, onCounted) {
    const rows = Number(await query('commits'));
    if (rows === 0) return { isEmpty: true, amount: '1 repository with 0 commits' };
    const newest = Date.parse(await query('newest'));
    onCounted({
      name: 'all branches',
      rows,
      query: 'commits',
      newest: newest <= now ? { at: new Date(newest).toISOString(), column: 'committed', query: 'newest' } : null,
    });
    return { isEmpty: false, amount: `1 repository with ${countOf(rows, 'commit', 'commits')}` };
  },
};

export const isOfWorkingCopy = (path: string): boolean => basename(path) === '.git';

/** git verifies every object while `fill` restores it. There is no cheaper way to check integrity. */
export function restoredByGit(fill: Fill): Pick<BackupReader, 'preview' | 'inspect' | 'restore'> {
  const whole: BackupInspection = {
    listed: levelVerified('git', 'all branches and tags have complete history'),
    intact: levelVerified('git', 'all objects match their hashes'),
  };
  const restore = (path: string, context: BackupContext): Promise<RestoredBackup> => restoreBy(fill, path, context);
  return {
    restore,
    preview: async () => whole,
    async inspect(path, context) {
      try {
        await (await restore(path, context)).stop();
        return whole;
      } catch (thrown) {
        if (!(thrown instanceof RestoreFailed)) throw thrown;
        return notListed({ fault: thrown.fault, detail: thrown.detail }, 'git');
      }
    },
  };
}

/** @param folder An empty private directory. */
export function gitIn(folder: string, context: BackupContext): GitRunner {
  const program = findProgramPath('git', context.env);
  if (program === null)
    throw new InconclusiveError(
      'tool-missing',
      'The backup is a git repository, but git is not installed on this laptop. Install the git package.',
    );
  const start = [program, `--git-dir=${folder}`, '-c', 'gc.auto=0', '-c', 'maintenance.auto=false'];
  const run = async (args: readonly string[], first?: readonly string[]): Promise<string> => {
    const outcome = await runProgram(context, {
      argv: [...start, ...args],
      ...(first === undefined ? {} : { before: [[...start, ...first]] }),
      keepBytes: MAX_OUTPUT_BYTES,
      cwd: folder,
      env: { GIT_CONFIG_NOSYSTEM: '1', GIT_CONFIG_GLOBAL: devNull, GIT_ALLOW_PROTOCOL: 'file', LC_ALL: 'C' },
      okExitCodes: args[0] === 'grep' ? [0, 1] : [0],
    });
    const { ok, how, stdout, stderr } = outcome;
    if (ok) return requireAnswer(outcome).stdout.text.trim();
    throw classifyGitError(`${stderr.text}\n${stdout.text}`, how === 'exited');
  };
  const pipe: GitRunner['pipe'] = (first, second) => run(second, first);
  return Object.assign((...args: string[]) => run(args), { pipe });
}

export const createRepository = (git: GitRunner, isSha256: boolean): Promise<string> =>
  git('init', '--bare', '--template=', ...(isSha256 ? ['--object-format=sha256'] : []));

async function restoreBy(fill: Fill, path: string, context: BackupContext): Promise<RestoredBackup> {
  const folder = createTemporaryFolder(context.scratchDir);
  const stop = (): Promise<void> => removeRestoredFolder(folder);
  try {
    const git = gitIn(folder, context);
    const warning = await fill(path, git, folder, context);
    return {
      stop,
      ...(warning === null ? {} : { warning }),
      detail: 'into a new repository',
      query: (question) => runGitQuery(git, question),
    };
  } catch (thrown) {
    await stop();
    throw thrown;
  }
}

function classifyGitError(text: string, hasExited: boolean): Error {
  if (saysDiskFull(text)) return diskFull();
  if (!hasExited || /out of memory/iu.test(text))
    return new InconclusiveError('no-memory', 'git was killed, possibly because it ran out of memory. Try again.');
  if (/lacks these prerequisite commits/u.test(text)) return new PrerequisitesMissing('an earlier bundle is required');
  if (/early EOF/u.test(text)) return new RestoreFailed('the backup is truncated: unexpected end of file', 'cut-off');
  const found = /missing (?:blob|tree|commit|tag)|corrupt|is empty|invalid sha1 pointer|bad object|mismatch/iu.exec(
    text,
  );
  return new RestoreFailed(
    `the backup is corrupt: ${found === null ? 'git rejected it' : `git reports "${found[0]}"`}`,
  );
}

/**
 * `commits` returns the commit count and `newest` the time of the latest commit. Both take an optional ref and default
 * to all branches and tags.
 */
async function runGitQuery(git: GitRunner, question: string): Promise<string> {
  const [, verb, reference = '--all'] = /^\s*(commits|newest)(?:\s+(\w\S*))?\s*$/u.exec(question) ?? [];
  if (verb === undefined)
    throw new QueryFailed(
      `"${question}" is not a valid git query: use "commits" or "newest", optionally followed by a branch`,
    );
  const words = verb === 'commits' ? ['rev-list', '--count'] : ['log', '-1', '--format=%cI'];
  return git(...words, reference, '--').catch((thrown: unknown) => {
    throw thrown instanceof RestoreFailed
      ? new QueryFailed(`the repository has no branch or tag ${reference}`)
      : thrown;
  });
}
