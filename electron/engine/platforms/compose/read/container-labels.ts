/** Reads Compose's labels. A container from `docker run` passes for the only service of a project. */
import { hash } from 'node:crypto';
import { posix } from 'node:path';
import { projectName } from '../../../runbooks/system-file/targets/compose.ts';

export interface Labelled {
  Name: string;
  Config: { Labels: Readonly<Record<string, string>> };
}

const PREFIX = 'com.docker.compose.';
/** The project and the service say nothing, because a container inherits them from an image that Compose built. */
const SET_BY_COMPOSE = ['config-hash', 'container-number', 'project.working_dir'];
/** These programs create their containers again, so a rebuild of the container alone would conflict with them. */
const ORCHESTRATORS = ['com.docker.swarm.task.id', 'io.kubernetes.pod.name', 'PODMAN_SYSTEMD_UNIT'];
const ENGINE_HELPER = /^buildx_buildkit_|^[0-9a-f]{12}-(?:infra|service)$/u;

export const containerName = ({ Name }: Pick<Labelled, 'Name'>): string => Name.replace(/^\//u, '');

/** The suffix and the digest keep it apart from a real project, and from a container with a similar name. */
function projectOfContainer(name: string): string {
  const plain = projectName(name);
  return plain === name ? `${name}-container` : `${plain}-${hash('sha256', name).slice(0, 6)}-container`;
}

export const isCreatedByCompose = (labels: readonly string[]): boolean =>
  SET_BY_COMPOSE.some((label) => labels.includes(PREFIX + label));

/** Returns one of Compose's labels, or an empty string. */
export function labelOf(container: Labelled, name: string): string {
  const { Labels } = container.Config;
  if (isCreatedByCompose(Object.keys(Labels))) return Labels[PREFIX + name] ?? '';
  const own = containerName(container);
  if (ENGINE_HELPER.test(own) || ORCHESTRATORS.some((label) => label in Labels)) return '';
  if (name === 'project') return projectOfContainer(own);
  return name === 'service' ? own : '';
}

/** Also true after a rebuild, which creates the container with Compose. */
export const isStandalone = (container: Labelled): boolean =>
  labelOf(container, 'project') === projectOfContainer(containerName(container));

export interface LabelledLocation {
  folder: string;
  files: string[];
  envFiles: string[];
}

/** Returns the paths with which Compose created the container. */
export function labelledLocation(container: Labelled): LabelledLocation {
  const folder = posix.resolve('/', labelOf(container, 'project.working_dir'));
  const paths = (label: string): string[] =>
    labelOf(container, `project.${label}`)
      .split(',')
      .filter(Boolean)
      .map((path) => posix.resolve(folder, path));
  return { folder, files: paths('config_files'), envFiles: paths('environment_file') };
}
