/** How Docker and Podman are called, so that a container has no network and shares its files with this account. */
import { basename } from 'node:path';
import type { ToolRequest } from '../../base/tool/tool.ts';
import { runSetupProgram } from './run-setup-program.ts';

export const ENGINE_MS = 60_000;

const RUN_OPTIONS = [
  ...['--rm', '--pull=never', '--network=none', '--no-healthcheck', '--security-opt=no-new-privileges'],
  ...['--stop-signal=SIGKILL', '--entrypoint=sh'],
];
const ENGINE_VARIABLE =
  /^(?:DOCKER_(?:HOST|CONFIG)|CONTAINERS_(?:STORAGE_|REGISTRIES_)?CONF|REGISTRY_AUTH_FILE|XDG_(?:CONFIG|DATA)_HOME)$/u;

/** The variables that lead to an engine on this laptop and to its images. A timer does not have them, so they are stored. */
export function engineVariablesOf(env: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value = '']) =>
      ENGINE_VARIABLE.test(name) && /^(?:unix:\/\/)?\//u.test(value) ? [[name, value]] : [],
    ),
  );
}

export interface ContainerSetup {
  /** Who this account is inside the container. */
  user: { uid: number; gid: number };
  /** Rootless Docker shows this account as root, and no other user of the container may open its files. */
  isMappedToRoot: boolean;
  /** For `run`. The container then takes the arguments of `sh`. */
  options: string[];
}

/** @throws EngineError `not-found` when the engine does not answer */
export async function findContainerSetup(
  { engine, id }: { engine: string; id: string },
  request: Pick<ToolRequest, 'env' | 'signal'>,
): Promise<ContainerSetup> {
  const hint = `Check that \`${basename(engine)} info\` works for this account. If the image was removed, add it again with \`blackstart kit add\`.`;
  const ask = (...args: string[]): Promise<string> =>
    runSetupProgram([engine, ...args], { ...request, cwd: '/', timeoutMs: ENGINE_MS }, hint);
  const own = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
  // Many systems install Podman under the name docker, and it then calls itself so. Only its help speaks of pods.
  const isPodman = /\bpods\b/u.test(await ask('--help'));
  // Not every rootless engine says that it is one, so a container is asked who its root is.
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
