/** Keeps one encrypted Git bundle for each repository in the folder of a snapshot. A rebuild does not need them. */
import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type GitBundle, MAX_BUNDLE_BYTES, type MissingBundle } from '../../../contract/gitops.ts';
import { shellCommand } from '../../../contract/quoting.ts';
import type { Deployment, Snapshot } from '../../../contract/snapshot.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { inChunks } from '../../base/platform/in-chunks.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import type { SnapshotCatalog } from './catalog.ts';
import { encryptTo } from './key.ts';
import { MANIFEST_FILE, SEALED_FILES } from './paths.ts';
import type { SnapshotSource } from './source.ts';

/** Many repositories on one host that is down would otherwise wait for their timeouts in turn. */
const AT_ONCE = 4;

type Wanted = Pick<GitBundle, 'repository' | 'commits'>;

interface StoreRequest {
  system: string;
  state: Pick<Deployment, 'runtime'>;
  source: Pick<SnapshotSource, 'fetchBundle'>;
  recipient: string;
  staging: string;
  signal: AbortSignal;
}

/** The name is derived, so a manifest cannot point outside its folder. */
export const bundleFileOf = (repository: string): string => `git-${hash('sha256', repository).slice(0, 12)}.bundle.age`;

export function listDeployed({ runtime }: Pick<Deployment, 'runtime'>): Wanted[] {
  const revisions = runtime.kind === 'kubernetes' ? (runtime.git_revisions ?? []) : [];
  const known = revisions.flatMap(({ repository, commit }) =>
    repository === null || commit === null ? [] : { repository, commit },
  );
  return [...Map.groupBy(known, ({ repository }) => repository)].map(([repository, own]) => ({
    repository,
    commits: [...new Set(own.map(({ commit }) => commit))],
  }));
}

/** Returns the ciphertext, or null if there is no bundle or it is corrupt. */
export function readBundle(
  catalog: SnapshotCatalog,
  snapshot: Snapshot,
  { repository, file }: GitBundle,
): Buffer | null {
  if (typeof file === 'string') return null;
  const bytes = attempt(() => readFileSync(join(catalog.folderOf(snapshot), bundleFileOf(repository))));
  return bytes !== null && hash('sha256', bytes) === file.sha256 ? bytes : null;
}

export const listIntactBundles = (catalog: SnapshotCatalog, snapshot: Snapshot): GitBundle[] =>
  (snapshot.git_bundles ?? []).filter((bundle) => readBundle(catalog, snapshot, bundle) !== null);

/** Returns the names of the files that a copy of the snapshot needs. */
export function listSnapshotFiles(catalog: SnapshotCatalog, snapshot: Snapshot): string[] {
  const bundles = listIntactBundles(catalog, snapshot).map(({ repository }) => bundleFileOf(repository));
  return [MANIFEST_FILE, ...Object.values(SEALED_FILES), ...bundles];
}

/** Counts the deployed commits that these bundles lack. A repository that was too large is not fetched again. */
export function countUnbundled(snapshot: Snapshot, intact: readonly GitBundle[]): number {
  const settled = [...intact, ...(snapshot.git_bundles ?? []).filter(({ file }) => file === 'too-large')];
  return listDeployed(snapshot).flatMap(({ repository, commits }) =>
    commits.filter((commit) => !settled.some((one) => one.repository === repository && one.commits.includes(commit))),
  ).length;
}

export function describeMissingBundle(repository: string, cause: MissingBundle): string {
  const causes = {
    'no-git': 'git is not installed.',
    unreachable: `it could not be fetched. To see the cause, run: ${shellCommand(['git', 'ls-remote', repository])}`,
    'no-commit': 'it does not have the deployed commit.',
    'too-large': `its history exceeds ${formatBytes(MAX_BUNDLE_BYTES)}.`,
  };
  return `No Git bundle of ${repository} is stored, because ${causes[cause]}`;
}

/** Writes the bundles into the folder of a new snapshot. An earlier bundle is kept while its commits are deployed. */
export async function storeBundles(
  catalog: SnapshotCatalog,
  folder: string,
  request: StoreRequest,
): Promise<GitBundle[]> {
  const { system, state, source, recipient, staging, signal } = request;
  const { fetchBundle } = source;
  const deployed = listDeployed(state);
  if (fetchBundle === undefined || deployed.length === 0) return [];
  const earlier = catalog.listTrusted(system).findLast(({ sealed }) => sealed.recipient === recipient);
  const write = (repository: string, commits: string[], ciphertext: Uint8Array): GitBundle => {
    writeFileSync(join(folder, bundleFileOf(repository)), ciphertext, { mode: 0o600, flush: true });
    return { repository, commits, file: { sha256: hash('sha256', ciphertext), size: ciphertext.length } };
  };
  const store = async ({ repository, commits }: Wanted): Promise<GitBundle> => {
    const old = earlier?.git_bundles?.find((one) => one.repository === repository);
    const ciphertext = (earlier && old && readBundle(catalog, earlier, old)) ?? null;
    const covered = commits.filter((commit) => old?.commits.includes(commit));
    if (ciphertext !== null && covered.length === commits.length) return write(repository, commits, ciphertext);
    return removeAfter(createTemporaryFolder(staging), async (work) => {
      const fetched = await fetchBundle({ repository, commits, folder: work }, signal);
      if (typeof fetched !== 'string')
        return write(repository, fetched.commits, await encryptTo(recipient, readFileSync(fetched.path)));
      return ciphertext !== null && covered.length > 0
        ? write(repository, covered, ciphertext)
        : { repository, commits, file: fetched };
    });
  };
  const bundles: GitBundle[] = [];
  for (const some of inChunks(deployed, AT_ONCE)) bundles.push(...(await Promise.all(some.map(store))));
  return bundles;
}
