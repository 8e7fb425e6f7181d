/** Lists the restore points of a runbook's backups, using this laptop's keys and tools. */
import { isAbsolute, resolve } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import { type NamedBackup, recogniseNamed } from '../../backups/recognise/recognise-named.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { readOutageStatus } from '../../audit-log/service-status/outage.ts';
import type { RunToRestore } from '../../recovery/point-selection/copy-uses.ts';
import type { CopyAccess } from '../../recovery/run/manager/run-manager-deps.ts';
import {
  type RestorePointListings,
  type RestorePointOffer,
  offerRestorePoints,
} from '../../recovery/point-selection/offer-restore-points.ts';
import { readRestoreTestMarks } from '../../recovery/point-selection/proof-marks.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import type { BackupRestoreTests } from '../../checks/restore-test/proofs.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { builtInsOf, type CheckSources, withRunbookSecrets } from './run-readiness-checks.ts';
import { unknown } from '../../backups/core/outcome.ts';
import { withCoverage } from '../../backups/recognise/select-for-time.ts';
import type { Suspicions } from '../../recovery/point-selection/spread-suspicion.ts';
import { hostsOfSystem } from '../../snapshots/store/catalog.ts';
import type { Laptop } from '../../backups/recognise/backup-locations.ts';
import { answerTimeoutSignal } from '../../base/platform/answer-timeout.ts';
import { readComparedPoints } from '../../recovery/point-selection/point-findings.ts';
import { keyOfBackup } from '../../checks/restore-test/proof-context.ts';

/** An unresponsive store must not block a recovery. */
const LIST_TIMEOUT_MS = 20_000;

type CopySources = CheckSources & { readonly journal: Journal; readonly proofs: BackupRestoreTests };

export const laptopOf = ({ dataDir }: Pick<CheckSources, 'dataDir'>, runbook: Runbook): Laptop => ({
  dataDir,
  resolve: (path) => (isAbsolute(path) ? path : resolve(runbookFolder(runbook), path)),
});

/** `held` has the secrets that the user provided. */
export function recogniseOwnBackup(
  folder: CopySources,
  backup: NamedBackup,
  runbook: Runbook,
  { held, readsArchive = false }: { held?: CopyAccess['secrets']; readsArchive?: boolean } = {},
): ReturnType<typeof recogniseNamed> {
  return withRunbookSecrets(
    folder,
    (backup.cipher ?? backup.credentials) === undefined ? undefined : runbook,
    async (secrets) => {
      for (const one of held?.all() ?? []) secrets.put(one.name, Buffer.from(one.bytes()), one.source);
      const signal = answerTimeoutSignal(LIST_TIMEOUT_MS);
      const access = { ...keyOfBackup(runbook, backup), secrets, signal };
      return folder.proofs.withContext({ at: backup.at }, access, async (given) => {
        const context: BackupContext = {
          ...given,
          hosts: hostsOfSystem(folder.dataDir, runbook.system?.definition),
          ...laptopOf(folder, runbook),
        };
        const listed = await recogniseNamed(backup, context);
        if (signal.aborted) return unknown('unreachable', `Timed out waiting for ${backup.at}.`);
        // If the archive cannot be read in time, the restore step checks what it covers.
        return 'outcome' in listed || !readsArchive ? listed : withCoverage(listed, context).catch(() => listed);
      });
    },
  );
}

const UNDER_WAY = new WeakMap<Journal, RestorePointListings>();

/**
 * The start form asks again after each change. With one listing for each question, a slow store or laptop would answer
 * none of them in time.
 */
function joinListing(folder: CopySources, backup: NamedBackup, runbook: Runbook): ReturnType<typeof recogniseNamed> {
  const listings: RestorePointListings = UNDER_WAY.get(folder.journal) ?? new Map();
  UNDER_WAY.set(folder.journal, listings);
  const key = JSON.stringify([runbook.path, backup]);
  const listing =
    listings.get(key) ??
    recogniseOwnBackup(folder, backup, runbook, { readsArchive: true }).finally(() => listings.delete(key));
  listings.set(key, listing);
  return listing;
}

export function listRestorePoints(
  folder: CopySources & { suspicions(): Suspicions },
  run: RunToRestore,
  { secrets: held, listings = new Map() }: CopyAccess,
): Promise<RestorePointOffer[]> {
  return offerRestorePoints(run, {
    recognise: (backup, runbook) =>
      held === undefined
        ? joinListing(folder, backup, runbook)
        : recogniseOwnBackup(folder, backup, runbook, { held, readsArchive: true }),
    laptopOf: (runbook) => laptopOf(folder, runbook),
    listings,
    builtInsOf: (runbook) => builtInsOf(folder, runbook),
    marks: () => readRestoreTestMarks(folder.journal),
    compared: () => readComparedPoints(folder.journal),
    suspicions: () => folder.suspicions(),
    dead: readOutageStatus(folder.journal).dead,
    now: folder.options.clock.now(),
  });
}
