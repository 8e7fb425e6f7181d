/** Generates the Compose files that a rebuild merges after the project's own. */
import { posix } from 'node:path';
import { stringify } from 'yaml';
import { shellWord } from '../../../../contract/quoting.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { listAt, parseDocuments, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { ComposeModel, type ComposePart, lastText } from '../../../snapshots/compose-file/compose-model.ts';
import type { ConfigFile, OpenedSnapshot } from '../../../snapshots/store/source.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import type { Archiving } from '../../../databases/server-engine.ts';
import { serviceImages } from './images.ts';
import { archivingServers, projectOf } from './project.ts';
import { IMAGES_FILE, isGenerated, NO_ARCHIVING_FILE, ORIGINAL_IMAGE } from '../own-files.ts';
import { readProjectVariables } from '../../../snapshots/compose-file/env-files.ts';
import { interpolate } from '../../../snapshots/compose-file/variables.ts';
import { deviceOf } from '../../../snapshots/compose-file/bound-volumes.ts';
import { anonymousVolumes } from './resources.ts';
import { detectApplications } from '../../../applications/detect.ts';
import { selectInitialisers } from '../../../snapshots/compose-file/service-relations.ts';
import { withPinnedPaths } from './pin-paths.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { dataDirectories } from '../../../rebuild/database-servers.ts';

export function modelOf(snapshot: Snapshot, files: OpenedSnapshot['files']): ComposeModel {
  const { folder } = projectOf(snapshot);
  const read = (path: string): string =>
    Buffer.from(files.find((file) => file.path === path)?.content ?? []).toString('utf8');
  const parts = projectOf(snapshot).files.flatMap((file) =>
    parseDocuments(read(file)).documents.map((value) => ({ file, value, folder })),
  );
  return new ComposeModel(parts, { paths: posix, expand: (text) => text, read });
}

/** Returns what each of the project's files says about a service. */
function definitionsOf(snapshot: Snapshot, files: OpenedSnapshot['files']): (name: string) => ComposePart[] {
  const { services } = modelOf(snapshot, files);
  return (name) => services.get(name) ?? [];
}

/** Returns the initialisers, such as one that fills a volume. They have exited in production, but a new host needs them. */
export function oneShotServices(snapshot: Snapshot, { files }: OpenedSnapshot, started: readonly string[]): string[] {
  const applications = detectApplications(snapshot.workloads.flatMap(({ image }) => image?.name ?? []));
  const knownSafe = applications.flatMap(({ initialisers }) => initialisers);
  return selectInitialisers(modelOf(snapshot, files), started, knownSafe);
}

/**
 * Returns the server's command with archiving off, or null if it is not started directly. The last setting wins.
 * @param mayBeAppended podman-compose 1.0.3 appends a list to the project's command, so it must only contain options.
 */
function withoutArchiving(
  { program, off }: Archiving,
  command: readonly string[],
  mayBeAppended: boolean,
): string[] | null {
  // The official entrypoint starts postgres if the command only has options.
  const entrypoint = command.findIndex((word) => /entrypoint(?:\.sh)?$/u.test(word));
  const [first = '', ...rest] = command.slice(entrypoint + 1);
  const isNamed = posix.basename(first) === program;
  if (!isNamed && !first.startsWith('-')) return null;
  const own = isNamed && entrypoint >= 0 && mayBeAppended ? rest : [first, ...rest];
  const earlier = own.slice(-off.length).join(' ') === off.join(' ') ? own.slice(0, -off.length) : own;
  return [...earlier, ...off].map((word) => word.replaceAll('$', '$$$$'));
}

/** The operator deletes this line from the generated file after turning archiving off. */
export const archivingMark = (service: string): string => `# WAL archiving may be on: ${service}`;

/** Returns the PostgreSQL servers that may archive, and whose wrapper may not pass on an option that is appended. */
export function wrappedServers(snapshot: Snapshot, { workloads }: OpenedSnapshot['values']): string[] {
  const isDirect = ({ program }: Archiving, command: readonly string[]): boolean => {
    const [first = program] = command.slice(posix.basename(command[0] ?? '') === 'docker-entrypoint.sh' ? 1 : 0);
    return posix.basename(first) === program || first.startsWith('-');
  };
  return archivingServers(snapshot).flatMap(({ id, engine }) => {
    const { archiving } = engineOfServer({ engine }).server;
    return archiving === undefined || isDirect(archiving, workloads[id]?.command ?? []) ? [] : id;
  });
}

/** An image is only named if the project's files name another, so that an edit of those takes effect. */
function overrideImages(snapshot: Snapshot, files: OpenedSnapshot['files']): [service: string, fields: object][] {
  const { folder, env_files, engine } = projectOf(snapshot);
  const definitions = definitionsOf(snapshot, files);
  const envFiles = (env_files.length > 0 ? env_files : [`${folder}/.env`]).flatMap((path) =>
    files.filter((file) => file.path === path),
  );
  const variables = new Map(envFiles.flatMap(({ content }) => [...readProjectVariables(content)]));
  return serviceImages(snapshot).map(({ service, name, isRenamed }) => {
    const parts = definitions(service);
    const original = snapshot.workloads.find((workload) => workload.name === service)?.image?.name;
    const isWritten = interpolate(lastText(parts, 'image') ?? '', variables) === original;
    const mayPull = engine === 'podman' || lastText(parts, 'pull_policy') !== undefined;
    const fields = {
      ...((isRenamed || !isWritten) && { image: name }),
      ...(isRenamed && { [ORIGINAL_IMAGE]: original }),
      ...(mayPull && { pull_policy: 'never' }),
    };
    return [service, fields];
  });
}

export function withOverrideFiles(context: RebuildContext, { files, values }: OpenedSnapshot): ConfigFile[] {
  const snapshot = context.snapshot();
  const { folder, files: paths, engine: program } = projectOf(snapshot);
  const { uid = 0, gid = 0 } = files.find(({ path }) => path === paths[0]) ?? {};
  const generate = (name: string, purpose: string, services: (readonly [string, object])[], more = {}): ConfigFile => {
    const text = `# Written by Blackstart during a rebuild. ${purpose}\n${stringify({ services: Object.fromEntries(services), ...more }, { defaultStringType: 'QUOTE_DOUBLE' })}`;
    return { path: `${folder}/${name}`, kind: 'file', uid, gid, mode: 0o600, content: Buffer.from(text) };
  };
  const anonymous = anonymousVolumes(snapshot);
  // podman-compose 1.0.3 would mount both the declared volume and its override.
  const isNamedByEngine = (service: string, path: string): boolean =>
    program === 'podman' &&
    definitionsOf(
      snapshot,
      files,
    )(service)
      .flatMap(({ value }) => listAt(value, 'volumes'))
      .some((mount) => (textAt(mount) ?? textAt(mount, 'target')) === path);
  const images = overrideImages(snapshot, files).flatMap(([service, ofImage]) => {
    const volumes = anonymous
      .filter((one) => one.service === service && !isNamedByEngine(service, one.path))
      .map(({ key, path }) => ({ type: 'volume', source: key, target: path.replaceAll('$', '$$$$') }));
    const fields = volumes.length === 0 ? ofImage : { ...ofImage, volumes };
    return Object.keys(fields).length === 0 ? [] : [[service, fields] as const];
  });
  const named = anonymous.length === 0 ? {} : { volumes: Object.fromEntries(anonymous.map(({ key }) => [key, {}])) };
  const commands = archivingServers(snapshot).flatMap(({ id, engine }) => {
    const { archiving } = engineOfServer({ engine }).server;
    if (archiving === undefined) return [];
    const words = withoutArchiving(archiving, values.workloads[id]?.command ?? [], program === 'podman');
    // podman-compose 1.0.3 also refuses to merge a list into a string.
    const isString = definitionsOf(
      snapshot,
      files,
    )(id).some(({ value }) => typeof valueAt(value, 'command') === 'string');
    const command = words !== null && isString ? words.map(shellWord).join(' ') : words;
    return [[id, command === null ? { pull_policy: 'never' } : { command }] as const];
  });
  // The engine does not create the folder that a volume is bound to.
  const devices = snapshot.data
    .filter((item) => deviceOf(item) !== '')
    .map((item): ConfigFile => ({
      path: deviceOf(item),
      kind: 'folder',
      uid: 0,
      gid: 0,
      mode: 0o755,
      ...item.owner,
      content: Buffer.alloc(0),
    }));
  return [
    ...devices,
    ...dataDirectories(context),
    ...withPinnedPaths(snapshot, files, context.isLive).filter(({ path }) => !isGenerated(path)),
    generate(
      IMAGES_FILE,
      'It names loaded images and anonymous volumes. Your own commands do not need it.',
      images,
      named,
    ),
    ...(commands.length > 0
      ? [
          generate(
            NO_ARCHIVING_FILE,
            ['It keeps WAL archiving off.', ...wrappedServers(snapshot, values).map(archivingMark)].join('\n'),
            commands,
          ),
        ]
      : []),
  ];
}
