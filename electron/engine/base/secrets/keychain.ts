/**
 * Accesses the OS keychain: GNOME Keyring or KWallet via Secret Service, macOS Keychain, or Windows Credential Manager.
 */
import type { AsyncEntry } from '@napi-rs/keyring';
import { z } from 'zod';
import { errorMessage } from '../../../contract/error-message.ts';
import type { HostKey } from '../../../contract/host-key.ts';

/** The library that accesses the keychain. Both are optional, and recovery works without either. */
export type KeychainLibrary = 'keyring' | 'keytar';

/** "Absent" and "locked" need different fixes, so they are distinguished wherever the OS allows it. */
export type KeychainResult =
  | { kind: 'found'; bytes: Uint8Array; where?: string }
  | { kind: 'absent' }
  | { kind: 'absent-or-locked' }
  | { kind: 'locked'; why?: string }
  | { kind: 'unavailable'; why: string };

/** The result of a write or removal. `nothing` means that there was no entry to remove. */
export type KeychainChangeResult =
  | { kind: 'done' }
  | { kind: 'nothing' }
  | { kind: 'locked'; why?: string }
  | { kind: 'unavailable'; why: string };

/** Read access to a keychain. */
export interface Keychain {
  /** Never rejects: an unavailable keychain is returned as a result. The caller owns `bytes` and must zero them. */
  read(service: string, account: string): Promise<KeychainResult>;
  /** Returns a sentence that names the store, if a read has met a lock that is still in place. */
  describeLock?(): string | null;
  readonly kit?: KitSecrets | undefined;
  readonly repositories?: RepositoryLogins | undefined;
}

/** What a login to a remote restic or Borg repository needs, apart from the stored values. */
export interface RepositoryLogins {
  /** The variables that are only in memory so far, keyed by their future entry. */
  readonly supplied: Map<string, Readonly<Record<string, string>>>;
  isStored(entry: string): boolean;
  acceptedHostKeys(): HostKey[];
}

/** The secrets of the imported recovery kit. One that the kit does not carry is `absent`, without any prompt. */
export interface KitSecrets {
  readSecret(runbook: { id: string; system: string }, name: string): Promise<KeychainResult>;
  /** Reads the credentials for a backup's address, in the format that `storageSecretPath` describes. */
  readStorage(at: string): Promise<KeychainResult>;
  /** The path of the kit's `known_hosts`, which may not exist. */
  readonly knownHosts: string;
}

/** Read and write access to a keychain. These methods never reject either. */
export interface WritableKeychain extends Keychain {
  /** Overwrites any existing entry. The caller keeps ownership of `bytes`. */
  write(service: string, account: string, bytes: Uint8Array): Promise<KeychainChangeResult>;
  remove(service: string, account: string): Promise<KeychainChangeResult>;
}

export function partsOfCredential(name: string): [service: string, account: string] {
  const at = name.indexOf('/');
  return [name.slice(0, at), name.slice(at + 1)];
}

/** A locked keychain may show an unlock dialog that the user never sees. */
const LIMIT_MS = 20_000;

type NapiEntry = Pick<AsyncEntry, 'getSecret' | 'setSecret' | 'deleteCredential'>;
const NapiModule = z.object({
  AsyncEntry: z.custom<
    new (service: string, account: string, options: { linux: { store: 'secret-service' } }) => NapiEntry
  >((value) => typeof value === 'function'),
});

/**
 * Creates the default keychain. Its library is prebuilt and can distinguish a locked keychain from a missing entry.
 * @param load imports the module; if it is missing, the keychain is `unavailable`
 */
export function createSystemKeychain(
  limitMs = LIMIT_MS,
  load: () => Promise<unknown> = async () => import('@napi-rs/keyring'),
): WritableKeychain {
  const ask = async <T>(
    service: string,
    account: string,
    question: (entry: NapiEntry, signal: AbortSignal) => Promise<T>,
  ): Promise<T | ReturnType<typeof failure>> => {
    try {
      const { AsyncEntry: Entry } = NapiModule.parse(await loaded('@napi-rs/keyring', load));
      // Pin the store. The library would otherwise fall back to the kernel keyring, which is cleared on reboot.
      return await question(
        new Entry(service, account, { linux: { store: 'secret-service' } }),
        AbortSignal.timeout(limitMs),
      );
    } catch (error) {
      return failure(error);
    }
  };
  return {
    read: async (service, account) =>
      ask(service, account, async (entry, signal): Promise<KeychainResult> => {
        const value = await entry.getSecret(signal);
        if (value === null) return { kind: 'absent' };
        const bytes = Uint8Array.from(value);
        value.fill(0);
        return { kind: 'found', bytes, where: 'the system keyring' };
      }),
    write: async (service, account, bytes) =>
      ask(service, account, async (entry, signal): Promise<KeychainChangeResult> => {
        await entry.setSecret(bytes, signal);
        return { kind: 'done' };
      }),
    remove: async (service, account) =>
      ask(service, account, async (entry, signal): Promise<KeychainChangeResult> => ({
        kind: (await entry.deleteCredential(signal)) ? 'done' : 'nothing',
      })),
  };
}

/**
 * The safe subset of keytar. `findCredentials` is never called, because it crashes the process on a locked keychain.
 */
const Keytar = z.object({
  getPassword: z.custom<(service: string, account: string) => Promise<string | null>>(
    (value) => typeof value === 'function',
  ),
  setPassword: z.custom<(service: string, account: string, password: string) => Promise<void>>(
    (value) => typeof value === 'function',
  ),
  deletePassword: z.custom<(service: string, account: string) => Promise<boolean>>(
    (value) => typeof value === 'function',
  ),
});

/**
 * Accesses entries written by keytar, if it is installed. keytar stores only text and returns `null` for both a locked
 * keychain and a missing entry.
 * @param load imports the module, which is optional and requires libsecret
 */
export function createKeytarKeychain(load: () => Promise<unknown> = loadKeytar, limitMs = LIMIT_MS): WritableKeychain {
  const ask = async <T>(
    question: (keytar: z.infer<typeof Keytar>) => Promise<T>,
  ): Promise<T | ReturnType<typeof failure>> => {
    try {
      return await within(limitMs, question(Keytar.parse(await loaded('keytar', load))));
    } catch (error) {
      return failure(error);
    }
  };
  return {
    read: async (service, account) =>
      ask(async (keytar): Promise<KeychainResult> => {
        const value = await keytar.getPassword(service, account);
        return value === null
          ? { kind: 'absent-or-locked' }
          : { kind: 'found', bytes: Uint8Array.from(Buffer.from(value)), where: 'the system keyring (via keytar)' };
      }),
    write: async (service, account, bytes) =>
      ask(async (keytar): Promise<KeychainChangeResult> => {
        const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
        let value: string;
        try {
          value = text.decode(bytes);
        } catch {
          return { kind: 'unavailable', why: 'keytar cannot store binary data' };
        }
        if (value.includes('\0')) return { kind: 'unavailable', why: 'keytar cannot store binary data' };
        await keytar.setPassword(service, account, value);
        return { kind: 'done' };
      }),
    remove: async (service, account) =>
      ask(async (keytar): Promise<KeychainChangeResult> => ({
        kind: (await keytar.deletePassword(service, account)) ? 'done' : 'nothing',
      })),
  };
}

/** Whether the keyring is currently usable, and through which library. */
export type KeyringState =
  | { kind: 'open'; by: KeychainLibrary }
  | { kind: 'locked'; why?: string }
  | { kind: 'unavailable'; why: string };

export interface Keyring extends WritableKeychain {
  /** May write a sentinel entry, because only an existing entry reveals whether the keyring is locked. */
  state(): Promise<KeyringState>;
}

/** Sentinel entry. A locked keyring reports that it exists but cannot return its value. */
const MARK = ['blackstart', 'the-keyring-is-open'] as const;

/**
 * Combines both libraries into one keyring. On Linux they use different attributes and cannot see each other's entries,
 * so switching libraries would lose credentials. Reads fall back to the second library. Writes and removals leave no
 * stale value in either.
 */
export function createKeyring(
  libraries: Readonly<Record<KeychainLibrary, WritableKeychain>>,
  prefer: KeychainLibrary = 'keyring',
): Keyring {
  const [first, second] =
    prefer === 'keyring' ? [libraries.keyring, libraries.keytar] : [libraries.keytar, libraries.keyring];
  return {
    async read(service, account) {
      const answer = await first.read(service, account);
      // Both libraries use the same keyring, so if it is locked for one, it is locked for both.
      if (answer.kind === 'found' || answer.kind === 'locked') return answer;
      const other = await second.read(service, account);
      if (other.kind === 'found' || other.kind === 'locked') return other;
      if (other.kind === 'unavailable') return answer;
      return answer.kind === 'unavailable' ? other : tellApart(libraries.keyring);
    },
    async write(service, account, bytes) {
      const written = await first.write(service, account, bytes);
      if (written.kind === 'done') await second.remove(service, account);
      return written;
    },
    async remove(service, account) {
      const one = await first.remove(service, account);
      const other = await second.remove(service, account);
      return (
        [one, other].find(({ kind }) => kind === 'locked') ?? [one, other].find(({ kind }) => kind === 'done') ?? one
      );
    },
    state: async () => keyringState(libraries),
  };
}

/**
 * Resolves keytar's ambiguous result: the entry is either missing or hidden by a locked keyring. The other library does
 * not have it.
 */
async function tellApart(keyring: Keychain): Promise<KeychainResult> {
  const mark = await keyring.read(...MARK);
  switch (mark.kind) {
    case 'found':
      return { kind: 'absent' };
    case 'locked':
      return mark;
    case 'absent':
    case 'absent-or-locked':
    case 'unavailable':
      return { kind: 'absent-or-locked' };
  }
}

async function keyringState({
  keyring,
  keytar,
}: Readonly<Record<KeychainLibrary, WritableKeychain>>): Promise<KeyringState> {
  const mark = await keyring.read(...MARK);
  if (mark.kind === 'found') return { kind: 'open', by: 'keyring' };
  if (mark.kind === 'locked') return mark;
  const written = await keyring.write(...MARK, Buffer.from('yes'));
  if (written.kind === 'done') return { kind: 'open', by: 'keyring' };
  if (written.kind === 'locked') return written;
  const byKeytar = await keytar.write(...MARK, Buffer.from('yes'));
  if (byKeytar.kind === 'done') return { kind: 'open', by: 'keytar' };
  if (byKeytar.kind === 'locked') return byKeytar;
  return {
    kind: 'unavailable',
    why: 'why' in written && written.why !== undefined ? written.why : 'no reason given',
  };
}

async function loadKeytar(): Promise<unknown> {
  const name = 'keytar';
  return z.object({ default: z.unknown() }).parse(await import(name)).default;
}

async function loaded(name: string, load: () => Promise<unknown>): Promise<unknown> {
  try {
    return await load();
  } catch (cause) {
    throw new Error(`the ${name} library is not installed or failed to load`, { cause });
  }
}

/** keytar has no timeout of its own. */
async function within<T>(limitMs: number, question: Promise<T>): Promise<T> {
  const signal = AbortSignal.timeout(limitMs);
  return Promise.race([
    question,
    new Promise<never>((_, reject) =>
      signal.addEventListener('abort', () => reject(new Error('the request timed out')), { once: true }),
    ),
  ]);
}

/** The libraries' error messages never contain a secret value. */
function failure(error: unknown): { kind: 'locked'; why?: string } | { kind: 'unavailable'; why: string } {
  const message = errorMessage(error);
  if (
    error instanceof Error &&
    (error.name === 'AbortError' || error.name === 'TimeoutError' || /abort|timed? ?out/iu.test(message))
  ) {
    return {
      kind: 'locked',
      why: 'the request timed out; the keyring may be showing a password prompt in a separate window',
    };
  }
  if (/locked|prompt.*dismissed/iu.test(message)) return { kind: 'locked' };
  return { kind: 'unavailable', why: message };
}
