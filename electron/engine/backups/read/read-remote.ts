/** Downloads a backup from a remote to a temporary folder, and reads it like a local backup. */
import { join, posix } from 'node:path';
import { isCompanionFile } from '../../base/files/is-companion-file.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { findRestorePoints, type FoundRestorePoint } from '../restore-points/find-restore-points.ts';
import { backupFailed } from '../core/fault.ts';
import type { Format } from '../formats/format.ts';
import { readLatest } from './read-newest.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { joinPieces, type TakenCopy } from './taken-copy.ts';
import { RemoteLocation } from '../sources/remote/remote-location.ts';
import { emptyBackupFacts } from '../core/spec.ts';
import type { Verdict } from '../core/outcome.ts';
import type { ReadTask } from '../core/reading.ts';

/** Returns a verdict if there is nothing to read, or null otherwise. */
export async function readRemote(task: ReadTask, format: Format): Promise<Verdict | null> {
  const { spec, context, reading } = task;
  const place = new RemoteLocation(spec.credentials, context);
  const found = await findRestorePoints(spec.at, place, spec);
  const take = (copy: FoundRestorePoint): TakenCopy => takeRemoteCopy(copy, spec.credentials);
  if (!('repository' in format)) return readLatest(task, { place, found, take }, format);
  const repository = found.copies.find(({ folder }) => folder !== undefined);
  if (repository === undefined)
    return backupFailed('missing', `No backup found at ${spec.at}.`, emptyBackupFacts(spec));
  if (format.repository.readsRemotes === true) return format.repository.read(task);
  const taken = take(repository);
  return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    const { path, facts } = await withFreeSpace(context, taken.toFetch, (guarded) => taken.fetch(folder, guarded));
    reading.note({ ...facts, path: repository.at });
    const refusal = await format.repository.read({ ...task, spec: { ...spec, at: path } });
    return refusal && { ...refusal, evidence: { ...refusal.evidence, path: repository.at } };
  });
}

function takeRemoteCopy(copy: FoundRestorePoint, credentials: string | undefined): TakenCopy {
  const { at, size, split } = copy;
  return {
    facts: { path: at, size },
    toFetch: split === undefined ? size : 2 * size,
    async fetch(folder, context) {
      context.progress('fetching the backup');
      const start = context.clock.uptime();
      const from = join(folder, 'fetched');
      await fetchBackup(copy, from, new RemoteLocation(credentials, context));
      const facts = { fetch_ms: Math.round(context.clock.uptime() - start) };
      if (split !== undefined) return { ...(await joinPieces(split, folder, context.signal, from)), facts };
      const path = join(from, posix.basename(at));
      return { path, folder: copy.folder !== undefined, proof: null, sha256: null, facts };
    },
  };
}

/** Also downloads the file's checksums, journal and other pieces. */
async function fetchBackup(copy: FoundRestorePoint, folder: string, place: RemoteLocation): Promise<void> {
  const name = posix.basename(copy.at);
  if (copy.folder !== undefined) return place.copyFolder(copy.at, join(folder, name));
  const belongs = (other: string): boolean =>
    isCompanionFile(other) && (other.startsWith(name.replace(/\.[^.]*$/u, '')) || /SUMS|\.sha\d+/u.test(other));
  const beside = (await place.neighbours(copy.at)).map((other) => posix.basename(other)).filter(belongs);
  const own = (copy.split?.pieces ?? [copy]).map(({ at }) => posix.basename(at));
  await place.copyFolder(posix.dirname(copy.at), folder, [...new Set([...own, ...beside])]);
}
