/**
 * Counts the secrets of the KV mounts, and finds one of them. Version 1 stores a secret's JSON under its name. Version 2
 * hides the names, and has these entries in this order:
 *
 *   metadata/…   one for each secret, with its name and its current version
 *   salt
 *   versions/…   one for each version, under the salted hash of NAME|VERSION
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import type { VaultSecretName } from '../../../contract/vault.ts';
import { bytesOfField, integerOfField, type ProtobufField, readFields } from '../../base/files/protobuf.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { unknownFormat, VaultFault } from './faults.ts';
import type { Mount } from './mounts.ts';

const METADATA = { name: 1, versions: 2, currentVersion: 3 };
const VERSION_METADATA = { deletionTime: 2, isDestroyed: 3 };

const Fields = z.record(z.string(), z.unknown());

function fieldsOf(message: Buffer | undefined): ProtobufField[] {
  const fields = readFields(message ?? Buffer.alloc(0));
  if (fields === null) throw unknownFormat('an entry of a KV mount has another encoding');
  return fields;
}

/** `version` is null if the current one was deleted. One that is only due for deletion can still be read. */
function parseMetadata(plain: Buffer, now: number): { name: string; version: number | null } {
  const fields = fieldsOf(plain);
  const name = bytesOfField(fields, METADATA.name)?.toString() ?? '';
  const current = integerOfField(fields, METADATA.currentVersion);
  const pair = fields
    .flatMap(({ number, value }) =>
      number === METADATA.versions && typeof value !== 'number' ? [fieldsOf(value)] : [],
    )
    .find((one) => integerOfField(one, 1) === current);
  if (pair === undefined) return { name, version: null };
  const state = fieldsOf(bytesOfField(pair, 2));
  const deletedAt = integerOfField(fieldsOf(bytesOfField(state, VERSION_METADATA.deletionTime)), 1) * 1000;
  const isGone = integerOfField(state, VERSION_METADATA.isDestroyed) === 1 || (deletedAt > 0 && deletedAt <= now);
  return { name, version: isGone ? null : current };
}

const noSecret = (why: string): VaultFault => new VaultFault('no-secret', why);

export class KvReader {
  secrets = 0;
  readonly #wanted: { mount: Mount; name: string } | null;
  readonly #now: number;
  /** Of the wanted secret. Null if it was deleted. */
  #version: number | null | undefined;
  #versionPath: string | undefined;
  #data: Buffer | undefined;

  constructor(mounts: readonly Mount[], path: string | undefined, now: number) {
    const plain = path?.replace(/^\/+|\/+$/gu, '') ?? '';
    const mount = mounts.find((one) => one.kvVersion !== null && plain.startsWith(one.path));
    this.#wanted = mount === undefined ? null : { mount, name: plain.slice(mount.path.length) };
    this.#now = now;
  }

  /** @param path The entry's path inside the mount's folder. */
  take(mount: Mount, path: string, plain: Buffer): void {
    const wanted = this.#wanted?.mount === mount ? this.#wanted.name : null;
    if (mount.kvVersion === 2) this.#takeVersioned(path.slice(path.indexOf('/') + 1), plain, wanted);
    if (mount.kvVersion !== 1) return;
    this.secrets += 1;
    if (path === wanted) this.#data = plain;
  }

  #takeVersioned(path: string, plain: Buffer, wanted: string | null): void {
    if (path.startsWith('metadata/')) {
      const { name, version } = parseMetadata(plain, this.#now);
      if (version !== null) this.secrets += 1;
      if (name === wanted) this.#version = version;
    } else if (wanted !== null && path === 'salt') {
      const digest = hash('sha256', `${plain.toString()}${wanted}|${this.#version}`);
      this.#versionPath = `versions/${digest.slice(0, 3)}/${digest.slice(3)}`;
    } else if (wanted !== null && path === this.#versionPath) this.#data = bytesOfField(fieldsOf(plain), 1);
  }

  /**
   * Returns what `vault kv get` prints for it.
   * @throws VaultFault
   */
  valueOf({ path, field }: VaultSecretName): Buffer {
    if (this.#wanted === null) throw noSecret(`no KV mount has the path ${path}. Start it with the name of the mount`);
    if (this.#version === null) throw noSecret(`the current version of ${path} was deleted`);
    const advice = this.#wanted.name.startsWith('data/') ? '. Leave out "data/", as for "vault kv get"' : '';
    if (this.#data === undefined) throw noSecret(`it has no secret ${path}${advice}`);
    const fields = Fields.safeParse(parseJson(this.#data.toString())).data;
    if (fields === undefined) throw unknownFormat('a secret is no JSON object');
    if (field === undefined) return this.#data;
    if (!Object.hasOwn(fields, field)) throw noSecret(`the secret ${path} has no field ${field}`);
    const value = fields[field];
    return Buffer.from(typeof value === 'string' ? value : JSON.stringify(value));
  }
}
