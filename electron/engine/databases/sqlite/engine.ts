/** SQLite. A database is a file, so there is no server. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import type { DatabaseEngine } from '../engine.ts';
import { STANDARD_QUOTES } from '../core/connect.ts';
import { describePutBack, intoSqlite } from './load.ts';
import { connectSqlite } from './connect.ts';
import { SQLITE_MEASURING } from './measuring.ts';
import { SQLITE_STAGING } from './staging.ts';

export const sqlite = {
  id: 'sqlite',
  family: 'SQLite',
  formats: ['sqlite', 'sqlite-text', 'litestream'],
  words: /^sqlite/u,
  connect: connectSqlite,
  load: intoSqlite,
  describePutBack,
  measuring: SQLITE_MEASURING,
  staging: SQLITE_STAGING,
  loading: {
    describeInput: () => ({ data: 'the database file', others: [] }),
    withoutOwner:
      'The file will belong to the owner of its folder, or to the login if the folder is new, with mode 600.',
  },
  sql: {
    quotes: STANDARD_QUOTES,
    fileRowsCommand: (path) => ['sqlite3', '-bail', '-list', '-noheader', '-separator', '\t', `file:${path}?mode=rw`],
  },
  file: {
    endings: ['.db', '.db3', '.sqlite', '.sqlite3'],
    header: 'SQLite format 3',
    companions: ['-wal', '-shm', '-journal'],
    namedBy(variable, value) {
      const path = /^(?:(?:jdbc:)?sqlite[\w+]*:|file:)?\/*(\/[\w./-]+\.(?:db3?|sqlite3?))(?:\?.*)?$/u.exec(value)?.[1];
      // Other embedded stores also name their files *.db.
      return path !== undefined && /sqlite|^DATABASE_URL /iu.test(`${variable} ${value}`) ? path : null;
    },
    targetFor: (path, owner) => ({ sqlite: path, owner }),
  },
} satisfies DatabaseEngine<DatabaseTarget<'sqlite'>>;
