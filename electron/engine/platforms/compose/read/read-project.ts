/** Reads a Compose project from the host that runs it. */
import { EngineError } from '../../../../contract/errors.ts';
import { type DatabaseServer, SNAPSHOT_LIMITS, type SnapshotGap } from '../../../../contract/snapshot.ts';
import { ADDRESSING } from '../../../../contract/databases.ts';
import type { Reading } from '../../../snapshots/store/source.ts';
import { readDatabase } from '../../../snapshots/sources/read-database.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import { readHostFacts } from '../../../snapshots/sources/host-facts.ts';
import { filesOn, type HostFiles } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import { withDatabaseFiles } from '../../../snapshots/sources/database-files.ts';
import { assembleReading, type ComposeSettings, expectedServer, isExcludedBy, networksOf } from './assemble.ts';
import { type Container, containersByService, parseContainers, parseVolumes } from './inspect.ts';
import type { RoledService } from './mounts.ts';
import type { ProjectFiles } from './project-files.ts';
import { declaredService, roleOf, runningService, selectProfiles, type Service, volumeKeys } from './services.ts';
import { completeEnvFile } from './shell-variables.ts';
import { findUnappliedEdits } from './unapplied-edits.ts';
import { readTimeZone, mountedZoneFiles } from '../time-zone.ts';
import { isStandalone, labelOf } from './container-labels.ts';
import type { Definition, RunningProject } from './definition.ts';
import { readExternalNetwork } from './external-networks.ts';
import { readDefinition } from './read-definition.ts';
import { imageNamed, otherImageGaps, readRunningImages, withOtherImages } from './read-images.ts';
import { pausingArguments, readRebuildTraces, type RebuildTraces, withoutOverrides } from './rebuild-traces.ts';
import { parseNamespaceIds, rootlessGaps } from './rootless.ts';

export async function readProject(
  host: ProductionHost,
  settings: ComposeSettings,
  measures: boolean,
): Promise<Reading> {
  const { engine = 'docker' } = settings;
  const isExcluded = isExcludedBy(settings);
  const hostFiles = filesOn(host);
  const [listed, version, facts] = await Promise.all([host.ask('containers'), host.ask('engine'), readHostFacts(host)]);
  const found = selectContainers(parseContainers(listed, engine, host.address), settings, host.address);
  const included = [...containersByService(found)].filter(([name]) => !isExcluded(name));
  const [traces, { images, gaps: imageGaps }] = await Promise.all([
    readRebuildTraces(hostFiles, found),
    readRunningImages(host, new Map(included)),
  ]);
  const containers = found.map((container) => withoutOverrides(container, traces));
  const running = { host, serverName: facts.name, settings, containers, images };
  const definition = await readDefinition(running, traces);
  const { files, config, variables, origin } = definition;
  const { profiles, services, idle } = await describeServices(running, definition, traces);

  const external = networksOf(files).filter((network) => network.is_external);
  // Compose would download a remote file that the project includes, which is one of the files' gaps.
  const canHash = engine === 'docker' && files.gaps.length === 0 && origin === undefined;
  const [queried, networks, time_zone, edits] = await Promise.all([
    Promise.all(services.map((service) => queryDatabase(host, service))),
    Promise.all(external.map(({ name }) => readExternalNetwork(host, name, isExcluded))),
    readTimeZone(hostFiles, mountedZoneFiles(services)),
    variables && findUnappliedEdits(canHash ? host : null, { files, config, shell: variables.all }, services),
  ]);
  const databases = queried.flat().map((one) => ({ ...one, server: asIfReleased(one.server, found, traces) }));
  const envFile =
    variables === null || variables.shell.size === 0 ? null : completeEnvFile(files, config, variables.shell);
  if (envFile !== null) config.put(envFile);
  for (const path of traces.mergedEnvFiles) await config.ensure(path, { isOptional: true });
  const reading = await assembleReading({
    settings,
    measures,
    host: facts,
    hostFiles,
    config,
    files: envFile === null ? files : { ...files, envFiles: [envFile.path] },
    services,
    idle,
    databases,
    networks: networks.map(({ network }) => network),
    origin,
    time_zone,
    engine_version: /\d[\w.+~-]{0,60}/u.exec(version.stdout.toString())?.[0] ?? '',
    namespace_ids: parseNamespaceIds(version.stdout.toString()),
    profiles,
    gaps: [
      ...rootlessGaps(version.stdout.toString()),
      ...imageGaps,
      ...(edits ?? []),
      ...[definition, ...networks, ...databases].flatMap(({ gaps }) => gaps),
      ...services.flatMap((one) => [...gapsOf(files, one), ...otherImageGaps(one)]),
    ],
  });
  return {
    ...(await withDatabaseFiles(reading, host)),
    started: Object.fromEntries([...containersByService(found)].map(([name, { Created }]) => [name, Created])),
  };
}

function selectContainers(all: readonly Container[], settings: ComposeSettings, address: string): Container[] {
  const { compose: project, container } = settings;
  const own = all.filter((one) => (container === undefined ? !isStandalone(one) : labelOf(one, 'project') === project));
  const containers = containersByService(own);
  if (containers.size === 0 && container !== undefined)
    throw new EngineError('not-found', `The container ${container} was not found on ${address}.`, {
      reason: 'nothing-deployed',
      hint: 'Start it. If it has another name or a Compose file now, add the system again.',
    });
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
  return own;
}

async function describeServices(running: RunningProject, { files, config }: Definition, traces: RebuildTraces) {
  const { host, settings, images } = running;
  const isExcluded = isExcludedBy(settings);
  const containers = containersByService(running.containers);
  const describe = (name: string): Service => {
    const container = containers.get(name);
    const declared = declaredService(files, config, name, images.get(name) ?? null);
    return container === undefined ? declared : runningService(files, declared, container);
  };
  const deployed = [...containers.keys(), ...traces.holds.map(({ service }) => service)];
  const { profiles, active } = selectProfiles(files, deployed);
  const orphans = [...containers]
    .filter(([name, { State }]) => State.Running && !active.includes(name))
    .map(([name]) => name);
  const names = [...active, ...orphans].filter((name) => !isExcluded(name)).sort();
  const described = await Promise.all(names.map((name) => withImages(host, describe(name), traces)));
  const inactive = [...files.model.services.keys()].filter((name) => !names.includes(name) && !isExcluded(name));
  const everything = await withExistingMounts(host, filesOn(host), files, [...described, ...inactive.map(describe)]);
  const roled = everything.map((service) => ({ ...service, ...roleOf(service, everything) }));
  return { profiles, services: roled.slice(0, names.length), idle: roled.slice(names.length) };
}

async function withImages(host: ProductionHost, service: Service, { renamed }: RebuildTraces): Promise<Service> {
  const find = (name: string) => imageNamed(host, name);
  const { name, container, imageName } = service;
  const names = renamed.get(name);
  let image = container === null ? await find(imageName) : service.image;
  if (container === null && names?.original === imageName) image ??= await find(names.loaded);
  return withOtherImages({ ...service, image }, find);
}

/** The next rebuild must pause the archiving again. Earlier releases also paused a server that never archived. */
function asIfReleased(server: DatabaseServer, containers: readonly Container[], traces: RebuildTraces): DatabaseServer {
  const container = containersByService(containers).get(server.id);
  if (traces.holds.some(({ kind, service }) => kind === 'archiving' && service === server.id))
    return { ...server, is_archiving: true };
  return container === undefined || pausingArguments(container, traces).length === 0
    ? server
    : { ...server, is_archiving: undefined };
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
  if (container?.State.Running !== true) return [readDatabase(expected, null)];
  const ask = (how: string) => host.ask('database', [container.Id, how]);
  const { id } = engineOfServer(expected);
  const answer = await ask(id);
  const asAccount = answer.status !== 0 && ADDRESSING[id].account !== undefined ? await ask(`${id}-peer`) : null;
  return [readDatabase(expected, asAccount?.status === 0 ? asAccount : answer)];
}

function gapsOf({ model }: ProjectFiles, { name, image, imageName, container }: Service): SnapshotGap[] {
  const orExclude = `or exclude "${name}".`;
  const gaps: SnapshotGap[] = [];
  if (model.services.size > 0 && !model.services.has(name))
    gaps.push(
      gap(
        'config',
        'fail',
        `The service ${name} is running, but is not in the Compose files. Add it there, remove its container, ${orExclude}`,
        name,
      ),
    );
  if (image === null && container === null)
    gaps.push(
      gap(
        'images',
        'fail',
        `The service ${name} has no container, and its image ${imageName} was not found on the host. Start the service, ${orExclude}`,
        name,
      ),
    );
  if (image === null && container !== null)
    gaps.push(
      gap(
        'images',
        'fail',
        `The image that ${name} runs has been deleted from the host. Recreate the service from an image that exists, ${orExclude}`,
        name,
      ),
    );
  return gaps;
}
