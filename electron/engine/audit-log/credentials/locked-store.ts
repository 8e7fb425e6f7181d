import { EngineError } from '../../../contract/errors.ts';

/** The error of work that cannot continue after the prompt was cancelled, or could not be shown. */
export const lockedStoreError = (message: string): EngineError =>
  new EngineError('waiting', message, {
    hint: 'Unlock the keyring or the credential file, then try again. In a script, add --vault-passphrase-file.',
  });
