/** Turns the answer of an engine's read script into the description of a database server. */
import type { SnapshotGap } from '../../../contract/snapshot.ts';
import { ADDRESSING } from '../../../contract/databases.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import { engineOfServer } from '../../databases/registry.ts';
import { gap } from './gaps.ts';
import {
  databaseItem,
  type DatabaseReading,
  type ExpectedServer,
  wholeServerItem,
} from '../../databases/core/database-reading.ts';
import type { HostAnswer } from './script/read-script.ts';

/** @param answer Null if the server is not running. */
export function readDatabase(
  expected: ExpectedServer,
  answer: HostAnswer | null,
): DatabaseReading & { gaps: SnapshotGap[] } {
  const { server } = engineOfServer(expected);
  const read = answer?.status === 0 ? server.parse(expected.id, answer.stdout.toString()) : null;
  if (read !== null) return { ...read, gaps: [] };
  // Its files may be what is backed up, so only a restore from a dump makes this a gap. See `judgeUnread`.
  if (server.directory !== undefined)
    return { ...assumedDatabase({ ...expected, facts: { ...expected.facts, is_unread: true } }), gaps: [] };
  const text =
    answer === null
      ? `The database server ${expected.id} is not running, so its databases and accounts are unknown. Start it, then refresh the snapshot.`
      : `The database server ${expected.id} could not be queried (${lastWords(answer.stderr)}). Allow its administrator to log in locally, then refresh the snapshot.`;
  return { ...assumedDatabase(expected), gaps: [gap('config', 'unknown', text), gap('backups', 'unknown', text)] };
}

export function assumedDatabase({ id, engine, administrator, databases, facts }: ExpectedServer): DatabaseReading {
  const { id: kind, server } = engineOfServer({ engine });
  const user = administrator ?? server.administrator;
  return {
    server: {
      id,
      engine,
      version: null,
      administrator: user,
      port: ADDRESSING[kind].port ?? 0,
      available_extensions: null,
      databases: databases.map((name) => ({
        name,
        owner: server.hasOwners === true ? user : '',
        encoding: '',
        collation: '',
        extensions: [],
      })),
      accounts: [],
      ...facts,
    },
    accounts: { sql: '', hashes: {} },
    data:
      server.directory !== undefined ? [wholeServerItem(id)] : databases.map((name) => databaseItem(id, name, null)),
  };
}
