/** Lists the backups in a remote repository by downloading only its index. */
import { closeSync, ftruncateSync, mkdirSync, openSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../core/context.ts';
import type { RepositoryFormat, RepositoryListing } from '../formats/format.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { openRemote } from '../sources/remote/open-remote.ts';
import { InconclusiveError, type CheckVerdict } from '../core/outcome.ts';
import type { BackupSpec } from '../core/spec.ts';

export async function listRemoteRestorePoints(
  spec: BackupSpec,
  { repository }: RepositoryFormat,
  context: BackupContext,
): Promise<RepositoryListing | CheckVerdict> {
  if (repository.readsRemotes === true) return repository.copies(spec, context);
  const files = await openRemote(spec.at, spec.credentials, context).list(spec.at);
  const all = files.map(({ at }) => at);
  const nameOf = (at: string): string => at.slice(spec.at.length + 1);
  const listWith = (wanted: ReadonlySet<string>): Promise<RepositoryListing | CheckVerdict> =>
    removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
      const to = join(folder, posix.basename(spec.at));
      const bytes = files.reduce((sum, { at, size }) => sum + (wanted.has(at) ? size : 0), 0);
      await withFreeSpace(context, bytes, (guarded) =>
        openRemote(spec.at, spec.credentials, guarded).copyFolder(spec.at, to, [...wanted].map(nameOf)),
      );
      // The listing excludes names that start with a dot, so path traversal is not possible.
      for (const { at, size } of files) if (!wanted.has(at)) writeSparsePlaceholder(join(to, nameOf(at)), size);
      return repository.copies({ ...spec, at: to }, context);
    });
  const index = new Set(repository.indexOf?.(all) ?? all);
  const listed = await listWith(index).catch((thrown: unknown) => {
    if (thrown instanceof InconclusiveError && thrown.reason === 'unsupported') return null;
    throw thrown;
  });
  // After `borg compact`, the archive list can be in any segment, so a failure only indicates corruption if the full
  // repository fails too.
  if (listed === null || ('outcome' in listed && listed.evidence.fault !== 'wrong-key')) return listWith(new Set(all));
  if ('outcome' in listed || listed.copies[0]?.size !== 0) return listed;
  const size = files.reduce((sum, file) => sum + file.size, 0);
  return { ...listed, copies: listed.copies.with(0, { ...listed.copies[0], size }) };
}

/** Creates a placeholder of the given size, as a sparse file if the file system supports it. */
function writeSparsePlaceholder(path: string, size: number): void {
  mkdirSync(dirname(path), { recursive: true });
  const file = openSync(path, 'wx', 0o600);
  try {
    ftruncateSync(file, size);
  } finally {
    closeSync(file);
  }
}
