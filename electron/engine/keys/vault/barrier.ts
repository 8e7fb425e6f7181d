/** Vault's encryption. The unseal key opens the root key, which opens the keyring, whose keys open the entries. */
import { createDecipheriv } from 'node:crypto';
import { z } from 'zod';
import { bytesOfField, readFields } from '../../base/files/protobuf.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import type { VaultEntry } from './entries.ts';
import { corruptSnapshot, unknownFormat, VaultFault } from './faults.ts';
import { KEYRING, STORED_KEYS } from './seal.ts';

const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** An encrypted entry starts with the term of its key, in four bytes, and its version. */
const HEADER_BYTES = 5;
/** Version 2 also authenticates the path. */
const VERSIONS = [1, 2];

const StoredKeys = z.tuple([z.base64()]);
const Keyring = z.looseObject({ Keys: z.array(z.looseObject({ Term: z.int(), Value: z.base64() })) });

const wrongKey = (): VaultFault =>
  new VaultFault(
    'wrong-key',
    'the unseal keys do not open this snapshot. Vault was rekeyed, or they belong to another Vault',
  );

/** Returns null if the key is wrong, or the data was changed. */
function decrypt(key: Uint8Array, sealed: Buffer, associated = ''): Buffer | null {
  const open = (): Buffer => {
    const name = key.length === 16 ? 'aes-128-gcm' : 'aes-256-gcm';
    const cipher = createDecipheriv(name, key, sealed.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES });
    cipher.setAAD(Buffer.from(associated));
    cipher.setAuthTag(sealed.subarray(-TAG_BYTES));
    const plain = cipher.update(sealed.subarray(NONCE_BYTES, -TAG_BYTES));
    cipher.final();
    return plain;
  };
  return attempt(open) ?? null;
}

function decryptEntry(key: Uint8Array, { path, value }: VaultEntry): Buffer | null {
  const version = value[HEADER_BYTES - 1] ?? 0;
  if (!VERSIONS.includes(version)) throw unknownFormat(`an entry is encrypted with version ${version} of the barrier`);
  return decrypt(key, value.subarray(HEADER_BYTES), version === 1 ? '' : path);
}

function openRootKey(unsealKey: Uint8Array, stored: Buffer): Buffer {
  const sealed = bytesOfField(readFields(stored) ?? [], 1);
  if (sealed === undefined) throw unknownFormat('its root key is stored in another way');
  const plain = decrypt(unsealKey, sealed);
  if (plain === null) throw wrongKey();
  const [rootKey] = StoredKeys.safeParse(parseJson(plain.toString())).data ?? [];
  if (rootKey === undefined) throw unknownFormat('its root key is stored in another way');
  return Buffer.from(rootKey, 'base64');
}

export class Barrier {
  readonly #keys: ReadonlyMap<number, Buffer>;

  /** @throws VaultFault */
  constructor(unsealKey: Uint8Array, core: ReadonlyMap<string, Buffer>) {
    const stored = core.get(STORED_KEYS);
    const value = core.get(KEYRING);
    if (value === undefined) throw corruptSnapshot('it has no keyring');
    const rootKey = stored === undefined ? unsealKey : openRootKey(unsealKey, stored);
    const plain = decryptEntry(rootKey, { path: KEYRING, value });
    if (plain === null) throw stored === undefined ? wrongKey() : corruptSnapshot('its keyring does not decrypt');
    const keyring = Keyring.safeParse(parseJson(plain.toString())).data;
    if (keyring === undefined) throw unknownFormat('its keyring has other fields');
    this.#keys = new Map(keyring.Keys.map(({ Term, Value }) => [Term, Buffer.from(Value, 'base64')]));
  }

  /** @throws VaultFault */
  open(entry: VaultEntry): Buffer {
    const key = entry.value.length < HEADER_BYTES ? undefined : this.#keys.get(entry.value.readUInt32BE(0));
    const plain = key && decryptEntry(key, entry);
    if (plain == null) throw corruptSnapshot('an entry does not decrypt');
    return plain;
  }
}
