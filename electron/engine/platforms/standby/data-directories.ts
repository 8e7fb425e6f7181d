/** A standby keeps each database server as a stopped data directory. */
import { hash } from 'node:crypto';
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import { withHeldIds } from '../../backups/target-restore/standby/held-ids.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { script } from '../../databases/core/load-target.ts';
import type { RebuildContext } from '../../rebuild/context.ts';
import { controlCommand, listServerTargets, serverOfTarget, waitForServer } from '../../rebuild/database-servers.ts';
import { nulSeparated } from '../../rebuild/host.ts';
import { findValue } from '../../runbooks/system-file/rebuild/rebuild-values.ts';
import type { ResolvedTarget } from '../../runbooks/system-file/targets/target-behaviour.ts';
import { projectOf } from '../compose/rebuild/project.ts';
import { volumesOf } from '../compose/rebuild/resources.ts';

const FIND_FOLDER = scriptFile(new URL('./find-folder.sh', import.meta.url));
const KEEP = script([`${FIND_FOLDER}\n${scriptFile(new URL('./keep-directory.sh', import.meta.url))}`]);
const PLACE = script([withHeldIds(`${FIND_FOLDER}\n${scriptFile(new URL('./place-directory.sh', import.meta.url))}`)]);

/** A copy can take hours. */
export const COPY_MS = 48 * 3_600_000;

export interface HeldServer {
  server: DatabaseServer;
  place: ResolvedTarget;
  /** A path, or ENGINE:NAME for a volume. */
  directory: string;
  /** Its name on the standby. */
  item: string;
}

/** Leaves out a server whose files are not in one known folder. */
export function listHeldServers(context: RebuildContext): HeldServer[] {
  return listServerTargets(context).flatMap((place) => {
    const server = serverOfTarget(context, place.name);
    if (server === undefined || controlCommand(context, place, 'stop') === null) return [];
    const directory = place.parent?.name === context.settings.on ? server.data_directory : findMount(context, server);
    const item = `server-${hash('sha256', server.id).slice(0, 12)}`;
    return directory === undefined ? [] : { server, place, directory, item };
  });
}

function findMount({ snapshot }: RebuildContext, { id }: DatabaseServer): string | undefined {
  const [data, ...others] = snapshot().data.filter(({ files_of }) => files_of === id);
  if (data === undefined || others.length > 0) return undefined;
  if (data.kind === 'folder') return data.name;
  const volume = volumesOf(snapshot()).find(({ item }) => item === data.name);
  return volume && `${projectOf(snapshot()).engine}:${volume.name}`;
}

/** The services then write to the server's own directory, which is discarded. */
export async function keepDirectory(context: RebuildContext, held: HeldServer, folder: string): Promise<void> {
  const { host } = context;
  const { server, place, directory, item } = held;
  await host.runWith(`Stop ${server.id}`, controlCommand(context, place, 'stop') ?? [], [server.id]);
  const title = `Copy the data directory of ${server.id} to the standby`;
  await host.run(title, [...KEEP, directory, `${folder}/${item}`], undefined, { timeoutMs: COPY_MS, isShown: true });
  await host.runWith(`Start ${server.id}`, controlCommand(context, place, 'start') ?? [], [server.id]);
  await waitForServer(context, place);
}

/** @param steps The prefixes of the restore steps that then have nothing to do. */
export async function placeDirectory(
  context: RebuildContext,
  { server, place, directory, item }: HeldServer,
  folder: string,
  steps: readonly string[],
): Promise<void> {
  const { host, values } = context;
  const title = `Put the standby's data directory of ${server.id} in place`;
  await context.begin(title);
  // It only runs if the standby has had its package.
  await host.try(controlCommand(context, place, 'stop') ?? [], nulSeparated([server.id]));
  const maps = [findValue(values, 'uid_map') ?? '', findValue(values, 'gid_map') ?? ''];
  await host.run(title, [...PLACE, directory, `${folder}/${item}`, ...maps, ...steps], undefined, {
    timeoutMs: COPY_MS,
  });
}
