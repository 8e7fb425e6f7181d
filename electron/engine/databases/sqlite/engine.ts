/** SQLite. A database is a file, so there is no server. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import type { DatabaseEngine, ClientSetting } from '../engine.ts';
import { STANDARD_QUOTES } from '../core/connect.ts';
import { describePutBack, intoSqlite } from './load.ts';
import { programOf, withQuotedValues } from '../../base/shell/placed-command.ts';
import { type TargetBehaviour, MACHINE_ANSWERS, TEMPORARY_FOLDER } from '../../base/shell/target-behaviour.ts';
import type { FileMeasuring } from '../measuring.ts';
import { scriptFile } from '../../base/shell/script-file.ts';

const HAS_SEQUENCES = "SELECT count(*) FROM sqlite_schema WHERE name = 'sqlite_sequence'";
const POSITION = '(SELECT max(seq) FROM sqlite_sequence s WHERE s.name = t.name)';
const LAST_ROWID_QUERY = `iif(name IN (SELECT name FROM pragma_table_list WHERE wr), '',
  printf('SELECT coalesce(max(_rowid_), 0) FROM "%w"', name))`;

const listTables = (
  position: string,
): string => `SELECT json_quote(name), json_quote(name), ${position}, '""', json_quote(${LAST_ROWID_QUERY}) FROM sqlite_schema t
  WHERE type = 'table' AND rootpage > 0 AND name NOT GLOB 'sqlite_*'
  AND NOT EXISTS (SELECT 1 FROM sqlite_schema v WHERE v.type = 'table' AND v.rootpage = 0
    AND t.name IN (v.name || '_data', v.name || '_idx', v.name || '_segments', v.name || '_segdir'))`;

/** Measures an SQLite database. */
const SQLITE_MEASURING: FileMeasuring = {
  kind: 'file',
  searchScript: scriptFile(new URL('./search.sh', import.meta.url)),
  units: { group: 'table', item: 'row' },
  async measure(file, digest) {
    const { measureFile } = await import('./measure-file.ts');
    return measureFile(file, digest);
  },
  async listRestored(query) {
    const hasSequences = Number(await query(HAS_SEQUENCES)) > 0;
    return query(listTables(hasSequences ? POSITION : 'NULL'));
  },
};

export const sqlite = {
  id: 'sqlite',
  family: 'SQLite',
  formats: ['sqlite', 'sqlite-text', 'litestream'],
  words: /^sqlite/u,
  connect: connectSqlite,
  load: intoSqlite,
  describePutBack,
  measuring: SQLITE_MEASURING,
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

/** Reaches a SQLite file with its standard client. */
function connectSqlite(place: DatabaseTarget<'sqlite'>, setting: ClientSetting): TargetBehaviour {
  const path = setting.resolvePath(place.sqlite);
  return {
    title: `the database ${path}`,
    fields: { path, owner: place.owner },
    takes: (argv) => programOf(argv) === 'sqlite3',
    enter: (command) => command,
    // Only the host is tested, because the file may be what was lost.
    test: MACHINE_ANSWERS,
    // With mode=rw, a missing file causes an error instead of being created.
    ask: (statements) => [
      'sqlite3',
      '-bail',
      `file:${path}?mode=rw`,
      ...statements.map((sql) => withQuotedValues(sql, STANDARD_QUOTES)),
    ],
    temporary: (scratch) => ({ spec: TEMPORARY_FOLDER, place: { sqlite: `{{${scratch}.path}}/database.sqlite` } }),
  };
}
