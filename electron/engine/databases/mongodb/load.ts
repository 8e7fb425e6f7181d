/**
 * MongoDB cannot rename a database, so a dump is only loaded if its collections are empty on the server. Requires the
 * database tools, but not the MongoDB shell.
 */
import type { StepAction } from '../../../contract/step.ts';
import { incompleteServer, type LoadTarget, onFailure, script, stagedFile } from '../core/load-target.ts';
import { NOTHING_REPLACED } from '../core/require-empty.ts';
import { MONGORESTORE_OPTIONS } from './clients.ts';

const ALL_CHECKED = 'All collections are checked.';

/** Lists the non-empty collections without printing any documents. */
const LIST_FILLED = [
  'set -e',
  'while read -r d c; do one=$("$@" --db="$d" --collection="$c" </dev/null); [ -z "$one" ] || echo "$d.$c"; done',
  `echo ${ALL_CHECKED}`,
];

/** Its input is the folder as a tar archive, and its arguments are the mongorestore command. */
export const LOAD_FOLDER = [
  'set -e',
  'd=$(mktemp -d)',
  `trap 'chmod -R u+w "$d"; rm -rf "$d"' EXIT`,
  "trap 'exit 1' HUP INT TERM",
  'tar -x -f - -C "$d"',
  `[ -z "$(find "$d" -name '*.bson.gz')" ] || set -- "$@" --gzip`,
  '"$@" --dir="$d"',
];

export function intoMongoDb(target: LoadTarget): StepAction[] {
  const restore = ['mongorestore', ...MONGORESTORE_OPTIONS];
  const inScript = (lines: string[], argv: string[]): string[] =>
    target.onMachine(script(lines, ...target.withLogin(argv)), true);
  const load = (form: string, what: string, run: string[]): StepAction => ({
    title: `Load the dump (if it is ${what})`,
    only_if: { name: target.named('form'), is: form },
    run,
    stdin: stagedFile(target, 'data'),
    hides_rows: 'mongodb',
    // mongorestore exits with 0 even if it has skipped every file.
    verify: [
      { title: 'Documents were restored without failures', stdout: { matches: '^[1-9]\\d* restored, 0 failed$' } },
    ],
  });
  return [
    {
      title: NOTHING_REPLACED,
      run: inScript(LIST_FILLED, ['mongoexport', '--limit=1', '--fields=_id']),
      stdin: stagedFile(target, 'collections'),
      verify: [{ title: 'All collections in the dump are empty on the server', stdout: { equals: ALL_CHECKED } }],
    },
    ...onFailure(incompleteServer(target), [
      load('archive', 'an archive', target.client([...restore, '--archive'], true)),
      load('folder', 'a folder', inScript(LOAD_FOLDER, restore)),
    ]),
  ];
}
