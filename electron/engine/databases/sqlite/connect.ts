/** Reaches a SQLite file with its standard client. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import { programOf, withQuotedValues } from '../../base/shell/placed-command.ts';
import { type TargetBehaviour, MACHINE_ANSWERS, TEMPORARY_FOLDER } from '../../base/shell/target-behaviour.ts';
import type { ClientSetting } from '../engine.ts';
import { STANDARD_QUOTES } from '../core/connect.ts';

export function connectSqlite(place: DatabaseTarget<'sqlite'>, setting: ClientSetting): TargetBehaviour {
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
