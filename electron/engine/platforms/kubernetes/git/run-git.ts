/** Runs git against a repository that a cluster names, with this laptop's own logins and without any prompt. */
import { devNull, tmpdir } from 'node:os';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { runQuietly } from '../../../base/tool/run-quietly.ts';
import type { Answer } from '../../../snapshots/store/kubectl.ts';
import { LOGIN_VARIABLES } from '../../../runbooks/system-file/cluster/cluster-variables.ts';
import { parseRepository } from './repository-address.ts';

export interface GitAccess {
  env: Readonly<Record<string, string | undefined>>;
  signal: AbortSignal;
}

const ANSWER_MS = 20_000;
/** The SSH agent and the credential helpers need these. */
const VARIABLES = [
  'SSH_AUTH_SOCK',
  'XDG_CONFIG_HOME',
  'XDG_RUNTIME_DIR',
  'DBUS_SESSION_BUS_ADDRESS',
  'AWS_PROFILE',
  ...LOGIN_VARIABLES,
];
const SSH_OPTIONS = ['BatchMode=yes', 'StrictHostKeyChecking=yes', 'ForwardAgent=no', 'ClearAllForwardings=yes'];
const CONFINEMENT = {
  // This also holds after a redirect, and after the user's own rewriting of the address.
  GIT_ALLOW_PROTOCOL: 'https:http:ssh:git',
  GIT_SSH_COMMAND: `ssh ${SSH_OPTIONS.map((option) => `-o ${option}`).join(' ')}`,
  GIT_TERMINAL_PROMPT: '0',
  GIT_ASKPASS: 'false',
  GCM_INTERACTIVE: 'never',
};
const SETTINGS = [`core.hooksPath=${devNull}`, 'gc.auto=0', 'maintenance.auto=false', 'fetch.unpackLimit=1'];

export const hasGit = ({ env }: GitAccess): boolean => findProgramPath('git', toolEnvironment(env, [])) !== null;

/** @param folder A bare repository. */
export function runGit(
  { env, signal }: GitAccess,
  folder: string,
  args: readonly string[],
  timeoutMs = ANSWER_MS,
): Promise<Answer> {
  return runQuietly(['git', `--git-dir=${folder}`, ...SETTINGS.flatMap((setting) => ['-c', setting]), ...args], {
    env: { ...toolEnvironment(env, VARIABLES), ...CONFINEMENT },
    cwd: tmpdir(),
    signal,
    timeoutMs,
    marker: `git/${crypto.randomUUID()}`,
  });
}

/**
 * Returns the commit of each of these refs that exists, or null without a complete answer. The address is checked
 * again, because a stored one may come from a nightly server.
 */
export async function askRefs(
  access: GitAccess,
  repository: string,
  refs: readonly string[],
): Promise<Map<string, string> | null> {
  if (parseRepository(repository) !== repository) return null;
  const patterns = refs.flatMap((ref) => [ref, `${ref}^{}`]);
  const { stdout, problem, isTruncated } = await runGit(access, devNull, ['ls-remote', '--', repository, ...patterns]);
  if (problem !== null || isTruncated) return null;
  // The commit of an annotated tag follows the tag's own line, and replaces it.
  const lines = [...stdout.matchAll(/^([0-9a-f]{40,64})\t(\S+?)(?:\^\{\})?$/gmu)];
  return new Map(lines.flatMap(([, commit = '', ref = '']) => (refs.includes(ref) ? [[ref, commit] as const] : [])));
}
