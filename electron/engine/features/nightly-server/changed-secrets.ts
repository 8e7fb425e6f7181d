/** Finds the backup keys and repository logins that were replaced on the nightly server, and stores them on this laptop. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KitDifference } from '../../../contract/nightly-server.ts';
import { parseRepositoryAddress } from '../../../contract/repository-address.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import { formatLogin, hasSecret, parseLogin } from '../../backups/sources/repository/login-text.ts';
import { entryOfRepository, isSelfContained } from '../../backups/sources/repository/repository-login.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { type KitContents, readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { decryptWithKey } from '../../snapshots/store/key.ts';
import { CollectedSecrets, collectSecrets } from '../kit/collect-secrets.ts';
import { REPOSITORY_CREDENTIAL } from '../kit/repository-access.ts';
import { selectRunbooks } from '../kit/select-runbooks.ts';
import { readSnapshotKey } from '../refresh/snapshot-key.ts';

export interface ChangedSecret {
  difference: KitDifference;
  /** The entry of the credential store that gets it, or null if it is read from elsewhere. */
  credential: string | null;
  /** The caller must zero it. */
  value: Buffer;
}

interface Change extends Pick<ChangedSecret, 'credential' | 'value'> {
  name: string;
  system: string;
  hasOwn: boolean;
}

function toChange({ name, system, hasOwn, credential, value }: Change): ChangedSecret {
  const found = hasOwn
    ? 'The nightly server has another value.'
    : 'The nightly server has a value, and this laptop could not read one to compare.';
  const effect =
    credential === null
      ? 'Change it at its source on this laptop.'
      : `Accepting stores it as ${credential}, in place of this laptop’s.`;
  return { difference: { name, systems: [system], detail: `${found} ${effect}` }, credential, value };
}

function findCredential({ library }: DataFolder, { name, runbooks }: KitContents['secrets'][number]): string | null {
  const users = library.runbooks().filter(({ front }) => runbooks.includes(front.id));
  const [first] = users.flatMap(({ front }) => front.secrets?.[name]?.sources ?? []);
  const entry = typeof first === 'object' && 'keychain' in first ? first.keychain : null;
  return entry === SNAPSHOT_CREDENTIAL || entry === REPOSITORY_CREDENTIAL ? null : entry;
}

export async function listChangedSecrets(folder: DataFolder, kit: string): Promise<ChangedSecret[]> {
  const { recipient, secrets = [], storage = [] } = readKitContents(kit) ?? {};
  const key = await readSnapshotKey(folder);
  if (key === null || recipient == null) return [];
  const decrypt = (file: string): Promise<Buffer> => decryptWithKey(readFileSync(join(kit, file)), key, recipient);
  const own = new CollectedSecrets();
  const changes: ChangedSecret[] = [];
  try {
    await collectSecrets(folder, selectRunbooks(folder).groups, own);
    for (const secret of secrets) {
      const { system, name } = secret;
      const value = await decrypt(secret.file);
      const same = own.secrets.filter((one) => one.system === system && one.name === name);
      if (same.some(({ file }) => own.plaintexts.get(file)?.equals(value))) {
        value.fill(0);
        continue;
      }
      const credential = findCredential(folder, secret);
      changes.push(
        toChange({ name: `Secret ${name} of ${system}`, system, hasOwn: same.length > 0, credential, value }),
      );
    }
    for (const { system, at, file } of storage) {
      const backend = parseRepositoryAddress(at)?.backend;
      if (backend === undefined) continue;
      const login = parseLogin(backend, (await decrypt(file)).toString());
      const ownText = own.plaintexts.get(own.storage.find((one) => one.at === at)?.file ?? '')?.toString() ?? '';
      const text = formatLogin(login);
      if (!hasSecret(login) || text === formatLogin(parseLogin(backend, ownText))) continue;
      const credential = isSelfContained(login) ? entryOfRepository(at) : null;
      const value = Buffer.from(text);
      changes.push(toChange({ name: `Login of ${at}`, system, hasOwn: ownText !== '', credential, value }));
    }
    return changes;
  } finally {
    key.fill(0);
    own.wipe();
  }
}
