/** Says what a snapshot has of the deployed Git commits. A rebuild needs no bundle, so only a corrupt one is a problem. */
import { shortCommit } from '../../../contract/gitops.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import type { SnapshotCatalog } from '../store/catalog.ts';
import { describeMissingBundle, listDeployed, readBundle } from '../store/git-bundles.ts';
import { needsRefresh, passed, type Statement } from './statement.ts';

export function judgeGitBundles(catalog: SnapshotCatalog, snapshot: Snapshot): Statement[] {
  const deployed = listDeployed(snapshot);
  return (snapshot.git_bundles ?? []).map((bundle) => {
    const { repository, commits, file } = bundle;
    if (typeof file === 'string') return passed(describeMissingBundle(repository, file));
    if (readBundle(catalog, snapshot, bundle) === null)
      return needsRefresh('warn', `The Git bundle of ${repository} is missing or corrupt.`);
    const lacking = deployed
      .flatMap((one) => (one.repository === repository ? one.commits : []))
      .filter((commit) => !commits.includes(commit));
    const without = lacking.length === 0 ? '' : `, but not ${listSome(lacking.map(shortCommit))}`;
    return passed(`A Git bundle has ${listSome(commits.map(shortCommit))} of ${repository}${without}.`);
  });
}
