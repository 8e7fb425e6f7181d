/** The password and the login of the nightly server's repository. Every kit carries them, so any laptop can fetch. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { isOverSsh, parseRepositoryAddress } from '../../../contract/repository-address.ts';
import { readStoreAddresses } from '../../backups/sources/store-addresses.ts';
import { readJumpHosts } from '../../backups/sources/store-jump-hosts.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { partsOfCredential } from '../../base/secrets/keychain.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { type KitContents, readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { type NightlyServer, readNightlyServer } from '../../runbooks/kit/nightly-server-events.ts';
import { decryptWithKey } from '../../snapshots/store/key.ts';
import { readSnapshotKey } from '../refresh/snapshot-key.ts';
import type { CollectedSecrets } from './collect-secrets.ts';
import { listHostKeys } from './read-storage-access.ts';

export const REPOSITORY_CREDENTIAL = 'blackstart/kit-repository';

export const RepositoryAccess = z.object({ password: z.string(), login: z.record(z.string(), z.string()) });
export type RepositoryAccess = z.infer<typeof RepositoryAccess>;

async function readFromKit(folder: DataFolder): Promise<Uint8Array | null> {
  const kit = kitRoot(folder.dataDir);
  const recipient = readKitContents(kit)?.recipient;
  const key = await readSnapshotKey(folder);
  if (key === null || recipient == null) return null;
  try {
    return await decryptWithKey(readFileSync(join(kit, KIT_PATHS.repositoryAccess)), key, recipient);
  } finally {
    key.fill(0);
  }
}

async function readFromStore({ credentials }: DataFolder): Promise<Uint8Array | null> {
  const answer = await credentials.read(...partsOfCredential(REPOSITORY_CREDENTIAL));
  return answer.kind === 'found' ? answer.bytes : null;
}

/** @throws EngineError `waiting` */
export async function readRepositoryAccess(folder: DataFolder, { knownAs }: NightlyServer): Promise<RepositoryAccess> {
  const bytes = await (knownAs === 'kit' ? readFromKit(folder) : readFromStore(folder));
  const access = RepositoryAccess.safeParse(parseJson(new TextDecoder().decode(bytes ?? undefined))).data;
  bytes?.fill(0);
  if (access !== undefined) return access;
  throw new EngineError('waiting', 'The password of the kit repository is not available.', {
    hint: knownAs === 'kit' ? 'Open the imported kit with key shares.' : 'Unlock the keyring or the credential file.',
  });
}

export function listRepositoryHostKeys(folder: DataFolder, repository: string): string[] {
  const address = parseRepositoryAddress(repository);
  return address !== null && isOverSsh(address) ? listHostKeys(folder, address) : [];
}

/** Returns the part of a kit's index that leads to the stores, and adds the secret that goes with it. */
export async function collectRoutes(
  folder: DataFolder,
  collected: CollectedSecrets,
): Promise<Pick<KitContents, 'nightly_server' | 'store_addresses' | 'store_jump_hosts'>> {
  const addresses = readStoreAddresses(folder.dataDir);
  const jumpHosts = readJumpHosts(folder.dataDir);
  const routes = {
    ...(addresses.size > 0 && { store_addresses: Object.fromEntries(addresses) }),
    ...(jumpHosts.size > 0 && { store_jump_hosts: Object.fromEntries(jumpHosts) }),
  };
  const server = readNightlyServer(folder);
  if (server === null) return routes;
  const { repository, vkey } = server;
  try {
    collected.put(KIT_PATHS.repositoryAccess, Buffer.from(JSON.stringify(await readRepositoryAccess(folder, server))));
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    const missing = 'access to the kits of the nightly server';
    collected.gaps.push({ kind: 'storage', system: null, text: describeError(thrown), command: null, missing });
    return routes;
  }
  for (const line of listRepositoryHostKeys(folder, repository)) collected.knownHosts.add(line);
  return { ...routes, nightly_server: { repository, vkey } };
}
