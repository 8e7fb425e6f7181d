/** Writes one secret of a Vault snapshot to a file, in an emergency. The intent is journaled first. */
import { isFile } from '../../base/files/file-access.ts';
import { existsSync, writeFileSync } from 'node:fs';
import { EngineError } from '../../../contract/errors.ts';
import type { VaultSecretName } from '../../../contract/vault.ts';
import { capitalize } from '../../../contract/wording.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import type { ShareInput } from '../quorum/quorum.ts';
import { inspectNetwork } from './network.ts';
import { type KeyRegisterHost, toKeyEvent } from './register.ts';
import { readVaultSecret } from './vault-snapshots.ts';
import { obtainVerifiedKey } from './verify.ts';

export interface SecretReading {
  key: string;
  /** Defaults to the current one. A snapshot from before a rekey needs an earlier one. */
  version?: number | undefined;
  shares: readonly ShareInput[];
  secret: VaultSecretName;
  /** Replaces the latest snapshot of the key's backups. */
  file?: string | undefined;
  /** An absolute path that must not exist. */
  out: string;
  by: string;
}

/** @throws EngineError `refused` if the file exists, `bad` or `not-found` */
export async function writeVaultSecret(
  host: KeyRegisterHost,
  { key, version, shares, secret, file, out, by }: SecretReading,
): Promise<{ id: string; source: string; bytes: number }> {
  if (existsSync(out))
    throw new EngineError('refused', `${out} already exists and will not be overwritten with the secret.`, {
      hint: 'Specify a different file with --output.',
    });
  if (file !== undefined && !isFile(file)) throw new EngineError('not-found', `The snapshot ${file} was not found.`);
  const network = inspectNetwork(host.clock.now());
  const request = {
    key,
    version,
    brought: { shares },
    trials: [],
    purpose: 'incident',
    operator: by,
    network,
  } as const;
  const { key: unsealKey, record } = await obtainVerifiedKey(
    host,
    request,
    { secret: secret.path, for: 'reading one secret' },
    false,
  );
  if (unsealKey === null) throw new EngineError('bad', capitalize(record.result), { hint: 'Nothing was read.' });

  const { id, scheme } = record;
  const intent = { id, key, version: record.version, scheme, shares: shares.length, out, by, vault_secret: secret };
  const end = (ok: boolean, detail: string, bytes: number): void =>
    void host.journal.append(toKeyEvent('escrow.combined', { id, ok, detail: detail.slice(0, 500), bytes }));
  let value: Buffer | undefined;
  try {
    host.journal.append(toKeyEvent('escrow.combining', { ...intent, proven_by: 'commitment' }));
    const read = await readVaultSecret(host, { key, unsealKey, secret, file });
    value = read.value;
    withDiskErrors(`writing ${out}`, () => writeFileSync(out, read.value, { mode: 0o600, flag: 'wx', flush: true }));
    end(true, read.source, value.length);
    return { id, source: read.source, bytes: value.length };
  } catch (thrown) {
    if (thrown instanceof EngineError) end(false, thrown.message, 0);
    throw thrown;
  } finally {
    unsealKey.fill(0);
    value?.fill(0);
  }
}
