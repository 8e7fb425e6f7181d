/** Gives the login to a new server a key file, which every later SSH connection of this laptop then offers. */
import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { nameLogin, type RefusedLogin } from '../../../contract/host-address.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import { savedLoginsFolder } from '../../base/tool/ssh/client-config.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readKeyFile } from './key-file.ts';
import { homeOf, runOpenSsh, tryLogin } from './openssh.ts';

export type LoginCredential = { file: string } | { password: Uint8Array };

/**
 * Returns the key file once it has logged in. The password is zeroed.
 * @throws EngineError that names the cause
 */
export async function setUpLogin(
  folder: DataFolder,
  login: RefusedLogin,
  credential: LoginCredential,
): Promise<string> {
  const home = homeOf(folder);
  const address = nameLogin(login);
  const own = join(savedLoginsFolder(home), address.replace(/[^\w@.-]/gu, '_'));
  const file = 'file' in credential ? resolve(credential.file) : `${own}.key`;
  try {
    withDiskErrors('preparing the SSH login', () => createPrivateFolder(savedLoginsFolder(home)));
    if ('password' in credential && !existsSync(file)) await createKey(folder, file);
    const publicKey = await readKeyFile(folder, file);
    if ('password' in credential) await installKey(folder, login, publicKey, credential.password);
  } finally {
    if ('password' in credential) credential.password.fill(0);
  }
  const failure = await tryLogin(folder, login, { options: ['-oIdentitiesOnly=yes', '-i', file], command: 'true' });
  if (failure !== null)
    throw new EngineError(
      'refused',
      `The key file ${file} does not log in to ${address} (${lastWords(failure.output)}).`,
      {
        hint: 'Check the user, and that the server accepts this key from its ~/.ssh/authorized_keys.',
      },
    );
  folder.journal.append({ type: 'ssh-key.selected', run: null, actor: 'engine', data: { address, file } });
  withDiskErrors('saving the SSH login', () => writeFileDurably(`${own}.conf`, formatConfig(login, file, home), 0o600));
  return file;
}

async function createKey(folder: DataFolder, file: string): Promise<void> {
  folder.journal.append({ type: 'ssh-key.creating', run: null, actor: 'engine', data: { file } });
  const { problem } = await runOpenSsh(folder, ['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', file]);
  if (problem !== null)
    throw new EngineError('refused', `Cannot create the SSH key ${file} (${problem}).`, {
      hint: 'Make sure that OpenSSH is installed and that the folder is writable.',
    });
}

function formatConfig({ destination, port }: RefusedLogin, file: string, home: string): string {
  const at = destination.lastIndexOf('@');
  const user = at < 0 ? '' : ` user ${destination.slice(0, at)}`;
  // Naming any key turns off the default ones.
  const defaults = ['ed25519', 'ecdsa', 'rsa'].map((type) => join(home, '.ssh', `id_${type}`));
  return [
    `Match originalhost ${destination.slice(at + 1)}${user} exec "test %p -eq ${port || 22}"`,
    ...[file, ...defaults].map((path) => `IdentityFile ${JSON.stringify(path)}`),
    // The agent's keys would come first, and could use up the attempts that the server allows.
    'IdentitiesOnly yes\n',
  ].join('\n');
}

const PROMPTED = 'Prompt:';
/** It inherits the stdin of `ssh`, so the password is in no file, argument or variable, and answers only one prompt. */
const ASKPASS = `#!/bin/sh\nprintf '${PROMPTED} %s\\n' "$1" >&2\nexec head -n 1\n`;
/** A jump host only gets the configuration file, so it stays in batch mode. */
const OPTIONS = [
  '-oBatchMode=no',
  '-oPasswordAuthentication=yes',
  '-oKbdInteractiveAuthentication=yes',
  '-oPreferredAuthentications=password,keyboard-interactive',
  '-oNumberOfPasswordPrompts=1',
];
const ADD_KEY = [
  'cd',
  'umask 077',
  'mkdir -p .ssh',
  'grep -qsxF "$0" .ssh/authorized_keys || { echo; echo "$0"; } >>.ssh/authorized_keys',
  'restorecon -R .ssh 2>/dev/null || true',
].join('; ');

/**
 * Logs in once with a password, and adds a key to the account's authorized keys.
 * @throws EngineError that names the cause
 */
async function installKey(
  folder: DataFolder,
  login: RefusedLogin,
  publicKey: string,
  password: Uint8Array,
): Promise<void> {
  // The temporary folder is often mounted with noexec.
  const askpass = join(savedLoginsFolder(homeOf(folder)), 'askpass');
  withDiskErrors('preparing the SSH login', () => writeFileSync(askpass, ASKPASS, { mode: 0o700 }));
  const address = nameLogin(login);
  folder.journal.append({
    type: 'ssh-key.installing',
    run: null,
    actor: 'engine',
    data: { address, public_key: publicKey },
  });
  const failure = await tryLogin(folder, login, {
    options: OPTIONS,
    command: `sh -ec '${ADD_KEY}' '${publicKey} blackstart'`,
    env: { SSH_ASKPASS: askpass, SSH_ASKPASS_REQUIRE: 'force' },
    bytes: password,
  });
  if (failure === null) return;
  if (!failure.isRefused)
    throw new EngineError('refused', `Could not install a key on ${address} (${lastWords(failure.output)}).`, {
      hint: 'Fix the cause, then try again.',
    });
  if (!failure.output.includes(PROMPTED))
    throw new EngineError('refused', `${address} does not allow password logins.`, {
      hint: 'Use the key file that the server was ordered with.',
    });
  throw new EngineError('refused', `${address} rejected the password.`, {
    hint: 'Check the password and the user. A server also rejects root’s correct password unless PermitRootLogin is yes.',
  });
}
