/** Finds the backup keys and repository logins that were replaced on the nightly server, and stores them on this laptop. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CredentialName } from '../../../contract/credentials.ts';
import type { KitDifference } from '../../../contract/nightly-server.ts';
import { parseRepositoryAddress } from '../../../contract/repository-address.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import { formatLogin, hasSecret, parseLogin } from '../../backups/sources/repository/login-text.ts';
import { entryOfRepository, isSelfContained } from '../../backups/sources/repository/repository-login.ts';
import { partsOfCredential } from '../../base/secrets/keychain.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { type KitContents, readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { decryptWithKey } from '../../snapshots/store/key.ts';
import { CollectedSecrets, collectSecrets } from '../kit/collect-secrets.ts';
import { selectRunbooks } from '../kit/select-runbooks.ts';
import { readSnapshotKey } from '../refresh/snapshot-key.ts';
import { lockedStoreError } from '../../audit-log/credentials/locked-store.ts';

export interface ChangedSecret {
  difference: KitDifference;
  /** The entry of the credential store that gets it, or null if it is read from elsewhere. */
  credential: string | null;
  /** The entry that keeps the value which it replaces, because older backups may need that. */
  keptAs: string | null;
  /** The caller must zero it. */
  value: Buffer;
}

interface Change extends Pick<ChangedSecret, 'credential' | 'value'> {
  name: string;
  system: string;
}

/** Blackstart's own entries, such as the snapshot key, are never replaced. */
const OWN_SERVICE = partsOfCredential(SNAPSHOT_CREDENTIAL)[0];

/** @throws EngineError `waiting`, because a locked store may have a value that would be lost */
async function readCredential({ credentials }: DataFolder, name: string): Promise<Uint8Array | null> {
  const answer = await credentials.read(...partsOfCredential(name));
  if (answer.kind !== 'locked') return answer.kind === 'found' ? answer.bytes : null;
  throw lockedStoreError(`Credential ${name} is locked.`);
}

async function findFreeName(folder: DataFolder, credential: string): Promise<string> {
  for (let number = 1; ; number += 1) {
    const name = `${credential}.replaced-${number}`;
    const taken = await readCredential(folder, name);
    if (taken === null) return name;
    taken.fill(0);
  }
}

async function describeChange(folder: DataFolder, { name, system, credential, value }: Change): Promise<ChangedSecret> {
  const stored = credential === null ? null : await readCredential(folder, credential);
  const keptAs =
    credential === null || stored === null || value.equals(stored) ? null : await findFreeName(folder, credential);
  stored?.fill(0);
  const describe = (): string => {
    if (credential === null) return 'Change it at its source on this laptop.';
    if (keptAs === null) return `Accepting stores it as the credential ${credential}.`;
    return `Accepting replaces this laptop’s credential ${credential} for every system that uses it, and keeps the old value as ${keptAs}.`;
  };
  const detail = `The nightly server has a new value. ${describe()}`;
  return { difference: { name, systems: [system], detail }, credential, keptAs, value };
}

/** @param all The runbooks as they will be once the changes are accepted. The first with an id counts. */
function findCredential(all: readonly Runbook[], { name, runbooks }: KitContents['secrets'][number]): string | null {
  const users = runbooks.flatMap((id) => all.find(({ front }) => front.id === id) ?? []);
  const [first] = users.flatMap(({ front }) => front.secrets?.[name]?.sources ?? []);
  const entry =
    typeof first === 'object' && 'keychain' in first ? CredentialName.safeParse(first.keychain).data : undefined;
  return entry === undefined || partsOfCredential(entry)[0].toLowerCase() === OWN_SERVICE ? null : entry;
}

/** Writes exactly the entries that the review has named. */
export async function storeSecret(folder: DataFolder, secret: ChangedSecret, actor: string): Promise<void> {
  const { credential, keptAs, value } = secret;
  if (credential === null) return;
  // Several secrets can name one credential, and only the first of them replaces the laptop's value.
  const kept = keptAs === null ? null : await readCredential(folder, keptAs);
  const old = keptAs === null || kept !== null ? null : await readCredential(folder, credential);
  try {
    if (keptAs !== null && old !== null) await folder.credentials.set(keptAs, old, actor);
    await folder.credentials.set(credential, value, actor);
  } finally {
    for (const bytes of [kept, old]) bytes?.fill(0);
  }
}

/** @param changed The runbooks of the kit that accepting would take over. */
export async function listChangedSecrets(
  folder: DataFolder,
  kit: string,
  changed: readonly Runbook[],
): Promise<ChangedSecret[]> {
  const { recipient, secrets = [], storage = [] } = readKitContents(kit) ?? {};
  const key = await readSnapshotKey(folder);
  if (key === null || recipient == null) return [];
  const decrypt = (file: string): Promise<Buffer> => decryptWithKey(readFileSync(join(kit, file)), key, recipient);
  const runbooks = [...changed, ...folder.library.runbooks()];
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
      const credential = findCredential(runbooks, secret);
      changes.push(await describeChange(folder, { name: `Secret ${name} of ${system}`, system, credential, value }));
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
      changes.push(await describeChange(folder, { name: `Login of ${at}`, system, credential, value }));
    }
    return changes;
  } finally {
    key.fill(0);
    own.wipe();
  }
}
