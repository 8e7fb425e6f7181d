/** Builds the Docker and Podman options for a container that has no network and shares files with the current user. */
import { basename } from 'node:path';
import type { ToolRequest } from '../../base/tool/tool.ts';
import { runSetupProgram } from './run-setup-program.ts';

export const ENGINE_MS = 60_000;

const RUN_OPTIONS = [
  '--rm',
  '--pull=never',
  '--network=none',
  '--no-healthcheck',
  '--security-opt=no-new-privileges',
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

export interface ContainerSetup {
  /** The current user's IDs inside the container. */
  user: { uid: number; gid: number };
  /** Rootless Docker maps the current user to root, and no other container user can open that user's files. */
  isMappedToRoot: boolean;
  /** Options for `run`. The container's own arguments are passed to `sh`. */
  options: string[];
}

/** Throws EngineError `not-found` if the engine does not respond. */
export async function findContainerSetup(
  { engine, id }: { engine: string; id: string },
  request: Pick<ToolRequest, 'env' | 'signal'>,
): Promise<ContainerSetup> {
  const hint = `Check that \`${basename(engine)} info\` works for this account. If the image was removed, add it again with \`blackstart kit add\`.`;
  const ask = (...args: string[]): Promise<string> =>
    runSetupProgram([engine, ...args], { ...request, cwd: '/', timeoutMs: ENGINE_MS }, hint);
  const own = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
  // Many systems install Podman as `docker`, and it then reports that name. Only its help text mentions pods.
  const isPodman = /\bpods\b/u.test(await ask('--help'));
  // Not every rootless engine identifies itself as rootless, so read the UID map inside a container.
  const map = isPodman || own.uid === 0 ? '' : await ask('run', ...RUN_OPTIONS, id, '-c', 'cat /proc/self/uid_map');
  const isMappedToRoot = Number(/^\s*0\s+(\d+)/mu.exec(map)?.[1]) === own.uid;
  const user = isMappedToRoot ? { uid: 0, gid: 0 } : own;
  const options = [
    ...RUN_OPTIONS,
    `--user=${user.uid}:${user.gid}`,
    ...(isPodman && own.uid !== 0 ? ['--userns=keep-id'] : []),
  ];
  return { user, isMappedToRoot, options };
}
