/**
 * Writes the Compose file for containers that have none. A container that Compose creates from it yields the same
 * file, so a rebuild is no drift.
 */
import { stringify } from 'yaml';
import { isDeepStrictEqual } from 'node:util';
import { valueAt, listAt, textAt } from '../../../../base/files/foreign-yaml.ts';
import { containerName, labelOf } from '../container-labels.ts';
import { type Container, containersByService, type Image, type Volume } from '../inspect.ts';
import { deriveHostConfig } from './host-config.ts';
import { deriveNetworking, networkNamesOf } from './networking.ts';
import { reduceForPodman } from './podman.ts';
import { type Fields, Settings, withoutUnset, isUnset } from './settings.ts';
import { compareCodeUnits } from '../../../../../contract/compare-code-units.ts';
import { isAnonymousName } from '../../../../runbooks/system-file/targets/anonymous-volumes.ts';

export interface InspectedProject {
  project: string;
  engine: 'docker' | 'podman';
  serverName: string;
  containers: readonly Container[];
  /** Keyed by service. */
  images: ReadonlyMap<string, Image>;
  volumes: readonly Volume[];
  /** What the daemon gives a container that asks for nothing else. */
  defaults: { cgroupVersion: string; logDriver: string; runtime: string };
}

export interface DerivedFile {
  text: string;
  /** What the file does not carry, named as the engine names it. */
  lost: { service: string; setting: string }[];
}

const HEADER =
  '# Written by Blackstart from the output of "inspect". A snapshot reads the containers, not this file.\n';

export function deriveFile(project: InspectedProject): DerivedFile {
  const { containers, volumes } = project;
  const services = [...containersByService(containers)].map(([name, container]) => ({
    name,
    ...deriveService(project, container),
  }));
  const networks = containers.flatMap(networkNamesOf).map((name) => [name, { name, external: true }] as const);
  const document = withoutUnset({
    name: project.project,
    services: Object.fromEntries(services.map(({ name, fields }) => [name, fields])),
    networks: Object.fromEntries(networks),
    volumes: deriveVolumes(containers, volumes),
  });
  const escape = (_key: unknown, value: unknown): unknown =>
    typeof value === 'string' ? value.replaceAll('$', '$$$$') : value;
  const text = stringify(document, escape, {
    version: '1.1',
    defaultKeyType: 'PLAIN',
    defaultStringType: 'QUOTE_DOUBLE',
    doubleQuotedAsJSON: true,
    aliasDuplicateObjects: false,
    sortMapEntries: true,
  });
  return {
    text: HEADER + text,
    lost: services.flatMap(({ name, lost }) => lost.map((setting) => ({ service: name, setting }))),
  };
}

function deriveService(project: InspectedProject, container: Container): { fields: Fields; lost: string[] } {
  const { containers, defaults } = project;
  const service = labelOf(container, 'service');
  const image = project.images.get(service) ?? null;
  const config = new Settings(valueAt(container.inspected, 'Config'), valueAt(image?.inspected, 'Config'));
  const host = config.nest(valueAt(container.inspected, 'HostConfig'), {
    CgroupnsMode: defaults.cgroupVersion === '2' ? 'private' : 'host',
    LogConfig: { Type: defaults.logDriver, Config: {} },
    Runtime: defaults.runtime,
    IpcMode: 'private',
    Isolation: 'default',
    MemorySwappiness: -1,
    ShmSize: 64 * 1024 ** 2,
  });
  const replicas = containers.filter((one) => one.State.Running && labelOf(one, 'service') === service).length;
  const fields = {
    image: container.Config.Image,
    ...(replicas > 1 ? { scale: replicas } : { container_name: containerName(container) }),
    ...deriveProcess(config, container, image, project.serverName),
    ...deriveHostConfig(host),
    ...deriveNetworking(host, container, image, containers),
    ...withoutUnset({ volumes: deriveMounts(host, container), depends_on: deriveDependencies(container, containers) }),
  };
  if (project.engine === 'docker') return { fields, lost: config.listLost() };
  const reduced = reduceForPodman(fields, container);
  return { ...reduced, lost: [...reduced.lost, ...host.listLost().filter((name) => name === 'NetworkMode')] };
}

function deriveDependencies(container: Container, siblings: readonly Container[]): Fields {
  const dependencies = labelOf(container, 'depends_on')
    .split(',')
    .map((entry) => entry.split(':'))
    .filter(([name]) => siblings.some((sibling) => labelOf(sibling, 'service') === name));
  return Object.fromEntries(dependencies.map(([name = '', condition = 'service_started']) => [name, { condition }]));
}

const COPIED = {
  user: 'User',
  working_dir: 'WorkingDir',
  domainname: 'Domainname',
  mac_address: 'MacAddress',
  tty: 'Tty',
  stdin_open: 'OpenStdin',
  stop_signal: 'StopSignal',
};
const INTERVALS = {
  interval: 'Interval',
  timeout: 'Timeout',
  start_period: 'StartPeriod',
  start_interval: 'StartInterval',
};
const LABEL_OF_COMPOSE = /^(?:com\.docker\.compose\.|io\.podman\.compose\.|PODMAN_SYSTEMD_UNIT$)/u;

/**
 * Derives the Compose fields for what a container runs. Whatever its image says is left out, so that an upgrade can
 * change it.
 * @param serverName A container that shares a namespace with its host gets that name by itself.
 */
function deriveProcess(config: Settings, container: Container, image: Image | null, serverName: string): Fields {
  const { Env, Labels } = container.Config;
  const inherited = image?.Config;
  config.skip('Image', 'Env', 'Labels', 'Cmd', 'Entrypoint', 'Volumes', 'ExposedPorts');
  config.skip('AttachStdin', 'AttachStdout', 'AttachStderr', 'StdinOnce', 'ArgsEscaped', 'OnBuild', 'Shell');
  const hostname = config.text('Hostname');
  const modes = [container.HostConfig.NetworkMode, valueAt(container.inspected, 'HostConfig', 'UTSMode')];
  const isGenerated =
    /^[0-9a-f]{12}$/u.test(hostname) ||
    container.HostConfig.NetworkMode.startsWith('container:') ||
    (modes.includes('host') && hostname === serverName);
  const labels = Object.entries(Labels).filter(
    ([name, value]) => !LABEL_OF_COMPOSE.test(name) && inherited?.Labels[name] !== value,
  );
  const stopSeconds = config.text('StopTimeout');
  if (stopSeconds.startsWith('-')) config.reject('StopTimeout');
  const fields = withoutUnset({
    hostname: isGenerated ? '' : hostname,
    environment: Object.fromEntries([...Env].filter(([name, value]) => inherited?.Env.get(name) !== value)),
    labels: Object.fromEntries(labels),
    healthcheck: deriveHealthCheck(config.nest(config.take('Healthcheck'))),
    stop_grace_period: /^\d+$/u.test(stopSeconds) ? `${stopSeconds}s` : '',
  });
  return { ...config.copy(COPIED), ...fields, ...deriveCommand(container, image) };
}

/** Another entrypoint discards the image's command. */
function deriveCommand({ Config: { Entrypoint, Cmd } }: Container, image: Image | null): Fields {
  const inherited = image?.Config;
  // Podman 4 prints an entrypoint as one string.
  if (Entrypoint.join(' ') !== inherited?.Entrypoint.join(' ')) return { entrypoint: Entrypoint, command: Cmd };
  return isDeepStrictEqual(Cmd, inherited.Cmd) ? {} : { command: Cmd };
}

function deriveHealthCheck(check: Settings): Fields {
  const intervals = Object.entries(INTERVALS).flatMap(([field, name]) => {
    const nanoseconds = check.number(name);
    return nanoseconds === 0 ? [] : [[field, `${nanoseconds / 1e9}s`] as const];
  });
  return { ...check.copy({ test: 'Test', retries: 'Retries' }), ...Object.fromEntries(intervals) };
}

// Derives the Compose entries for a container's mounts, and for the volumes behind them.

function deriveMounts(host: Settings, { inspected }: Container): unknown[] {
  host.skip('Binds');
  const requested = listAt(host.take('Mounts'));
  const targetOf = (mount: unknown): string => textAt(mount, 'Destination') ?? '';
  const mounts = listAt(inspected, 'Mounts').toSorted((a, b) => compareCodeUnits(targetOf(a), targetOf(b)));
  // Without a name, a volume cannot be shared again.
  if (!mounts.some((mount) => isAnonymousName(textAt(mount, 'Name') ?? ''))) host.skip('VolumesFrom', 'VolumeDriver');
  return mounts.map((mount) => {
    const request = requested.find((one) => textAt(one, 'Target') === targetOf(mount));
    return deriveMount(mount, host.nest(request));
  });
}

/** @param request What `--mount` asked for. It is empty for `--volume`. */
function deriveMount(mount: unknown, request: Settings): unknown {
  const text = (name: string): string => textAt(mount, name) ?? '';
  const optionsOf = (name: string): Settings => request.nest(request.take(name));
  const type = text('Type');
  const target = text('Destination');
  const isReadOnly = text('RW') === 'false';
  const origin = type === 'image' ? request.text('Source') : text(type === 'volume' ? 'Name' : 'Source');
  const source = type === 'volume' && isAnonymousName(origin) ? '' : origin;
  const modes = text('Mode').split(',');
  request.skip('Type', 'Source', 'Target', 'ReadOnly', 'Consistency');
  optionsOf('BindOptions').skip('Propagation', 'CreateMountpoint');
  const ofVolume = optionsOf('VolumeOptions');
  ofVolume.skip('Labels', ...(source === '' ? [] : ['DriverConfig']));
  const bind = withoutUnset({
    selinux: modes.find((mode) => /^z$/iu.test(mode)),
    propagation: text('Propagation').replace(/^rprivate$/u, ''),
  });
  const special = withoutUnset({
    volume: withoutUnset({
      nocopy: modes.includes('nocopy'),
      ...ofVolume.copy({ nocopy: 'NoCopy', subpath: 'Subpath' }),
    }),
    tmpfs: optionsOf('TmpfsOptions').copy({ size: 'SizeBytes', mode: 'Mode' }),
    image: optionsOf('ImageOptions').copy({ subpath: 'Subpath' }),
  });
  // Only the short form creates a missing folder in every version of Compose.
  if (type === 'bind' && !`${source}${target}`.includes(':'))
    return `${source}:${target}:${[isReadOnly ? 'ro' : 'rw', ...Object.values(bind)].join(',')}`;
  return withoutUnset({ type, source, target, read_only: isReadOnly, bind: type === 'bind' && bind, ...special });
}

/** A plain volume is external, so that Compose never deletes what another container may use. */
function deriveVolumes(containers: readonly Container[], volumes: readonly Volume[]): Fields {
  const mounts = containers.flatMap(({ Mounts }) => Mounts ?? []);
  const named = mounts.filter(({ Type, Name }) => Type === 'volume' && !isAnonymousName(Name));
  const entries = named.map(({ Name: name }) => {
    const { inspected } = volumes.find(({ Name }) => Name === name) ?? {};
    const driver = textAt(inspected, 'Driver')?.replace(/^local$/u, '');
    const fields = withoutUnset({ driver, driver_opts: valueAt(inspected, 'Options') });
    return [name, isUnset(fields) ? { name, external: true } : { name, ...fields }] as const;
  });
  return Object.fromEntries(entries);
}
