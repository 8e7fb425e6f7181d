/** Uses an escrowed unseal key on the Vault snapshots in its backups. */
import { describeError, EngineError } from '../../../contract/errors.ts';
import { describeVaultSecret, type VaultSecretName } from '../../../contract/vault.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { judgeOpening, openSnapshot, VAULT_SNAPSHOT } from '../vault/open-snapshot.ts';
import { sampleUndecided, type SampleVerdict, verdictCodeOf } from '../verify/judge-plain.ts';
import type { StoredLocation, CopyPosition, TriedKey, TriedRestorePoint, VaultSnapshot } from './backup-access.ts';
import { locationsOfSet } from './backup-locations.ts';
import { listRoutedSets } from './backup-sets.ts';
import type { RegisteredBackupSet } from './events.ts';
import type { KeyRegisterHost } from './register.ts';

/** Returns the sets that may hold snapshots of the Vault that the key unseals. */
export function listVaultSets(
  host: KeyRegisterHost,
  key: string,
): { set: RegisteredBackupSet; place: StoredLocation }[] {
  return listRoutedSets(host, key)
    .filter(({ set, route }) => route.by === 'unsealing' || (route.by === 'decrypting' && set.system === undefined))
    .flatMap(({ set }) =>
      locationsOfSet(set, false).flatMap(({ place, positions }) =>
        positions.includes('newest') ? { set, place } : [],
      ),
    );
}

function toUndecided(thrown: unknown): SampleVerdict {
  if (!(thrown instanceof EngineError)) throw thrown;
  return sampleUndecided(thrown.message.replace(/\.$/u, ''));
}

function toTried({ opens, ...verdict }: SampleVerdict, which: CopyPosition, name: string): TriedRestorePoint {
  return { ...verdict, which, name, kind: VAULT_SNAPSHOT, verdict: verdictCodeOf(opens) };
}

/** Tests the key on the snapshot inside a system's backup, which has its own password. */
export async function tryUnsealing(
  { backups, nodePath }: KeyRegisterHost,
  place: StoredLocation,
  positions: readonly CopyPosition[],
  unsealKey: Uint8Array,
): Promise<TriedKey> {
  const snapshots = await backups.listVaultSnapshots(place, true).catch(toUndecided);
  if (!Array.isArray(snapshots))
    return { copies: positions.map((which) => toTried(snapshots, which, place.at)), warnings: [] };
  const verdicts = new Map<VaultSnapshot, SampleVerdict>();
  const copies: TriedRestorePoint[] = [];
  for (const which of positions) {
    const snapshot = snapshots.at(which === 'newest' ? 0 : -1);
    if (snapshot === undefined) continue;
    const open = async (file: string) => judgeOpening(await openSnapshot(file, { unsealKey }, { nodePath }));
    const verdict = verdicts.get(snapshot) ?? (await snapshot.withFile(open).catch(toUndecided));
    verdicts.set(snapshot, verdict);
    const { name, made_at, detour } = snapshot;
    copies.push({ ...toTried(verdict, which, name), made_at, ...(detour && { via: [detour] }) });
  }
  return { copies, warnings: [] };
}

async function findLatestSnapshot(host: KeyRegisterHost, key: string): Promise<VaultSnapshot> {
  const found: VaultSnapshot[] = [];
  const obstacles: string[] = [];
  for (const { place } of listVaultSets(host, key))
    try {
      found.push(...(await host.backups.listVaultSnapshots(place, true)));
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      obstacles.push(` ${describeError(thrown)}`);
    }
  const [latest] = found.toSorted((a, b) => Date.parse(b.made_at) - Date.parse(a.made_at));
  if (latest !== undefined) return latest;
  throw new EngineError('not-found', `No Vault snapshot was found for key ${key}.${obstacles.join('')}`, {
    hint: `To name their location, run: blackstart keys backup-set --key ${key} --backups PLACE`,
  });
}

export interface VaultSecretRequest {
  key: string;
  unsealKey: Uint8Array;
  secret: VaultSecretName;
  /** Replaces the latest snapshot of the key's backups. */
  file?: string | undefined;
}

/**
 * The caller must zero `value`. `source` names the secret and the snapshot.
 * @throws EngineError `not-found`, or `bad` if the snapshot does not open
 */
export async function readVaultSecret(
  host: KeyRegisterHost,
  { key, unsealKey, secret, file }: VaultSecretRequest,
): Promise<{ value: Buffer; source: string }> {
  const open = (path: string) => openSnapshot(path, { unsealKey, secret }, { nodePath: host.nodePath });
  const snapshot = file === undefined ? await findLatestSnapshot(host, key) : undefined;
  const name = snapshot === undefined ? file : `${snapshot.name} of ${formatUtcDateTime(snapshot.made_at)}`;
  const { fault, value } = await (snapshot?.withFile(open) ?? open(file ?? ''));
  if (fault === null) return { value, source: `${describeVaultSecret(secret)}, in ${name}` };
  throw new EngineError(
    fault.code === 'no-secret' ? 'not-found' : 'bad',
    `Nothing was read from ${name}: ${fault.detail}.`,
  );
}
