/** Reaches a backup for a key test. A system's backup has its own secrets, and may have further locations. */
import type { ChainStep } from '../../../contract/key-register.ts';
import { escrowSourcesOf } from '../../../contract/front-matter.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { type KeyTrial, tryKeyAt } from '../../restore/key-trial/try-key.ts';
import { selectableLocationsOf } from '../../detection/recognise/backup-locations.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import type { BackupRestoreTests } from '../../checks/restore-test/run-restore-test.ts';
import type { StoredLocation, TriedKey } from '../../keys/register/backup-access.ts';
import { afterSteps } from '../../keys/register/chain-steps.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import { laptopOf } from './list-restore-points.ts';
import { type CheckSources, withRunbookSecrets } from './run-readiness-checks.ts';
import { listSystemBackups, type PlacedSystemBackup, placeOf, type SystemSources } from './system-backups.ts';

export type AccessSources = CheckSources &
  SystemSources & { readonly proofs: BackupRestoreTests; readonly journal: Journal };

export interface Reach {
  place: StoredLocation;
  system: PlacedSystemBackup | undefined;
  secrets: SecretStore;
  /** Replaces this laptop's. */
  keychain?: Keychain;
}

export function findSystemBackup(folder: AccessSources, { system }: StoredLocation): PlacedSystemBackup | undefined {
  return system === undefined ? undefined : listSystemBackups(folder).find(({ set }) => set.id === system);
}

/** Leaves out the escrowed secrets, because a key test must not ask for shares itself. */
export function withSecretsOf<T>(
  folder: AccessSources,
  system: PlacedSystemBackup | undefined,
  work: (secrets: SecretStore) => Promise<T>,
): Promise<T> {
  if (system === undefined) return withRunbookSecrets(folder, undefined, work);
  const { runbook } = system;
  const secrets = Object.entries(runbook.front.secrets ?? {}).map(([name, spec]) => {
    const escrowed: unknown[] = escrowSourcesOf(spec);
    return [name, { ...spec, sources: spec.sources.filter((source) => !escrowed.includes(source)) }] as const;
  });
  return withRunbookSecrets(
    folder,
    { ...runbook, front: { ...runbook.front, secrets: Object.fromEntries(secrets) } },
    work,
  );
}

export const describeDetour = (usual: string, used: string): ChainStep => ({
  name: `Backup location ${usual}`,
  verdict: 'cannot-tell',
  detail: `it was not reached, so the copy at ${used} was tested instead`,
});

/** Returns the result of the first location that answers, or else that of the usual one. */
export async function atAnyLocation<T>(
  folder: AccessSources,
  { place, system, secrets, keychain }: Reach,
  work: (place: StoredLocation, context: BackupContext) => Promise<T>,
  hasAnswered: (found: T) => boolean,
): Promise<{ found: T; detour?: ChainStep }> {
  const located = system && selectableLocationsOf(system.check, laptopOf(folder, system.runbook));
  const base = system === undefined ? '' : runbookFolder(system.runbook);
  const [usual = place, ...others] = [...(located?.values() ?? [])].map((one) => ({ ...place, ...placeOf(one, base) }));
  return folder.proofs.withContext({ at: usual.at }, { secrets }, async (given) => {
    const context = { ...given, keychain: keychain ?? given.keychain };
    const first = await work(usual, context);
    for (const other of hasAnswered(first) ? [] : others) {
      const found = await work(other, context);
      if (hasAnswered(found)) return { found, detour: describeDetour(usual.at, other.at) };
    }
    return { found: first };
  });
}

export function withDetour(tried: TriedKey, detour: ChainStep | undefined): TriedKey {
  return detour === undefined ? tried : afterSteps([detour], tried);
}

export async function tryAtAnyLocation(folder: AccessSources, reach: Reach, trial: KeyTrial): Promise<TriedKey> {
  const tryAt = async (place: StoredLocation, context: BackupContext): Promise<TriedKey> => {
    const { backups, missed, warnings } = await tryKeyAt(place, trial, context);
    return { copies: [...backups.flatMap(({ copies }) => copies), ...missed], warnings };
  };
  const hasResult = ({ copies }: TriedKey): boolean => copies.some(({ verdict }) => verdict !== 'cannot-tell');
  const { found, detour } = await atAnyLocation(folder, reach, tryAt, hasResult);
  return withDetour(found, detour);
}
