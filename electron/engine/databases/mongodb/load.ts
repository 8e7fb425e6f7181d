/**
 * Loads a dump into MongoDB. The mode `all-databases` only adds collections, and requires the database tools, but not
 * the MongoDB shell.
 */
import type { StepAction } from '../../../contract/step.ts';
import {
  incompleteServer,
  type LoadTarget,
  type ReplacedData,
  onFailure,
  script,
  stagedFile,
} from '../core/load-target.ts';
import { NOTHING_REPLACED } from '../core/require-empty.ts';
import { MONGORESTORE_OPTIONS, replayOplog, restoreCommand, HAS_DOCUMENTS } from './clients.ts';
import { replaceInMongoDb } from './replace.ts';
import { shellWord } from '../../../contract/quoting.ts';

const ALL_CHECKED = 'All collections are checked.';

/** Lists the non-empty collections without printing any documents. */
const LIST_FILLED = [
  'set -e',
  'while read -r d c; do one=$("$@" --db="$d" --collection="$c" </dev/null); [ -z "$one" ] || echo "$d.$c"; done',
  `echo ${ALL_CHECKED}`,
];

export function intoMongoDb(target: LoadTarget): StepAction[] {
  if (target.name !== '' && ['replace', 'new'].includes(target.mode)) return replaceInMongoDb(target);
  const restore = ['mongorestore', ...MONGORESTORE_OPTIONS];
  const inScript = (lines: string[], argv: string[]): string[] =>
    target.onMachine(script(lines, ...target.withLogin(argv)), true);
  const load = (form: string, what: string, run: string[]): StepAction => ({
    title: `Load the dump (if it is ${what})`,
    only_if: { name: target.named('form'), is: form },
    run,
    stdin: stagedFile(target, 'data'),
    hides_rows: 'mongodb',
    verify: HAS_DOCUMENTS,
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
      load('folder', 'a folder', target.onMachine(restoreCommand(target, 'folder'), true)),
    ]),
    replayOplog(target),
  ];
}

export function describePutBack({ name, kept }: ReplacedData): string {
  const isAll = kept.endsWith('*');
  const from = shellWord(isAll ? kept : `${kept}.*`);
  const to = shellWord(isAll ? '*' : `${name}.*`);
  const dump = `mongodump --archive${isAll ? '' : ` --db=${shellWord(kept)}`}`;
  const copy = `${dump} | mongorestore --archive --drop --nsInclude=${from} --nsFrom=${from} --nsTo=${to}`;
  return `drop the restored collections that ${kept} lacks, and run with your login: ${copy}`;
}
