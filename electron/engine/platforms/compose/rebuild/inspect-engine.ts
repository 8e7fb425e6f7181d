/** Checks the container engine of a target, and whether it already holds the project. */
import { posix } from 'node:path';
import { shellCommand, shellWord } from '../../../../contract/quoting.ts';
import type { RebuildFinding } from '../../../../contract/rebuild.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { failed, lacking, passed, warning } from '../../../rebuild/findings.ts';
import { composeProgram, nameFilter } from '../../../runbooks/system-file/targets/compose.ts';
import { dataFolders, ifFilled } from '../../../rebuild/host-facts.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import type { Inspected, PlatformReport } from '../../../rebuild/platform.ts';
import { projectOf, standaloneNames } from './project.ts';
import { deviceOf } from '../../../snapshots/compose-file/bound-volumes.ts';
import { volumesOf } from './resources.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { judgeTimeZone } from '../../../rebuild/time-zone.ts';
import { spaceForImages } from '../../../rebuild/restored-sizes.ts';
import { readImageBytes } from '../../../rebuild/read-sizes.ts';
import { formatBytes } from '../../../../contract/wording.ts';
import { isPausedTunnel } from '../../../snapshots/inventory/tunnels.ts';

const INFO = {
  docker: '{{.ServerVersion}} {{.DockerRootDir}}',
  podman: '{{.Version.Version}} {{.Store.GraphRoot}}',
};

/** A mounted file can be outside the project's folder, where it may belong to other software on the target. */
const replacedFiles = (snapshot: Snapshot): string[] => [
  ...new Set([
    ...projectOf(snapshot).files,
    ...snapshot.files.flatMap(({ kind, path }) => (kind === 'folder' ? [] : path)),
  ]),
];

/** The folder of a bound volume can hold data before the volume exists, for example on a disk from the old host. */
const boundFolders = ({ data }: Snapshot): string[] => data.map(deviceOf).filter((path) => path !== '');

function writtenFolders(snapshot: Snapshot): string[] {
  const ofFiles = replacedFiles(snapshot).map((path) => posix.dirname(path));
  const ofData = dataFolders(snapshot).map(({ name }) => name);
  return [...new Set([projectOf(snapshot).folder, ...ofData, ...boundFolders(snapshot), ...ofFiles])];
}

const FUNCTIONS = scriptFile(new URL('./inspect-engine.sh', import.meta.url));

export function inspectEngine(snapshot: Snapshot): string[] {
  const { engine, project, folder } = projectOf(snapshot);
  const [filter = `label=com.docker.compose.project=${project}`] = standaloneNames(snapshot).map(nameFilter);
  return [
    `engine=${engine}`,
    FUNCTIONS,
    `if ${shellCommand(['inspect_engine', INFO[engine], filter])}; then :`,
    ...volumesOf(snapshot).map(({ name }, index) => `  inspect_volume ${index} ${shellWord(name)}`),
    'fi',
    'inspect_storage',
    shellCommand(['inspect_compose', ...composeProgram({ engine })]),
    shellCommand(['inspect_rootless', ...writtenFolders(snapshot)]),
    `disk project ${shellWord(folder)}`,
    ...boundFolders(snapshot).map((path, index) => ifFilled(path, `bound ${index}`)),
    '{ :',
    ...replacedFiles(snapshot).map((path, index) => `[ ! -e ${shellWord(path)} ] || echo configured ${index}`),
    '} | head -n 20',
  ];
}

const COMPOSE_PLUGIN = 'the Docker Compose plugin. Debian 12 has none, so add Docker’s apt repository there first';

const majorOf = (version: string): number => Number(/\d+/u.exec(version)?.[0] ?? 0);

function judgeSoftware({ snapshot, facts }: Inspected): RebuildFinding[] {
  const { engine, engine_version: before } = projectOf(snapshot);
  const [name, plugin] = engine === 'docker' ? ['Docker', COMPOSE_PLUGIN] : ['Podman', 'podman-compose'];
  const version = facts.text('engine');
  const compose = facts.text('compose');
  const findings: RebuildFinding[] = [];
  if (facts.all('installed').length === 0)
    findings.push(lacking([engine], `${name} is not installed.`, `Install ${name}. Production ran ${before}.`));
  else if (version === '')
    findings.push(failed('software', `${name} does not respond.`, `Start it, and check that "${engine} info" works.`));
  else if (majorOf(version) < majorOf(before))
    findings.push(
      warning('software', `${name} ${version} is older than production's ${before}.`, 'Upgrade it if a step fails.'),
    );
  if (compose === '') findings.push(lacking([`${engine}-compose`], 'Compose is not installed.', `Install ${plugin}.`));
  // A rootless engine keeps everything under one account.
  if (!facts.isRoot && engine === 'docker' && facts.all('rootless').length === 0)
    findings.push(
      failed(
        'login',
        'The login is not root, so files and volumes cannot get their owners.',
        'Log in as root, or as an account with passwordless sudo.',
      ),
    );
  return findings.length > 0
    ? findings
    : [passed('software', `${name} ${version} and Compose ${compose} respond.`, `${name} ${version}`)];
}

/** Every Docker before 29 accepts API 1.24, and the clients in older images rely on that. */
function judgeApiVersion({ snapshot, facts }: Inspected): RebuildFinding[] {
  const minimum = facts.text('min-api');
  const isRaised = Number(minimum.split('.')[1]) > 24 && majorOf(projectOf(snapshot).engine_version) < 29;
  const clients = snapshot.workloads.filter(({ mounts }) =>
    mounts.some(({ source }) => source.endsWith('/docker.sock')),
  );
  if (!isRaised || clients.length === 0) return [];
  const names = clients.map(({ name }) => name).join(', ');
  return [
    warning(
      'software',
      `Docker's socket is mounted in ${names}. The target refuses API versions below ${minimum}, which production accepted.`,
      'Add "min-api-version": "1.24" to /etc/docker/daemon.json on the target, and restart Docker.',
    ),
  ];
}

function judgeRootless({ snapshot, facts }: Inspected): RebuildFinding[] {
  const findings: RebuildFinding[] = [];
  const folders = facts.all('unwritable').map((words) => words.join(' '));
  if (folders.length > 0)
    findings.push(
      failed(
        'login',
        `The account of rootless Docker cannot write to ${folders.join(', ')}.`,
        'As root, create each folder and give it to that account. Or rebuild on a Docker daemon that runs as root.',
      ),
    );
  const published = snapshot.workloads.flatMap(({ ports }) => ports.map(({ port }) => port));
  const lowest = Math.min(...published.filter((port) => port > 0));
  // This is only a warning, because the daemon may have the capability from elsewhere.
  if (lowest < Number(facts.text('first-port')))
    findings.push(
      warning(
        'software',
        `Rootless Docker may not be allowed to publish port ${lowest}.`,
        `As root, run: sysctl net.ipv4.ip_unprivileged_port_start=${lowest}`,
      ),
    );
  return findings;
}

/**
 * podman-compose passes each variable as `podman run -e NAME=VALUE`. Docker Compose on Podman's socket would not, but
 * podman-compose could not manage those containers afterwards.
 */
function judgeArguments({ snapshot, facts }: Inspected): RebuildFinding[] {
  if (projectOf(snapshot).engine !== 'podman' || snapshot.secrets.length === 0 || facts.all('hidepid').length > 0)
    return [];
  return [
    warning(
      'software',
      "podman-compose passes environment variables as arguments, so the target's other users can read secrets in them while the services start.",
      'If the target has other users, run this on it first: mount -o remount,hidepid=2 /proc',
    ),
  ];
}

/** Until Docker runs, it is unknown whether it keeps its images on the disk of its own folder. */
function judgeContainerdDisk({ facts }: Inspected, imageBytes: number): RebuildFinding[] {
  const [, device, kilobytes, mount = ''] = facts.all('possible-disk')[0] ?? [];
  const isCounted = facts.all('disk').some(([label, own]) => label === 'images' && own === device);
  const free = Number(kilobytes) * 1024;
  if (isCounted || Number.isNaN(free) || free >= imageBytes) return [];
  return [
    warning(
      'disk',
      `${mount} has ${formatBytes(free)} free, and Docker 29 or later needs about ${formatBytes(imageBytes)} there for the images.`,
      'Set root in /etc/containerd/config.toml to a folder on a larger disk.',
    ),
  ];
}

function judgeJobs({ snapshot, settings }: Inspected): RebuildFinding[] {
  const tunnels = snapshot.workloads.filter(isPausedTunnel).map(({ name }) => name);
  return pausedServices(snapshot, settings)
    .filter((name) => settings.paused?.includes(name) !== true && !tunnels.includes(name))
    .map((name) =>
      warning(
        'snapshot',
        `${name} looks like a job and is not in the system file, so it stays paused.`,
        'If the application needs it to start, add it to snapshot.not_paused first.',
      ),
    );
}

/** A volume that exists on the target is used as it is, whatever the Compose file says. */
function listRemoteVolumes({ snapshot, facts }: Inspected): string[] {
  const isWritten = (key: string): boolean =>
    snapshot.workloads.some(({ mounts }) => mounts.some(({ source, is_read_only }) => source === key && !is_read_only));
  return volumesOf(snapshot).flatMap(({ key, name, remote }, index) => {
    const found = facts.all('remote').find(([one]) => one === String(index))?.[1];
    const kind = found ?? (isWritten(key) ? remote : undefined);
    return kind === undefined ? [] : [`volume ${name} (${kind})`];
  });
}

export function judgeEngine(inspected: Inspected): PlatformReport {
  const { snapshot, settings, facts } = inspected;
  const volumes = volumesOf(snapshot);
  const files = replacedFiles(snapshot);
  const bound = boundFolders(snapshot);
  const containers = facts.all('container');
  const dataBytes = snapshot.data
    .filter(({ id, kind, files_of }) => kind !== 'folder' && files_of === null && settings.exclude?.[id] === undefined)
    .reduce((sum, { size }) => sum + (size ?? 0), 0);
  const imageBytes = spaceForImages(snapshot, readImageBytes(inspected.store, snapshot));
  const published = containers.flatMap((words) => [...words.join(' ').matchAll(/:(\d+)(?:-(\d+))?->/gu)]);
  return {
    findings: [
      ...judgeSoftware(inspected),
      ...judgeApiVersion(inspected),
      ...judgeRootless(inspected),
      ...judgeContainerdDisk(inspected, imageBytes),
      ...judgeArguments(inspected),
      ...judgeTimeZone(inspected, 'services'),
      ...judgeJobs(inspected),
    ],
    present: [
      ...containers.map(([name]) => `container ${name}`),
      ...facts.all('unlisted').map(([what]) => `possibly ${what}, which the engine does not list`),
      ...facts.all('volume').map(([index]) => `volume ${volumes[Number(index)]?.name}`),
      ...facts.all('bound').map(([index]) => `files in ${bound[Number(index)]}`),
      ...facts.all('configured').map(([index]) => files[Number(index)] ?? ''),
    ],
    running: facts.all('running').flat(),
    remote: listRemoteVolumes(inspected),
    ownPorts: published.flatMap(([, first, last = first]) =>
      Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) => Number(first) + index),
    ),
    diskNeeds: {
      engine: dataBytes,
      images: imageBytes,
      project: snapshot.files.reduce((sum, { size }) => sum + size, 0),
    },
  };
}
