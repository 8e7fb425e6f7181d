/** Finds out what a rebuilt database server will provide. It needs no container engine. */
import { posix } from 'node:path';
import { z } from 'zod';
import type { DatabaseServer, Snapshot, Workload } from '../../../../contract/snapshot.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { readTar } from '../../../backups/formats/tar/read-tar.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import type { SnapshotStore } from '../../store/store.ts';
import type { CheckNotes } from '../check-notes.ts';
import { modelOf, runtimeFacts } from '../../../runbooks/system-file/platforms/models.ts';

export interface ServerHost {
  store: SnapshotStore;
  notes: CheckNotes;
  context: BackupContext;
}

const CONTROL_FILE = /(?:^|\/)extension\/([^/]+)\.control$/u;
const ImageEnvironment = z.object({ config: z.object({ Env: z.array(z.string()) }) });
const VERSION_VARIABLE = /^(\w+)=(?:\d+:)?(.+)$/u;
const VERSION_TAG = /(?:^|\/)([\w-]+):(\d+(?:\.\d+)*)(?:[-@]|$)/u;
const MAX_REMEMBERED = 20;

const containerOf = ({ runtime, workloads }: Snapshot, { id }: DatabaseServer): Workload | undefined =>
  modelOf({ runtime }).hasContainers ? workloads.find(({ name }) => name === id) : undefined;

export function softwareOf(snapshot: Snapshot, server: DatabaseServer): string {
  const image = containerOf(snapshot, server)?.image?.name;
  return image === undefined ? `the server ${server.id}` : `the image ${image}`;
}

export function versionOf(
  snapshot: Snapshot,
  server: DatabaseServer,
  { store }: Pick<ServerHost, 'store'>,
): string | undefined {
  if (server.version !== null) return server.version;
  const { packages } = runtimeFacts(snapshot);
  const { versions } = engineOfServer(server).server;
  if (packages !== undefined)
    return packages.find(({ name }) => versions.packages.test(name))?.version.replace(/^\d+:/u, '');
  const image = containerOf(snapshot, server)?.image;
  const config = attempt(() => store.images.config(snapshot, image?.id ?? ''));
  const variables = ImageEnvironment.safeParse(config).data?.config.Env ?? [];
  for (const line of variables) {
    const [, name = '', version] = VERSION_VARIABLE.exec(line) ?? [];
    if (versions.variables.includes(name)) return version;
  }
  // The tag of any other image may be the version of something else.
  const [, repository = '', tag] = VERSION_TAG.exec(image?.name ?? '') ?? [];
  return versions.taggedImages.test(repository) ? tag : undefined;
}

/**
 * The image counts for more than the running server, because what was installed into a container is lost with it.
 * @returns null if neither says which extensions exist
 */
export async function findMissingExtensions(
  snapshot: Snapshot,
  server: DatabaseServer,
  wanted: readonly string[],
  host: ServerHost,
): Promise<string[] | null> {
  const container = containerOf(snapshot, server);
  const isMounted = container?.mounts.some(({ target }) => /^\/(?:usr|opt)(?:\/|$)|\/extension(?:\/|$)/u.test(target));
  const id = isMounted === true ? undefined : container?.image?.id;
  const inImage = id === undefined ? [] : await extensionsInImage(snapshot, id, host);
  // Every PostgreSQL has plpgsql, so an image without it has a layout that is not known here.
  const available = inImage.includes('plpgsql') ? inImage : server.available_extensions;
  return available === null ? null : wanted.filter((name) => !available.includes(name));
}

async function extensionsInImage(
  snapshot: Snapshot,
  id: string,
  { store, notes, context }: ServerHost,
): Promise<string[]> {
  const known = notes.read('extensions') ?? {};
  if (known[id] !== undefined) return known[id];
  const paths = new Set<string>();
  try {
    for (const layer of store.images.layerPaths(snapshot, id)) applyLayer(paths, await namesInLayer(layer, context));
  } catch {
    // The verification of the layers reports this.
    context.signal.throwIfAborted();
    return [];
  }
  const names = [...paths].flatMap((path) => CONTROL_FILE.exec(path)?.[1] ?? []);
  notes.write('extensions', { ...Object.fromEntries(Object.entries(known).slice(-MAX_REMEMBERED)), [id]: names });
  return names;
}

async function namesInLayer(path: string, context: BackupContext): Promise<string[]> {
  const names: string[] = [];
  await readTar(path, context, undefined, ({ name }) => {
    if (CONTROL_FILE.test(name) || name.includes('.wh.')) names.push(posix.join('/', name));
    return null;
  });
  return names;
}

/** A whiteout file removes a path of the lower layers, as the OCI image specification defines. */
function applyLayer(paths: Set<string>, names: readonly string[]): void {
  const isWhiteout = (name: string): boolean => posix.basename(name).startsWith('.wh.');
  for (const name of names.filter(isWhiteout)) {
    const removed = name.replace(/\/\.wh\.\.wh\.\.opq$/u, '').replace(/\/\.wh\.([^/]+)$/u, '/$1');
    for (const path of paths) if (`${path}/`.startsWith(`${removed}/`)) paths.delete(path);
  }
  for (const name of names) if (!isWhiteout(name)) paths.add(name);
}
