/** Opens a snapshot in one pass. Its entries are sorted, so the keys and mounts in `core/` precede the data in `logical/`. */
import { describeOutsideSeal, SHAMIR_SEAL, type VaultSeal, type VaultSecretName } from '../../../contract/vault.ts';
import { Barrier } from './barrier.ts';
import { LARGEST_ENTRY_BYTES, type VaultEntry } from './entries.ts';
import { unknownFormat, VaultFault } from './faults.ts';
import { KvReader } from './kv.ts';
import { isMountTable, readMounts } from './mounts.ts';
import { KEYRING, readSeal, SEAL_CONFIG, STORED_KEYS, UNSEAL_KEY } from './seal.ts';

const MOUNTED = /^logical\/([^/]+)\/(.*)$/su;
/** Sorts directly after every path in `core/`. */
const END_OF_CORE = 'core0';

export interface SnapshotContent {
  mounts: number;
  secrets: number;
  /** Set if a secret was asked for. */
  value?: Buffer;
}

/** Every method throws VaultFault. */
export class SnapshotReader {
  /** Known once `readSeal` has returned, also if a later part fails. */
  seal: VaultSeal | null = null;
  readonly #entries: AsyncIterator<VaultEntry>;
  readonly #core = new Map<string, Buffer>();
  #next: VaultEntry | undefined;

  constructor(entries: AsyncIterable<VaultEntry>) {
    this.#entries = entries[Symbol.asyncIterator]();
  }

  async #advance(): Promise<void> {
    const next = await this.#entries.next();
    this.#next = next.done === true ? undefined : next.value;
  }

  /** Reads only the start of the snapshot. */
  async readSeal(): Promise<VaultSeal> {
    let keptBytes = 0;
    for (await this.#advance(); this.#next !== undefined && this.#next.path < END_OF_CORE; await this.#advance()) {
      const { path, value } = this.#next;
      if (![SEAL_CONFIG, STORED_KEYS, KEYRING, UNSEAL_KEY].includes(path) && !isMountTable(path)) continue;
      keptBytes += path.length + value.length;
      if (keptBytes > LARGEST_ENTRY_BYTES) throw unknownFormat('its mount table is too large');
      this.#core.set(path, Buffer.from(value));
    }
    this.seal = readSeal(this.#core);
    if (this.seal === null) throw unknownFormat(`it has no readable ${SEAL_CONFIG}`);
    return this.seal;
  }

  /** Decrypts every entry of the users' mounts. */
  async open(unsealKey: Uint8Array, wanted: VaultSecretName | undefined, now: number): Promise<SnapshotContent> {
    const { type } = await this.readSeal();
    if (type !== SHAMIR_SEAL) throw new VaultFault('outside-seal', describeOutsideSeal(type));
    const barrier = new Barrier(unsealKey, this.#core);
    const mounts = readMounts(barrier, this.#core);
    const byUuid = new Map(mounts.map((mount) => [mount.uuid, mount]));
    const kv = new KvReader(mounts, wanted?.path, now);
    for (; this.#next !== undefined; await this.#advance()) {
      const [, uuid = '', path = ''] = MOUNTED.exec(this.#next.path) ?? [];
      const mount = byUuid.get(uuid);
      if (mount !== undefined) kv.take(mount, path, barrier.open(this.#next));
    }
    return { mounts: mounts.length, secrets: kv.secrets, ...(wanted && { value: kv.valueOf(wanted) }) };
  }

  async close(): Promise<void> {
    await this.#entries.return?.();
  }
}
