/** Turns the `snapshot` settings of a system file into a login. */
import { join, resolve } from 'node:path';
import { isFile } from '../../base/files/file-access.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { Resolver } from '../../../contract/links.ts';
import type { DatabaseId } from '../../../contract/databases.ts';
import type { SnapshotSettings, SystemFile } from '../../../contract/system.ts';
import type { HostAccess, SourceFolder } from './host-access.ts';
import type { Deployment, SnapshotFile, SnapshotGap } from '../../../contract/snapshot.ts';

export type OtherSystem = Deployment & { files: readonly Pick<SnapshotFile, 'path' | 'kind'>[] };

/** `part` is the dump's path in the backup. */
export interface LoadedDatabase {
  engine: DatabaseId;
  name: string;
  part: string;
}

/** A backup of a server's root that runs in a sandbox. */
export interface ServerCopy {
  /** The backup's owners, by path, where the sandbox lacks their ids. */
  largeOwners: ReadonlyMap<string, { uid: number; gid: number }>;
  shell: NonNullable<HostAccess['shell']>;
  madeAt: number;
  /** Production started these units, but the copy does not run them. */
  idleUnits: readonly string[];
  resolver: Resolver;
  /** Returns the address that the site's lost DNS server had for a name, if that is known. */
  resolve: (name: string) => string[];
  loaded: readonly LoadedDatabase[];
  /** What the backup is known to lack. */
  gaps: readonly SnapshotGap[];
}

export interface SourceRequest<Settings extends SnapshotSettings = SnapshotSettings> {
  settings: Settings;
  /** A system that is being added only needs the target that `settings.on` names. */
  definition: Pick<SystemFile, 'places' | 'values' | 'works'> & { system?: string };
  /** The folder of the system file. Relative paths start from it. */
  baseDir: string;
  /** Measures the size of volumes and folders, which can take minutes. Otherwise their size is null. */
  measures?: boolean;
  /** The systems that are being added with it. A whole server leaves their data to them. */
  neighbours?: readonly OtherSystem[];
  /** It is read in place of production. */
  copy?: ServerCopy | undefined;
  onTime?: HostAccess['onTime'];
}

/** Returns a function that substitutes the defaults of the system's parameters. */
export const fillerOf =
  ({ definition, baseDir }: SourceRequest) =>
  (text: string | number | undefined): string | undefined =>
    text?.toString().replace(/\{\{\s*(\w+)\s*\}\}/gu, (whole, name: string) => {
      const value = name === 'runbook_dir' ? baseDir : definition.values?.[name];
      return String((typeof value === 'object' ? value.default : value) ?? whole);
    });

export const ownReadOnlyLogin = (dataDir: string, system: string): string => join(dataDir, 'ssh', system);

/** Returns `snapshot.identity`. That is a path on the laptop, so a nightly server has the file in its own data folder. */
export function readOnlyLoginOf(
  { dataDir }: Pick<SourceFolder, 'dataDir'>,
  request: SourceRequest,
): string | undefined {
  const named = fillerOf(request)(request.settings.identity);
  const own = ownReadOnlyLogin(dataDir, request.definition.system ?? '');
  return named !== undefined && !isFile(resolve(request.baseDir, named)) && isFile(own) ? own : named;
}

/** @throws EngineError `refused` if `settings.on` is not a host. */
export function accessTo(folder: SourceFolder, request: SourceRequest): HostAccess {
  const { settings, definition, baseDir, onTime } = request;
  if (request.copy !== undefined) return { folder, place: 'laptop', shell: request.copy.shell };
  const place = definition.places?.[settings.on];
  if (place === 'laptop') return { folder, place };
  if (place === undefined || !('ssh' in place))
    throw new EngineError('refused', `The snapshot is taken on "${settings.on}", which is not a host.`, {
      hint: 'In the system file, set the field "snapshot.on" to an SSH target.',
    });
  const fill = fillerOf(request);
  const login = {
    ssh: fill(place.ssh) ?? '',
    via: fill(place.via),
    port: fill(place.port),
    identity: fill(place.identity),
  };
  return {
    folder,
    place: { ...place, ...login },
    identity: readOnlyLoginOf(folder, request),
    baseDir,
    onTime,
    system: definition.system,
  };
}
