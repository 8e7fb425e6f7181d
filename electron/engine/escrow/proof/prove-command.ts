/**
 * Known answers that another program judges (restic, borg, kopia, pgBackRest), where the key is: in the escrow child. The secret
 * goes to standard input or into a 0600 file in memory. A command that accepts a random secret as well proves nothing.
 */
import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { createPrivateTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import { type SampleVerdict, sampleOpened, sampleRefused, sampleUndecided } from './judge-plain.ts';
import type { ProofContext } from './sample.ts';
import { runBlocking } from '../../base/tool/run-blocking.ts';

export type CommandAnswer = Extract<KnownAnswer, { kind: 'command' }>;

export const SECRET_FILE = /\{\{\s*secret_file(?::[a-z][a-z0-9_]{0,63})?\s*\}\}/gu;
export const COMMAND_MS = 10 * 60_000;

/** @param run starts the command with a secret; null when it accepts it, else what that says of the secret */
export async function judgeCommand(
  answer: CommandAnswer,
  secret: Uint8Array,
  run: (secret: Uint8Array) => Promise<SampleVerdict | null>,
): Promise<SampleVerdict> {
  if (answer.stdin !== 'secret' && !answer.run.some((argument) => argument.search(SECRET_FILE) >= 0))
    return sampleUndecided('the command is not given the secret: add `stdin: secret` or {{secret_file:NAME}}');
  const refusal = await run(secret);
  if (refusal !== null) return refusal;
  const length = Math.max(16, secret.length);
  return (await run(Buffer.from(randomBytes(length).toString('hex').slice(0, length)))) === null
    ? sampleUndecided('the command accepts any secret, so it proves nothing')
    : sampleOpened('structural', 'the command accepts it, and refuses a random one');
}

export function proveCommand(answer: CommandAnswer, secret: Buffer, context: ProofContext): Promise<SampleVerdict> {
  const program = findProgramPath(answer.run[0] ?? '', { PATH: context.programs });
  return judgeCommand(answer, secret, async (tried) => {
    if (program === null) return sampleUndecided(`the program ${answer.run[0] ?? ''} is not installed on this laptop`);
    return accepts(answer, program, tried, context) ? null : sampleRefused('the command refused it');
  });
}

function accepts(answer: CommandAnswer, program: string, secret: Uint8Array, context: ProofContext): boolean {
  const folder = createPrivateTemporaryFolder(tmpdir(), secret.length);
  try {
    const file = join(folder, 'secret');
    writeFileSync(file, secret, { mode: 0o600, flag: 'wx' });
    const args = answer.run.slice(1).map((argument) => argument.replace(SECRET_FILE, () => file));
    const { status } = runBlocking([program, ...args], {
      input: answer.stdin === 'secret' ? secret : Buffer.alloc(0),
      cwd: folder,
      env: { PATH: context.programs, LC_ALL: 'C', HOME: folder },
      timeoutMs: COMMAND_MS,
    });
    return status !== null && answer.ok_exit_codes.includes(status);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
