/**
 * Provides recovery keys to runs and checks from a quorum of share files. Each share is verified first, and every
 * access is recorded.
 */
import { readVaultSecret } from './vault-snapshots.ts';
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { EngineError, describeError } from '../../../contract/errors.ts';
import { ShareScheme } from '../../../contract/recovery-keys.ts';
import { capitalize } from '../../../contract/wording.ts';
import type {
  RecoveryKeyAccess,
  RecoveryKeyRequest,
  FoundSecret,
} from '../../audit-log/credentials/recovery-key-access.ts';
import type { SecretSourceResult } from '../../audit-log/credentials/read-source.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { readShareFile } from '../quorum/ask-quorum.ts';
import type { ShareInput } from '../quorum/quorum.ts';
import { type RegisteredKey, currentGeneration, currentVersion } from './register-state.ts';
import { inspectNetwork } from './network.ts';
import { type KeyRegisterHost, toKeyEvent } from './register.ts';
import { obtainVerifiedKey, type VerificationOutcome } from './verify.ts';
import { joinPages } from '../../../contract/join-pages.ts';
import { describeBadShares } from './verified-shares.ts';

export function createRecoveryKeyAccess(host: KeyRegisterHost): RecoveryKeyAccess {
  const held = new HeldKeys();

  const readFromKey = async (
    key: string,
    found: FoundSecret,
    secret: RecoveryKeyRequest['vault'],
  ): Promise<FoundSecret> => {
    if (secret === undefined) return found;
    try {
      const { value, source } = await readVaultSecret(host, { key, unsealKey: found.bytes, secret });
      return { kind: 'found', source: `${found.source}, ${source}`, bytes: value };
    } finally {
      found.bytes.fill(0);
    }
  };
  const resolve: RecoveryKeyAccess['resolve'] = (key, found, { run, vault }) => {
    if (run !== null && (vault !== undefined || isUnsealKey(host, key))) held.put(key, found);
    return readFromKey(key, found, vault);
  };
  const find = async (key: string, request: RecoveryKeyRequest): Promise<SecretSourceResult> => {
    const kept = request.run === null || request.files !== undefined ? undefined : held.get(key);
    if (kept === undefined) {
      const found = await obtain(host, key, request);
      return found.kind === 'absent' ? found : resolve(key, found, request);
    }
    recordReuse(host, key, request);
    return readFromKey(key, kept, request.vault);
  };

  return {
    obtain: (key, request) => (request.mode === 'check' ? orReason(key, find(key, request)) : find(key, request)),
    resolve,
    isHeld: (key) => held.has(key),
    close: () => held.forgetAll(),
  };
}

function isUnsealKey(host: KeyRegisterHost, key: string): boolean {
  return (host.registerState().keys.get(key)?.versions ?? []).some(({ openedSeals }) => openedSeals.size > 0);
}

function recordReuse(host: KeyRegisterHost, key: string, { secret, for: purpose, run }: RecoveryKeyRequest): void {
  const first = host.registerState().obtained.findLast((one) => one.key === key);
  if (first !== undefined)
    host.journal.append(toKeyEvent('escrow.obtained', { ...first, secret, for: purpose }, 'engine', run));
}

async function orReason(key: string, asked: Promise<SecretSourceResult>): Promise<SecretSourceResult> {
  try {
    return await asked;
  } catch (thrown) {
    if (thrown instanceof EngineError && thrown.code !== 'internal' && thrown.code !== 'disk')
      return { kind: 'absent', source: `escrow ${key}`, why: describeError(thrown) };
    throw thrown;
  }
}

async function obtain(host: KeyRegisterHost, key: string, keyRequest: RecoveryKeyRequest): Promise<SecretSourceResult> {
  const absent = (why: string): SecretSourceResult => ({ kind: 'absent', source: `escrow ${key}`, why });
  const found = host.registerState().keys.get(key);
  if (found === undefined) return absent('the key is not enrolled on this laptop');
  const scheme = ShareScheme.safeParse(currentGeneration(currentVersion(found)).enrolled.scheme);
  if (!scheme.success) return absent('the key was not split into shares; provide it as a file or type it');
  const files = keyRequest.files ?? filesAt(found);
  const typed = (keyRequest.typed ?? []).map((text, index) => ({
    label: `typed share ${index + 1}`,
    bytes: Buffer.from(text),
    typed: true,
  }));
  if (files.length + typed.length === 0) return absent('the custodians must provide their shares');
  const shares = [...readShareFiles(files, scheme.data), ...typed];
  try {
    const done = await obtainVerifiedKey(
      host,
      {
        key,
        brought: { shares },
        trials: [],
        purpose: keyRequest.mode === 'live' ? 'incident' : keyRequest.run === null ? 'routine' : 'drill',
        operator: null,
        network: inspectNetwork(host.clock.now()),
        run: keyRequest.run,
        ...(keyRequest.passphrase === undefined ? {} : { passphrase: keyRequest.passphrase }),
      },
      { secret: keyRequest.secret, for: keyRequest.for },
      keyRequest.mode !== 'live',
    );
    return answerOf(key, done);
  } finally {
    for (const { bytes } of shares) bytes.fill(0);
  }
}

function answerOf(name: string, { key, record }: VerificationOutcome & { key: Uint8Array | null }): SecretSourceResult {
  const bad = describeBadShares(record.shares);
  if (key !== null)
    return { kind: 'found', source: `escrow ${name}, shares ${(record.quorum?.used ?? []).join(', ')}`, bytes: key };
  const hint = { hint: 'Use another custodian’s share, and investigate what happened to this one.' };
  throw new EngineError(
    'bad',
    bad.length > 0
      ? `A share of recovery key ${name} failed verification. ${bad.join(' ')}`
      : capitalize(record.result),
    hint,
  );
}

function filesAt({ sharesAt }: RegisteredKey): string[] {
  if (sharesAt === null || !isFolder(sharesAt)) return [];
  return shareFilesIn(sharesAt);
}

/**
 * Lists the share files in a folder, sorted by name. Each file holds one share, and hidden files are skipped.
 * @throws EngineError `not-found` if the folder is unreadable
 */
export function shareFilesIn(folder: string): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && !entry.name.startsWith('.'))
      .map(({ name }) => join(folder, name))
      .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  } catch (cause) {
    throw new EngineError('not-found', `Cannot read folder ${folder}.`, {
      hint: 'Connect the USB drive with the shares, or specify another folder.',
      cause,
    });
  }
}

/** @throws EngineError `not-found` or `refused`, in the same cases as `readShareFile` */
export function readShareFiles(files: readonly string[], scheme: ShareScheme): ShareInput[] {
  return joinPages(files.map((path) => ({ label: basename(path), bytes: readShareFile(path, scheme) })));
}

const HOLD_MS = 60 * 60_000;

/**
 * Keeps a Vault's unseal key in memory for an hour after a run has obtained it. A recovery needs it for each secret in
 * the snapshot and for the unsealing, and the custodians should only have to come once.
 */
class HeldKeys {
  readonly #held = new Map<string, FoundSecret & { timer: NodeJS.Timeout }>();

  has(key: string): boolean {
    return this.#held.has(key);
  }

  /** Keeps a copy. */
  put(key: string, found: FoundSecret): void {
    this.#forget(key);
    const timer = setTimeout(() => this.#forget(key), HOLD_MS).unref();
    this.#held.set(key, { ...found, bytes: Buffer.from(found.bytes), timer });
  }

  /** Returns a copy, which the caller must zero. */
  get(key: string): FoundSecret | undefined {
    const held = this.#held.get(key);
    return held && { kind: 'found', source: held.source, bytes: Buffer.from(held.bytes) };
  }

  forgetAll(): void {
    for (const key of this.#held.keys()) this.#forget(key);
  }

  #forget(key: string): void {
    const held = this.#held.get(key);
    clearTimeout(held?.timer);
    held?.bytes.fill(0);
    this.#held.delete(key);
  }
}
