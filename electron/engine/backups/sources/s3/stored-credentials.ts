/**
 * Loads storage credentials from the keyring, the credential file or the imported kit. They are loaded before a check
 * starts, so they can be masked in all of its output, and are discarded when it ends.
 */
import { createHash, randomUUID } from 'node:crypto';
import type { Probe } from '../../../../contract/check.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { KeychainResult } from '../../../base/secrets/keychain.ts';
import { createRedactor } from '../../../base/secrets/create-redactor.ts';
import { decodeText } from '../../../base/files/decode-text.ts';
import type { BackupContext } from '../../core/context.ts';
import { findKeyPair } from './key-pair.ts';
import { isS3Address, readS3Address } from './s3-address.ts';
import { KIT_ENTRY, type StoredCredentials } from '../../core/credential-lookup.ts';
import { isRemoteAddress } from '../remote/remote-address.ts';

const SERVICE = 'blackstart-s3';
const ANY_BUCKET = 'default';

export const entryOfBucket = (bucket: string): string => `${SERVICE}/${bucket}`;

/** The kit's keys are for this store, and a default may be for any other. Selecting a profile overrules that. */
export const prefersKit = (env: Readonly<Record<string, string | undefined>>): boolean =>
  (env['AWS_PROFILE'] ?? '') === '';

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
  const address = spec.kind === 'backup' ? spec.at : spec.kind === 's3-object' ? spec.url : '';
  const entries = entriesFor(address, 'credentials' in spec ? spec.credentials : undefined, context);
  if (entries.length === 0 || context.keychain === undefined) return work(context);
  const stored: StoredCredentials[] = [];
  const kept: string[] = [];
  try {
    for (const entry of entries) {
      const answer = await (entry === KIT_ENTRY
        ? context.keychain.kit?.readStorage(address)
        : ask(entry, context.keychain));
      if (answer === undefined || (entry === KIT_ENTRY && answer.kind === 'absent')) continue;
      stored.push(keep(entry, answer, context, kept));
      if (kept.length > 0) break;
    }
    if (stored.length === 0) return await work(context);
    if (kept.length === 0) return await work({ ...context, stored });
    const redactor = createRedactor(context.secrets.all(), context.env);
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
function entriesFor(address: string, credentials: string | undefined, context: AsksKeyring): string[] {
  if (isRemoteAddress(address)) return [KIT_ENTRY];
  if (!isS3Address(address) || credentials === 'none') return [];
  const named = parseKeychainEntry(credentials);
  if (named !== null) return [named, KIT_ENTRY];
  if (credentials !== undefined && credentials !== 'env') return [KIT_ENTRY];
  const env = context.credentialsEnv ?? context.env;
  if ((env['AWS_ACCESS_KEY_ID'] ?? '') !== '' && (env['AWS_SECRET_ACCESS_KEY'] ?? '') !== '') return [];
  const any = entryOfBucket(ANY_BUCKET);
  const others = prefersKit(env) ? [KIT_ENTRY, any] : [any, KIT_ENTRY];
  // An invalid address is reported by the check itself.
  return attempt(() => [entryOfBucket(readS3Address(address).bucket), ...others]) ?? [];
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
  // The kit has different credentials for each address, and lookups can be nested.
  const name = `stored_${createHash('sha256')
    .update(entry === KIT_ENTRY ? randomUUID() : entry)
    .digest('hex')
    .slice(0, 12)}`;
  const source = entry === KIT_ENTRY ? entry : `keychain ${entry}${where === undefined ? '' : `, from ${where}`}`;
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
