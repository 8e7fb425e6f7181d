/** Runs OpenSSH's programs for a login that does not work yet. */
import { rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { EngineError } from '../../../contract/errors.ts';
import type { RefusedLogin } from '../../../contract/host-address.ts';
import { TARGET_OPTION } from '../../../contract/ssh-target.ts';
import { readHostKeys } from '../../audit-log/journal/host-keys.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import { loginVariables, writeClientConfig } from '../../base/tool/ssh/client-config.ts';
import { explainFailure } from '../../base/tool/ssh/connect-failure.ts';
import { readSshStage } from '../../base/tool/ssh/ssh-stage.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { HostKeyError } from '../../snapshots/sources/host-access.ts';

const TIMEOUT_MS = 60_000;
/** After a few refused logins, sshd 9.8 and later drops a client's connections for 15 seconds or more. */
const PENALTY = { pattern: /^kex_exchange_identification/mu, retries: 8, pauseMs: 5_000 };

interface Input {
  env?: Record<string, string>;
  bytes?: Uint8Array;
}

export const homeOf = ({ options }: DataFolder): string => options.env['HOME'] ?? homedir();

export function runOpenSsh({ dataDir, options }: DataFolder, argv: readonly string[], { env, bytes }: Input = {}) {
  return runQuietly(argv, {
    cwd: dataDir,
    env: { ...withToolbox(toolEnvironment(options.env, []), dataDir), ...loginVariables(options.env), ...env },
    ...(bytes === undefined ? {} : { stdin: { bytes } }),
    timeoutMs: TIMEOUT_MS,
    marker: `server-login/${crypto.randomUUID()}`,
  });
}

/**
 * Returns null if the command has succeeded. OpenSSH verifies the host key before it authenticates.
 * @throws EngineError if the host key has not been accepted, or the account's password has expired
 */
export async function tryLogin(
  folder: DataFolder,
  { destination, port, via }: RefusedLogin,
  { options, command, ...input }: Input & { options: readonly string[]; command: string },
): Promise<{ isRefused: boolean; output: string } | null> {
  const stage = readSshStage(['ssh', TARGET_OPTION, '-p', port, '-J', via, '--', destination, command]);
  if ('problem' in stage) throw new EngineError('usage', stage.problem);
  const accepted = readHostKeys(folder.journal);
  const config = writeClientConfig(homeOf(folder), accepted);
  const argv = ['ssh', '-F', join(config, 'config'), '-a', ...options, ...stage.options, '--', destination, command];
  try {
    let result = await runOpenSsh(folder, argv, input);
    for (let left = PENALTY.retries; left > 0 && PENALTY.pattern.test(result.stderr); left -= 1) {
      await delay(PENALTY.pauseMs);
      result = await runOpenSsh(folder, argv, input);
    }
    if (result.problem === null) return null;
    const { problem } = explainFailure({ destination, folder: config, stderr: result.stderr, accepted });
    if (problem.kind === 'host-key') throw new HostKeyError(problem.key);
    if (/password has expired|change your password|(?:current|old|new) password:/iu.test(result.stderr))
      throw new EngineError('refused', `The password of ${destination} has expired.`, {
        hint: 'Log in at the provider’s console or with ssh, and set a new one. Then try again.',
      });
    const lines = `${result.stdout}\n${result.stderr}`.split('\n').filter((line) => !line.startsWith(config));
    return { isRefused: 'refused' in problem, output: lines.join('\n') };
  } finally {
    rmSync(config, { recursive: true, force: true });
  }
}
