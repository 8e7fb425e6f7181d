/** Finds Docker or Podman on this laptop, and builds the options for a container without network or privileges. */
import { existsSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { ToolRequest } from '../../base/tool/tool.ts';
import { runSetupProgram } from './run-setup-program.ts';
import { EngineError } from '../../../contract/errors.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import type { AddedImage } from './added-images.ts';
import { attempt } from '../../base/platform/attempt.ts';

export const ENGINE_MS = 60_000;

/** Both engines copy these into a container, and they can contain a password. */
const PROXY_VARIABLES = ['http_proxy', 'https_proxy', 'ftp_proxy', 'all_proxy', 'no_proxy'];
const RUN_OPTIONS = [
  '--rm',
  '--pull=never',
  '--network=none',
  '--no-healthcheck',
  '--security-opt=no-new-privileges',
  '--cap-drop=ALL',
  '--read-only',
  '--tmpfs=/tmp:mode=1777',
  ...PROXY_VARIABLES.flatMap((name) => [`--env=${name}=`, `--env=${name.toUpperCase()}=`]),
  '--stop-signal=SIGKILL',
  '--entrypoint=sh',
];
const ENGINE_VARIABLE =
  /^(?:DOCKER_(?:HOST|CONFIG)|CONTAINERS_(?:STORAGE_|REGISTRIES_)?CONF|REGISTRY_AUTH_FILE|XDG_(?:CONFIG|DATA)_HOME)$/u;

/**
 * Returns the environment variables that locate a local engine and its images. They are stored, because scheduled jobs
 * do not inherit them.
 */
export function engineVariablesOf(env: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value = '']) =>
      ENGINE_VARIABLE.test(name) && /^(?:unix:\/\/)?\//u.test(value) ? [[name, value]] : [],
    ),
  );
}

export type EngineRequest = Pick<ToolRequest, 'env' | 'signal'>;
export type LocalEngine = Pick<AddedImage, 'engine' | 'variables'>;

interface Laptop extends EngineRequest {
  containerEnv?: Readonly<Record<string, string>> | undefined;
}

/**
 * Starts no program. Docker is always given a local socket, because its current context may be a remote host. Podman
 * comes before an unnamed Docker, because it needs no daemon that runs as root.
 */
export function listLocalEngines({ env, containerEnv = {} }: Laptop): LocalEngine[] {
  if (process.platform !== 'linux') return [];
  const find = (name: string, variables: LocalEngine['variables']): LocalEngine[] => {
    const engine = findProgramPath(name, env);
    return engine === null ? [] : [{ engine, variables }];
  };
  const dockerAt = (socket: string): LocalEngine[] =>
    existsSync(socket) ? find('docker', { ...containerEnv, DOCKER_HOST: `unix://${socket}`, DOCKER_CONTEXT: '' }) : [];
  const named = containerEnv['DOCKER_HOST'];
  if (named !== undefined) return dockerAt(named.replace('unix://', ''));
  const sockets = ['/var/run/docker.sock', `/run/user/${process.getuid?.() ?? 0}/docker.sock`];
  return [...find('podman', containerEnv), ...sockets.flatMap(dockerAt)];
}

/** @throws EngineError `not-found` if no engine responds */
export async function findLocalEngine(laptop: Laptop): Promise<LocalEngine> {
  let failure = new EngineError('not-found', 'This laptop has no running container engine for Linux.', {
    hint: process.platform === 'linux' ? 'Install Podman, or start Docker.' : 'Test the backup on Linux.',
  });
  for (const local of listLocalEngines(laptop)) {
    const env = { ...laptop.env, ...local.variables };
    const request = { env, cwd: '/', marker: 'container-engine', timeoutMs: ENGINE_MS };
    const { problem } = await runQuietly([local.engine, 'ps', '--quiet'], request);
    if (problem === null) return local;
    const name = basename(local.engine);
    failure = new EngineError('not-found', `The container engine ${name} does not respond (${problem}).`, {
      hint: `Check that \`${name} ps\` works for this account.`,
    });
  }
  throw failure;
}

/**
 * Emulation is not used, because a server that crashes under it would make a sound backup look corrupt.
 * @param platform That of an image, such as linux/amd64. It is empty if production did not report it.
 */
export function requireOwnProcessor(platform: string): void {
  const own = process.arch === 'x64' ? 'amd64' : process.arch;
  const needed = /^\w+\/(\w{1,16})/u.exec(platform)?.[1] ?? own;
  if (needed === own) return;
  throw new EngineError('refused', `The image is built for ${needed} processors, but this laptop has ${own}.`, {
    hint: `Test the backup on an ${needed} machine.`,
  });
}

export interface ContainerSetup {
  /** Rootless Docker maps the current user to root, and no other container user can open that user's files. */
  isMappedToRoot: boolean;
  /** Options for `run`. The container's own arguments are passed to `sh`. */
  options: string[];
}

/**
 * Throws EngineError `not-found` if the engine does not respond.
 * @param account Runs everything in the container. Null stands for the current user.
 */
export async function findContainerSetup(
  { engine }: LocalEngine,
  account: { uid: number; gid: number } | null,
  request: EngineRequest,
): Promise<ContainerSetup> {
  const hint = `Check that \`${basename(engine)} info\` works for this account.`;
  const ask = (...args: string[]): Promise<string> =>
    runSetupProgram([engine, ...args], { ...request, cwd: '/', timeoutMs: ENGINE_MS }, hint);
  const own = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
  // Many systems install Podman as `docker`, and it then reports that name. Only its help text mentions pods.
  const isPodman = /\bpods\b/u.test(await ask('--help'));
  // Only the engine is asked, because an image that lied about its user mapping would then run as root.
  const security =
    isPodman || own.uid === 0 ? '' : await ask('info', '--format={{.SecurityOptions}} {{.DockerRootDir}}');
  const isMappedToRoot = isRootless(security, own.uid);
  const user = isMappedToRoot ? { uid: 0, gid: 0 } : (account ?? own);
  const options = [
    ...RUN_OPTIONS,
    `--user=${user.uid}:${user.gid}`,
    ...(isPodman && own.uid !== 0 ? ['--userns=keep-id'] : []),
    // Podman has a default limit, and refuses this option where it cannot enforce one.
    ...(isPodman ? [] : ['--pids-limit=2048']),
  ];
  return { isMappedToRoot, options };
}

/** Not every rootless Docker identifies itself as such, but its storage then belongs to the user. */
function isRootless(info: string, uid: number): boolean {
  const [options = '', storage] = info.split('] ');
  if (options.includes('name=rootless')) return true;
  return storage !== undefined && attempt(() => statSync(join(storage, 'containers')).uid) === uid;
}
