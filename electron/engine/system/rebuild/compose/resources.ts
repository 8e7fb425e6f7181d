/** Creates the networks and volumes that must exist before Compose runs. */
import type { DataItem } from '../../../../contract/snapshot.ts';
import { nulSeparated, type RebuildTask, resultOf } from '../task.ts';
import { projectOf } from './project.ts';

/** Returns the host folder that a volume is bound to with driver options, or an empty string. */
export function deviceOf({ kind, path }: DataItem): string {
  return kind === 'volume' && path !== null && /^\/(?!dev\/)/u.test(path) && !path.endsWith('/_data') ? path : '';
}

export const createNetworks: RebuildTask = async ({ snapshot, run, print }) => {
  const wanted = projectOf(snapshot())
    .networks.filter(({ is_external }) => is_external)
    .map(({ name, subnets }) => {
      const valid = subnets.filter((subnet) => /^[\da-f.:]+\/\d+$/iu.test(subnet));
      const ipv6 = valid.some((subnet) => subnet.includes(':')) ? ['--ipv6'] : [];
      return [name, [...ipv6, ...valid.map((subnet) => `--subnet=${subnet}`)].join(' ')];
    });
  for (const words of wanted) print(words.join(' ').trim());
  return wanted.length === 0 ? {} : resultOf(await run(nulSeparated(wanted.flat())));
};

/**
 * Compose only creates a volume together with a container, which needs its image. Creating the volumes here lets their
 * restores run while the images load.
 */
export const createVolumes: RebuildTask = async ({ snapshot, system, run, print }) => {
  const { project, volumes } = projectOf(snapshot());
  const restored = Object.values(system.places ?? {}).flatMap((place) =>
    typeof place === 'object' && 'volume' in place ? [place.volume] : [],
  );
  const wanted = volumes
    .filter(({ key, is_external }) => is_external || (restored.includes(key) && /^[\w.-]+$/u.test(key)))
    .map(({ key, name, is_external }) => {
      const item = snapshot().data.find((one) => one.kind === 'volume' && one.name === key);
      const labels = `--label=com.docker.compose.project=${project} --label=com.docker.compose.volume=${key}`;
      const owner =
        item?.owner == null ? ['', ''] : [`${item.owner.uid}:${item.owner.gid}`, item.owner.mode.toString(8)];
      return [name, is_external ? '' : labels, item === undefined ? '' : deviceOf(item), ...owner];
    });
  for (const [name = ''] of wanted) print(name);
  return wanted.length === 0 ? {} : resultOf(await run(nulSeparated(wanted.flat())));
};
