/**
 * Tests a key by running an external command (restic, borg, kopia, pgBackRest) from the quorum child, which holds the
 * key. The secret is passed on stdin or in an in-memory file with mode 0600. If the command also accepts a random
 * secret, the key is not verified.
 */
import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { nonEmptyLines } from '../../base/files/characters.ts';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { createPrivateTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import { type SampleVerdict, sampleOpened, sampleRefused, sampleUndecided } from './judge-plain.ts';
import type { KeyTestContext } from './sample.ts';
import { runBlocking } from '../../base/tool/run-blocking.ts';
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import { secretsToMask } from '../../base/secrets/mask-forms.ts';

export type CommandAnswer = Extract<KnownAnswer, { kind: 'command' }>;

export const SECRET_FILE = /\{\{\s*secret_file(?::[a-z][a-z0-9_]{0,63})?\s*\}\}/gu;
export const COMMAND_MS = 10 * 60_000;

/**
 * @param run runs the command with a secret; resolves to null if the secret is accepted, otherwise to the failure
 * result
 */
export async function judgeCommand(
  answer: CommandAnswer,
  secret: Uint8Array,
  run: (secret: Uint8Array) => Promise<SampleVerdict | null>,
): Promise<SampleVerdict> {
  if (answer.stdin !== 'secret' && !answer.run.some((argument) => argument.search(SECRET_FILE) >= 0))
    return sampleUndecided('the secret is not passed to the command: add `stdin: secret` or {{secret_file:NAME}}');
  const refusal = await run(secret);
  if (refusal !== null) return refusal;
  const length = Math.max(16, secret.length);
  return (await run(Buffer.from(randomBytes(length).toString('hex').slice(0, length)))) === null
    ? sampleUndecided('the command accepts any secret, so it cannot verify the key')
    : sampleOpened('structural', 'the command accepts the key and rejects a random one');
}

/** Python tools such as Ansible refuse to run without a UTF-8 locale. */
export const UTF8_LOCALE = { LC_ALL: process.platform === 'darwin' ? 'en_US.UTF-8' : 'C.UTF-8' };

const SAYS_WRONG_KEY =
  /\b(?:wrong|incorrect|invalid|bad)\b.*(?:pass|key|secret|credential|decrypt)|(?:pass|key|secret).*\b(?:wrong|incorrect|invalid|does not match)\b|decryption failed|(?:failed|unable) to decrypt|authentication failed|\bno (?:secret )?key\b(?! file)|no identity matched/iu;

/**
 * A failed command counts as rejecting the key only if its error output indicates a wrong key or is empty.
 * @param stderr the error output with the secret redacted
 */
export function judgeFailedCommand(status: number | null, stderr: string): SampleVerdict {
  if (status === null) return sampleUndecided('the command failed to start, was terminated or timed out');
  const lines = nonEmptyLines(stderr).map((line) => line.replace(/\.$/u, '').slice(0, 300));
  const refusal = lines.find((line) => SAYS_WRONG_KEY.test(line));
  if (refusal !== undefined) return sampleRefused(`the command rejected the key: ${refusal}`);
  const error = lines.find((line) => /error|fatal|fail|cannot|could not/iu.test(line)) ?? lines.at(-1);
  return error === undefined
    ? sampleRefused(`the command rejected the key with exit code ${status}`)
    : sampleUndecided(`the command failed with exit code ${status}: ${error}`);
}

/** Also drops lines that are not plain text, because they may contain fragments of a binary key. */
function withoutSecret(text: string, secret: Uint8Array): string {
  const lines = nonEmptyLines(new TextDecoder().decode(secret)).map((line) => line.trim());
  const redactor = createRedactor(secretsToMask('key', [secret, ...lines]));
  const masked = redactor.text(text);
  redactor.forget();
  return nonEmptyLines(masked)
    .map((line) => (/\ufffd|[^\P{Cc}\t\x1b]/u.test(line) ? '‹masked›' : stripVTControlCharacters(line)))
    .join('\n');
}

export function proveCommand(answer: CommandAnswer, secret: Buffer, context: KeyTestContext): Promise<SampleVerdict> {
  const program = findProgramPath(answer.run[0] ?? '', { PATH: context.programs });
  return judgeCommand(answer, secret, async (tried) => {
    if (program === null) return sampleUndecided(`${answer.run[0] ?? ''} is not installed on this laptop`);
    return findRefusal(answer, program, tried, context);
  });
}

function findRefusal(
  answer: CommandAnswer,
  program: string,
  secret: Uint8Array,
  context: KeyTestContext,
): SampleVerdict | null {
  const folder = createPrivateTemporaryFolder(tmpdir(), secret.length);
  try {
    const file = join(folder, 'secret');
    writeFileSync(file, secret, { mode: 0o600, flag: 'wx' });
    const args = answer.run.slice(1).map((argument) => argument.replace(SECRET_FILE, () => file));
    const { status, stderr } = runBlocking([program, ...args], {
      input: answer.stdin === 'secret' ? secret : Buffer.alloc(0),
      cwd: folder,
      env: { PATH: context.programs, ...UTF8_LOCALE, HOME: folder },
      timeoutMs: COMMAND_MS,
      keepsErrors: true,
    });
    if (status !== null && answer.ok_exit_codes.includes(status)) return null;
    return judgeFailedCommand(status, withoutSecret(stderr, secret));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
