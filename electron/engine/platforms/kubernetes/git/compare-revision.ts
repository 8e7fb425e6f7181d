/** Asks Git whether a controller would deploy another commit than production had. */
import { type GitComparison, type GitRevision, shortCommit } from '../../../../contract/gitops.ts';
import { shellCommand } from '../../../../contract/quoting.ts';
import { parseRef } from './repository-address.ts';
import { askRefs, type GitAccess, hasGit } from './run-git.ts';

const unknown = (why: string): GitComparison => ({
  state: 'unknown',
  text: `It is not known whether Git has moved: ${why}`,
});

function candidatesOf(ref: string): string[] {
  return ref === 'HEAD' || ref.startsWith('refs/') ? [ref] : [`refs/heads/${ref}`, `refs/tags/${ref}`];
}

export async function compareRevision(
  access: GitAccess,
  { repository, ref, commit }: GitRevision,
): Promise<GitComparison> {
  if (repository === null)
    return unknown('the address of its repository is in another namespace, or is not supported.');
  if (commit === null) return unknown(`production reported no deployed commit of ${repository}.`);
  const deployed = `Production had deployed ${shortCommit(commit)} of ${repository}`;
  if (ref === null || parseRef(ref) === null) return unknown(`it follows a range of versions. ${deployed}.`);
  if (ref === commit) return { state: 'same', text: `${deployed}, and it is pinned to that commit.` };
  if (!hasGit(access)) return unknown(`git is not installed on this laptop. ${deployed}.`);
  const refs = await askRefs(access, repository, candidatesOf(ref));
  if (refs === null)
    return unknown(
      `Git gave no answer. ${deployed}. To see the cause, run: ${shellCommand(['git', 'ls-remote', repository])}`,
    );
  const [now, other] = new Set(refs.values());
  if (now === undefined || other !== undefined)
    return unknown(`${ref} is not the name of one branch or tag. ${deployed}.`);
  if (now === commit) return { state: 'same', text: `Git has not moved. ${deployed}, and ${ref} is still there.` };
  const text = `Git has moved. ${deployed}, but ${ref} is now at ${shortCommit(now)}. The release deploys that commit over the restored system.`;
  return { state: 'moved', text };
}
