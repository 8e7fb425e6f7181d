/** Selects the source that a system's snapshots come from. */
import { resolve } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { AbsolutePath } from '../../contract/snapshot.ts';
import { isOnCluster, type SnapshotSettings, type SystemFile } from '../../contract/system.ts';
import type { SnapshotSource } from '../snapshots/store/source.ts';
import { composeSource, localComposeSource } from './compose/read/compose-source.ts';
import { defaultFolder } from './compose/read/read-local-project.ts';
import type { HostAccess, SourceFolder } from '../snapshots/sources/host-access.ts';
import type { ClusterAccess } from './kubernetes/read/kubectl.ts';
import { kubernetesSource } from './kubernetes/read/kubernetes-source.ts';
import { systemdSource } from './systemd/read/systemd-source.ts';

export interface SourceRequest {
  settings: SnapshotSettings;
  /** A system that is being added only needs the target that `settings.on` names. */
  definition: Pick<SystemFile, 'places' | 'values'>;
  /** The folder of the system file. Relative paths start from it. */
  baseDir: string;
  /** Measures the size of volumes and folders, which can take minutes. Otherwise their size is null. */
  measures?: boolean;
  onTime?: HostAccess['onTime'];
  onRequest?: HostAccess['onRequest'];
}

/** @throws EngineError `refused` if `settings.on` is not the right kind of target. */
export function openSource(folder: SourceFolder, request: SourceRequest): SnapshotSource {
  const { settings, measures = false } = request;
  if (isOnCluster(settings)) return kubernetesSource(accessToCluster(folder, request), settings, folder.dataDir);
  if ('systemd' in settings) return systemdSource(accessTo(folder, request), settings, measures);
  if (settings.file === undefined) return composeSource(accessTo(folder, request), settings, measures);
  const [deployedAt = defaultFolder(settings.compose)] = Object.values(request.definition.places ?? {}).flatMap(
    (place) =>
      place !== 'laptop' && 'compose' in place && AbsolutePath.safeParse(place.compose).success ? [place.compose] : [],
  );
  return localComposeSource(folder, { file: resolve(request.baseDir, settings.file), folder: deployedAt }, settings);
}

/** Returns a function that substitutes the defaults of the system's parameters. */
const fillerOf =
  ({ definition, baseDir }: SourceRequest) =>
  (text: string | number | undefined): string | undefined =>
    text?.toString().replace(/\{\{\s*(\w+)\s*\}\}/gu, (whole, name: string) => {
      const value = name === 'runbook_dir' ? baseDir : definition.values?.[name];
      return String((typeof value === 'object' ? value.default : value) ?? whole);
    });

export function accessToCluster({ options: { env } }: SourceFolder, request: SourceRequest): ClusterAccess {
  const { settings, definition, baseDir } = request;
  const place = definition.places?.[settings.on];
  if (
    typeof place !== 'object' ||
    !('kubernetes' in place) ||
    (place.on !== undefined && definition.places?.[place.on] !== 'laptop')
  )
    throw new EngineError(
      'refused',
      `The snapshot is taken on "${settings.on}", which is not a cluster in this laptop's kubeconfig.`,
      {
        hint: 'In the system file, set the field "snapshot.on" to a Kubernetes target that has no "on" of its own.',
      },
    );
  const fill = fillerOf(request);
  const login = { kubernetes: fill(place.kubernetes) ?? '', kubeconfig: fill(place.kubeconfig) || undefined };
  return { env, place: login, identity: fill(settings.identity), baseDir };
}

export function accessTo(folder: SourceFolder, request: SourceRequest): HostAccess {
  const { settings, definition, baseDir, onRequest, onTime } = request;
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
  return { folder, place: { ...place, ...login }, identity: fill(settings.identity), baseDir, onRequest, onTime };
}
