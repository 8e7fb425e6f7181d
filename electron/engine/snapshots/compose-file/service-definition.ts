/** Reads the fields of one Compose service, for snapshots, for coverage and for an application in the sandbox. */
import { listAt, textAt, valueAt } from '../../base/files/foreign-yaml.ts';
import {
  argumentsOf,
  type ComposeModel,
  type ComposeMount,
  type ComposePart,
  type ComposeSetting,
  dependenciesOf,
  lastList,
  portsOf,
  settingsOf,
} from './compose-model.ts';

export interface ServiceDefinition {
  name: string;
  image: string | undefined;
  /** Those of its `pre_start` hooks and image volumes. */
  otherImages: { name: string; usedBy: string }[];
  isBuilt: boolean;
  containerName: string | undefined;
  /** The names under which other services reach it. */
  hostNames: string[];
  user: string | undefined;
  workingDir: string | undefined;
  profiles: string[];
  /** Both are undefined if the image's applies. */
  entrypoint: string[] | undefined;
  command: string[] | undefined;
  /** The entrypoint and the command as a snapshot stores them: a string is not split into words. */
  writtenCommand: string[];
  /** Its variables are not expanded, because callers need to know where a value comes from. */
  environment: Map<string, ComposeSetting>;
  envFiles: ReturnType<ComposeModel['envFilesOf']>;
  /** A mount whose source is an unset variable has an empty source too, but is not anonymous. */
  mounts: (ComposeMount & { target: string; isAnonymous: boolean })[];
  tmpfs: string[];
  ports: ReturnType<typeof portsOf>;
  exposed: string[];
  /** Starts with NONE, CMD or CMD-SHELL. */
  healthCheck: string[];
  dependencies: ReturnType<typeof dependenciesOf>;
  /** Its access to the host, named as in the output of `docker inspect`. */
  hostConfig: ReturnType<typeof hostConfigOf>;
}

/** Variables are expanded as the model expands them. An unknown service has no fields. */
export function readServiceDefinition(model: ComposeModel, name: string): ServiceDefinition {
  const parts = model.services.get(name) ?? [];
  const expand = (text: string): string => model.expand(text);
  const containerName = model.last(parts, 'container_name');
  const inMemory = mergedList(parts, 'volumes').filter((mount) => textAt(mount, 'type') === 'tmpfs');
  return {
    name,
    image: model.last(parts, 'image'),
    otherImages: otherImagesOf(model, parts),
    isBuilt: parts.some(({ value }) => valueAt(value, 'build') !== undefined),
    containerName,
    hostNames: [name, containerName, model.last(parts, 'hostname')].filter((host) => host !== undefined),
    user: model.last(parts, 'user'),
    workingDir: model.last(parts, 'working_dir'),
    profiles: mergedList(parts, 'profiles').flatMap((profile) => textAt(profile) ?? []),
    entrypoint: argumentsOf(parts, 'entrypoint')?.map(expand),
    command: argumentsOf(parts, 'command')?.map(expand),
    writtenCommand: [...lastList(parts, 'entrypoint'), ...lastList(parts, 'command')].map(expand),
    environment: settingsOf(parts, 'environment'),
    envFiles: model.envFilesOf(parts),
    mounts: [...model.mountsOf(parts)].map(([target, mount]) => ({
      ...mount,
      target,
      isAnonymous: mount.source === '' && (mount.written.text === '' || expand(mount.written.text) === target),
    })),
    tmpfs: [...lastList(parts, 'tmpfs'), ...inMemory.flatMap((mount) => textAt(mount, 'target') ?? [])].map(expand),
    ports: portsOf(parts, expand),
    exposed: lastList(parts, 'expose').map(expand),
    healthCheck: healthCheckOf(parts).map(expand),
    dependencies: dependenciesOf(parts),
    hostConfig: hostConfigOf(model, parts),
  };
}

export const readServiceDefinitions = (model: ComposeModel): ServiceDefinition[] =>
  [...model.services.keys()].map((name) => readServiceDefinition(model, name));

/** Returns a field that an override adds to. */
const mergedList = (parts: readonly ComposePart[], field: string): unknown[] =>
  parts.flatMap(({ value }) => listAt(value, field));

function otherImagesOf(model: ComposeModel, parts: readonly ComposePart[]): ServiceDefinition['otherImages'] {
  const hooks = mergedList(parts, 'pre_start').map((hook, index) => ({
    name: textAt(hook, 'image'),
    usedBy: `pre_start hook ${index + 1}`,
  }));
  const volumes = mergedList(parts, 'volumes')
    .filter((mount) => textAt(mount, 'type') === 'image')
    .map((mount) => ({ name: textAt(mount, 'source'), usedBy: `the volume ${textAt(mount, 'target')}` }))
    // Such a volume gets the image of that service.
    .filter(({ name = '' }) => !model.services.has(name));
  return [...hooks, ...volumes].flatMap(({ name, usedBy }) =>
    name === undefined ? [] : { name: model.expand(name), usedBy },
  );
}

function healthCheckOf(parts: readonly ComposePart[]): string[] {
  const tests = parts.map(({ value }) => valueAt(value, 'healthcheck', 'test'));
  const test = tests.findLast((written) => written !== undefined) ?? ['NONE'];
  return typeof test === 'string' ? ['CMD-SHELL', test] : listAt(test).map((word) => textAt(word) ?? '');
}

function hostConfigOf(model: ComposeModel, parts: readonly ComposePart[]) {
  const text = (field: string): string => model.last(parts, field) ?? '';
  const list = (field: string): string[] =>
    mergedList(parts, field).map((item) => model.expand(textAt(item) ?? textAt(item, 'source') ?? ''));
  return {
    Privileged: text('privileged') === 'true',
    CapAdd: list('cap_add'),
    SecurityOpt: list('security_opt'),
    NetworkMode: text('network_mode'),
    PidMode: text('pid'),
    IpcMode: text('ipc'),
    Devices: list('devices').map((device) => ({ PathOnHost: device.split(':')[0] ?? '' })),
  };
}
