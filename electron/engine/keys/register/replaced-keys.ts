/** Raises the alarms for a key that was replaced without a word: a rekeyed Vault, or another value in a secret manager. */
import type { KeyAlarm } from '../../../contract/key-register.ts';
import { describeOutsideSeal, idsOfSeal, SHAMIR_SEAL, type VaultSeal } from '../../../contract/vault.ts';
import { capitalize, joinWithAnd, pluralize } from '../../../contract/wording.ts';
import type { KeptBackups } from './events.ts';
import { type KeyVersion, type RegisteredKey, currentVersion } from './register-state.ts';

const dayOf = (time: string): string => time.slice(0, 10);

function describeKept(older: readonly KeptBackups[]): string {
  const parts = older.map(({ set, count, oldest, latest }) => {
    const days = dayOf(oldest) === dayOf(latest) ? `of ${dayOf(latest)}` : `from ${dayOf(oldest)} to ${dayOf(latest)}`;
    return `${pluralize(count, 'backup', 'backups')} of “${set}”, ${days}`;
  });
  return parts.length === 0 ? '' : ` The old key is still needed for ${joinWithAnd(parts)}.`;
}

export const hasSharesOf = ({ openedSeals }: KeyVersion, seal: VaultSeal): boolean =>
  idsOfSeal(seal).some((id) => openedSeals.has(id));

/** False until the key has opened a snapshot, because nothing says then which seal is its own. */
export function isRekeyed({ versions, seals }: RegisteredKey, set: string): boolean {
  const seal = seals.get(set)?.seal;
  const openers = versions.filter(({ retired, openedSeals }) => retired === null && openedSeals.size > 0);
  return seal?.type === SHAMIR_SEAL && openers.length > 0 && !openers.some((one) => hasSharesOf(one, seal));
}

function sealAlarms(key: RegisteredKey): KeyAlarm[] {
  return [...key.seals.values()].flatMap(({ set, seal, since, older }): KeyAlarm[] => {
    const about = { version: null, set };
    if (seal.type !== SHAMIR_SEAL)
      return [
        { ...about, kind: 'unverifiable', severity: 'warning', words: capitalize(describeOutsideSeal(seal.type)) },
      ];
    if (!isRekeyed(key, set)) return [];
    const when = since === null ? '' : ` by ${dayOf(since)}`;
    const kept = describeKept(older === null ? [] : [older]);
    const words = `Vault was rekeyed${when}, so the escrowed unseal keys no longer open its latest backup.${kept} Enroll the new keys as a rotation, and verify them against the backups.`;
    return [{ ...about, kind: 'silent-rotation', severity: 'bad', words }];
  });
}

function sourceAlarms(key: RegisteredKey): KeyAlarm[] {
  const { compared, matchedAt } = key;
  if (compared === null || compared.result === 'same') return [];
  const about = { version: currentVersion(key).version, set: null };
  if (compared.result === 'not-checked') {
    const words = `Not checked against the secret manager on ${dayOf(compared.at)}: ${compared.detail}`;
    return [{ ...about, kind: 'not-compared', severity: 'warning', words }];
  }
  const when = matchedAt === null ? '' : ` after ${dayOf(matchedAt)}`;
  const words = `The key was rotated${when}: the secret manager has another value than the escrow.${describeKept(compared.older)} Escrow the new value as a rotation.`;
  return [{ ...about, kind: 'silent-rotation', severity: 'bad', words }];
}

export const replacementAlarms = (key: RegisteredKey): KeyAlarm[] => [...sealAlarms(key), ...sourceAlarms(key)];
