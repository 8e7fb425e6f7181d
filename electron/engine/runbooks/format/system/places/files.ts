/** A folder, and a database that is one file. */
import type { PlaceOf } from '../../../../../contract/system.ts';
import { programOf, withQuotedValues } from './command-words.ts';
import type { PlaceBehaviour, PlaceSetting } from './place-kind.ts';
import { MACHINE_ANSWERS } from './machines.ts';

const TEMPORARY_FOLDER = { kind: 'directory', temporary: true } as const;

/** On a place that has a path, a path is a part of that one. */
function wholePath(path: string, { parent }: PlaceSetting): string {
  const above = parent?.behaviour.fields['path'];
  return above === undefined ? path : `${above}/${path}`;
}

/** What was lost need not be there; the machine must answer. */
const test = MACHINE_ANSWERS;

export function folder(place: PlaceOf<'folder'>, setting: PlaceSetting): PlaceBehaviour {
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

export function sqlite(place: PlaceOf<'sqlite'>, setting: PlaceSetting): PlaceBehaviour {
  const path = wholePath(place.sqlite, setting);
  return {
    title: `the database ${path}`,
    fields: { path, owner: place.owner },
    takes: (argv) => programOf(argv) === 'sqlite3',
    enter: (command) => command,
    test,
    // With mode=rw, a file that is not there is an error and is not created.
    ask: (statements) => [
      ...['sqlite3', '-bail', `file:${path}?mode=rw`],
      ...statements.map((sql) => withQuotedValues(sql, { "'": 'sql', '"': 'sqlname' })),
    ],
    temporary: (scratch) => ({ spec: TEMPORARY_FOLDER, place: { sqlite: `{{${scratch}.path}}/database.sqlite` } }),
  };
}
