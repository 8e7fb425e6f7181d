/** What the commands that sign and verify share: the keys of `--key` and `--trust`. */
import { existsSync } from 'node:fs';
import { EngineError } from '../contract/errors.ts';
import { type ExitStatus, EXIT } from '../contract/exit-codes.ts';
import { SIZE_LIMITS } from '../contract/limits.ts';
import { readDeviceVkey, readTrustedKeys } from '../engine/console/data-folder/trusted-keys.ts';
import { type Signer, parseSigningKey, type Verifier, parseVerifier } from '../engine/base/signed-note/note.ts';
import type { Session } from './session.ts';
import type { Terminal } from './terminal.ts';
import { readTextFile } from '../engine/base/files/read-text-file.ts';

/** Without a file: the device key, which is made at first use. EngineError `waiting` while it is locked. */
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

/** An invalid signature is the answer of a verification, not an error. Everything else is thrown again. */
export function printRefusal(terminal: Terminal, verdict: string, thrown: unknown): ExitStatus {
  if (!(thrown instanceof EngineError) || thrown.code !== 'refused') throw thrown;
  terminal.document({ ok: false, problem: thrown.message });
  terminal.line(`${verdict}: ${thrown.message}`);
  if (thrown.hint !== undefined) terminal.line(`  ${thrown.hint}`);
  return EXIT.bad;
}
