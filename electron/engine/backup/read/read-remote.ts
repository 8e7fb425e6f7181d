/** A backup on a remote is fetched into a scratch folder, and proven there as any other. */
import { join, posix } from 'node:path';
import type { Evidence, ProbeResult } from '../../../contract/readiness.ts';
import { isCompanionFile } from '../../base/files/is-companion-file.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../core/context.ts';
import { findCopies, type FoundCopy } from '../copies/find-copies.ts';
import { backupFailed } from '../core/fault.ts';
import type { Format } from '../formats/format.ts';
import { nothingProven } from '../core/ladder.ts';
import { proveNewestBackup } from './read-newest.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { joinPieces, type TakenCopy } from './taken-copy.ts';
import { RemotePlace } from '../sources/remote/remote-place.ts';
import type { BackupSpec } from '../core/spec.ts';

export async function proveRemoteBackup(
  spec: BackupSpec,
  format: Format,
  context: BackupContext,
): Promise<ProbeResult> {
  const place = new RemotePlace(spec.credentials, context);
  const found = await findCopies(spec.at, place, spec.engine);
  const take = (copy: FoundCopy): TakenCopy => takeRemoteCopy(copy, spec.credentials);
  if (!('repository' in format)) return proveNewestBackup(spec, { place, found, take }, format, context);
  const repository = found.copies.find(({ folder }) => folder !== undefined);
  if (repository === undefined)
    return backupFailed('missing', `There is no backup at ${spec.at}.`, nothingProven(spec));
  if (format.repository.readsRemotes === true) return format.repository.prove(spec, context);
  const taken = take(repository);
  return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    const { path } = await withFreeSpace(context, taken.toFetch, (guarded) => taken.fetch(folder, guarded));
    const finding = await format.repository.prove({ ...spec, at: path }, context);
    const { fetch_ms: fetchMs = null } = taken.evidence;
    return { ...finding, evidence: { ...finding.evidence, path: repository.at, fetch_ms: fetchMs } };
  });
}

function takeRemoteCopy(copy: FoundCopy, credentials: string | undefined): TakenCopy {
  const { at, size, split } = copy;
  const evidence: Evidence = { path: at, size };
  return {
    evidence,
    toFetch: split === undefined ? size : 2 * size,
    async fetch(folder, context) {
      context.progress('fetching the backup');
      const [start, from] = [context.clock.uptime(), join(folder, 'fetched')];
      await fetchCopy(copy, from, new RemotePlace(credentials, context));
      evidence['fetch_ms'] = Math.round(context.clock.uptime() - start);
      if (split !== undefined) return joinPieces(split, folder, context.signal, from);
      return { path: join(from, posix.basename(at)), folder: copy.folder !== undefined, proof: null, sha256: null };
    },
  };
}

/** A file comes with its checksums, its journal and its other pieces. */
async function fetchCopy(copy: FoundCopy, folder: string, place: RemotePlace): Promise<void> {
  const name = posix.basename(copy.at);
  if (copy.folder !== undefined) return place.copyFolder(copy.at, join(folder, name));
  const belongs = (other: string): boolean =>
    isCompanionFile(other) && (other.startsWith(name.replace(/\.[^.]*$/u, '')) || /SUMS|\.sha\d+/u.test(other));
  const beside = (await place.neighbours(copy.at)).map((other) => posix.basename(other)).filter(belongs);
  const own = (copy.split?.pieces ?? [copy]).map(({ at }) => posix.basename(at));
  await place.copyFolder(posix.dirname(copy.at), folder, [...new Set([...own, ...beside])]);
}
