/**
 * Verifies an `openpgp` key by decrypting the whole sample with gpg in a temporary home folder. The session key check
 * alone can accept a wrong passphrase, so the integrity code (MDC or AEAD) at the end of the message must also verify.
 */
import { mkdirSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KeyProof } from '../../../contract/known-answer.ts';
import { looksLikeSecretKey } from '../../keys/key/gpg-home.ts';
import { isSealedByRfc9580 } from '../../keys/key/openpgp-packets.ts';
import { toKeyProof, type SampleVerdict, sampleUndecided, sampleRefused } from '../../keys/verify/judge-plain.ts';
import { gpgDecryptArguments, judgeGpgStatus } from '../../keys/verify/prove-openpgp.ts';
import { readAt, withFile } from '../../base/files/file-access.ts';
import type { ToolOutcome } from '../../base/tool/tool.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { createPrivateTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import { type ProgramHost, runProgram } from './run-program.ts';

const GPG_MS = 10 * 60_000;
const BACKUP_MS = 6 * 3_600_000;
const HEAD_BYTES = 64 * 1024;
/** gpg also reports DECRYPTION_FAILED for these system errors. */
const SYSTEM_ERROR =
  /: (No space left on device|Dis[kc] quota exceeded|File too large|Input\/output error|Read-only file system|Permission denied|No such file or directory|Too many open files|Cannot allocate memory|No agent running)\r?$/mu;
/** For a truncated, uncompressed message, gpg prints a stale error from an earlier call. */
const CUT_OFF = /problem reading source .*\r?\n.*handle plaintext failed: No such file or directory/u;

/**
 * @param secret a passphrase, or an unprotected private key (armored or binary)
 * @param path the sample file
 */
export async function proveByGpg(secret: Uint8Array, path: string, host: ProgramHost): Promise<KeyProof> {
  return { ...toKeyProof([await tryGpg(secret, path, host)]), sample_sha256: null };
}

/** @param keep output path for the plaintext, in a private folder, and the passphrase of a protected private key */
export async function tryGpg(
  secret: Uint8Array,
  path: string,
  host: ProgramHost,
  keep?: { to: string; passphrase: Uint8Array | undefined },
): Promise<SampleVerdict> {
  const gpg = findProgramPath('gpg', host.env);
  if (gpg === null) return sampleUndecided("gpg was not found in the kit's toolbox or on the PATH");
  if (secret.length === 0) return sampleRefused('the secret is empty');
  const folder = createPrivateTemporaryFolder(tmpdir(), secret.length);
  const home = join(folder, 'h');
  mkdirSync(home, { mode: 0o700 });
  const call = (args: readonly string[], stdin?: Uint8Array): Promise<ToolOutcome> =>
    runProgram(host, {
      argv: [gpg, '--batch', '--no-tty', '--homedir', home, ...args],
      cwd: folder,
      timeoutMs: keep === undefined ? GPG_MS : BACKUP_MS,
      env: { LC_ALL: 'C', GNUPGHOME: home },
      ...(stdin === undefined ? {} : { stdin: { bytes: stdin } }),
    });
  try {
    const isKey = looksLikeSecretKey(Buffer.from(secret));
    const imported = isKey ? await call(['--import'], secret) : null;
    if (imported?.ok === false)
      return laptopFault(imported) ?? sampleRefused('the secret is not an OpenPGP private key that gpg can read');
    const passphrase = isKey ? keep?.passphrase : secret;
    const unlock = passphrase === undefined ? ['--passphrase', ''] : ['--passphrase-fd', '0'];
    const outcome = await call([...unlock, ...gpgDecryptArguments(path, folder, keep?.to)], passphrase);
    const verdict = laptopFault(outcome) ?? judgeGpgStatus(outcome.ok, outcome.stdout.text);
    return verdict.opens === false &&
      isSealedByRfc9580(withFile(openSync(path, 'r'), (file) => readAt(file, 0, HEAD_BYTES)))
      ? sampleUndecided(
          'the message uses RFC 9580 encryption, which gpg does not support: use another tool, such as sq',
        )
      : verdict;
  } finally {
    await endAgent(host, home, folder);
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Returns null if gpg got far enough to evaluate the key and the message. */
function laptopFault({ ok, how, reason, stages, stderr }: ToolOutcome): SampleVerdict | null {
  if (ok) return null;
  if (how !== 'exited' || stages.some(({ signal }) => signal !== null))
    return sampleUndecided(reason ?? 'gpg did not finish');
  const error = SYSTEM_ERROR.exec(stderr.text.replace(CUT_OFF, ''))?.[1];
  return error === undefined ? null : sampleUndecided(`gpg failed on this laptop (${error})`);
}

/** gpg leaves its agent running, which would outlive the temporary folder. */
async function endAgent(host: ProgramHost, home: string, cwd: string): Promise<void> {
  const gpgconf = findProgramPath('gpgconf', host.env);
  if (gpgconf === null || host.signal?.aborted === true) return; // An abort kills the whole process tree anyway.
  await runProgram(host, { argv: [gpgconf, '--homedir', home, '--kill', 'all'], cwd, timeoutMs: 10_000 });
}
