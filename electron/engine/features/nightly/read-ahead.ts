/** Reads large repositories while the nightly run waits for production. The restore tests then share these reads. */
import { factsOf } from '../../../contract/backup-facts.ts';
import { locationOf } from '../../../contract/restore-test.ts';
import type { SharedReads } from '../../backups/core/shared-reads.ts';
import { isFileRepository } from '../../detection/formats/registry.ts';
import { readBackup } from '../../restore/read/read-backup.ts';
import { buildSpec } from '../../detection/recognise/build-spec.ts';
import { sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { keyOfBackup } from '../../checks/restore-test/test-context.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { withRunbookSecrets } from '../../data-folder/open/run-readiness-checks.ts';
import { hostsOfSystem } from '../../snapshots/store/catalog.ts';
import { findCheckResult, type OwnBackup } from './own-backups.ts';

interface Night {
  reads: SharedReads;
  signal: AbortSignal;
}

/** Returns the result of `work`. No further read starts once it has ended. */
export async function readAheadDuring<T>(
  folder: DataFolder,
  backups: readonly OwnBackup[],
  night: Night,
  work: () => Promise<T>,
): Promise<T> {
  const large = backups.filter((own) => wasLarge(folder, own, night.reads));
  const distinct = new Map(large.map((own) => [JSON.stringify([own.check.at, own.check.stanza]), own]));
  let hasEnded = false;
  const readAll = async (): Promise<void> => {
    // The test reads again after any error, and reports it.
    for (const own of distinct.values()) if (!hasEnded) await readLatest(folder, own, night).catch(() => {});
  };
  const reading = readAll();
  try {
    return await work();
  } finally {
    hasEnded = true;
    await reading;
  }
}

/** Any other backup may be extracted, and only one of those fits on the disk at a time. */
function wasLarge(folder: DataFolder, own: OwnBackup, { rotation }: SharedReads): boolean {
  const { snapshot, streamed, size = 0 } = factsOf(findCheckResult(folder, own)?.evidence ?? {});
  const isStreamedSnapshot = snapshot !== undefined && streamed === true && own.check.full_size === undefined;
  return isStreamedSnapshot && size >= (rotation?.fromBytes ?? Infinity);
}

function readLatest(folder: DataFolder, { runbook, check }: OwnBackup, night: Night): Promise<void> {
  return withRunbookSecrets(folder, runbook, async (secrets) => {
    const hosts = hostsOfSystem(folder.dataDir, runbook.system?.definition);
    const access = { ...night, secrets, hosts, ...keyOfBackup(runbook, check) };
    const backup = await folder.proofs.recognise(locationOf(sourcesOf(check)[0] ?? check), access);
    const [latest] = backup.copies;
    if (latest === undefined || !isFileRepository(backup.engine)) return;
    await folder.proofs.withContext(backup.source, access, async (given) => {
      const spec = await buildSpec({ backup }, latest, given);
      if ('outcome' in spec) return;
      await withStoredCredentials(spec, { ...given, hidesData: true }, (context) =>
        readBackup({ spec, context, isPart: false, use: async () => {} }),
      );
    });
  });
}
