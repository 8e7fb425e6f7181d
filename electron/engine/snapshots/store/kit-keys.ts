/** Tests a key on a kit. A recovery and a key ceremony both open the kit with this. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { decryptWithKey, findIdentity, identitiesIn } from './key.ts';

/** The salt is encrypted, because with it the digests in a snapshot would allow guessing a password. */
export const SnapshotSecrets = z.object({ salt: z.string().nullable(), keys: z.array(z.string()) });

export interface KitKeys {
  identity: string;
  /** The keys of snapshots that were taken before a rotation, or on another laptop. */
  others: string[];
  salt: string | null;
}

/**
 * Returns null if the kit is encrypted to another key.
 * @throws EngineError `bad` if the kit is corrupt
 */
export async function unlockKit(kit: string, recipient: string, key: Uint8Array): Promise<KitKeys | null> {
  const identity = await findIdentity(key, recipient);
  if (identity === null) return null;
  const file = join(kit, KIT_PATHS.snapshotSecrets);
  if (!existsSync(file)) return { identity, others: [], salt: null };
  const plain = await decryptWithKey(readFileSync(file), identity, recipient).catch((cause: unknown) => {
    throw new EngineError('bad', `${file} is corrupt.`, { hint: 'Use another copy of the kit.', cause });
  });
  const { salt = null, keys = [] } = SnapshotSecrets.safeParse(parseJson(plain.toString())).data ?? {};
  plain.fill(0);
  return { identity, others: keys.flatMap(identitiesIn), salt };
}
