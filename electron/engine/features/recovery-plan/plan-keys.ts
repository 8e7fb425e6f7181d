/** Who holds the shares of each recovery key. The register contains no share, so neither does this. */
import { isUnusableShare, type KeyVersionView, type ShareRow } from '../../../contract/key-register.ts';
import { readRegister } from '../../keys/register/register.ts';
import { keyView } from '../../keys/register/view-register.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';

export interface PlannedShare {
  slot: string;
  custodian: string | null;
  deputy: string | null;
  place: string | null;
  /** Why the share does not count towards the threshold. */
  unusable: 'lost' | 'revoked' | 'failed' | null;
}

export interface PlannedKeyVersion {
  version: number;
  generation: number;
  /** The day of the rotation, for a version that older backups may need. */
  until: string | null;
  threshold: number;
  total: number;
  isInKms: boolean;
  shares: PlannedShare[];
}

export interface PlannedKey {
  key: string;
  title: string;
  /** Latest first, without retired versions. */
  versions: PlannedKeyVersion[];
}

function toShare({ slot, custody, state }: ShareRow): PlannedShare {
  return {
    slot,
    custodian: custody?.custodian ?? null,
    deputy: custody?.deputy ?? null,
    place: custody?.place ?? null,
    unusable: isUnusableShare(state) ? state : null,
  };
}

function toVersion({ version, generation, until, threshold, total, kms, shares }: KeyVersionView): PlannedKeyVersion {
  return {
    version,
    generation,
    threshold,
    total,
    until: until?.slice(0, 10) ?? null,
    isInKms: kms !== null,
    shares: shares.map(toShare),
  };
}

export function listPlannedKeys(journal: Pick<JournalReader, 'events'>, now: number): PlannedKey[] {
  const register = readRegister(journal);
  return [...register.keys.values()].flatMap((registered) => {
    const { key, title, versions } = keyView(register, registered, now);
    const inUse = versions.filter(({ state }) => state !== 'retired').map(toVersion);
    return inUse.length === 0 ? [] : { key, title, versions: inUse };
  });
}
