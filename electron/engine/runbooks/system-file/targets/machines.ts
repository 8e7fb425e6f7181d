/** Target types that can run any program: this laptop, an SSH host, a pod and a container. */
import type { TargetOf } from '../../../../contract/system.ts';
import { TARGET_OPTION } from '../../../../contract/ssh-target.ts';
import { withPlainSettings, toArgv } from '../../../base/shell/placed-command.ts';
import { type TargetBehaviour, MACHINE_ANSWERS } from '../../../base/shell/target-behaviour.ts';
import {
  asRoot,
  asShellLine,
  refuseSecretFiles,
  rootlessPrefix,
  secretCannotEnter,
  withSudo,
} from './command-wrappers.ts';
import {
  composeProgram,
  bypassesCompose,
  findEngineContainers,
  runningContainers,
  composeProject,
  serviceContainers,
} from './compose.ts';
import type { TargetSetting } from './target-behaviour.ts';

const machine = { takes: () => true, test: MACHINE_ANSWERS } satisfies Partial<TargetBehaviour>;

export const LAPTOP: TargetBehaviour = { ...machine, title: 'this laptop', fields: {}, enter: (command) => command };

export function sshHost(
  { ssh, via, port, identity, sudo }: TargetOf<'ssh'>,
  { name, isRootless }: TargetSetting,
): TargetBehaviour {
  const options = Object.entries({ '-J': via, '-p': port, '-i': identity }).flatMap(([option, value]) =>
    value === undefined ? [] : [option, String(value)],
  );
  return {
    ...machine,
    title: via === undefined ? ssh : `${ssh} via ${via}`,
    fields: { host: ssh },
    enter(command) {
      // A rebuild's login is a parameter. It may be root, on a host without sudo.
      const isNewLogin = /^\{\{\w+\}\}$/u.test(ssh);
      const elevate = () => (isNewLogin ? asRoot(command) : withSudo(command));
      const prefix = isRootless === true && (isNewLogin || sudo !== true) ? rootlessPrefix(command) : [];
      const words = [...prefix, ...toArgv(sudo === true ? elevate() : command)];
      const argv = ['ssh', `${TARGET_OPTION}${name}`, ...options, '--', ssh, asShellLine(words)];
      return { argv, env: {}, readsInput: command.readsInput };
    },
  };
}

export function pod({ pod: target, container }: TargetOf<'pod'>): TargetBehaviour {
  return {
    ...machine,
    title: `the pod ${target}`,
    fields: { pod: target },
    enter(command) {
      const inner = withPlainSettings(command);
      const [secret] = Object.values(inner.env);
      if (typeof secret === 'object') throw secretCannotEnter(secret.secret, 'a pod');
      refuseSecretFiles(inner, 'a pod');
      const options = [
        ...(command.readsInput === true ? ['--stdin'] : []),
        ...(command.hasTerminal === true ? ['--tty'] : []),
        ...(container === undefined ? [] : [`--container=${container}`]),
      ];
      return { ...inner, argv: ['kubectl', 'exec', ...options, target, '--', ...inner.argv] };
    },
  };
}

/** In a Compose project, `container` is a service name. */
export function container(place: TargetOf<'container'>, { parent }: TargetSetting): TargetBehaviour {
  const { container: target, user, engine = 'docker' } = place;
  const project = typeof parent?.definition === 'object' && 'compose' in parent.definition ? parent.definition : null;
  return {
    ...machine,
    title: `the container ${target}`,
    fields: { container: target },
    enter(command) {
      const inner = withPlainSettings(command);
      refuseSecretFiles(inner, 'a container');
      const hasTerminal = command.hasTerminal === true;
      const flags = [...(command.readsInput === true ? ['--interactive'] : []), ...(hasTerminal ? ['--tty'] : [])];
      // `--env=NAME` without a value inherits the value from the environment.
      const options = [
        ...(user === undefined ? [] : [`--user=${user}`]),
        ...Object.keys(inner.env).map((name) => `--env=${name}`),
      ];
      if (command.needsContainerCommand === true) {
        const program = project?.engine ?? engine;
        const line = [
          `c=$(${findContainers(project, target)}) || exit`,
          '[ -n "$c" ] || { echo "Service $0 is not running." >&2; exit 1; }',
          'c=${c%%[[:space:]]*}',
          `BLACKSTART_COMMAND=$(${program} container inspect --format '{{{{range .Args}}{{{{println .}}{{{{end}}' "$c") || exit`,
          'export BLACKSTART_COMMAND',
          `exec ${asShellLine([program, 'exec', ...flags, ...options, '--env=BLACKSTART_COMMAND'])} "$c" "$@"`,
        ].join('; ');
        return { ...inner, argv: ['sh', '-c', line, target, ...inner.argv] };
      }
      // `podman-compose exec` puts the service's secrets into arguments, and version 1.0 also prints them.
      if (project !== null && bypassesCompose(project)) {
        const line = [
          `c=$(${findEngineContainers(project, target)}) || exit`,
          '[ -n "$c" ] || { echo "Service $0 is not running." >&2; exit 1; }',
          `exec ${project.engine ?? 'docker'} exec ${asShellLine([...flags, ...options])} "\${c%%[!0-9a-f]*}" "$@"`,
        ].join('; ');
        return { ...inner, argv: ['sh', '-c', line, target, ...inner.argv] };
      }
      const exec =
        project === null
          ? [engine, 'exec', ...flags]
          : [...composeProgram(project), 'exec', ...(hasTerminal ? [] : ['-T'])];
      return { ...inner, argv: [...exec, ...options, target, ...inner.argv] };
    },
  };
}

/** Returns a shell line that prints the running containers of a service, or the name of a single container. */
function findContainers(project: TargetOf<'compose'> | null, name: string): string {
  if (project === null) return asShellLine(['echo', name]);
  if (bypassesCompose(project)) return findEngineContainers(project, name);
  if (project.project !== undefined)
    return `${asShellLine(['set', '--', project.project, name])}; ${serviceContainers('docker', 'running')}`;
  return asShellLine(composeProject(project).enter({ argv: runningContainers(project, name), env: {} }).argv);
}
