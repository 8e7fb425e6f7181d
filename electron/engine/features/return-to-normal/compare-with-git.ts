/** Shows before the release of a GitOps object whether Git has moved since the snapshot. It changes nothing. */
import type { GitComparison } from '../../../contract/gitops.ts';
import type { PausedJob } from '../../../contract/rebuild.ts';
import { compareRevision } from '../../platforms/kubernetes/git/compare-revision.ts';
import type { GitAccess } from '../../platforms/kubernetes/git/run-git.ts';
import { inChunks } from '../../base/platform/in-chunks.ts';

const AT_ONCE = 8;

/** Returns the comparisons of each job, in their order. Many Applications share a revision, which is compared once. */
export async function compareWithGit(
  access: GitAccess,
  jobs: readonly Pick<PausedJob, 'git'>[],
): Promise<GitComparison[][]> {
  const revisions = new Map(jobs.flatMap(({ git = [] }) => git).map((one) => [JSON.stringify(one), one]));
  const results = new Map<string, GitComparison>();
  for (const some of inChunks([...revisions], AT_ONCE))
    await Promise.all(some.map(async ([key, revision]) => results.set(key, await compareRevision(access, revision))));
  return jobs.map(({ git = [] }) => git.flatMap((one) => results.get(JSON.stringify(one)) ?? []));
}
