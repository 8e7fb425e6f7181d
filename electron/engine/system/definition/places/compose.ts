/** Target types for a Compose project, identified by its folder, and for its volumes. */
import { posix } from 'node:path';
import type { PlaceOf } from '../../../../contract/system.ts';
import type { PlaceBehaviour, PlaceSetting } from './place-kind.ts';

export function composeProgram({ engine }: Pick<PlaceOf<'compose'>, 'engine'>): string[] {
  return engine === 'podman' ? ['podman-compose'] : ['docker', 'compose'];
}

export function composeProject(place: PlaceOf<'compose'>): PlaceBehaviour {
  const { compose: folder, project, files = [], env_files = [], profiles = [], engine } = place;
  const program = composeProgram(place);
  const takes = (argv: readonly string[]): boolean => program.every((word, index) => argv[index] === word);
  const named = project === undefined ? [] : [`--project-name=${project}`];
  const configured = [
    ...files.map((file) => `--file=${file}`),
    ...env_files.map((file) => `--env-file=${file}`),
    ...profiles.map((profile) => `--profile=${profile}`),
  ];
  const withProject = (argv: readonly string[]): string[] => {
    const rest = argv.slice(program.length);
    // Docker finds a running container by the project name alone, even if the files have changed.
    const isByName = rest[0] === 'exec' && project !== undefined && engine !== 'podman';
    return [...program, ...named, ...(isByName ? [] : configured), ...rest];
  };
  return {
    title: `the Compose project in ${folder}`,
    fields: { path: folder },
    takes,
    enter: (command) => ({
      ...command,
      argv: takes(command.argv) ? withProject(command.argv) : command.argv,
      cwd: command.cwd ?? folder,
    }),
    test: { run: [...program, 'config', '--services'], verify: [{ stdout: { matches: '\\S' } }] },
  };
}

/** Commands run in the volume's folder on the host, which only the engine knows. */
export function volume(place: PlaceOf<'volume'>, { parent }: PlaceSetting): PlaceBehaviour {
  const project = typeof parent?.definition === 'object' && 'compose' in parent.definition ? parent.definition : null;
  const engine = place.engine ?? project?.engine ?? 'docker';
  const prefix = project === null ? '' : `${project.project ?? projectName(posix.basename(project.compose))}_`;
  const name = place.name ?? `${prefix}${place.volume}`;
  const inVolume = [
    // A volume with a device is only mounted while a container uses it, so its mount point would hide the files.
    `d=$(${engine} volume inspect --format '{{{{or (index .Options "device") .Mountpoint}}' -- "$0") || exit`,
    // Rootless Podman maps the owners of the files, so they are only right inside its user namespace.
    ...(engine === 'podman' ? ['[ "$(id -u)" = 0 ] || set -- podman unshare "$@"'] : []),
    'cd -- "${d:?}" && exec "$@"',
  ].join('; ');
  return {
    title: `the volume ${name}`,
    fields: { path: '.', volume: name, owner: place.owner },
    takes: () => true,
    enter: (command) => ({ ...command, argv: ['sh', '-c', inVolume, name, ...command.argv] }),
    test: { run: ['echo', 'reached'], verify: [{ stdout: { contains: 'reached' } }] },
    temporary: (scratch) => ({
      spec: { kind: 'directory', temporary: true },
      place: { folder: `{{${scratch}.path}}/files` },
    }),
  };
}

/** Reduces a name to the characters that Compose allows. */
export const projectName = (name: string): string => name.toLowerCase().replace(/[^\w-]/gu, '');
