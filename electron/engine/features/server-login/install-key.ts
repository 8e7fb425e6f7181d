/** Logs in once with a password, and adds a key to the account's authorized keys. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { nameLogin, type RefusedLogin } from '../../../contract/host-address.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import { savedLoginsFolder } from '../../base/tool/ssh/client-config.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { homeOf, tryLogin } from './openssh.ts';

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

/** @throws EngineError that names the cause */
export async function installKey(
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
