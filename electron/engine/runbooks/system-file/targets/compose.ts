/** Target types for a Compose project, identified by its folder, and for its volumes. */
import { posix } from 'node:path';
import type { TargetOf } from '../../../../contract/system.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { TargetBehaviour } from '../../../base/shell/target-behaviour.ts';
import { parseAnonymousVolume } from './anonymous-volumes.ts';
import { asShellLine } from './command-wrappers.ts';
import type { TargetSetting } from './target-behaviour.ts';

export function composeProgram({ engine }: Pick<TargetOf<'compose'>, 'engine'>): string[] {
  return engine === 'podman' ? ['podman-compose'] : ['docker', 'compose'];
}

type Project = TargetOf<'compose'>;

const nameOptions = ({ project }: Project): string[] => (project === undefined ? [] : [`--project-name=${project}`]);

const fileOptions = ({ files = [], env_files = [], profiles = [] }: Project): string[] => [
  ...files.map((file) => `--file=${file}`),
  ...env_files.map((file) => `--env-file=${file}`),
  ...profiles.map((profile) => `--profile=${profile}`),
];

/**
 * Returns a shell line that puts the output of podman-compose into `$out`. It must not be shown, because version 1.0
 * prints the merged files and each `podman` command, with the project's secrets.
 */
function silentPodmanCompose(place: Project, args: readonly string[]): string {
  const line = asShellLine([...composeProgram(place), ...nameOptions(place), ...fileOptions(place), ...args]);
  const failure = ['echo', `This failed. Its output can contain secrets, so run it on the host to see why: ${line}`];
  return `out=$(${line} </dev/null 2>&1) || { ${asShellLine(failure)} >&2; exit 1; }`;
}

export const nameFilter = (container: string): string => `name=^/?${container.replaceAll('.', '[.]')}$`;

/** True if the engine finds and enters the containers, because Compose has no files or `podman-compose ps` no filters. */
export const bypassesCompose = ({ engine, find_by }: Project): boolean => engine === 'podman' || find_by !== undefined;

const projectNameOf = ({ project, compose }: Project): string => project ?? projectName(posix.basename(compose));

/** Returns a shell line that asks the engine for the ids of a service's containers. */
export function findEngineContainers(place: Project, service: string, which: 'all' | 'running' = 'running'): string {
  const { engine = 'docker', find_by } = place;
  const project = find_by === undefined ? place.project : projectNameOf(place);
  const labels = [`service=${service}`];
  if (project !== undefined) labels.push(`project=${project}`);
  if (engine === 'docker') labels.push('oneoff=False');
  const filters = find_by === 'name' ? [nameFilter(service)] : labels.map((one) => `label=com.docker.compose.${one}`);
  const options = [...(which === 'all' ? ['--all'] : []), '--quiet', ...filters.map((filter) => `--filter=${filter}`)];
  const ps = asShellLine([engine, 'ps', ...options]);
  if (project !== undefined) return ps;
  const ofProject = 'for id in $ids; do case $out in (*"$id"*) echo "$id" ;; esac; done';
  return `${silentPodmanCompose(place, ['ps', '--quiet'])}; ids=$(${ps}) && ${ofProject}`;
}

export const STOP_KEPT = scriptFile(new URL('./stop-kept.sh', import.meta.url));

/** Returns a command that stops or starts services. Its output is not needed. */
export function switchCommand(place: Project, verb: 'stop' | 'start', services: readonly string[]): string[] {
  const { engine = 'docker', find_by } = place;
  if (find_by !== undefined) {
    const lists = services.map((service) => findEngineContainers(place, service, 'all'));
    const action = verb === 'stop' ? `${STOP_KEPT.replaceAll('{{', '{{{{')}\nstop_kept ${engine}` : `${engine} start`;
    return ['sh', '-c', `ids=$(${lists.join(' && ')}) || exit; [ -n "$ids" ] || exit 0\n${action} $ids`];
  }
  const args = [...(verb === 'stop' ? ['stop'] : ['up', '--detach', '--no-deps']), ...services];
  return engine === 'podman' ? ['sh', '-c', silentPodmanCompose(place, args)] : [...composeProgram(place), ...args];
}

/** Returns a command that prints the ids of a service's running containers. */
export function runningContainers(place: Project, service: string): string[] {
  return bypassesCompose(place)
    ? ['sh', '-c', findEngineContainers(place, service)]
    : [...composeProgram(place), 'ps', '--quiet', '--status=running', service];
}

function testCommand(place: Project): string[] {
  const { engine = 'docker', find_by } = place;
  if (find_by !== undefined) return [engine, 'ps', '--last=1', '--format=table {{{{.Names}}'];
  return engine === 'podman'
    ? ['sh', '-c', `${silentPodmanCompose(place, ['ps', '--quiet'])}; echo reached`]
    : [...composeProgram(place), 'config', '--services'];
}

export function composeProject(place: Project): TargetBehaviour {
  const { compose: folder, project, engine } = place;
  const program = composeProgram(place);
  const takes = (argv: readonly string[]): boolean => program.every((word, index) => argv[index] === word);
  const withProject = (argv: readonly string[]): string[] => {
    const rest = argv.slice(program.length);
    // Docker finds a running container by the project name alone, even if the files have changed.
    const isByName = rest[0] === 'exec' && project !== undefined && engine !== 'podman';
    return [...program, ...nameOptions(place), ...(isByName ? [] : fileOptions(place)), ...rest];
  };
  const hasFiles = place.find_by === undefined;
  return {
    title: hasFiles ? `the Compose project in ${folder}` : `the containers of ${projectNameOf(place)}`,
    fields: { path: folder },
    takes,
    enter: (command) => ({
      ...command,
      argv: takes(command.argv) ? withProject(command.argv) : command.argv,
      cwd: command.cwd ?? (hasFiles ? folder : undefined),
    }),
    test: { run: testCommand(place), verify: [{ stdout: { matches: '\\S' } }] },
  };
}

/** Returns a shell command that prints the ids of the containers of service `$2` in project `$1`. */
export function serviceContainers(engine: string, which: 'all' | 'running'): string {
  const labels = ['project=$1', 'service=$2', ...(engine === 'docker' ? ['oneoff=False'] : [])];
  const filters = labels.map((label) => `--filter "label=com.docker.compose.${label}"`);
  return [engine, 'ps', ...(which === 'all' ? ['--all'] : []), '--quiet', ...filters].join(' ');
}

/** Sets `$v` to the volume that the service mounts at `$3`. Without a container, it is `$0`, which a rebuild creates. */
const findAnonymousVolume = (engine: string, findContainers: string): string[] => [
  `c=$(${findContainers}) || exit`,
  'case $c in *[!0-9a-f]*) echo "Service $2 has several containers, each with its own volume at $3." >&2; exit 1 ;; esac',
  `v=$0; [ -z "$c" ] || v=$(${engine} inspect --format '{{{{range .Mounts}}{{{{println .Name .Destination}}{{{{end}}' "$c" | while read -r n p; do [ "$p" != "$3" ] || echo "$n"; done)`,
  '[ -n "$v" ] || { echo "Service $2 has no volume at $3." >&2; exit 1; }',
  'shift 3',
];

/** Commands run in the volume's folder on the host, which only the engine knows. */
export function volume(place: TargetOf<'volume'>, { parent }: TargetSetting): TargetBehaviour {
  const project = typeof parent?.definition === 'object' && 'compose' in parent.definition ? parent.definition : null;
  const engine = place.engine ?? project?.engine ?? 'docker';
  const owner = project === null ? null : projectNameOf(project);
  const anonymous = owner === null || place.name !== undefined ? null : parseAnonymousVolume(place.volume);
  const name = place.name ?? `${owner === null ? '' : `${owner}_`}${anonymous?.key ?? place.volume}`;
  const args = anonymous === null ? [name] : [name, owner ?? '', anonymous.service, anonymous.path];
  const findContainers =
    project?.find_by === 'name'
      ? findEngineContainers(project, anonymous?.service ?? '', 'all')
      : serviceContainers(engine, 'all');
  const inVolume = [
    ...(anonymous === null ? ['v=$0'] : findAnonymousVolume(engine, findContainers)),
    // A volume with a device is only mounted while a container uses it, so its mount point would hide the files.
    `d=$(${engine} volume inspect --format '{{{{or (index .Options "device") .Mountpoint}}' -- "$v") || exit`,
    // Rootless Podman maps the owners of the files, so they are only right inside its user namespace.
    ...(engine === 'podman' ? ['[ "$(id -u)" = 0 ] || set -- podman unshare "$@"'] : []),
    'cd -- "${d:?}" && exec "$@"',
  ].join('; ');
  return {
    title: `the volume ${anonymous === null ? name : place.volume}`,
    fields: { path: '.', volume: name, engine, owner: place.owner },
    takes: () => true,
    enter: (command) => ({ ...command, argv: ['sh', '-c', inVolume, ...args, ...command.argv] }),
    test: { run: ['echo', 'reached'], verify: [{ stdout: { contains: 'reached' } }] },
    temporary: (scratch) => ({
      spec: { kind: 'directory', temporary: true },
      place: { folder: `{{${scratch}.path}}/files` },
    }),
  };
}

/** Reduces a name to the characters that Compose allows. */
export const projectName = (name: string): string => name.toLowerCase().replace(/[^\w-]/gu, '');
