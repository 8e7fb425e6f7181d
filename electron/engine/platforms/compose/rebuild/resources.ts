/** Creates the volumes and host files that must exist before Compose runs. */
import type { ComposeProject, Snapshot } from '../../../../contract/snapshot.ts';
import { type AnonymousVolume, parseAnonymousVolume } from '../../../runbooks/system-file/targets/anonymous-volumes.ts';
import { deviceOf } from '../../../snapshots/compose-file/bound-volumes.ts';
import { projectOf, withEngine } from './project.ts';
import { isZoneName, mountedZoneFiles } from '../time-zone.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { forEachInput } from '../../../rebuild/host.ts';

const CREATE_ZONE_FILE = forEachInput(2, [scriptFile(new URL('./create-zone-file.sh', import.meta.url))]);
const CREATE_VOLUME = scriptFile(new URL('./create-volume.sh', import.meta.url));

export function anonymousVolumes({ data, workloads }: Snapshot): AnonymousVolume[] {
  return data
    .flatMap(({ kind, name }) => (kind === 'volume' ? (parseAnonymousVolume(name) ?? []) : []))
    .filter(({ service }) => workloads.some(({ name, image }) => name === service && image !== null));
}

/** Returns the volumes on the new host. `item` is the name of the data item, and of its target in the system file. */
export function volumesOf(snapshot: Snapshot): (ComposeProject['volumes'][number] & { item: string })[] {
  const { project, volumes } = projectOf(snapshot);
  return [
    ...volumes.map((volume) => ({ ...volume, item: volume.key })),
    ...anonymousVolumes(snapshot).map(({ service, path, key }) => ({
      key,
      name: `${project}_${key}`,
      is_external: false,
      item: service + path,
    })),
  ];
}

export function createZoneFiles({ host, snapshot }: RebuildContext): Promise<void> {
  const { time_zone: zone = '' } = projectOf(snapshot());
  const args = mountedZoneFiles(snapshot().workloads).flatMap((path) => [path, isZoneName(zone) ? zone : 'Etc/UTC']);
  return host.runWith('Create missing time zone files', CREATE_ZONE_FILE, args);
}

/**
 * Compose only creates a volume together with a container, which needs its image. Creating the volumes here lets their
 * restores run while the images load. Compose uses a volume that exists, so one that is created here is never remote.
 */
export async function createVolumes(context: RebuildContext): Promise<void> {
  const { host, snapshot, system, isLive, standby, begin, print } = context;
  const title = 'Create missing volumes';
  await begin(title);
  const { project } = projectOf(snapshot());
  const restored = Object.values(system.places ?? {}).flatMap((place) =>
    typeof place === 'object' && 'volume' in place ? [place.volume.replaceAll('{{{{', '{{')] : [],
  );
  // A standby has the data directories.
  if (standby !== undefined) restored.push(...snapshot().data.flatMap(({ name, files_of }) => (files_of ? name : [])));
  const wanted = volumesOf(snapshot())
    .filter(
      ({ item, is_external, remote }) => is_external || restored.includes(item) || (!isLive && remote !== undefined),
    )
    .map(({ key, name, is_external, remote, item: itemName }) => {
      print(
        remote === undefined ? name : `${name}: if it is missing, it is created on the local disk, not on ${remote}.`,
      );
      const item = snapshot().data.find((one) => one.kind === 'volume' && one.name === itemName);
      const labels = `--label=com.docker.compose.project=${project} --label=com.docker.compose.volume=${key}`;
      const owner =
        item?.owner == null ? ['', ''] : [`${item.owner.uid}:${item.owner.gid}`, item.owner.mode.toString(8)];
      return [
        name,
        is_external || !/^[\w.-]+$/u.test(key) ? '' : labels,
        item === undefined ? '' : deviceOf(item),
        ...owner,
      ];
    });
  await host.runWith(title, forEachInput(5, withEngine(snapshot(), CREATE_VOLUME)), wanted.flat());
}
