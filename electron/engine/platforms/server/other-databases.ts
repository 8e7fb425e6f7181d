/** A systemd application includes its database server, but only its own databases. The others need an owner too. */
import type { Deployment } from '../../../contract/snapshot.ts';
import { ITEM_ID, type ServerItem } from './server-item.ts';

/** Adds an item for each of them. Its id is that of its data item in a system that protects it. */
export function addOtherDatabases(
  items: readonly ServerItem[],
  deployments: readonly Pick<Deployment, 'links'>[],
): ServerItem[] {
  const paths = new Set(deployments.flatMap(({ links }) => links?.other_databases ?? []));
  const databases = [...paths].flatMap((path): ServerItem[] => {
    const [unit = '', name = ''] = path.split('/');
    if (!items.some(({ id }) => id === ITEM_ID.unit(unit))) return [];
    const detail = `It is in ${unit}. To protect it, add its application, or that unit, as a system.`;
    return [{ id: `database:${path}`, title: `database ${name}`, detail, is_os: false, part_of: null }];
  });
  return [...items, ...databases];
}
