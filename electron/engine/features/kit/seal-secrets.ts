/** Adds everything to a kit that is encrypted to the snapshot key. */
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { KitGap } from '../../../contract/kit.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { KIT_PATHS, plainDataPath } from '../../runbooks/kit/kit-layout.ts';
import { ensureSnapshotKey, readSnapshotKey } from '../refresh/snapshot-key.ts';
import { decryptWithKey, encryptTo, findIdentity } from '../../snapshots/store/key.ts';
import { saltPath } from '../../snapshots/store/paths.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { baselinesToPack } from '../../snapshots/store/kit-baselines.ts';
import { SnapshotSecrets } from '../../snapshots/store/kit-keys.ts';
import { KitCipher } from '../../snapshots/store/kit-cipher.ts';
import type { KitDraft } from './kit-draft.ts';

export interface SealRequest {
  by: string;
  /** Backups are encrypted later, but need the key to exist. */
  hasBackups: boolean;
  plaintexts: ReadonlyMap<string, Uint8Array>;
  /** A recovery can do without them, so a kit that needs no key otherwise leaves them out. */
  extras?: ReadonlyMap<string, Uint8Array>;
  snapshots: readonly Snapshot[];
}

export interface Sealed {
  /** Null if nothing in the kit is encrypted. */
  recipient: string | null;
  /** The private key, if the credential store gave it. */
  identity: string | null;
  gaps: KitGap[];
}

export async function sealSecrets(folder: DataFolder, draft: KitDraft, request: SealRequest): Promise<Sealed> {
  const { snapshots, by } = request;
  const stored = snapshots.length > 0 ? await readSnapshotKey(folder) : null;
  const plaintexts = new Map<string, Uint8Array>(
    [...request.plaintexts].map(([path, bytes]) => [path, Buffer.from(bytes)]),
  );
  try {
    const gaps: KitGap[] = [];
    const large = [...draft.copied].flatMap(([path, { isEncrypted }]) => (isEncrypted === true ? path : []));
    if (plaintexts.size + snapshots.length + large.length === 0 && !request.hasBackups)
      return { recipient: null, identity: null, gaps };
    const recipient = await ensureSnapshotKey(folder, by).catch((thrown: unknown) => {
      if (!(thrown instanceof EngineError) || thrown.code === 'disk') throw thrown;
      const hasFiles = [...large, ...plaintexts.keys()].some((path) => plainDataPath(path) !== null);
      const lacking = hasFiles ? 'secrets or files beside the runbooks' : 'secrets';
      const text = `The kit has no ${lacking}, because the key that encrypts them could not be created. ${describeError(thrown)}`;
      gaps.push({ kind: 'secret', system: null, text, command: null, missing: `any ${lacking}` });
      for (const path of large) draft.copied.delete(path);
      return null;
    });
    if (recipient === null) return { recipient, identity: null, gaps };
    for (const [path, bytes] of request.extras ?? []) plaintexts.set(path, bytes);
    if (snapshots.length > 0) {
      const keys = await listOtherKeys(snapshots, recipient, stored, gaps);
      const secrets = SnapshotSecrets.parse({ salt: tryReadText(saltPath(folder.dataDir)), keys });
      plaintexts.set(KIT_PATHS.snapshotSecrets, Buffer.from(JSON.stringify(secrets)));
      const systems = new Set(snapshots.map(({ system }) => system));
      for (const [path, bytes] of baselinesToPack(folder.dataDir, systems)) plaintexts.set(path, bytes);
    }
    draft.cipher = new KitCipher(folder.dataDir, recipient);
    draft.written.set(KIT_PATHS.recipient, `${recipient}\n`);
    const key = snapshots.length > 0 ? stored : await readSnapshotKey(folder);
    const identity = key && (await findIdentity(key, recipient));
    key?.fill(0);
    for (const [path, plaintext] of plaintexts)
      draft.written.set(path, await encryptIfChanged(plaintext, draft.readEarlier(path), { recipient, identity }));
    return { recipient, identity, gaps };
  } finally {
    for (const bytes of [stored, ...plaintexts.values()]) bytes?.fill(0);
  }
}

/** age gives other bytes each time, which a repository would have to store again. */
async function encryptIfChanged(
  plaintext: Uint8Array,
  earlier: Buffer | null,
  { recipient, identity }: { recipient: string; identity: string | null },
): Promise<Uint8Array> {
  if (earlier === null || identity === null) return encryptTo(recipient, plaintext);
  const former = await decryptWithKey(earlier, identity, recipient).catch(() => null);
  const isSame = former?.equals(plaintext) === true;
  former?.fill(0);
  return isSame ? earlier : encryptTo(recipient, plaintext);
}

/** Snapshots from before a rotation, or from another laptop's kit, are encrypted to another key. */
async function listOtherKeys(
  snapshots: readonly Snapshot[],
  own: string,
  stored: Uint8Array | null,
  gaps: KitGap[],
): Promise<string[]> {
  const keys = [];
  for (const [recipient, [first]] of Map.groupBy(snapshots, ({ sealed }) => sealed.recipient)) {
    if (recipient === own || first === undefined) continue;
    const identity = stored && (await findIdentity(stored, recipient));
    const text = `Snapshot ${first.id} of ${first.system} is encrypted to another key, which is not in the kit.`;
    const missing = `the key of a snapshot of ${first.system}`;
    if (identity !== null) keys.push(identity);
    else gaps.push({ kind: 'snapshot', system: first.system, text, command: ['kit', 'open'], missing });
  }
  return keys;
}
