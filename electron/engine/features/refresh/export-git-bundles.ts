/** Decrypts the Git bundles of a snapshot into a folder. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { SNAPSHOT_CREDENTIAL, type Snapshot } from '../../../contract/snapshot.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { bundleFileOf, describeMissingBundle, readBundle } from '../../snapshots/store/git-bundles.ts';
import { decryptWithKey } from '../../snapshots/store/key.ts';
import { readSnapshotKey } from './snapshot-key.ts';
import { lockedStoreError } from '../../audit-log/credentials/locked-store.ts';

export interface ExportedBundle {
  repository: string;
  commits: string[];
  /** Null if there is a problem. */
  path: string | null;
  problem: string | null;
}

/** Two repositories can have the same last part. */
function nameOf(repository: string): string {
  const readable = posix.basename(repository, '.git').replace(/\W+/gu, '-');
  return bundleFileOf(repository).replace(/^git|\.age$/gu, (part) => (part === 'git' ? readable : ''));
}

/** @throws EngineError `not-found` if the snapshot records no commit, or `waiting` without the snapshot key */
export async function exportGitBundles(
  folder: Pick<DataFolder, 'dataDir' | 'credentials'>,
  snapshot: Snapshot,
  into: string,
): Promise<ExportedBundle[]> {
  const { system, id, git_bundles: bundles = [], sealed } = snapshot;
  if (bundles.length === 0)
    throw new EngineError('not-found', `Snapshot ${id} of ${system} records no Git commit.`, {
      hint: 'Name the system of the namespace that has the objects of Argo CD or Flux.',
    });
  const key = await readSnapshotKey(folder);
  if (key === null) throw lockedStoreError(`Credential ${SNAPSHOT_CREDENTIAL} is locked or missing.`);
  const catalog = new SnapshotCatalog(folder.dataDir);
  const exported: ExportedBundle[] = [];
  for (const bundle of bundles) {
    const { repository, commits, file } = bundle;
    const ciphertext = readBundle(catalog, snapshot, bundle);
    if (ciphertext === null) {
      const problem =
        typeof file === 'string'
          ? describeMissingBundle(repository, file)
          : `The Git bundle of ${repository} is missing or corrupt.`;
      exported.push({ repository, commits, path: null, problem });
      continue;
    }
    const content = await decryptWithKey(ciphertext, key, sealed.recipient);
    const path = join(into, nameOf(repository));
    withDiskErrors('saving the Git bundle', () => {
      mkdirSync(into, { recursive: true, mode: 0o700 });
      writeFileSync(path, content, { mode: 0o600 });
    });
    exported.push({ repository, commits, path, problem: null });
  }
  return exported;
}
