/** Starts the containers in the copy of a lost server, and names those that the backup cannot bring back. */
import { posix } from 'node:path';
import { z } from 'zod';
import { call } from './call.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { CopyHost } from './copy-host.ts';
import type { SnapshotGap } from '../../../contract/snapshot.ts';
import { gap } from '../../snapshots/sources/gaps.ts';
import type { RestoredRoot } from './restore-root.ts';
import { inChunks } from '../../base/platform/in-chunks.ts';

/** The settings that say where Docker's images and networks are. The others may not work in a sandbox. */
const DaemonSettings = z.object({
  'data-root': z.string().default('/var/lib/docker'),
  'storage-driver': z.unknown().optional(),
  'default-address-pools': z.unknown().optional(),
  features: z.unknown().optional(),
  bip: z.unknown().optional(),
});

const COMPOSE_FILE = /^(?:etc|home|opt|root|srv|docker|data)\/(?:[^/.][^/]*\/){0,3}(?:docker-)?compose\.ya?ml$/u;
const FILES_PER_CALL = 100;

export const parseDaemonSettings = (text: string) =>
  DaemonSettings.safeParse(parseJson(text)).data ?? DaemonSettings.parse({});

/** Call this before the host boots, because Docker then marks them as stopped. */
export async function listRunning(host: CopyHost, engineFolder: string): Promise<{ id: string; image: string }[]> {
  const lines = await host.run(call('list_running_containers'), [engineFolder]);
  return lines.map((line) => line.split(' ')).map(([id = '', image = '']) => ({ id, image }));
}

const notRebuilt = (why: string): SnapshotGap =>
  gap(
    'config',
    'fail',
    `${why} After the rebuild, restore their volumes with "blackstart restore", and create them again.`,
    'containers',
  );

async function listComposeImages(host: CopyHost, { paths }: RestoredRoot): Promise<string[]> {
  const files = [...paths.keys()].filter((path) => COMPOSE_FILE.test(path));
  let lines = '';
  for (const some of inChunks(files, FILES_PER_CALL))
    lines += `${(await host.ask('cd /; grep -h image: "$@" /dev/null', some)).stdout}\n`;
  return lines.match(/(?<=^[^#\n]{0,80}\bimage: {1,9}["']?)[\w./:@${}-]+/gmu) ?? [];
}

export async function startContainers(
  host: CopyHost,
  root: RestoredRoot,
  engineFolder: string,
  running: readonly { id: string; image: string }[],
): Promise<SnapshotGap[]> {
  const gaps: SnapshotGap[] = [];
  const images = new Set<string>();
  for (const { id, image } of running)
    if ((await host.ask('timeout 120 docker start -- "$1"', [id])).status !== 0) images.add(image);
  if (images.size > 0)
    gaps.push(
      notRebuilt(`Some containers do not start from the backup. It may lack their images: ${[...images].join(', ')}.`),
    );
  const folder = posix.join('.', engineFolder, 'containers');
  // An exclusion of a folder's contents leaves the folder itself in the backup.
  if (root.paths.has('usr/bin/docker') && ![...root.paths.keys()].some((path) => path.startsWith(`${folder}/`))) {
    const named = [...new Set(await listComposeImages(host, root))].join(', ');
    const which = named === '' ? '' : ` The Compose files need these images: ${named}.`;
    if (named !== '' || !root.paths.has(folder))
      gaps.push(notRebuilt(`The backup lacks the containers in ${engineFolder}, so they are not rebuilt.${which}`));
  }
  const ofOthers =
    /^(?:var\/lib|home\/[^/]+\/\.local\/share)\/containers\/storage\/\w+-containers\/\w{64}$|\/\.local\/share\/docker\/containers\/\w+$/u;
  if ([...root.paths.keys()].some((path) => ofOthers.test(path)))
    gaps.push(notRebuilt('The containers of Podman and rootless Docker cannot be read from a backup.'));
  return gaps;
}
