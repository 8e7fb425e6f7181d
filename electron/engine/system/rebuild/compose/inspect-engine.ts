/** Checks the container engine of a target, and whether it already holds the project. */
import type { RebuildFinding } from '../../../../contract/rebuild.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { composeProgram } from '../../definition/places/compose.ts';
import { failed, passed, warning } from '../findings.ts';
import { shellWord } from '../host-facts.ts';
import type { Inspected, PlatformReport } from '../platform.ts';
import { projectOf } from './project.ts';

const INFO = {
  docker: '{{.ServerVersion}} {{.DockerRootDir}}',
  podman: '{{.Version.Version}} {{.Store.GraphRoot}}',
};

export function inspectEngine(snapshot: Snapshot): string[] {
  const { engine, project, folder, files, volumes } = projectOf(snapshot);
  const compose = composeProgram({ engine }).join(' ');
  const ofProject = shellWord(`label=com.docker.compose.project=${project}`);
  return [
    `command -v ${engine} >/dev/null && echo installed`,
    `if info=$(${engine} info --format '${INFO[engine]}') && [ -n "\${info%% *}" ]; then`,
    `  echo "engine \${info%% *}"; disk engine "\${info#* }"`,
    `  ${engine} ps --all --filter ${ofProject} --format 'container {{.Names}} {{.Ports}}'`,
    ...volumes.map(
      ({ name }, index) =>
        `  d=$(${engine} volume inspect --format '{{.Mountpoint}}' -- ${shellWord(name)}) && { f=$(ls -A -- "$d") && [ -z "$f" ] || echo volume ${index}; }`,
    ),
    'fi',
    // podman-compose 1.0.3, which Debian 12 has, does not know --short.
    `echo "compose $(${compose} version --short | grep . || ${compose} version | grep -o '[0-9][0-9.]*' | head -n 1)"`,
    `disk project ${shellWord(folder)}`,
    `[ ! -e ${shellWord(files[0] ?? folder)} ] || echo configured`,
  ];
}

const majorOf = (version: string): number => Number(/\d+/u.exec(version)?.[0] ?? 0);

function judgeSoftware({ snapshot, facts }: Inspected): RebuildFinding[] {
  const { engine, engine_version: before } = projectOf(snapshot);
  const [name, plugin] = engine === 'docker' ? ['Docker', 'the Docker Compose plugin'] : ['Podman', 'podman-compose'];
  const [version, compose] = [facts.text('engine'), facts.text('compose')];
  const findings: RebuildFinding[] = [];
  if (facts.all('installed').length === 0)
    findings.push(failed('software', `${name} is not installed.`, `Install ${name}. Production ran ${before}.`));
  else if (version === '')
    findings.push(failed('software', `${name} does not respond.`, `Start it, and check that "${engine} info" works.`));
  else if (majorOf(version) < majorOf(before))
    findings.push(
      warning('software', `${name} ${version} is older than production's ${before}.`, 'Upgrade it if a step fails.'),
    );
  if (compose === '') findings.push(failed('software', 'Compose is not installed.', `Install ${plugin}.`));
  // Rootless Podman keeps everything under one account.
  if (!facts.isRoot && engine === 'docker')
    findings.push(
      failed(
        'login',
        'The login is not root, so files and volumes cannot get their owners.',
        'Log in as root, or add sudo: true to the host in the system file.',
      ),
    );
  return findings.length > 0
    ? findings
    : [passed('software', `${name} ${version} and Compose ${compose} respond.`, `${name} ${version}`)];
}

/** The engine unpacks the archive next to its store before it imports the layers. */
function imageBytes({ snapshot, store }: Inspected): number {
  const layers = snapshot.stored_images.flatMap((image) => store.images.read(image)?.content.layers ?? []);
  const stored = [...new Map(layers.map(({ digest, size }) => [digest, size])).values()].reduce((a, b) => a + b, 0);
  return stored + Math.max(stored, ...snapshot.images.map(({ size }) => size));
}

export function judgeEngine(inspected: Inspected): PlatformReport {
  const { snapshot, settings, facts } = inspected;
  const { volumes, files } = projectOf(snapshot);
  const containers = facts.all('container');
  const dataBytes = snapshot.data
    .filter(({ id, kind, files_of }) => kind !== 'folder' && files_of === null && settings.exclude?.[id] === undefined)
    .reduce((sum, { size }) => sum + (size ?? 0), 0);
  const published = containers.flatMap((words) => [...words.join(' ').matchAll(/:(\d+)(?:-(\d+))?->/gu)]);
  return {
    findings: judgeSoftware(inspected),
    present: [
      ...containers.map(([name]) => `container ${name}`),
      ...facts.all('volume').map(([index]) => `volume ${volumes[Number(index)]?.name}`),
      ...facts.all('configured').map(() => files[0] ?? ''),
    ],
    ownPorts: published.flatMap(([, first, last = first]) =>
      Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) => Number(first) + index),
    ),
    diskNeeds: {
      engine: imageBytes(inspected) + dataBytes,
      project: snapshot.files.reduce((sum, { size }) => sum + size, 0),
    },
  };
}
