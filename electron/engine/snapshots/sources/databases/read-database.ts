/** Turns the answer of `$read_postgres` or `$read_mysql` into the description of a database server. */
import type { DatabaseServer, SnapshotGap } from '../../../../contract/snapshot.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import { gap } from '../gaps.ts';
import { databaseItem, type DatabaseReading } from './database-reading.ts';
import { parseMysql } from './mysql.ts';
import { parsePostgres } from './postgres.ts';
import type { HostAnswer } from '../script/read-script.ts';

/** What is known about a server without asking it. */
export interface ExpectedServer {
  id: string;
  engine: DatabaseServer['engine'];
  administrator?: string | undefined;
  databases: readonly string[];
}

/** @param answer Null if the server is not running. */
export function readDatabase(
  expected: ExpectedServer,
  answer: HostAnswer | null,
): DatabaseReading & { gaps: SnapshotGap[] } {
  const parse = expected.engine === 'postgres' ? parsePostgres : parseMysql;
  const read = answer?.status === 0 ? parse(expected.id, answer.stdout.toString()) : null;
  if (read !== null) return { ...read, gaps: [] };
  const text =
    answer === null
      ? `The database server ${expected.id} is not running, so its databases and accounts are unknown. Start it, then refresh the snapshot.`
      : `The database server ${expected.id} could not be queried (${lastWords(answer.stderr)}). Allow its administrator to log in locally, then refresh the snapshot.`;
  return { ...assumedDatabase(expected), gaps: [gap('config', 'unknown', text), gap('backups', 'unknown', text)] };
}

export function assumedDatabase({ id, engine, administrator, databases }: ExpectedServer): DatabaseReading {
  const isPostgres = engine === 'postgres';
  const user = administrator ?? (isPostgres ? 'postgres' : 'root');
  return {
    server: {
      id,
      engine,
      version: null,
      administrator: user,
      port: isPostgres ? 5432 : 3306,
      available_extensions: null,
      databases: databases.map((name) => ({
        name,
        owner: isPostgres ? user : '',
        encoding: '',
        collation: '',
        extensions: [],
      })),
      accounts: [],
    },
    accounts: { sql: '', hashes: {} },
    data: databases.map((name) => databaseItem(id, name, null)),
  };
}
