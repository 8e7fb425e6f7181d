/** Opens a snapshot of HashiCorp Vault or OpenBao with its unseal key, without a server. */
import { fileURLToPath } from 'node:url';
import { constants, gunzipSync } from 'node:zlib';
import type { VaultSecretName } from '../../../contract/vault.ts';
import { countOf } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { callKeyChild, type KeyChildOptions } from '../child/call-key-child.ts';
import { sampleOpened, sampleRefused, sampleUndecided, type SampleVerdict } from '../verify/judge-plain.ts';
import { VaultReply, type VaultRequest } from './protocol.ts';

/** Resolves to the source file in a checkout and to a bundle in the packaged app. */
const CHILD = fileURLToPath(new URL('./vault-child.ts', import.meta.url));
const TIMEOUT_MS = 60 * 60_000;
/** Enough for the first member of the archive. */
const COMPRESSED_HEAD_BYTES = 4096;

export const VAULT_SNAPSHOT = 'Vault snapshot';
/** Matches the start of the decompressed file. */
export const VAULT_SNAPSHOT_MARK = /^meta\.json\0.{502}\{"Version":\d+,"ID":"bolt-snapshot"/su;

export function isVaultSnapshot(head: Buffer): boolean {
  const unpack = (): Buffer =>
    gunzipSync(head.subarray(0, COMPRESSED_HEAD_BYTES), { finishFlush: constants.Z_SYNC_FLUSH });
  return VAULT_SNAPSHOT_MARK.test((attempt(unpack) ?? head).toString('latin1', 0, 1024));
}

/** The caller must zero `value`, which is empty unless a secret was asked for and found. */
export type OpenedSnapshot = VaultReply & { value: Buffer };

/** @param unsealKey The key that the shares reconstruct. Without it, only the seal is read. */
export async function openSnapshot(
  file: string,
  { unsealKey, secret }: { unsealKey?: Uint8Array; secret?: VaultSecretName },
  options: KeyChildOptions,
): Promise<OpenedSnapshot> {
  const request: VaultRequest = { file, keyBytes: unsealKey?.length ?? null, secret, now: Date.now() };
  const payloads = unsealKey === undefined ? [] : [unsealKey];
  const { header, payload } = await callKeyChild(CHILD, request, payloads, { timeoutMs: TIMEOUT_MS, ...options });
  return { ...VaultReply.parse(header), value: payload };
}

/** Only a key that the snapshot rejects counts against the key. */
export function judgeOpening({ seal, fault, mounts, secrets }: VaultReply): SampleVerdict {
  const counts = `${countOf(mounts, 'mount', 'mounts')} and ${countOf(secrets, 'KV secret', 'KV secrets')}`;
  const opened = sampleOpened('authenticated', `the unseal keys opened the snapshot, which has ${counts}`);
  const verdict =
    fault === null ? opened : (fault.code === 'wrong-key' ? sampleRefused : sampleUndecided)(fault.detail);
  return seal === null ? verdict : { ...verdict, seal };
}
