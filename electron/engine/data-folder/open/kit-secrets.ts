/**
 * Reads secrets from the imported kit. They stay encrypted there and are decrypted on each use, so a newer kit replaces
 * them together with its systems.
 */
import { isDeepStrictEqual } from 'node:util';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { kitRoot } from '../../base/files/kit-folder.ts';
import type { Keychain, KeychainResult, KitSecrets } from '../../base/secrets/keychain.ts';
import { findSecretFile, findStorageFile, type KitContents, readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS, storeOf } from '../../runbooks/kit/kit-layout.ts';
import { readLocatedCopies } from '../../detection/recognise/located-copies.ts';
import { decryptWithKey, findIdentity, readSnapshotCredential } from '../../snapshots/store/key.ts';
import {
  createCredentials,
  type Credentials,
  type CredentialsOptions,
} from '../../audit-log/credentials/credentials.ts';
import type { DataFolderOptions } from './folder-options.ts';

const NOT_OPENED = 'the recovery kit must be opened with key shares first (blackstart kit open)';

/** Opens the credential store, together with the secrets of the imported kit. */
export function openCredentials(options: DataFolderOptions, journal: CredentialsOptions['journal']): Credentials {
  const { dataDir, env, askVaultPassphrase, keyrings: libraries } = options;
  const openKit = (store: Keychain): KitSecrets =>
    createKitSecrets(kitRoot(dataDir), store, (at) => addressBeforeMove(dataDir, at));
  return createCredentials({ dataDir, journal, env, askVaultPassphrase, libraries, openKit });
}

/**
 * @param store Has the snapshot key.
 * @param usualAddressOf Returns the address under which the kit knows a backup that has moved.
 */
export function createKitSecrets(root: string, store: Keychain, usualAddressOf = (at: string) => at): KitSecrets {
  const read = async (find: (contents: KitContents) => string | null): Promise<KeychainResult> => {
    const contents = readKitContents(root);
    const file = contents && find(contents);
    return file === null || contents?.recipient == null ? { kind: 'absent' } : decrypt(file, contents.recipient);
  };
  const decrypt = async (file: string, recipient: string): Promise<KeychainResult> => {
    const stored = await readSnapshotCredential(store);
    if (stored.kind !== 'found') return stored.kind === 'locked' ? stored : { kind: 'locked', why: NOT_OPENED };
    try {
      if ((await findIdentity(stored.bytes, recipient)) === null) return { kind: 'locked', why: NOT_OPENED };
      return { kind: 'found', bytes: await decryptWithKey(readFileSync(join(root, file)), stored.bytes, recipient) };
    } catch {
      return { kind: 'unavailable', why: `${file} in the recovery kit is missing or corrupt; import the kit again` };
    } finally {
      stored.bytes.fill(0);
    }
  };
  return {
    readSecret: (runbook, name) => read((contents) => findSecretFile(contents, runbook, name)),
    readStorage: (at) =>
      read((contents) => findStorageFile(contents, at) ?? findStorageFile(contents, usualAddressOf(at))),
    knownHosts: join(root, KIT_PATHS.knownHosts),
  };
}

/** A backup that has moved within its store keeps its login. The kit's login is never sent to another store. */
export function addressBeforeMove(dataDir: string, at: string): string {
  const moved = readLocatedCopies(dataDir).find((copy) => copy.at === at);
  return moved !== undefined && isDeepStrictEqual(storeOf(moved.of), storeOf(at)) ? moved.of : at;
}
