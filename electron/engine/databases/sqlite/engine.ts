/** SQLite. A database is a file, so there is no server. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import type { DatabaseEngine } from '../engine.ts';
import { STANDARD_QUOTES } from '../core/connect.ts';
import { intoSqlite } from './load.ts';
import { connectSqlite } from './connect.ts';
import { SQLITE_STAGING } from './staging.ts';

export const sqlite = {
  id: 'sqlite',
  family: 'SQLite',
  formats: ['sqlite', 'sqlite-text', 'litestream'],
  words: /^sqlite/u,
  connect: connectSqlite,
  load: intoSqlite,
  staging: SQLITE_STAGING,
  loading: {
    isAtomic: true,
    describeInput: () => ({ data: 'the database file', others: [] }),
    withoutOwner:
      'The file will belong to the owner of its folder, or to the login if the folder is new, with mode 600.',
  },
  sql: { quotes: STANDARD_QUOTES },
} satisfies DatabaseEngine<DatabaseTarget<'sqlite'>>;
