/**
 * Writes the Compose file for containers that have none. A container that Compose creates from it yields the same
 * file, so a rebuild is no drift.
 */
import { stringify } from 'yaml';
import { valueAt } from '../../../../base/files/foreign-yaml.ts';
import { containerName, labelOf } from '../container-labels.ts';
import { type Container, containersByService, type Image, type Volume } from '../inspect.ts';
import { deriveHostConfig } from './host-config.ts';
import { deriveNetworking, networkNamesOf } from './networking.ts';
import { reduceForPodman } from './podman.ts';
import { deriveProcess } from './process.ts';
import { type Fields, Settings, withoutUnset } from './settings.ts';
import { deriveMounts, deriveVolumes } from './storage.ts';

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
