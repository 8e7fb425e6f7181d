/** Keeps an upgrade from looking like drift, when it finds databases that an earlier release took for plain files. */
import type { Snapshot } from '../../../contract/snapshot.ts';
import { contains, isOn } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { engineOf, engineOfServer } from '../../databases/registry.ts';
import type { DatabaseEngine } from '../../databases/engine.ts';
import type { Reading } from './source.ts';

/** Returns the reading as it would be without the engines that the snapshot did not look for. */
export function withEnginesOf(
  { engines, data: earlier }: Pick<Snapshot, 'engines' | 'data'>,
  reading: Reading,
): Reading {
  const { deployment, values } = reading;
  const isKnown = ({ id, sql }: DatabaseEngine): boolean => engines?.includes(id) ?? sql?.catalog !== undefined;
  const added = deployment.database_servers.flatMap((server) => (isKnown(engineOfServer(server)) ? [] : server.id));
  const data = deployment.data.flatMap((item) => {
    if (item.file !== undefined) return isKnown(engineOf(item.file.engine)) ? item : [];
    if (added.some((server) => isOn(item, server))) return [];
    if (!added.includes(item.files_of ?? '')) return item;
    const wasInFolder = earlier.some((folder) => folder.id !== item.id && contains(folder, item.path));
    return wasInFolder && !earlier.some(({ id }) => id === item.id) ? [] : { ...item, files_of: null };
  });
  const servers = deployment.database_servers.filter(({ id }) => !added.includes(id));
  const accounts = Object.entries(values.database_accounts).filter(([id]) => !added.includes(id));
  return {
    ...reading,
    deployment: { ...deployment, data, database_servers: servers },
    values: { ...values, database_accounts: Object.fromEntries(accounts) },
  };
}
