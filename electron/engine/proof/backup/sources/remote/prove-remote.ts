/** A backup on a remote is fetched into a scratch folder, and proven there as any other. */
import { join, posix } from 'node:path';
import type { ProbeResult } from '../../../../../contract/readiness.ts';
import { isCompanionFile } from '../../../../base/files/is-companion-file.ts';
import { createTemporaryFolder, removeAfter } from '../../../../base/tool/temporary-folder.ts';
import { type BackupProbe, InconclusiveError, type ProbeContext } from '../../../examine/probe.ts';
import { findSeries, type FoundCopy } from '../../copies/find-copies.ts';
import { findLocalBackups } from '../../copies/found-backup.ts';
import { backupFailed } from '../../fault.ts';
import type { Format } from '../../format.ts';
import { nothingProven } from '../../levels/ladder.ts';
import { proveBackupFile } from '../../levels/prove-backup-file.ts';
import { withFreeSpace } from '../../levels/with-free-space.ts';
import { RemotePlace } from './remote-place.ts';

export async function proveRemoteBackup(
  probe: BackupProbe,
  format: Format,
  context: ProbeContext,
): Promise<ProbeResult> {
  const [series] = await findSeries(probe.at, new RemotePlace(probe.credentials, context));
  if (series === undefined) return backupFailed('missing', `There is no backup at ${probe.at}.`, nothingProven(probe));
  if ('repository' in format && format.repository.readsRemotes === true) return format.repository.prove(probe, context);
  const { newest, copies } = series;
  return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    context.progress('fetching the backup');
    const start = context.clock.uptime();
    const at = await withFreeSpace(context, newest.size, (guarded) =>
      fetchCopy(newest, folder, new RemotePlace(probe.credentials, guarded)),
    );
    const place = { path: newest.at, fetch_ms: Math.round(context.clock.uptime() - start) };
    if ('repository' in format) {
      const found = await format.repository.prove({ ...probe, at }, context);
      return { ...found, evidence: { ...found.evidence, ...place } };
    }
    const [fetched] = findLocalBackups(at, format, context.clock.now());
    if (fetched === undefined)
      throw new InconclusiveError('refused', `${newest.at} is no backup of this kind. Name the backup itself.`);
    const others = copies.slice(1).map(({ madeMs }) => madeMs);
    const found = { ...fetched, others, evidence: { ...fetched.evidence, ...place } };
    return (await proveBackupFile(probe, found, format, context)).finding;
  });
}

/** A file comes with its checksums, its journal and its other pieces. @returns its path on this laptop */
async function fetchCopy(copy: FoundCopy, folder: string, place: RemotePlace): Promise<string> {
  const name = posix.basename(copy.at);
  if (copy.folder !== undefined) await place.copyFolder(copy.at, join(folder, name));
  else {
    const [alone] = await place.list(copy.at);
    const stem = alone?.size === copy.size ? null : name.replace(/[^.-]*$/u, '');
    const belongs = (other: string): boolean =>
      (stem !== null && other.startsWith(stem)) ||
      (isCompanionFile(other) && (other.startsWith(name) || /SUMS|\.sha\d+/u.test(other)));
    const beside = (await place.neighbours(copy.at)).map((other) => posix.basename(other)).filter(belongs);
    await place.copyFolder(posix.dirname(copy.at), folder, [...new Set([name, ...beside])]);
  }
  return join(folder, name);
}
