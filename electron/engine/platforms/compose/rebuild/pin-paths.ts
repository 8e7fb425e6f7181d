/**
 * Replaces paths such as `~/uploads` in the Compose files with what they were in production. An override file would not
 * do: it cannot replace an `env_file`, and the next `docker compose up` without it would mount an empty folder.
 */
import { posix } from 'node:path';
import { isAlias, isMap, isScalar, isSeq, parseAllDocuments, type Document, type Scalar } from 'yaml';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { deviceOf } from '../../../snapshots/compose-file/bound-volumes.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { type AccountVariables, findAccountVariables } from '../read/account-variables.ts';
import { projectOf } from './project.ts';
import { devicesOf } from '../../../../contract/devices.ts';
import { withStandInDevices } from '../devices.ts';

/** The fields that hold a path on the host. A list counts as each of its items. */
const PATH_FIELDS = [
  'services.*.volumes',
  'services.*.volumes.source',
  'services.*.volumes.target',
  'services.*.env_file',
  'services.*.env_file.path',
  'services.*.label_file',
  'services.*.extends.file',
  'volumes.*.driver_opts.device',
  'secrets.*.file',
  'configs.*.file',
  'include',
  'include.path',
  'include.env_file',
  'include.project_directory',
];

const MAX_LINKS = 8;

/** In a rehearsal, the paths of devices are replaced too. */
export function withPinnedPaths(snapshot: Snapshot, files: readonly ConfigFile[], isLive = true): ConfigFile[] {
  const project = projectOf(snapshot);
  const { values, composeFiles, resolve } = findAccountVariables({
    ...project,
    envFiles: project.env_files,
    contents: { get: (path) => findFile(files, path) },
    services: snapshot.workloads,
    devices: snapshot.data.map(deviceOf),
  });
  const edited = [...composeFiles].map((path) => findFile(files, path));
  const needsStandIns = !isLive && devicesOf(snapshot).length > 0;
  return files.map((file) => {
    if (!edited.includes(file)) return file;
    const pinned = values.size === 0 ? file : pinPaths(file, resolve);
    return needsStandIns ? withStandInDevices(pinned) : pinned;
  });
}

function findFile(files: readonly ConfigFile[], path: string, links = 0): ConfigFile | null {
  const file = files.find((one) => one.path === path);
  if (file?.kind === 'file') return file;
  if (file?.kind !== 'link' || links === MAX_LINKS) return null;
  return findFile(files, posix.resolve(posix.dirname(path), Buffer.from(file.content).toString()), links + 1);
}

/** Everything else in the file stays as it was written. */
function pinPaths(file: ConfigFile, resolve: AccountVariables['resolve']): ConfigFile {
  let text = Buffer.from(file.content).toString();
  const scalars = Array.from(parseAllDocuments(text)).flatMap((document) =>
    PATH_FIELDS.flatMap((field) => findScalars(document, field.split('.'))),
  );
  const lastFirst = [...new Set(scalars)].toSorted((a, b) => (b.range?.[0] ?? 0) - (a.range?.[0] ?? 0));
  for (const { value, range } of lastFirst) {
    const path = typeof value === 'string' ? resolve(value) : null;
    if (path === null || range == null) continue;
    const [start, end] = range;
    // The range of a block scalar includes its line break.
    const { length } = text.slice(start, end).trimEnd();
    text = text.slice(0, start) + JSON.stringify(path.replaceAll('$', '$$$$')) + text.slice(start + length);
  }
  return { ...file, content: Buffer.from(text) };
}

/** Each node is visited once for each key, so aliases cannot cause a loop. */
function findScalars(document: Document, keys: readonly string[]): Scalar[] {
  let nodes = flatten(document, [document.contents]);
  for (const wanted of keys) {
    const pairs = nodes.flatMap((node) => (isMap(node) ? node.items : []));
    const values = pairs.filter(({ key }) => wanted === '*' || String(key) === wanted).map(({ value }) => value);
    nodes = flatten(document, values);
  }
  return nodes.filter((node) => isScalar(node));
}

/** Adds the items of lists, the targets of aliases, and merged mappings. */
function flatten(document: Document, nodes: readonly unknown[]): unknown[] {
  const all = new Set(nodes);
  for (const node of all) {
    if (isAlias(node)) all.add(node.resolve(document));
    if (isSeq(node)) for (const item of node.items) all.add(item);
    if (isMap(node)) all.add(node.get('<<', true));
  }
  return [...all];
}
