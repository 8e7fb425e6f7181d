/**
 * Verifies keys that only an external program can test, such as restic, borg, kopia or pgBackRest.
 *
 * The secret is passed on stdin or in a 0600 file, never as an argument. The command also runs with a random secret of
 * the same length. If it accepts that one too, the key is not verified.
 */
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KeyTestResult } from '../../../contract/known-answer.ts';
import { sampleUndecided, toKeyTestResult } from '../../keys/verify/judge-plain.ts';
import {
  type CommandAnswer,
  judgeCommand,
  judgeFailedCommand,
  SECRET_FILE,
  COMMAND_MS,
  UTF8_LOCALE,
} from '../../keys/verify/test-command.ts';
import { type ProgramHost, runProgram } from '../../backups/core/run-program.ts';
import { createPrivateTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import type { ToolOutcome } from '../../base/tool/tool.ts';

/** @param samples Encrypted values, one per line. The command finds them in the file `samples` in its working folder. */
export async function testKeyByCommand(
  answer: CommandAnswer,
  secret: Uint8Array,
  host: ProgramHost,
  samples?: string,
): Promise<KeyTestResult> {
  const verdict = await judgeCommand(answer, secret, async (tried) => {
    const outcome = await tryCommand(answer, tried, host, samples);
    if (outcome.how === 'not-started') return sampleUndecided(outcome.reason ?? 'the command failed to start');
    return outcome.ok ? null : judgeFailedCommand(outcome.stages[0]?.exitCode ?? null, outcome.stderr.text);
  });
  return { ...toKeyTestResult([verdict]), sample_sha256: null };
}

async function tryCommand(
  answer: CommandAnswer,
  secret: Uint8Array,
  host: ProgramHost,
  samples?: string,
): Promise<ToolOutcome> {
  return removeAfter(createPrivateTemporaryFolder(tmpdir(), secret.length), async (folder) => {
    const file = join(folder, 'secret');
    if (answer.run.some((argument) => argument.search(SECRET_FILE) >= 0)) writeFileSync(file, secret, { mode: 0o600 });
    if (samples !== undefined) writeFileSync(join(folder, 'samples'), samples, { mode: 0o600 });
    return await runProgram(host, {
      argv: answer.run.map((argument) => argument.replace(SECRET_FILE, () => file)),
      cwd: folder,
      env: UTF8_LOCALE,
      timeoutMs: COMMAND_MS,
      okExitCodes: answer.ok_exit_codes,
      ...(answer.stdin === 'secret' ? { stdin: { bytes: secret } } : {}),
    });
  });
}
