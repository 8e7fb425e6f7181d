/** Loads the `--key` and `--trust` keys for the commands that sign and verify. */
import { existsSync } from 'node:fs';
import { EngineError } from '../contract/errors.ts';
import { type ExitStatus, EXIT } from '../contract/exit-codes.ts';
import { SIZE_LIMITS } from '../contract/limits.ts';
import { readDeviceVkey, readTrustedKeys } from '../engine/data-folder/open/trusted-keys.ts';
import { type Signer, parseSigningKey, type Verifier, parseVerifier } from '../engine/base/signed-note/note.ts';
import type { Session } from './session.ts';
import type { Terminal } from './terminal.ts';
import { readTextFile } from '../engine/base/files/read-text-file.ts';

/**
 * Defaults to the device key, which is created on first use. Throws EngineError `waiting` if the device key is locked.
 */
export async function readSigner(session: Session, keyFile: string | undefined): Promise<Signer> {
  if (keyFile === undefined) return (await session.signing()).deviceKey.signer();
  return parseSigningKey(Buffer.from(session.read(keyFile, SIZE_LIMITS.secret)).toString('utf8').trim());
}

export function readVerifierKey({ path }: Session, text: string): string {
  return existsSync(path(text))
    ? readTextFile(path(text), { largest: SIZE_LIMITS.short, pipes: true }).text.trim()
    : text;
}

export function readVerifiers(session: Session, trust: readonly string[]): Verifier[] {
  const device = readDeviceVkey(session.dataDir);
  return [
    ...readTrustedKeys(session.dataDir, device),
    ...trust.map((text) => parseVerifier(readVerifierKey(session, text))),
  ];
}

/** Prints an invalid signature as a verification result rather than an error. Any other error is rethrown. */
export function printRefusal(terminal: Terminal, verdict: string, thrown: unknown): ExitStatus {
  if (!(thrown instanceof EngineError) || thrown.code !== 'refused') throw thrown;
  terminal.document({ ok: false, problem: thrown.message });
  terminal.line(`${verdict}: ${thrown.message}`);
  if (thrown.hint !== undefined) terminal.line(`  ${thrown.hint}`);
  return EXIT.bad;
}
