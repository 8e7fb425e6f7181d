/** How to log in to a production host, and the errors of a login. */
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { describeHostKey, type HostKey, hostKeyAdvice } from '../../../contract/host-key.ts';
import type { TargetOf } from '../../../contract/system.ts';
import { parseTypedPath } from '../../base/files/typed-path.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import { startSshSession } from '../../base/tool/ssh/ssh-session.ts';
import { type Session, startSession } from '../../base/tool/start-session.ts';
import { createHostKeyReader } from '../../audit-log/journal/host-keys.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { shellCommand } from '../../../contract/quoting.ts';
import type { SshLogin } from '../../base/tool/ssh/ssh-route.ts';
import { isLostAddress } from '../../../contract/lost-server.ts';

/** The part of a data folder that reading production needs. */
export interface SourceFolder {
  dataDir: string;
  journal: Pick<JournalReader, 'events' | 'head'>;
  options: { env: Readonly<Record<string, string | undefined>> };
}

export interface HostAccess {
  folder: SourceFolder;
  place: TargetOf<'ssh'> | 'laptop';
  /** Replaces the login to `place`. A run reaches its rebuilt host with the command of its step. */
  shell?: { address: string; start(): Session; login?(): SshLogin | null } | undefined;
  /** The key from `snapshot.identity`. It replaces the target's own key. */
  identity?: string | undefined;
  /** The folder that relative key paths start from. */
  baseDir?: string | undefined;
  /** Receives the host's Unix time in milliseconds at each login. */
  onTime?: ((host: string, time: number) => void) | undefined;
  /** Named in the advice to install its read-only key again. */
  system?: string | undefined;
  onRequest?: ((request: HostRequest) => void) | undefined;
}

/** A shell that needs no login of ours, such as one in a pod. */
export type ShellAccess = Partial<HostAccess> & { shell: NonNullable<HostAccess['shell']> };

export interface HostRequest {
  verb: string;
  args: readonly string[];
}

/** Show `key` to the user, record their consent with `acceptHostKey`, and try again. */
export class HostKeyError extends EngineError {
  readonly key: HostKey;

  constructor(key: HostKey) {
    super('waiting', describeHostKey(key), { reason: 'host-key', hint: hostKeyAdvice(key) });
    this.key = key;
  }
}

/** An ordinary login prints this line and then reads a script. A forced command prints its greeting instead. */
export const SHELL_READY = 'blackstart-shell';
const SSH_FAILED = 255;
const ENGINE_VARIABLES = ['DOCKER_HOST', 'DOCKER_CONTEXT', 'DOCKER_CONFIG', 'CONTAINER_HOST', 'XDG_RUNTIME_DIR'];

export interface Login extends Session {
  /** Returns the error for a login that ended before the script had started. */
  failure(): Promise<EngineError>;
}

const hasShell = (access: HostAccess | ShellAccess): access is ShellAccess => access.shell !== undefined;

export function addressOf(access: HostAccess | ShellAccess): string {
  if (hasShell(access)) return access.shell.address;
  const { place } = access;
  return place === 'laptop' ? 'this laptop' : place.ssh;
}

export const keyPathOf = ({ folder, baseDir = '.' }: Pick<HostAccess, 'folder' | 'baseDir'>, key: string): string =>
  resolve(baseDir, parseTypedPath(key, folder.options.env['HOME'] ?? homedir()));

export function loginTo({ ssh, via, port }: TargetOf<'ssh'>, keyPath?: string): SshLogin {
  const options = Object.entries({ '-J': via, '-p': port, '-i': keyPath }).flatMap(([option, value]) =>
    value === undefined ? [] : [option, String(value)],
  );
  return { destination: ssh, options };
}

/** Returns null if the host is not reached over SSH. */
export function sshLoginOf({ shell, place }: HostAccess): SshLogin | null {
  return place === 'laptop' ? (shell?.login?.() ?? null) : loginTo(place);
}

export function logIn(access: HostAccess | ShellAccess, launcher: readonly string[] = []): Login {
  const ready = `echo; echo ${SHELL_READY}; exec`;
  if (hasShell(access)) {
    const session = access.shell.start();
    session.write(`echo; echo ${SHELL_READY}\n`);
    return { ...session, failure: async () => noShell(access, (await session.ended).stderr) };
  }
  const { folder, place } = access;
  const { env } = folder.options;
  if (place === 'laptop') {
    const session = startSession('/bin/sh', ['-c', `${ready} /bin/sh`], toolEnvironment(env, ENGINE_VARIABLES));
    return { ...session, failure: async () => noShell(access, (await session.ended).stderr) };
  }
  if (isLostAddress(place.ssh))
    throw new EngineError('refused', 'The server was added from a backup, so there is no production to read.', {
      hint: 'If it is still running, enter its SSH address in the system file.',
    });
  const key = access.identity ?? place.identity;
  const keyPath = key === undefined ? key : keyPathOf(access, key);
  const session = startSshSession(
    {
      ...loginTo(place, keyPath),
      withoutAgent: access.identity !== undefined,
      processEnv: env,
      accepted: createHostKeyReader(folder.journal)(),
    },
    `${ready} ${place.sudo === true ? 'sudo -n sh' : shellCommand([...launcher, 'sh'])}`,
  );
  return {
    ...session,
    async failure() {
      const { exitCode, stderr } = await session.ended;
      if (exitCode !== SSH_FAILED) return noShell(access, stderr);
      const { problem, reason } = session.explain(stderr);
      if (problem.kind === 'host-key') return new HostKeyError(problem.key);
      if (!/Permission denied \(|Too many authentication failures/u.test(stderr))
        return new EngineError('not-found', reason, {
          reason: 'unreachable',
          hint: 'Check the address, and that the host is running.',
        });
      return new EngineError('refused', `The host ${place.ssh} refused the SSH login.`, {
        reason: 'login-refused',
        hint:
          access.identity === undefined
            ? 'Check the user name, and load your key with ssh-add. Blackstart cannot enter a password or passphrase.'
            : `Check that the key ${keyPath ?? ''} exists, and that it is in the account's authorized keys.`,
      });
    },
  };
}

function noShell(access: HostAccess | ShellAccess, stderr: string): EngineError {
  return new EngineError('refused', `Could not start reading ${addressOf(access)} (${lastWords(stderr)}).`, {
    reason: 'login-refused',
    hint: /\bsudo\b/u.test(stderr)
      ? 'Allow this account to use sudo without a password, or log in as root.'
      : 'The account needs a POSIX shell, or a forced command. To print that, run: blackstart system access NAME',
  });
}
