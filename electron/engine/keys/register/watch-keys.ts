/** Notices without any share that a key was replaced: Vault's seal has changed, or a secret manager has another value. */
import { isDeepStrictEqual } from 'node:util';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { idsOfSeal, SHAMIR_SEAL, type VaultSeal } from '../../../contract/vault.ts';
import { openSnapshot } from '../vault/open-snapshot.ts';
import type { VaultSnapshot } from './backup-access.ts';
import { compareWithSource, describeKept, type SourceSetting } from './key-source.ts';
import { type RegisteredKey, currentGeneration, currentVersion } from './register-state.ts';
import { type KeyRegisterHost, toKeyEvent } from './register.ts';
import { hasSharesOf } from './replaced-keys.ts';
import { listVaultSets } from './vault-snapshots.ts';

/** @throws EngineError */
async function readSealOf({ nodePath }: KeyRegisterHost, snapshot: VaultSnapshot): Promise<VaultSeal> {
  const { seal, fault } = await snapshot.withFile((file) => openSnapshot(file, {}, { nodePath }));
  if (seal !== null) return seal;
  throw new EngineError('bad', `${snapshot.name}: ${fault?.detail ?? 'it has no seal'}.`);
}

/**
 * Returns how many of the snapshots, latest first, have the unseal keys of the latest. Keys never return, so a bisection
 * reads only a few. An unreadable one counts as older.
 */
async function countWithSeal(
  host: KeyRegisterHost,
  snapshots: readonly VaultSnapshot[],
  latest: VaultSeal,
): Promise<number> {
  let known = 1;
  let limit = snapshots.length;
  while (known < limit) {
    const middle = Math.floor((known + limit) / 2);
    const snapshot = snapshots[middle];
    const seal = snapshot && (await readSealOf(host, snapshot).catch(() => null));
    if (seal && idsOfSeal(seal).some((id) => idsOfSeal(latest).includes(id))) known = middle + 1;
    else limit = middle;
  }
  return known;
}

async function watchSeal(
  host: KeyRegisterHost,
  { key, versions, seals }: RegisteredKey,
  { set, place }: ReturnType<typeof listVaultSets>[number],
): Promise<void> {
  const snapshots = await host.backups.listVaultSnapshots(place, false);
  if (snapshots[0] === undefined) return;
  const seal = await readSealOf(host, snapshots[0]);
  const isKnown = seal.type !== SHAMIR_SEAL || versions.some((version) => hasSharesOf(version, seal));
  const count = isKnown ? snapshots.length : await countWithSeal(host, snapshots, seal);
  const older = describeKept(set.title, snapshots.slice(count));
  const seen = { key, set: set.id, seal, since: older && (snapshots[count - 1]?.made_at ?? null), older };
  if (!isDeepStrictEqual(seals.get(set.id), seen)) host.journal.append(toKeyEvent('escrow.seal-seen', seen));
}

/** Returns what could not be checked. The results are in the register. */
export async function watchKeys(
  host: KeyRegisterHost,
  source: SourceSetting,
): Promise<{ key: string; text: string }[]> {
  const obstacles: { key: string; text: string }[] = [];
  for (const key of host.registerState().keys.values()) {
    const version = currentVersion(key);
    if (version.retired !== null || source.signal.aborted) continue;
    if (key.source !== null) await compareWithSource(host, key, key.source, source);
    const mayUnseal = currentGeneration(version).enrolled.scheme === 'vault' || key.seals.size > 0;
    for (const vaultSet of mayUnseal ? listVaultSets(host, key.key) : [])
      await watchSeal(host, key, vaultSet).catch((thrown: unknown) => {
        if (key.seals.has(vaultSet.set.id))
          obstacles.push({ key: key.key, text: `Not checked for a rekey. ${describeError(thrown)}` });
      });
  }
  return obstacles;
}
