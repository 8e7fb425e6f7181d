/** Parses the output of `read.sh`. */
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import { type DatabaseReading, wholeServerItem } from '../core/database-reading.ts';

export function persistenceOf(
  isAppendOnly: boolean,
  save: string | undefined,
): NonNullable<DatabaseServer['persistence']> {
  if (isAppendOnly) return 'log';
  return save === '' ? 'none' : 'snapshots';
}

function obstacleOf(facts: ReadonlyMap<string | undefined, string | undefined>): DatabaseServer['load_obstacle'] {
  if (facts.get('role') !== 'master') return 'replica';
  if ((facts.get('server_mode') ?? facts.get('redis_mode')) !== 'standalone') return 'cluster';
  // A load needs CONFIG, SAVE and SLAVEOF, which a hardened server renames or denies.
  return facts.has('dir') && !facts.has('lacks') ? undefined : 'commands';
}

export function parseRedis(id: string, output: string): DatabaseReading | null {
  const facts = new Map([...output.matchAll(/^(\w+):(.{0,1000})$/gmu)].map(([, name, value]) => [name, value]));
  const version = facts.get('valkey_version') ?? facts.get('redis_version');
  const port = facts.get('tcp_port') ?? '';
  if (version === undefined || !/^\d{1,5}$/u.test(port)) return null;
  const obstacle = obstacleOf(facts);
  return {
    server: {
      id,
      engine: facts.has('valkey_version') ? 'valkey' : 'redis',
      version,
      administrator: '',
      port: Number(port),
      available_extensions: [],
      databases: [],
      accounts: [],
      persistence: persistenceOf(facts.get('aof_enabled') === '1', facts.get('save')),
      data_directory: facts.get('dir'),
      load_obstacle: obstacle,
    },
    accounts: { sql: '', hashes: {} },
    data: obstacle === undefined ? [wholeServerItem(id)] : [],
  };
}
