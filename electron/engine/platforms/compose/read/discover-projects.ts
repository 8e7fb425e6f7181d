/** Finds the Compose projects and other containers on a host, or the project in a local file. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { isFolder } from '../../../base/files/file-access.ts';
import { projectName } from '../../../runbooks/system-file/targets/compose.ts';
import { type Candidate, type Discovery, HOST_TARGET } from '../../../snapshots/sources/candidate.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { type Container, NOT_INSTALLED, parseContainers } from './inspect.ts';
import { defaultFolder, openLocalProject } from './read-local-project.ts';
import { containerName, isStandalone, labelOf } from './container-labels.ts';
import { isRootless } from './rootless.ts';

const FILE_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];

export async function discoverProjects(host: ProductionHost): Promise<Discovery> {
  const found: Discovery = { candidates: [], problems: [] };
  const seen = new Set<string>();
  // Where `docker` is an alias of Podman, both list the same containers.
  for (const engine of ['podman', 'docker'] as const) {
    const answer = await host.ask('projects', [engine], { maxBytes: 64 * 1024 ** 2 });
    if (answer.status === NOT_INSTALLED) continue;
    try {
      const containers = parseContainers(answer, engine, host.address).filter(({ Id }) => !seen.has(Id));
      for (const { Id } of containers) seen.add(Id);
      const projects = Map.groupBy(containers, (one) => labelOf(one, 'project'));
      const rootless =
        engine === 'docker' && projects.size > 0 && isRootless((await host.ask('engine')).stdout.toString());
      for (const project of projects.keys()) found.candidates.push(toCandidate(project, projects, engine, rootless));
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      found.problems.push(thrown);
    }
  }
  found.candidates.sort((a, b) => compareCodeUnits(a.name, b.name));
  return found;
}

function toCandidate(
  project: string,
  projects: ReadonlyMap<string, Container[]>,
  engine: 'docker' | 'podman',
  rootless: boolean,
): Candidate {
  const own = projects.get(project) ?? [];
  const standalone = own.find(isStandalone);
  const container = standalone && containerName(standalone);
  return {
    kind: 'compose',
    name: container === undefined || projects.has(container) ? project : container,
    detail: standalone?.Config.Image ?? own.map((one) => labelOf(one, 'project.working_dir'))[0] ?? '',
    workloads: [...new Set(own.map((one) => labelOf(one, 'service')))].sort(),
    isRunning: own.some(({ State }) => State.Running),
    ...(standalone && { isSecondary: true }),
    settings: {
      compose: project,
      ...(standalone && { container }),
      ...(engine === 'podman' && { engine }),
      ...(rootless && { rootless }),
      on: HOST_TARGET,
    },
  };
}

/** @param path A Compose file, or the folder that contains it. */
export async function discoverLocalProject(path: string): Promise<Candidate> {
  const file = isFolder(path) ? FILE_NAMES.map((name) => join(path, name)).find((one) => existsSync(one)) : path;
  if (file === undefined || !existsSync(file))
    throw new EngineError('not-found', `No Compose file was found at ${path}.`, {
      hint: 'Check the path. For a host, use an address such as ssh://root@shop.example.com.',
    });
  const copy = { file, folder: defaultFolder('project') };
  const { files, active } = await openLocalProject(copy, { compose: '', on: HOST_TARGET });
  const written = files.variables.get('COMPOSE_PROJECT_NAME') || files.model.last(files.model.files, 'name');
  const name = projectName(written ?? basename(dirname(file))) || 'project';
  const settings = { compose: name, file, on: HOST_TARGET };
  return { kind: 'compose', name, detail: file, workloads: active.sort(), isRunning: false, settings };
}
