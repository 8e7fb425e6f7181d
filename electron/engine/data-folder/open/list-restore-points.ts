/** Lists the restore points of a runbook's backups, using this laptop's keys and tools. */
import { isAbsolute, resolve } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import { type NamedBackup, recogniseNamed } from '../../detection/recognise/recognise-named.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { readServiceStatus } from '../../audit-log/service-status/service-status.ts';
import type { RunToRestore } from '../../recovery/point-selection/restore-point-uses.ts';
import type { RestorePointAccess } from '../../recovery/run/manager/run-manager-deps.ts';
import {
  type RestorePointListings,
  type RestorePointOffer,
  offerRestorePoints,
} from '../../recovery/point-selection/offer-restore-points.ts';
import { readRestoreTestMarks } from '../../recovery/point-selection/test-results.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import type { BackupRestoreTests } from '../../checks/restore-test/run-restore-test.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { builtInsOf, type CheckSources, withRunbookSecrets } from './run-readiness-checks.ts';
import { unknown } from '../../backups/core/outcome.ts';
import { withCoverage } from '../../detection/recognise/select-for-time.ts';
import type { Suspicions } from '../../recovery/point-selection/spread-suspicion.ts';
import { hostsOfSystem } from '../../snapshots/store/catalog.ts';
import type { Laptop } from '../../detection/recognise/backup-locations.ts';
import { watchProgress } from '../../base/tool/watch-progress.ts';
import { readComparedPoints } from '../../recovery/point-selection/point-findings.ts';
import { keyOfBackup } from '../../checks/restore-test/test-context.ts';
import { readStandbyState } from './read-standby.ts';
import { targetsStandby } from '../../runbooks/system-file/standby-of.ts';
import type { StandbyState } from '../../../contract/standby.ts';

/** A hung store must not block a recovery. A slow one takes as long as it needs. */
const STALLED_SECONDS = 60;
/** A listing that took longer than this is reused, for as long as it took times `REUSE_FACTOR`. */
const SLOW_MS = 8_000;
const REUSE_FACTOR = 3;

type RestorePointSources = CheckSources & { readonly journal: Journal; readonly proofs: BackupRestoreTests };

interface ListingOptions {
  /** The secrets that the user provided. */
  held?: RestorePointAccess['secrets'];
  signal?: RestorePointAccess['signal'];
  readsArchive?: boolean;
}

export const laptopOf = ({ dataDir }: Pick<CheckSources, 'dataDir'>, runbook: Runbook): Laptop => ({
  dataDir,
  resolve: (path) => (isAbsolute(path) ? path : resolve(runbookFolder(runbook), path)),
});

export function recogniseOwnBackup(
  folder: RestorePointSources,
  backup: NamedBackup,
  runbook: Runbook,
  { held, signal, readsArchive = false }: ListingOptions = {},
): ReturnType<typeof recogniseNamed> {
  return withRunbookSecrets(
    folder,
    (backup.cipher ?? backup.credentials) === undefined ? undefined : runbook,
    async (secrets) => {
      for (const one of held?.all() ?? []) secrets.put(one.name, Buffer.from(one.bytes()), one.source);
      const access = { ...keyOfBackup(runbook, backup), secrets, signal };
      return folder.proofs.withContext({ at: backup.at }, access, (given) =>
        watchProgress(given.marker, STALLED_SECONDS * 1000, async (stalled) => {
          const context: BackupContext = {
            ...given,
            signal: AbortSignal.any([given.signal, stalled]),
            hosts: hostsOfSystem(folder.dataDir, runbook.system?.definition),
            ...laptopOf(folder, runbook),
          };
          const listed = await recogniseNamed(backup, context).catch((thrown: unknown) => {
            if (stalled.aborted) return null;
            throw thrown;
          });
          if (listed === null || stalled.aborted)
            return unknown(
              'unreachable',
              `The listing of ${backup.at} made no progress for ${STALLED_SECONDS} seconds.`,
            );
          // If the archive cannot be read, the restore step checks what it covers.
          return 'outcome' in listed || !readsArchive ? listed : withCoverage(listed, context).catch(() => listed);
        }),
      );
    },
  );
}

const UNDER_WAY = new WeakMap<Journal, RestorePointListings>();

const keyOfListing = (backup: NamedBackup, { path }: Runbook): string => JSON.stringify([path, backup]);

/** The start form asks again after each change, and the run once more. A slow store must not delay each of them. */
function joinListing(
  folder: RestorePointSources,
  backup: NamedBackup,
  runbook: Runbook,
): ReturnType<typeof recogniseNamed> {
  const listings: RestorePointListings = UNDER_WAY.get(folder.journal) ?? new Map();
  UNDER_WAY.set(folder.journal, listings);
  const key = keyOfListing(backup, runbook);
  const known = listings.get(key);
  if (known !== undefined) return known;
  const begun = performance.now();
  const listing = recogniseOwnBackup(folder, backup, runbook, { readsArchive: true }).finally(() => {
    const tookMs = performance.now() - begun;
    if (tookMs < SLOW_MS) listings.delete(key);
    else setTimeout(() => listings.delete(key), tookMs * REUSE_FACTOR).unref();
  });
  listings.set(key, listing);
  return listing;
}

/** A run asks right after its start. The start's listing may have failed for want of a secret that the run has. */
async function listForRun(
  folder: RestorePointSources,
  backup: NamedBackup,
  runbook: Runbook,
  options: ListingOptions,
): ReturnType<typeof recogniseNamed> {
  const known = await UNDER_WAY.get(folder.journal)
    ?.get(keyOfListing(backup, runbook))
    ?.catch(() => undefined);
  return known === undefined || 'outcome' in known ? recogniseOwnBackup(folder, backup, runbook, options) : known;
}

export function listRestorePoints(
  folder: RestorePointSources & { suspicions(): Suspicions },
  run: RunToRestore,
  { secrets: held, signal, listings = new Map() }: RestorePointAccess,
): Promise<RestorePointOffer[]> {
  const states = new Map<Runbook, Promise<StandbyState | null>>();
  return offerRestorePoints(run, {
    async findHeld({ runbook, values, scope, name }) {
      if (scope !== '' || !targetsStandby(runbook.system?.definition, values)) return null;
      // The check of the target reports a standby that does not answer.
      const read = () => readStandbyState(folder, runbook, values).catch(() => null);
      return (await states.getOrInsertComputed(runbook, read))?.points[name] ?? null;
    },
    recognise: (backup, runbook) =>
      held === undefined
        ? joinListing(folder, backup, runbook)
        : listForRun(folder, backup, runbook, { held, signal, readsArchive: true }),
    laptopOf: (runbook) => laptopOf(folder, runbook),
    listings,
    builtInsOf: (runbook) => builtInsOf(folder, runbook),
    marks: () => readRestoreTestMarks(folder.journal),
    compared: () => readComparedPoints(folder.journal),
    suspicions: () => folder.suspicions(),
    dead: readServiceStatus(folder.journal).dead,
    now: folder.options.clock.now(),
  });
}
