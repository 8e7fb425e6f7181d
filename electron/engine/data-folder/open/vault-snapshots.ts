/** Lists and fetches Vault snapshots for the key register: plain files, or those inside a system's backup. */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { findBackups } from '../../restore/key-trial/find-backups.ts';
import { describeObstacle } from '../../restore/key-trial/try-spellings.ts';
import { selectableLocationsOf } from '../../detection/recognise/backup-locations.ts';
import { type NamedBackup, sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { NO_TARGET } from '../../restore/step/discarding-target.ts';
import { plainRestore } from '../../restore/step/step-restore.ts';
import { stageForStep } from '../../restore/step/stage-for-step.ts';
import { withLocation } from '../../detection/restore-points/with-location.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { keyOfBackup } from '../../checks/restore-test/test-context.ts';
import { STAGED } from '../../databases/core/load-target.ts';
import type { StoredLocation, VaultSnapshot } from '../../keys/register/backup-access.ts';
import { VAULT_SNAPSHOT } from '../../keys/vault/open-snapshot.ts';
import { hostsOfSystem } from '../../snapshots/store/catalog.ts';
import { laptopOf, recogniseOwnBackup } from './list-restore-points.ts';
import { type AccessSources, describeDetour, findSystemBackup, withSecretsOf } from './reach-backup.ts';
import type { PlacedSystemBackup } from './system-backups.ts';

const notReached = (why: string): EngineError => new EngineError('not-found', why);

export function listVaultSnapshots(
  folder: AccessSources,
  place: StoredLocation,
  mayUseKit: boolean,
): Promise<VaultSnapshot[]> {
  const system = findSystemBackup(folder, place);
  const request = system?.vaultRequest;
  return system && request ? listInSystem(folder, system, request, mayUseKit) : listPlainFiles(folder, place);
}

function atPlace<T>(
  folder: AccessSources,
  place: StoredLocation,
  work: (context: BackupContext) => Promise<T>,
): Promise<T> {
  return folder.proofs.withContext({ at: place.at }, {}, (context) =>
    work(context).catch((thrown: unknown) => {
      throw thrown instanceof EngineError ? thrown : notReached(`${describeObstacle(thrown, context)}.`);
    }),
  );
}

async function listPlainFiles(folder: AccessSources, source: StoredLocation): Promise<VaultSnapshot[]> {
  const { backups } = await atPlace(folder, source, (context) =>
    withLocation(source, context, (place) => findBackups(source, place, context)),
  );
  return backups
    .flatMap(({ encryption, copies }) => (encryption === VAULT_SNAPSHOT ? copies : []))
    .toSorted((a, b) => b.madeMs - a.madeMs)
    .map(({ name, at, size, madeMs }) => ({
      name,
      made_at: new Date(madeMs).toISOString(),
      withFile: (work) =>
        atPlace(folder, source, (context) =>
          withLocation(source, context, async (place) => {
            if (place.isLocal) return work(at);
            return removeAfter(createTemporaryFolder(context.scratchDir), async (scratch) => {
              await place.copyBeginning(at, size, join(scratch, STAGED.data));
              return work(join(scratch, STAGED.data));
            });
          }),
        ),
    }));
}

async function listInSystem(
  folder: AccessSources,
  system: PlacedSystemBackup,
  request: StageRequest,
  mayUseKit: boolean,
): Promise<VaultSnapshot[]> {
  const { runbook } = system;
  const all = [...selectableLocationsOf(request.backup, laptopOf(folder, runbook)).values()];
  const locations: NamedBackup[] = mayUseKit ? all : sourcesOf(request.backup);
  let obstacle: string | undefined;
  for (const backup of locations) {
    const listed = await withSecretsOf(folder, system, (held) =>
      recogniseOwnBackup(folder, backup, { ...runbook, front: { ...runbook.front, secrets: {} } }, { held }),
    );
    if ('outcome' in listed || listed.copies.length === 0) {
      obstacle ??= listed.summary;
      continue;
    }
    const detour = obstacle === undefined ? undefined : describeDetour(request.backup.at, backup.at);
    return listed.copies.map(({ name, made_at }) => ({
      name,
      made_at,
      detour,
      withFile: (work) => withStaged(folder, system, { ...request, backup, copy: name }, work),
    }));
  }
  throw notReached(obstacle ?? 'The backup has no location.');
}

/** Takes the snapshot out of the backup as its restore step would. */
async function withStaged<T>(
  folder: AccessSources,
  system: PlacedSystemBackup,
  request: StageRequest,
  work: (file: string) => Promise<T>,
): Promise<T> {
  const { runbook, check } = system;
  const hosts = hostsOfSystem(folder.dataDir, runbook.system?.definition);
  return withSecretsOf(folder, system, (secrets) =>
    folder.proofs.withContext(
      { at: request.backup.at },
      { ...keyOfBackup(runbook, check), secrets, hosts },
      (context) =>
        removeAfter(createTemporaryFolder(context.scratchDir), async (scratchDir) => {
          const staged = await stageForStep(request, plainRestore(NO_TARGET), {
            ...context,
            ...laptopOf(folder, runbook),
            scratchDir,
          });
          if ('outcome' in staged) throw notReached(context.redactor.text(staged.summary));
          return work(join(scratchDir, STAGED.data));
        }),
    ),
  );
}
