/** What a dump expects of a server, asked of its restored copy. Our reader provides it silently; psql and mariadb do not. */
import { mysqlName } from '../../../contract/quoting.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import type { RestoredQuery } from '../../backup/contents/count-tables.ts';
import { POSTGRES_ROLES } from '../../backup/contents/postgres/postgres-client.ts';
import { isWritable } from './writable-text.ts';

export interface DumpLayout {
  /** The database that was counted, where the dump creates it by itself. */
  database: string | null;
  /** Roles of PostgreSQL or definers of MariaDB, quoted. */
  accounts: string[];
}

const DEFINERS = ['views WHERE table_schema', 'routines WHERE routine_schema', 'triggers WHERE trigger_schema']
  .map((from) => `SELECT definer FROM information_schema.${from} = database()`)
  .join(' UNION ');

export async function readDumpLayout({ engine }: BackupProof['backup'], query: RestoredQuery): Promise<DumpLayout> {
  const rows = async (sql: string): Promise<string[]> => (await query(sql)).split('\n').filter((row) => row !== '');
  if (engine === 'mysqldump') {
    const database = await query('SELECT database()');
    const definers = (await rows(DEFINERS)).filter((one) => one !== 'root@localhost');
    return {
      database: database === 'blackstart_scratch' || !isWritable(database) ? null : database,
      accounts: definers.map((one) => mysqlName(one).replace(/@(?=[^@]*$)/u, '`@`')),
    };
  }
  if (engine?.startsWith('postgres') !== true) return { database: null, accounts: [] };
  const database = await query('SELECT current_database()');
  return {
    database: database === 'restored' || engine === 'postgres-custom' || !isWritable(database) ? null : database,
    accounts: await rows(POSTGRES_ROLES.list),
  };
}
