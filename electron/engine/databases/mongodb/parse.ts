/** Parses the output of `read.sh`. A member of a larger replica set lists no databases, so its files are its data. */
import { z } from 'zod';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { type DatabaseReading, databaseItem } from '../core/database-reading.ts';
import { isKeptCopy } from '../core/kept-copies.ts';

const Documents = z.array(z.looseObject({ _id: z.string() }));
const Output = z.object({
  version: z.string(),
  login: z.string(),
  port: z.int().min(0).default(27_017),
  directory: z.string().default('/data/db'),
  member: z.string().optional(),
  databases: z.array(z.object({ name: z.string(), size: z.int().min(0) })),
  users: Documents,
  roles: Documents,
});

export function parseMongoDb(id: string, output: string): DatabaseReading | null {
  const read = Output.safeParse(attempt((): unknown => JSON.parse(output))).data;
  if (read === undefined) return null;
  const { version, port, member, users, roles } = read;
  const databases = read.databases
    .filter(({ name }) => !isKeptCopy(name))
    .toSorted((a, b) => compareCodeUnits(a.name, b.name));
  return {
    server: {
      id,
      engine: 'mongodb',
      version,
      administrator: read.login,
      port,
      available_extensions: [],
      databases: databases.map(({ name }) => ({ name, owner: '', encoding: '', collation: '', extensions: [] })),
      accounts: users.map(({ _id }) => _id),
      data_directory: read.directory,
    },
    accounts: { sql: JSON.stringify({ member, users, roles }), hashes: {} },
    data: databases.map(({ name, size }) => databaseItem(id, name, size)),
  };
}
