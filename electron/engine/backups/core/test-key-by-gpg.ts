/**
 * Verifies an `openpgp` key by decrypting the whole sample with gpg in a temporary home folder. The session key check
 * alone can accept a wrong passphrase, so the integrity code (MDC or AEAD) at the end of the message must also verify.
 */
import { mkdirSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KeyTestResult } from '../../../contract/known-answer.ts';
import { looksLikeSecretKey } from '../../keys/key/gpg-home.ts';
import { isSealedByRfc9580 } from '../../keys/key/openpgp-packets.ts';
import { toKeyTestResult, type SampleVerdict, sampleUndecided, sampleRefused } from '../../keys/verify/judge-plain.ts';
import { gpgDecryptArguments, judgeGpgStatus } from '../../keys/verify/test-openpgp.ts';
import { readAt, withFile } from '../../base/files/file-access.ts';
import type { ToolOutcome } from '../../base/tool/tool.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { createPrivateTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import { type ProgramHost, runProgram } from './run-program.ts';

const GPG_MS = 10 * 60_000;
export const GPG_HEAD_BYTES = 64 * 1024;
/** gpg also reports DECRYPTION_FAILED for these system errors. */
const SYSTEM_ERROR =
  /: (No space left on device|Dis[kc] quota exceeded|File too large|Input\/output error|Read-only file system|Permission denied|No such file or directory|Too many open files|Cannot allocate memory|No agent running)\r?$/mu;
/** For a truncated, uncompressed message, gpg prints a stale error from an earlier call. */
const CUT_OFF = /problem reading source .*\r?\n.*handle plaintext failed: No such file or directory/u;

/**
 * @param secret a passphrase, or an unprotected private key (armored or binary)
 * @param path the sample file
 */
export async function testKeyByGpg(secret: Uint8Array, path: string, host: ProgramHost): Promise<KeyTestResult> {
  return { ...toKeyTestResult([await trySample(secret, path, host)]), sample_sha256: null };
}

async function trySample(secret: Uint8Array, path: string, host: ProgramHost): Promise<SampleVerdict> {
  const gpg = findProgramPath('gpg', host.env);
  if (gpg === null) return sampleUndecided("gpg was not found in the kit's toolbox or on the PATH");
  const session = new GpgSession(gpg, host);
  try {
    const passphrase = await session.load(secret);
    if ('opens' in passphrase) return passphrase;
    const outcome = await session.run(['--passphrase-fd', '0', ...gpgDecryptArguments(path, session.cwd)], passphrase);
    const readHead = (): Buffer => withFile(openSync(path, 'r'), (file) => readAt(file, 0, GPG_HEAD_BYTES));
    return laptopFault(outcome) ?? judgeMessage(outcome.ok, outcome.stdout.text, readHead());
  } finally {
    await session.close();
  }
}

/** A temporary gpg home folder with one key. */
export class GpgSession {
  readonly cwd = createPrivateTemporaryFolder(tmpdir(), GPG_HEAD_BYTES);
  readonly env = { LC_ALL: 'C', GNUPGHOME: join(this.cwd, 'h') };
  readonly args = ['--batch', '--no-tty', '--homedir', this.env.GNUPGHOME];
  readonly #gpg: string;
  readonly #host: ProgramHost;
  #line = Buffer.alloc(0);

  constructor(gpg: string, host: ProgramHost) {
    this.#gpg = gpg;
    this.#host = host;
    mkdirSync(this.env.GNUPGHOME, { mode: 0o700 });
  }

  /**
   * Imports the secret if it is a private key. Returns the line for `--passphrase-fd`, or why the secret is unusable.
   * @param keyPassphrase unlocks a protected private key
   */
  async load(secret: Uint8Array, keyPassphrase: Uint8Array = Buffer.alloc(0)): Promise<Buffer | SampleVerdict> {
    if (secret.length === 0) return sampleRefused('the secret is empty');
    const isKey = looksLikeSecretKey(Buffer.from(secret));
    const imported = isKey ? await this.run(['--import'], secret) : null;
    if (imported?.ok === false)
      return laptopFault(imported) ?? sampleRefused('the secret is not an OpenPGP private key that gpg can read');
    this.#line = Buffer.concat([isKey ? keyPassphrase : secret, Buffer.from('\n')]);
    return this.#line.subarray(0, this.#line.indexOf('\n') + 1);
  }

  run(args: readonly string[], bytes: Uint8Array): Promise<ToolOutcome> {
    const { cwd, env } = this;
    const argv = [this.#gpg, ...this.args, ...args];
    return runProgram(this.#host, { argv, cwd, env, timeoutMs: GPG_MS, stdin: { bytes } });
  }

  /** gpg leaves its agent running, also after a cancellation. */
  async close(): Promise<void> {
    this.#line.fill(0);
    const host = { ...this.#host, signal: new AbortController().signal };
    const gpgconf = findProgramPath('gpgconf', host.env);
    const args = ['--homedir', this.env.GNUPGHOME, '--kill', 'all'];
    if (gpgconf !== null) await runProgram(host, { argv: [gpgconf, ...args], cwd: this.cwd, timeoutMs: 10_000 });
    rmSync(this.cwd, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** @param head the start of the message */
export function judgeMessage(ok: boolean, status: string, head: Buffer): SampleVerdict {
  const verdict = judgeGpgStatus(ok, status);
  return verdict.opens === false && isSealedByRfc9580(head)
    ? sampleUndecided('the message uses RFC 9580 encryption, which gpg does not support: use another tool, such as sq')
    : verdict;
}

/** Returns null if gpg got far enough to evaluate the key and the message. */
function laptopFault({ ok, how, reason, stages, stderr }: ToolOutcome): SampleVerdict | null {
  if (ok) return null;
  if (how !== 'exited' || stages.some(({ signal }) => signal !== null))
    return sampleUndecided(reason ?? 'gpg did not finish');
  return findSystemError(stderr.text);
}

export function findSystemError(log: string): SampleVerdict | null {
  const error = SYSTEM_ERROR.exec(log.replace(CUT_OFF, ''))?.[1];
  return error === undefined ? null : sampleUndecided(`gpg failed on this laptop (${error})`);
}
