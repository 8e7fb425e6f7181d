/**
 * Finds the size of a snapshot from before restic 0.17, which does not record it. Counting walks all its folders, so the
 * result is cached. A snapshot's id is the digest of its content, so the cache cannot be stale.
 */
import { hash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isRemoteLocation } from '../../../../contract/repository-address.ts';
import { tryReadText } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { RepositoryRestorePoint } from '../format.ts';
import type { Repository } from './repository.ts';
import { askStats, type Snapshot } from './snapshots.ts';

const sizes = new Map<string, number>();

/** Returns 0 if restic cannot count it. The latest size of a remote series is stored for later commands. */
export async function findSnapshotSize(
  repository: Repository,
  snapshot: Snapshot & RepositoryRestorePoint,
): Promise<number> {
  const { context, spec } = repository;
  const { id, series } = snapshot;
  const path = join(context.dataDir, 'sizes', hash('sha256', JSON.stringify([spec.at, series])).slice(0, 32));
  const [, storedId, stored] = /^(\w+) (\d+)\n$/u.exec(tryReadText(path) ?? '') ?? [];
  const known = storedId === id ? Number(stored) : sizes.get(id);
  if (known !== undefined) return known;
  const stats = await askStats(repository, snapshot);
  if ('ok' in stats) return 0;
  sizes.set(id, stats.total_size);
  if (isRemoteLocation(spec.at))
    attempt(() => {
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      writeFileSync(path, `${id} ${stats.total_size}\n`, { mode: 0o600 });
    });
  return stats.total_size;
}
