/** Reads a Compose project from the host that runs it. */
import { posix } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { SNAPSHOT_LIMITS, type SnapshotGap } from '../../../../contract/snapshot.ts';
import { ADDRESSING } from '../../../../contract/databases.ts';
import type { Reading } from '../../../snapshots/store/source.ts';
import { ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { assumedDatabase, readDatabase } from '../../../snapshots/sources/read-database.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import { readHostFacts } from '../../../snapshots/sources/host-facts.ts';
import { filesOn, type HostFiles } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import { withDatabaseFiles } from '../../../snapshots/sources/database-files.ts';
import { assembleReading, type ComposeSettings, expectedServer, isExcludedBy, networksOf } from './assemble.ts';
import {
  type Container,
  containersByService,
  type Image,
  labelOf,
  parseContainers,
  parseImages,
  parseSubnets,
  parseVolumes,
} from './inspect.ts';
import type { RoledService } from './mounts.ts';
import { type ProjectFiles, type ProjectLocation, readProjectFiles } from './project-files.ts';
import {
  declaredService,
  imageNameOf,
  roleOf,
  runningService,
  selectProfiles,
  type Service,
  volumeKeys,
} from './services.ts';
import { completeEnvFile, findShellVariables } from './shell-variables.ts';
import { findUnappliedEdits } from './unapplied-edits.ts';
import { findAccountVariables } from './account-variables.ts';

export async function readProject(
  host: ProductionHost,
  settings: ComposeSettings,
  measures: boolean,
): Promise<Reading> {
  const { compose: project, engine = 'docker' } = settings;
  const isExcluded = isExcludedBy(settings);
  const [listed, version, facts] = await Promise.all([host.ask('containers'), host.ask('engine'), readHostFacts(host)]);
  const all = parseContainers(listed, engine, host.address);
  const containers = selectContainers(all, project, host.address);
  const hostFiles = filesOn(host);
  let config = new ConfigFiles(hostFiles);
  const ids = [...new Set([...containers].filter(([name]) => !isExcluded(name)).map(([, { Image }]) => Image))];
  const [inspected, location] = await Promise.all([host.ask('images', ids), locate(hostFiles, project, all)]);
  const images = parseImages(inspected);
  // Podman prints nothing if one of the images is missing.
  if (images.length === 0) for (const id of ids) images.push(...parseImages(await host.ask('images', [id])));

  const describe = (files: ProjectFiles, name: string): Service => {
    const container = containers.get(name);
    const declared = declaredService(files, config, name, images.find(({ Id }) => Id === container?.Image) ?? null);
    return container === undefined ? declared : runningService(files, declared, container);
  };
  const written = await readProjectFiles(config, location, { shell: new Map(), isExcluded });
  const running = [...containers.keys()].map((name) => describe(written, name));
  const shell = findShellVariables(written, config, running);
  const devices = await listDevices(host, written);
  const account = findAccountVariables({ ...location, contents: config, services: running, devices });
  const recovered = new Map([...account.values, ...shell]);
  // Without those variables, some paths were wrong, so the files and their gaps are collected again.
  if (recovered.size > 0) config = new ConfigFiles(hostFiles);
  const files =
    recovered.size === 0 ? written : await readProjectFiles(config, location, { shell: recovered, isExcluded });
  const { profiles, active } = selectProfiles(files, [...containers.keys()]);
  const orphans = [...containers]
    .filter(([name, { State }]) => State.Running && !active.includes(name))
    .map(([name]) => name);
  const names = [...active, ...orphans].filter((name) => !isExcluded(name)).sort();
  const described = await Promise.all(
    names.map(async (name) =>
      containers.has(name)
        ? describe(files, name)
        : { ...describe(files, name), image: await imageNamed(host, imageNameOf(files, name)) },
    ),
  );
  const inactive = [...files.model.services.keys()].filter((name) => !names.includes(name) && !isExcluded(name));
  const everything = await withExistingMounts(host, hostFiles, files, [
    ...described,
    ...inactive.map((name) => describe(files, name)),
  ]);
  const roled = everything.map((service) => ({ ...service, ...roleOf(service, everything) }));
  const services = roled.slice(0, names.length);

  const external = networksOf(files).filter((network) => network.is_external);
  const [databases, subnets, edits] = await Promise.all([
    Promise.all(services.map((service) => queryDatabase(host, service))).then((each) => each.flat()),
    Promise.all(external.map(async ({ name }) => [name, parseSubnets(await host.ask('networks', [name]))] as const)),
    // Compose would download a remote file that the project includes, which is one of the files' gaps.
    findUnappliedEdits(
      engine === 'docker' && files.gaps.length === 0 ? host : null,
      { files, config, shell: recovered },
      services,
    ),
  ]);
  const envFile = shell.size === 0 ? null : completeEnvFile(files, config, shell);
  if (envFile !== null) config.put(envFile);
  const reading = await assembleReading({
    settings,
    measures,
    host: facts,
    hostFiles,
    config,
    files: envFile === null ? files : { ...files, envFiles: [envFile.path] },
    services,
    idle: roled.slice(names.length),
    databases,
    subnets: new Map(subnets),
    engine_version: /\d[\w.+~-]{0,60}/u.exec(version.stdout.toString())?.[0] ?? '',
    profiles,
    gaps: [...edits, ...databases.flatMap(({ gaps }) => gaps), ...services.flatMap((one) => gapsOf(files, one))],
  });
  return {
    ...(await withDatabaseFiles(reading, host)),
    started: Object.fromEntries([...containers].map(([name, { Created }]) => [name, Created])),
  };
}

function selectContainers(all: readonly Container[], project: string, address: string): Map<string, Container> {
  const containers = containersByService(all);
  if (containers.size === 0)
    throw new EngineError('not-found', `The Compose project ${project} has no containers on ${address}.`, {
      reason: 'nothing-deployed',
      hint: 'Start the project, or correct its name in the field "snapshot.compose".',
    });
  if (containers.size > SNAPSHOT_LIMITS.workloads)
    throw new EngineError(
      'refused',
      `The Compose project ${project} has more than ${SNAPSHOT_LIMITS.workloads} services.`,
      {
        hint: 'Split it into several projects.',
      },
    );
  return containers;
}

function locationOf(project: string, container: Container): ProjectLocation {
  const folder = posix.resolve('/', labelOf(container, 'project.working_dir'));
  const paths = (label: string): string[] =>
    labelOf(container, `project.${label}`)
      .split(',')
      .filter(Boolean)
      .map((path) => posix.resolve(folder, path));
  const envFiles = paths('environment_file');
  return {
    project,
    folder,
    files: paths('config_files'),
    envFiles: envFiles.join() === `${folder}/.env` ? [] : envFiles,
  };
}

/** A container keeps the list of files that it was created with. The longest list that still exists counts. */
async function locate(host: HostFiles, project: string, containers: readonly Container[]): Promise<ProjectLocation> {
  const all = containers
    .map((one) => locationOf(project, one))
    .filter(({ folder, files }) => folder !== '/' && files.length > 0);
  const [latest] = all;
  if (latest === undefined)
    throw new EngineError('refused', `The containers of ${project} do not say which Compose files they come from.`, {
      hint: 'Recreate them with a current version of Compose, or add the system from a copy of its Compose file.',
    });
  const longer = all.filter(({ folder, files }) => folder === latest.folder && files.length > latest.files.length);
  for (const location of longer.sort((a, b) => b.files.length - a.files.length)) {
    const listings = await Promise.all(location.files.map((file) => host.list(file, 0)));
    if (listings.every(({ problem }) => problem === null)) return location;
  }
  return latest;
}

/** A container does not show the folder that its volume is bound to. */
async function listDevices(host: ProductionHost, files: ProjectFiles): Promise<string[]> {
  const isAnyBound = [...volumeKeys(files).values()].some((key) => files.model.deviceOf(key) !== undefined);
  return isAnyBound ? parseVolumes(await host.ask('volumes')).map(({ Options }) => Options.device) : [];
}

export async function imageNamed(host: ProductionHost, name: string): Promise<Image | null> {
  return parseImages(await host.ask('images', [name]))[0] ?? null;
}

/** A service without a container may never have run, so only those of its mounts that exist hold anything. */
async function withExistingMounts(
  host: ProductionHost,
  hostFiles: HostFiles,
  files: ProjectFiles,
  services: readonly Service[],
): Promise<Service[]> {
  const idle = services.filter(({ container }) => container === null).flatMap(({ mounts }) => mounts);
  const keys = volumeKeys(files);
  const volumes = idle.some(({ kind }) => kind === 'volume') ? parseVolumes(await host.ask('volumes')) : [];
  const paths = new Map(volumes.map(({ Name, Mountpoint }) => [keys.get(Name), Mountpoint]));
  const binds = idle.filter(({ kind, source }) => kind === 'bind' && source.startsWith('/'));
  const listings = await Promise.all(binds.map(({ source }) => hostFiles.list(source, 0)));
  const existing = binds.filter((_, index) => listings[index]?.problem?.fault !== 'missing');
  return services.map((service) => {
    if (service.container !== null) return service;
    const mounts = service.mounts.flatMap((mount) => {
      if (mount.kind === 'bind') return existing.includes(mount) ? [mount] : [];
      const exists =
        paths.has(mount.source) || files.model.resourceOf('volumes', mount.source, files.project).isExternal;
      return exists ? [{ ...mount, path: mount.path ?? paths.get(mount.source) ?? null }] : [];
    });
    return { ...service, mounts };
  });
}

async function queryDatabase(host: ProductionHost, service: RoledService): Promise<ReturnType<typeof readDatabase>[]> {
  const expected = expectedServer(service);
  const { container } = service;
  if (expected === null) return [];
  // The read script of an earlier release cannot query every engine.
  if (!host.knows(`database:${engineOfServer(expected).id}`)) return [{ ...assumedDatabase(expected), gaps: [] }];
  if (container?.State.Running !== true) return [readDatabase(expected, null)];
  const ask = (how: string) => host.ask('database', [container.Id, how]);
  const { id } = engineOfServer(expected);
  const answer = await ask(id);
  const asAccount = answer.status !== 0 && ADDRESSING[id].account !== undefined ? await ask(`${id}-peer`) : null;
  return [readDatabase(expected, asAccount?.status === 0 ? asAccount : answer)];
}

function gapsOf({ model }: ProjectFiles, { name, image, imageName, container }: Service): SnapshotGap[] {
  const orExclude = `or add "${name}" to "snapshot.exclude".`;
  const gaps: SnapshotGap[] = [];
  if (model.services.size > 0 && !model.services.has(name))
    gaps.push(
      gap(
        'config',
        'fail',
        `The service ${name} is running, but is not in the Compose files. Add it there, remove its container, ${orExclude}`,
      ),
    );
  if (image === null && container === null)
    gaps.push(
      gap(
        'images',
        'fail',
        `The service ${name} has no container, and its image ${imageName} was not found on the host. Start the service, ${orExclude}`,
      ),
    );
  if (image === null && container !== null)
    gaps.push(
      gap(
        'images',
        'fail',
        `The image that ${name} runs has been deleted from the host. Recreate the service from an image that exists, ${orExclude}`,
      ),
    );
  return gaps;
}
