/** On the nightly server: takes over the systems, keys and logins that the laptop has prepared. */
import { readFileSync, renameSync, rmSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { storedPassphrasePath } from '../../audit-log/credentials/credential-file-format.ts';
import { acceptHostKey } from '../../audit-log/journal/host-keys.ts';
import { parseHostKeyLine } from '../../backups/sources/repository/ssh-command.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { isFile } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { parseSigningKey } from '../../base/signed-note/note.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import {
  nightlyServerFolder,
  publishedKitFolder,
  readNightlyServer,
  SERVER_JOINED,
} from '../../runbooks/kit/nightly-server-events.ts';
import { ownReadOnlyLogin } from '../../snapshots/sources/source-request.ts';
import { REPOSITORY_CREDENTIAL } from '../kit/repository-access.ts';
import { openKit } from '../kit/open-kit.ts';
import { setUpKit } from '../kit/set-up-kit.ts';
import { downloadKit, openUploadedKit } from './download-kit.ts';
import { withKitRepository } from './kit-repository.ts';
import { PUBLISHING_CREDENTIAL, SetupFile } from './setup-file.ts';

function savePrivately(path: string, text: string): void {
  withDiskErrors('setting up the nightly server', () => {
    createPrivateFolder(dirname(path));
    writeFileDurably(path, text, 0o600);
  });
}

/** @throws EngineError `refused` */
export function parseSetupFile(text: string): SetupFile {
  const setup = SetupFile.safeParse(parseJson(text)).data;
  if (setup !== undefined) return setup;
  throw new EngineError('refused', 'This is not the setup file of a nightly server, or it is truncated.', {
    hint: 'Copy it again, or create it on the laptop with: blackstart nightly-server create',
  });
}

/** A new credential file gets a random passphrase that is stored beside it. An existing one keeps the user's. */
export async function unlockUnattended({ credentials, dataDir }: DataFolder): Promise<void> {
  const file = storedPassphrasePath(dataDir);
  if (!isFile(file) && credentials.vault.state().kind !== 'none') return;
  if (!isFile(file)) savePrivately(file, randomBytes(32).toString('base64url'));
  await credentials.vault.unlock(readFileSync(file));
}

/** @returns The ids of the systems. */
export async function joinAsNightlyServer(
  folder: DataFolder,
  setup: SetupFile,
  { by, signal }: { by: string; signal: AbortSignal },
): Promise<string[]> {
  const { journal, credentials, dataDir } = folder;
  const { repository, access } = setup;
  const { vkey } = parseSigningKey(setup.publishing_key);
  const actor = `person/${by}`;
  if (readNightlyServer(folder)?.knownAs === 'creator')
    throw new EngineError('refused', 'This is the laptop that has created a nightly server.', {
      hint: 'Run this command on the server.',
    });
  credentials.use('vault', actor);
  for (const key of setup.host_keys.flatMap(parseHostKeyLine)) acceptHostKey(journal, key, { by, unattended: false });
  await removeAfter(createTemporaryFolder(join(dataDir, 'scratch')), async (scratch) => {
    const to = join(scratch, 'kit');
    await withKitRepository(folder, { repository, vkey, access, signal }, async (store) => {
      const uploaded = (await store.list()).find(({ number }) => number === 1);
      if (uploaded === undefined)
        throw new EngineError('not-found', `${repository} no longer has the kit of this setup file.`, {
          hint: 'Create a new one on the laptop.',
        });
      await downloadKit(store, { uploaded, kit: await openUploadedKit(store, uploaded, vkey), to, signal });
    });
    await setUpKit(folder, { folder: to, by, trust: [vkey], older: 'A new setup of the nightly server', signal });
    withDiskErrors('setting up the nightly server', () => {
      createPrivateFolder(nightlyServerFolder(dataDir));
      rmSync(publishedKitFolder(dataDir), { recursive: true, force: true });
      renameSync(to, publishedKitFolder(dataDir));
    });
  });
  const { systems } = await openKit(folder, { by, brought: { whole: Buffer.from(setup.snapshot_key) } });
  for (const [system, login] of Object.entries(setup.logins)) savePrivately(ownReadOnlyLogin(dataDir, system), login);
  await credentials.set(REPOSITORY_CREDENTIAL, Buffer.from(JSON.stringify(access)), actor);
  await credentials.set(PUBLISHING_CREDENTIAL, Buffer.from(setup.publishing_key), actor);
  journal.append({ type: SERVER_JOINED, run: null, actor, data: { repository, vkey, by } });
  return systems;
}
