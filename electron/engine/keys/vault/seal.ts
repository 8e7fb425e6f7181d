/** Reads the seal of a snapshot, which needs no key. */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { SHAMIR_SEAL, type VaultSeal } from '../../../contract/vault.ts';
import { parseJson } from '../../base/platform/attempt.ts';

export const SEAL_CONFIG = 'core/seal-config';
/** The root key, encrypted by the seal. A Vault from before 1.3 that was never rekeyed lacks it. */
export const STORED_KEYS = 'core/hsm/barrier-unseal-keys';
export const KEYRING = 'core/keyring';
/** The unseal key, encrypted like any other entry. It is only written when new shares are made. */
export const UNSEAL_KEY = 'core/shamir-kek';

const SealConfig = z.looseObject({
  type: z
    .string()
    .regex(/^[\w-]{0,60}$/u)
    .default(''),
});

const digestOf = (entry: Buffer | string): string => hash('sha256', entry).slice(0, 32);

/** Returns null if the snapshot has no readable seal. */
export function readSeal(entries: ReadonlyMap<string, Buffer>): VaultSeal | null {
  const config = SealConfig.safeParse(parseJson(entries.get(SEAL_CONFIG)?.toString() ?? '')).data;
  if (config === undefined) return null;
  const seal = { type: config.type || SHAMIR_SEAL, id: digestOf(entries.get(STORED_KEYS) ?? '') };
  const unsealKey = entries.get(UNSEAL_KEY);
  return unsealKey === undefined ? seal : { ...seal, shares_id: digestOf(unsealKey) };
}
