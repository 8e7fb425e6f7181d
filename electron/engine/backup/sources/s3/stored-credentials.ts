/**
 * Loads object store credentials from the local keyring or credential file. They are loaded before a check starts, so
 * they can be masked in all of its output, and are discarded when it ends.
 */
import { createHash } from 'node:crypto';
import type { Probe } from '../../../../contract/check.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { KeychainResult } from '../../../base/secrets/keychain.ts';
import { proxyPasswordSecrets } from '../../../base/secrets/proxy-secrets.ts';
import { createRedactor } from '../../../base/secrets/create-redactor.ts';
import { decodeText } from '../../../base/files/decode-text.ts';
import type { BackupContext } from '../../core/context.ts';
import { findKeyPair } from './key-pair.ts';
import { isS3Address, readS3Address } from './s3-address.ts';
import type { StoredCredentials } from '../../core/credential-lookup.ts';

/** If a check specifies no credentials, the bucket's entry is tried first and then the default entry. */
const SERVICE = 'blackstart-s3';
const ANY_BUCKET = 'default';

export const entryOfBucket = (bucket: string): string => `${SERVICE}/${bucket}`;

/** Parses `keychain:SERVICE/ACCOUNT` or its alias `keyring:`. Returns null for anything else. */
export function parseKeychainEntry(credentials: string | undefined): string | null {
  return /^(?:keychain|keyring):(.+)$/u.exec(credentials ?? '')?.[1] ?? null;
}

type AsksKeyring = Pick<BackupContext, 'secrets' | 'keychain' | 'env' | 'credentialsEnv' | 'redactor' | 'stored'>;

/** @param work Receives a context with the loaded credentials, which are masked in its output. */
export async function withStoredCredentials<T, C extends AsksKeyring>(
  spec: Probe,
  context: C,
  work: (context: C) => Promise<T>,
): Promise<T> {
  const entries = entriesFor(spec, context);
  if (entries.length === 0 || context.keychain === undefined) return work(context);
  const stored: StoredCredentials[] = [];
  const kept: string[] = [];
  try {
    for (const entry of entries) {
      stored.push(keep(entry, await ask(entry, context.keychain), context, kept));
      if (kept.length > 0) break;
    }
    if (kept.length === 0) return await work({ ...context, stored });
    const redactor = createRedactor([...context.secrets.all(), ...proxyPasswordSecrets(context.env)]);
    try {
      return await work({ ...context, stored, redactor });
    } finally {
      redactor.forget();
    }
  } finally {
    for (const name of kept) context.secrets.forget(name);
  }
}

/** Only queries the keyring if the check needs it, because a query can open a dialog. */
function entriesFor(spec: Probe, context: AsksKeyring): string[] {
  if (spec.kind !== 'backup' && spec.kind !== 's3-object') return [];
  const address = spec.kind === 'backup' ? spec.at : spec.url;
  if (!isS3Address(address)) return [];
  const named = parseKeychainEntry(spec.credentials);
  if (named !== null) return [named];
  if (spec.credentials !== undefined && spec.credentials !== 'env') return [];
  const env = context.credentialsEnv ?? context.env;
  if ((env['AWS_ACCESS_KEY_ID'] ?? '') !== '' && (env['AWS_SECRET_ACCESS_KEY'] ?? '') !== '') return [];
  // An invalid address is reported by the check itself.
  return attempt(() => [readS3Address(address).bucket, ANY_BUCKET].map(entryOfBucket)) ?? [];
}

async function ask(entry: string, keychain: NonNullable<BackupContext['keychain']>): Promise<KeychainResult> {
  const [, service, account] = /^([^/]+)\/(.+)$/u.exec(entry) ?? [];
  if (service === undefined || account === undefined)
    return { kind: 'unavailable', why: `"${entry}" is not a valid entry name; use keychain:SERVICE/ACCOUNT` };
  return keychain.read(service, account);
}

function keep(entry: string, answer: KeychainResult, { secrets }: AsksKeyring, kept: string[]): StoredCredentials {
  switch (answer.kind) {
    case 'found':
      return keepFound(entry, answer, secrets, kept);
    case 'absent':
      return { entry, why: 'the entry was not found in the credential store', absent: true };
    case 'locked':
      return { entry, why: answer.why ?? 'the keyring is locked', absent: false };
    case 'absent-or-locked':
      return { entry, why: 'the entry does not exist, or the keyring is locked', absent: false };
    case 'unavailable':
      return { entry, why: answer.why, absent: false };
  }
}

/**
 * Registers the full entry for the key pair parser. Also registers the secret key separately, because that is what a
 * tool would print.
 */
function keepFound(
  entry: string,
  { bytes, where }: Extract<KeychainResult, { kind: 'found' }>,
  secrets: BackupContext['secrets'],
  kept: string[],
): StoredCredentials {
  const name = `stored_${createHash('sha256').update(entry).digest('hex').slice(0, 12)}`;
  const source = `keychain ${entry}${where === undefined ? '' : `, from ${where}`}`;
  try {
    const decoded = decodeText(bytes);
    const secret = decoded.ok ? findKeyPair(decoded.text)?.secretAccessKey : undefined;
    secrets.put(name, bytes, source, { mayUseEnv: true });
    kept.push(name);
    if (secret !== undefined) {
      secrets.put(`${name}_key`, Buffer.from(secret), source, { mayUseEnv: true });
      kept.push(`${name}_key`);
    }
    return { handle: name, entry, source };
  } catch (thrown) {
    return { entry, why: thrown instanceof Error ? thrown.message : 'the entry is invalid', absent: false };
  } finally {
    bytes.fill(0);
  }
}
