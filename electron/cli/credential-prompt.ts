/** The only place where a command obtains the passphrase of the credential file. */
import { existsSync } from 'node:fs';
import type { AskPassphrase } from '../engine/audit-log/credentials/credential-file.ts';
import { credentialFilePath } from '../engine/audit-log/credentials/credential-file-format.ts';
import { askNewSecret, askSecret, readNamedSecret, type SecretInputOptions } from './secret-input.ts';
import type { ProcessContext, Terminal } from './terminal.ts';

const HOW_TO_UNLOCK =
  'The credential file is locked. To unlock it without a prompt, pass --vault-passphrase-file FILE or --vault-passphrase-env VARIABLE.';

/** Asks once for each command. */
export function createCredentialPrompt(
  options: SecretInputOptions,
  dataDir: string,
  caller: { io: ProcessContext; terminal: Terminal; path(named: string): string },
): AskPassphrase {
  const { io, terminal } = caller;
  let hasAsked = false;
  return async (wanted) => {
    if (hasAsked) return null;
    hasAsked = true;
    const named = await readNamedSecret(options, 'The credential file passphrase', caller);
    if (named !== null) return named;
    if (!existsSync(credentialFilePath(dataDir))) return askNewSecret(io, 'the new credential file');
    const purpose = wanted === undefined ? '' : `, to unlock ${wanted}`;
    const typed = await askSecret(io, `Credential file passphrase${purpose} (Enter to skip): `);
    if (typed === null) terminal.progress(HOW_TO_UNLOCK);
    return typed;
  };
}
