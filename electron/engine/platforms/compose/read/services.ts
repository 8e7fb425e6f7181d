/** Describes a service from its container, or from the Compose files if it has none. */
import { posix } from 'node:path';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import { isWildcard } from '../../../base/platform/socket-address.ts';
import type { Workload } from '../../../../contract/snapshot.ts';
import { readServiceVariables } from '../../../snapshots/compose-file/env-files.ts';
import { hasGeneratedName, isAnonymousName } from '../../../runbooks/system-file/targets/anonymous-volumes.ts';
import { entriesAt } from '../../../base/files/foreign-yaml.ts';
import { databaseFamily, isProxy, servedDatabase } from '../../../snapshots/inventory/recognise.ts';
import { type Container, type Image, isSameImageName } from './inspect.ts';
import { bytesOf, type FileContents, type ParsedProject, type ProjectFiles } from './project-files.ts';
import { isJob, type ServiceSigns } from '../../../snapshots/inventory/jobs.ts';
import { isContacted, isInitialiser } from '../../../snapshots/compose-file/service-relations.ts';
import {
  readServiceDefinition,
  readServiceDefinitions,
  type ServiceDefinition,
} from '../../../snapshots/compose-file/service-definition.ts';

/** `path` is where the content is on the host, if that is known. */
export type ServiceMount = Workload['mounts'][number] & { path: string | null };

export interface Service extends Pick<Workload, 'name' | 'user' | 'ports' | 'privileges'> {
  /** What the files say. A running container may differ. */
  definition: ServiceDefinition;
  container: Container | null;
  imageName: string;
  /** Null if the engine does not have it. */
  image: Image | null;
  otherImages: (ServiceDefinition['otherImages'][number] & { image: Image | null })[];
  mounts: ServiceMount[];
  command: string[];
  /** The part of the command that does not come from the image. */
  ownCommand: string[];
  /** Without the variables that come from the image or the engine. */
  environment: Map<string, string>;
  relations: { isInitialiser: boolean; isContacted: boolean };
}

const SET_BY_ENGINE =
  /^(?:HOSTNAME|HOME|TERM|PATH|container|(?:https?|ftp|no|all)_proxy|(?:HTTPS?|FTP|NO|ALL)_PROXY)$/u;
const MAX_PORTS = 400;
const sorted = <T>(items: readonly T[]): T[] =>
  [...new Map(items.map((item) => [JSON.stringify(item), item]))]
    .sort(([a], [b]) => compareCodeUnits(a, b))
    .map(([, item]) => item);

export function imageNameOf({ model, project }: ParsedProject, service: string): string {
  return readServiceDefinition(model, service).image ?? `${project}-${service}`;
}

export function volumeKeys({ model, project }: ProjectFiles): Map<string, string> {
  const keys = model.files.flatMap(({ value }) => entriesAt(value, 'volumes').map(([key]) => key));
  return new Map(
    keys.filter((key) => !hasGeneratedName(key)).map((key) => [model.resourceOf('volumes', key, project).name, key]),
  );
}

export function declaredService(
  files: ParsedProject,
  config: FileContents,
  name: string,
  image: Image | null,
): Service {
  const { model, variables } = files;
  const definition = readServiceDefinition(model, name);
  const command = definition.writtenCommand;
  return {
    name,
    definition,
    container: null,
    imageName: imageNameOf(files, name),
    image,
    otherImages: [],
    user: definition.user ?? '',
    ports: sorted(definition.ports.flatMap(expandPort)).slice(0, MAX_PORTS),
    mounts: definition.mounts.map(({ target, source: written, isNamed, isReadOnly }) => {
      const source = isNamed && hasGeneratedName(written) ? '' : written;
      const isBind = !isNamed && source !== '';
      const path = isBind ? source : (model.deviceOf(source) ?? null);
      return { kind: isBind ? 'bind' : 'volume', source, target: normalise(target), is_read_only: isReadOnly, path };
    }),
    privileges: privilegesOf(definition.hostConfig),
    command,
    ownCommand: command,
    relations: { isInitialiser: isInitialiser(model, name), isContacted: isContacted(model, name) },
    environment: new Map([
      ...readServiceVariables(
        definition.envFiles.map(({ path, isRaw }) => ({ bytes: bytesOf(config, path), isRaw })),
        variables,
      ),
      ...[...definition.environment].map(([key, { text }]) => [key, model.expand(text)] as const),
    ]),
  };
}

export function runningService(files: ProjectFiles, declared: Service, container: Container): Service {
  const { Config, HostConfig, Mounts } = container;
  const inherited = declared.image?.Config;
  const keys = volumeKeys(files);
  const own = (key: 'Entrypoint' | 'Cmd'): string[] =>
    Config[key].join(' ') === inherited?.[key].join(' ') ? [] : Config[key];
  const isId = /^(?:sha256:)?[0-9a-f]{64}$/u.test(Config.Image);
  const ports = Object.entries(HostConfig.PortBindings).flatMap(([inner, bindings]) => {
    const [target = '', protocol = ''] = inner.split('/');
    return bindings.flatMap((binding) => {
      const address = boundAddress(container, inner, binding);
      const expanded = expandPort({ address, published: binding.HostPort, target, protocol });
      return address === binding.HostIp
        ? expanded
        : expanded.map((port) => ({ ...port, is_default_address: true as const }));
    });
  });
  const mounts = (Mounts ?? []).flatMap(({ Type, Name, Source, Destination, RW }): ServiceMount[] => {
    const common = { target: normalise(Destination), is_read_only: !RW };
    if (Type === 'bind') return [{ kind: 'bind', source: normalise(Source), ...common, path: normalise(Source) }];
    if (Type !== 'volume') return [{ kind: 'tmpfs', source: '', ...common, path: null }];
    const source = keys.get(Name) ?? (isAnonymousName(Name) ? '' : Name);
    return [
      {
        kind: 'volume',
        source,
        ...common,
        path: files.model.deviceOf(source) ?? (Source.startsWith('/') ? Source : null),
      },
    ];
  });
  return {
    ...declared,
    container,
    imageName: isId || isSameImageName(Config.Image, declared.imageName) ? declared.imageName : Config.Image,
    user: Config.User,
    ports: sorted(ports).slice(0, MAX_PORTS),
    mounts: mounts.sort((a, b) => compareCodeUnits(a.target, b.target)),
    privileges: privilegesOf(HostConfig),
    command: [...Config.Entrypoint, ...Config.Cmd],
    ownCommand: [...own('Entrypoint'), ...own('Cmd')],
    environment: new Map(
      [...Config.Env].filter(
        ([key, value]) =>
          declared.environment.has(key) || (!SET_BY_ENGINE.test(key) && inherited?.Env.get(key) !== value),
      ),
    ),
  };
}

type Binding = Container['HostConfig']['PortBindings'][string][number];

/** The daemon or the network can have a default address, which a new server lacks. */
function boundAddress({ NetworkSettings }: Container, inner: string, { HostIp, HostPort }: Binding): string {
  if (!isWildcard(HostIp)) return HostIp;
  const isFixed = /^[1-9]\d*$/u.test(HostPort);
  const actual = NetworkSettings.Ports[inner]?.filter((one) => !isFixed || one.HostPort === HostPort) ?? [];
  return actual.some((one) => isWildcard(one.HostIp)) ? HostIp : (actual[0]?.HostIp ?? HostIp);
}

const normalise = (path: string): string => posix.resolve('/', path);

/** A range on both sides maps each port. A range only on the host's side lets the engine choose, like no port. */
export function expandPort(port: ServiceDefinition['ports'][number]): Workload['ports'] {
  const [[from = 0, to = from] = [], [inner = 0, innerEnd = inner] = []] = [port.published, port.target].map((text) =>
    text.split('-').map((number) => (/^\d{1,5}$/u.test(number) ? Number(number) : 0)),
  );
  const isFixed = from > 0 && to - from === innerEnd - inner;
  return Array.from({ length: Math.min(innerEnd - inner + 1, MAX_PORTS) }, (_, offset) => ({
    address: port.address.replace(/^0\.0\.0\.0$/u, ''),
    port: isFixed ? from + offset : 0,
    protocol: port.protocol === 'udp' ? 'udp' : 'tcp',
    inner_port: inner + offset,
  }));
}

function privilegesOf(host: Omit<Container['HostConfig'], 'PortBindings'>): string[] {
  const shared = Object.entries({ network_mode: host.NetworkMode, pid: host.PidMode, ipc: host.IpcMode });
  return sorted([
    ...(host.Privileged ? ['privileged'] : []),
    ...host.CapAdd.map((name) => `cap_add: ${name.replace(/^CAP_/u, '')}`),
    ...shared.flatMap(([field, mode]) => (mode === 'host' ? [`${field}: host`] : [])),
    ...host.SecurityOpt.filter((option) => /[=:](?:unconfined|disable)$/u.test(option)).map(
      (option) => `security_opt: ${option}`,
    ),
    ...host.Devices.map(({ PathOnHost }) => `device: ${PathOnHost}`),
  ]);
}

export interface ServiceRole {
  role: Workload['role'];
  /** The family of the database that it serves. */
  family: string | null;
}

function signsOf({ name, imageName, ownCommand, ports, relations }: Service): ServiceSigns {
  return { name, image: imageName, command: ownCommand, hasPorts: ports.length > 0, ...relations };
}

export function roleOf(service: Service, all: readonly Service[]): ServiceRole {
  const { name, imageName: image, ownCommand } = service;
  const isDatabaseImage = (one: Service): boolean => databaseFamily(one.imageName, []) !== null;
  const others = all.filter((other) => other !== service && isDatabaseImage(other)).flatMap(({ mounts }) => mounts);
  const written = service.mounts
    .filter((mount) => !mount.is_read_only)
    .map(({ target, source }) => ({
      target,
      isShared: source !== '' && others.some((other) => other.source === source),
    }));
  // An initialiser may use the server's image and volume, for example to set the owner of the files.
  const isHelper =
    service.relations.isInitialiser && ownCommand.length > 0 && written.every(({ isShared }) => isShared);
  const family = isHelper ? null : servedDatabase(image, ownCommand, written);
  const otherSigns = all.filter((other) => other !== service).map(signsOf);
  const looksLikeJob = isJob({ ...signsOf(service), command: family === null ? ownCommand : [] }, otherSigns);
  // An image that is built on a database image inherits its data volume, even if it only makes backups.
  if (family !== null && (isDatabaseImage(service) || !looksLikeJob)) return { role: 'database', family };
  if (looksLikeJob) return { role: 'job', family: null };
  return { role: isProxy(image) || /^(?:reverse[_-]?)?proxy$/u.test(name) ? 'proxy' : 'application', family: null };
}

/** Returns the profiles that start the given services and as few others as possible, and the services that they start. */
export function selectProfiles({ model, variables }: ProjectFiles, deployed: readonly string[] | null) {
  const services = readServiceDefinitions(model);
  const chosen = new Set(deployed === null ? (variables.get('COMPOSE_PROFILES') ?? '').split(',').filter(Boolean) : []);
  const extra = (profile: string): number =>
    services.filter(({ name, profiles }) => profiles.includes(profile) && deployed?.includes(name) !== true).length;
  for (const { name, profiles } of services) {
    const [best] = profiles.toSorted((a, b) => extra(a) - extra(b));
    if (best !== undefined && deployed?.includes(name) === true && !profiles.some((one) => chosen.has(one)))
      chosen.add(best);
  }
  // A service can be started by name, which leaves the others in its profile out.
  const isActive = ({ name, profiles }: (typeof services)[number]): boolean =>
    profiles.length === 0 || (deployed?.includes(name) ?? profiles.some((one) => chosen.has(one)));
  return { profiles: [...chosen].sort(), active: services.filter(isActive).map(({ name }) => name) };
}
