/** Target types for folders and single-file databases. */
import type { TargetOf } from '../../../../contract/system.ts';
import { programOf, withQuotedValues } from './command-wrappers.ts';
import type { TargetBehaviour, TargetSetting } from './target-behaviour.ts';
import { MACHINE_ANSWERS } from './machines.ts';

const TEMPORARY_FOLDER = { kind: 'directory', temporary: true } as const;

/** Resolves the path relative to the parent target's path, if it has one. */
function wholePath(path: string, { parent }: TargetSetting): string {
  const above = parent?.behaviour.fields['path'];
  return above === undefined ? path : `${above}/${path}`;
}

/** Only the host is tested, because the file or folder may be what was lost. */
const test = MACHINE_ANSWERS;

export function folder(place: TargetOf<'folder'>, setting: TargetSetting): TargetBehaviour {
  const path = wholePath(place.folder, setting);
  return {
    title: `the folder ${path}`,
    fields: { path, owner: place.owner },
    takes: () => true,
    enter: (command) => ({ ...command, cwd: command.cwd ?? path }),
    test,
    temporary: (scratch) => ({ spec: TEMPORARY_FOLDER, place: { folder: `{{${scratch}.path}}/files` } }),
  };
}

export function sqlite(place: TargetOf<'sqlite'>, setting: TargetSetting): TargetBehaviour {
  const path = wholePath(place.sqlite, setting);
  return {
    title: `the database ${path}`,
    fields: { path, owner: place.owner },
    takes: (argv) => programOf(argv) === 'sqlite3',
    enter: (command) => command,
    test,
    // With mode=rw, a missing file causes an error instead of being created.
    ask: (statements) => [
      'sqlite3',
      '-bail',
      `file:${path}?mode=rw`,
      ...statements.map((sql) => withQuotedValues(sql, { "'": 'sql', '"': 'sqlname' })),
    ],
    temporary: (scratch) => ({ spec: TEMPORARY_FOLDER, place: { sqlite: `{{${scratch}.path}}/database.sqlite` } }),
  };
}
