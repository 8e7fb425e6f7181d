/** Reads a user's passphrase from an environment variable or a prompt. It is never accepted as an argument. */
import { EngineError } from '../contract/errors.ts';
import type { ProcessContext } from './terminal.ts';
import type { Session } from './session.ts';
import { readVariable, readNamedSecret, askNewSecret } from './secret-input.ts';
import { askHidden } from './run-in-terminal/questions.ts';

/** @throws EngineError `usage` if the variable is empty, or `waiting` if there is no terminal to prompt in */
export async function readPassphrase(session: Session, variable: string | undefined): Promise<string> {
  return given(session, variable) ?? askHidden(session.io, 'Personal passphrase: ');
}

/**
 * Prompts twice, because a typo would lock the user out. Throws like `readPassphrase`, and `usage` if the entries do
 * not match.
 */
export async function readNewPassphrase(session: Session, variable: string | undefined): Promise<string> {
  const known = given(session, variable);
  if (known !== null) return known;
  const first = await askHidden(session.io, 'New personal passphrase: ');
  if ((await askHidden(session.io, 'Confirm new passphrase: ')) === first) return first;
  throw new EngineError('usage', 'The passphrases do not match.', {
    hint: 'Run the command again and enter the same passphrase twice.',
  });
}

function given({ io, terminal }: Session, variable: string | undefined): string | null {
  if (variable !== undefined) return readVariable(io, variable);
  if (!terminal.interactive)
    throw new EngineError('waiting', 'A passphrase is required, but no terminal is available to prompt for it.', {
      hint: 'Set it in an environment variable and pass the variable name to --passphrase-env.',
    });
  return null;
}

export interface NewPassphraseOptions {
  newPassphraseEnv?: string;
  newPassphraseFile?: string;
}

/** Reads the new passphrase for a key or file from the options. Returns null if neither option is set. */
export function readNamedNewPassphrase(session: Session, options: NewPassphraseOptions): Promise<Uint8Array | null> {
  const place = { env: options.newPassphraseEnv, file: options.newPassphraseFile };
  return readNamedSecret(place, 'The new passphrase', session);
}

export async function requireNewSecret(io: ProcessContext, whose: string): Promise<Uint8Array> {
  const typed = await askNewSecret(io, whose);
  if (typed !== null) return typed;
  throw new EngineError('waiting', 'A new passphrase is required, but no terminal is available to prompt for it.', {
    hint: 'Provide it with --new-passphrase-env or --new-passphrase-file.',
  });
}
