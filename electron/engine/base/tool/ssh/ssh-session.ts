/**
 * One SSH login that runs one command. Unlike a shared connection, it writes nothing on the host and needs no shell
 * there, so it also works with a forced command.
 */
import { rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import type { HostKey } from '../../../../contract/host-key.ts';
import { toolEnvironment } from '../environment.ts';
import { findProgram } from '../find-program.ts';
import { TARGET_OPTION } from '../../../../contract/ssh-target.ts';
import { type Session, startSession } from '../start-session.ts';
import { loginVariables, writeClientConfig } from './client-config.ts';
import { type ConnectFailure, explainFailure } from './connect-failure.ts';
import { readSshStage } from './ssh-stage.ts';

export interface SshLogin {
  destination: string;
  /** Pairs of `-J`, `-p` or `-i` and a value. */
  options: readonly string[];
  /** Offers no keys from the agent to the host, which would take precedence over `-i`. A jump host still gets them. */
  withoutAgent: boolean;
  processEnv: Readonly<Record<string, string | undefined>>;
  accepted: readonly HostKey[];
  /** The control socket of an open connection, which saves the login. If that has closed, `ssh` logs in after all. */
  socket?: string | undefined;
}

export interface SshSession extends Session {
  /** Diagnoses a login that `ssh` gave up on. */
  explain(stderr: string): ConnectFailure;
}

/** @throws EngineError `refused` for an invalid address, or `not-found` if this laptop has no OpenSSH. */
export function startSshSession(login: SshLogin, command: string): SshSession {
  const { destination, processEnv, accepted } = login;
  if (process.platform === 'win32')
    throw new EngineError('refused', 'SSH hosts are not supported on Windows.', { hint: 'Run Blackstart in WSL.' });
  const stage = readSshStage(['ssh', TARGET_OPTION, ...login.options, '--', destination, command]);
  if ('problem' in stage) throw new EngineError('refused', stage.problem);
  const env = { ...toolEnvironment(processEnv, []), ...loginVariables(processEnv), SSH_ASKPASS_REQUIRE: 'never' };
  const found = findProgram('ssh', env, '/');
  if ('problem' in found) throw new EngineError('not-found', found.problem);
  // A read-only key must not fall back to the operator's.
  const folder = writeClientConfig(processEnv['HOME'] ?? homedir(), accepted, { withSavedLogins: !login.withoutAgent });
  const agent = login.withoutAgent ? ['-oIdentityAgent=none', '-oIdentitiesOnly=yes'] : [];
  const shared = login.socket === undefined ? [] : ['-S', login.socket];
  const options = ['-F', join(folder, 'config'), '-T', '-a', ...shared, ...agent, ...stage.options];
  const session = startSession(found.path, [...options, '--', destination, command], env);
  return {
    ...session,
    ended: session.ended.finally(() => rmSync(folder, { recursive: true, force: true })),
    explain: (stderr) => explainFailure({ destination, folder, stderr, accepted }),
  };
}
