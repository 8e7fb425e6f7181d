/**
 * Replaces paths such as `~/uploads` in the Compose files with what they were in production. An override file would not
 * do: it cannot replace an `env_file`, and the next `docker compose up` without it would mount an empty folder.
 */
import { posix } from 'node:path';
import { isScalar } from 'yaml';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { deviceOf } from '../../../snapshots/compose-file/bound-volumes.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { type AccountVariables, findAccountVariables } from '../read/account-variables.ts';
import { editFields, replaceScalar } from './edit-fields.ts';
import { pinAddresses } from './pin-addresses.ts';
import { projectOf } from './project.ts';
import { devicesOf } from '../../../../contract/devices.ts';
import { withStandInDevices } from '../devices.ts';

/** The fields that hold a path on the host. */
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

/** It also pins the addresses of ports. In a rehearsal, the paths of devices are replaced too. */
export function withPinnedPaths(snapshot: Snapshot, files: readonly ConfigFile[], isLive = true): ConfigFile[] {
  const project = projectOf(snapshot);
  const { values, composeFiles, resolve, expand } = findAccountVariables({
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
    const withPaths = values.size === 0 ? file : pinPaths(file, resolve);
    const pinned = pinAddresses(withPaths, snapshot.workloads, expand);
    return needsStandIns ? withStandInDevices(pinned) : pinned;
  });
}

function findFile(files: readonly ConfigFile[], path: string, links = 0): ConfigFile | null {
  const file = files.find((one) => one.path === path);
  if (file?.kind === 'file') return file;
  if (file?.kind !== 'link' || links === MAX_LINKS) return null;
  return findFile(files, posix.resolve(posix.dirname(path), Buffer.from(file.content).toString()), links + 1);
}

function pinPaths(file: ConfigFile, resolve: AccountVariables['resolve']): ConfigFile {
  return editFields(file, PATH_FIELDS, (node) => {
    if (!isScalar(node) || typeof node.value !== 'string') return null;
    const path = resolve(node.value);
    return path === null ? null : replaceScalar(node, path.replaceAll('$', '$$$$'));
  });
}
