/** Makes a Git bundle of the deployed commits, with their history. Nothing is checked out. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { MAX_BUNDLE_BYTES, shortCommit } from '../../../../contract/gitops.ts';
import { sum } from '../../../../contract/sum.ts';
import { listFiles } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { BundleRequest, FetchedBundle } from '../../../snapshots/store/source.ts';
import { askRefs, type GitAccess, hasGit, runGit } from './run-git.ts';

const TRANSFER_MS = 15 * 60_000;
const WATCH_MS = 200;
const FETCH = ['fetch', '--quiet', '--no-tags', '--no-recurse-submodules', '--'];

const branchOf = (commit: string): string => `refs/heads/deployed/${shortCommit(commit)}`;

/** Returns null if the repository did not answer. */
async function fetchCommits(
  access: GitAccess,
  folder: string,
  { repository, commits }: BundleRequest,
): Promise<string[] | null> {
  const fetch = async (...wanted: string[]): Promise<boolean> =>
    (await runGit(access, folder, [...FETCH, repository, ...wanted], TRANSFER_MS)).problem === null;
  // A server may only offer its branches and tags, and a forced push may have removed one of the commits.
  if (!(await fetch(...commits)) && !(await fetch('+refs/heads/*:refs/all/heads/*', '+refs/tags/*:refs/all/tags/*')))
    return null;
  const found: string[] = [];
  for (const commit of commits) {
    const { problem } = await runGit(access, folder, ['update-ref', branchOf(commit), `${commit}^{commit}`]);
    if (problem === null) found.push(commit);
  }
  return found;
}

async function createBundle(access: GitAccess, folder: string, request: BundleRequest): Promise<FetchedBundle> {
  const format = request.commits[0]?.length === 64 ? ['--object-format=sha256'] : [];
  await runGit(access, folder, ['init', '--bare', '--template=', ...format]);
  const commits = await fetchCommits(access, folder, request);
  if (commits === null) return 'unreachable';
  const branches = commits.map(branchOf);
  if (branches[0] === undefined) return 'no-commit';
  await runGit(access, folder, ['symbolic-ref', 'HEAD', branches[0]]);
  const path = join(request.folder, 'deployed.bundle');
  const { problem } = await runGit(access, folder, ['bundle', 'create', path, 'HEAD', ...branches], TRANSFER_MS);
  return problem === null ? { path, commits } : 'no-commit';
}

/** Git has no limit of its own for a fetch, so it is stopped when its folder has grown too large. */
export async function fetchBundle(
  access: GitAccess,
  request: BundleRequest,
  maxBytes = MAX_BUNDLE_BYTES,
): Promise<FetchedBundle> {
  if (!hasGit(access)) return 'no-git';
  if ((await askRefs(access, request.repository, ['HEAD'])) === null) return 'unreachable';
  const folder = join(request.folder, 'repository.git');
  const limit = new AbortController();
  const watch = setInterval(() => {
    const bytes = attempt(() => sum(listFiles(folder).map(({ size }) => size))) ?? 0;
    // The pack has an index, and the bundle's own size decides.
    if (bytes > 2 * maxBytes) limit.abort();
  }, WATCH_MS);
  try {
    const bundle = await createBundle(
      { ...access, signal: AbortSignal.any([access.signal, limit.signal]) },
      folder,
      request,
    );
    return typeof bundle !== 'string' && statSync(bundle.path).size > maxBytes ? 'too-large' : bundle;
  } catch (thrown) {
    if (access.signal.aborted || !limit.signal.aborted) throw thrown;
    return 'too-large';
  } finally {
    clearInterval(watch);
  }
}
