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
  type LoadCommand,
  keptName,
  incompleteDatabase,
} from '../core/load-target.ts';
import { NOTHING_REPLACED, requireEmpty } from '../core/require-empty.ts';
import { MONGORESTORE_OPTIONS, replayOplog, restoreCommand, HAS_DOCUMENTS, SYSTEM_DATABASES } from './clients.ts';
import { shellWord } from '../../../contract/quoting.ts';
import { EVERY_DATABASE } from '../../../contract/databases.ts';
import { savedDumpOf } from '../core/saved-dump.ts';
import { mongoScript } from './connect.ts';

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

/** Each program gets the target's database and the staging name. For all databases, that name is a prefix. */
const SELECT = `
  const isAll = args[0] === "${EVERY_DATABASE}";
  const staged = names().filter((name) => (isAll ? name.startsWith(args[1] + "_") : name === args[1]));
  const drop = (name) => ask({ dropDatabase: 1 }, db.getSiblingDB(name));`;
const FIND_DATA = `
  let found = 0;
  for (const name of isAll ? names() : [args[0]]) if (!staged.includes(name) && hasData(name)) found = 1;
  say(found);`;
const DROP_STAGED = 'for (const name of staged) drop(name);';
const DROP_REPLACED = 'for (const name of staged) drop(isAll ? name.slice(args[1].length + 1) : args[0]);';

const OF_SERVER = SYSTEM_DATABASES.map((name) => `--nsExclude=${name}.*`);

/**
 * Replaces one database, or all in the dump. MongoDB cannot rename a database, so the dump is first loaded into a
 * staging database as a test, and then loaded again from the same bytes.
 */
function replaceInMongoDb(target: LoadTarget): StepAction[] {
  const { name, named, fact } = target;
  const fresh = fact('new');
  const kept = fact('kept');
  const isAll = name === EVERY_DATABASE;
  const selected = isAll ? OF_SERVER : [`--nsInclude=${name}.*`];
  // What earlier restores have kept is not copied again, because its names would grow too long.
  const renamedTo = (other: string): string[] =>
    isAll
      ? [...selected, '--nsExclude=*before_2*_*_*_*.*', `--nsExclude=${fresh}_*`, '--nsFrom=*', `--nsTo=${other}_*`]
      : [...selected, `--nsFrom=${name}.*`, `--nsTo=${other}.*`];
  const run = (code: string, ...more: string[]): string[] =>
    target.client(mongoScript(SELECT + code, name, fresh, ...more));
  const loadOnce = (argv: string[]): LoadCommand => ({
    run: target.onMachine(argv, true),
    stdin: stagedFile(target, 'data'),
  });
  const saved = savedDumpOf(target, loadOnce);
  const discard = saved.removeWith(mongoScript(SELECT + DROP_STAGED, name, fresh));
  const load = (title: string, options: readonly string[], commandOf: typeof loadOnce): StepAction => ({
    title,
    ...commandOf(restoreCommand(target, fact('form'), options)),
    hides_rows: 'mongodb',
    verify: HAS_DOCUMENTS,
  });
  const ifPresent = (actions: StepAction[], is = '1'): StepAction[] =>
    actions.map((action) => ({ ...action, only_if: { name: named('present'), is } }));
  const keptNames = isAll ? `${kept}_*` : kept;
  const halfReplaced = saved.leftWith(`The database ${name} may be incomplete. Any previous data is in ${keptNames}.`);
  const replacing = [...selected, '--drop'];
  const protection: StepAction[] = [
    { title: 'Drop the staging database of an earlier attempt', run: run(DROP_STAGED) },
    load('Load the dump into a staging database', renamedTo(fresh), saved.loadAndSave),
    ...saved.checks,
    {
      title: 'Copy the previous data',
      pipe: [
        target.client(['mongodump', '--archive', ...(isAll ? [] : [`--db=${name}`])]),
        target.client(['mongorestore', ...MONGORESTORE_OPTIONS, '--archive', ...renamedTo(kept)], true),
      ],
      hides_rows: 'mongodb',
    },
  ];
  // A server that was never read has its users only in the dump. Those that exist are left as they are.
  const { verify: _, ...addUsers } = load(
    'Add the users and roles in the dump',
    ['--nsInclude=admin.system.*'],
    saved.loadSaved,
  );
  return [
    ...(target.mode === 'new' ? [requireEmpty('The database has no documents', run(FIND_DATA))] : []),
    {
      title: 'Check whether there is data to protect',
      // The check of a new host does not query this server, so it can have data although the host counts as empty.
      run: run(FIND_DATA),
      capture: { [named('present')]: { regex: '^[01]$', type: 'int' } },
    },
    ...onFailure(incompleteDatabase(fresh, discard), ifPresent(protection)),
    ...onFailure(halfReplaced, [
      ...ifPresent([
        { title: 'Drop the replaced data', run: run(DROP_REPLACED) },
        load('Load the dump', replacing, saved.loadSaved),
      ]),
      ...ifPresent(
        [load('Load the dump (if there was no data)', replacing, isAll ? saved.loadAndSave : loadOnce)],
        '0',
      ),
    ]),
    ...(isAll ? [{ ...addUsers, on_failure: saved.leftWith('Users and roles may be missing.') }] : []),
    ...(isAll ? saved.removal : ifPresent(saved.removal)),
    ...ifPresent([
      {
        title: 'Drop the staging database',
        run: run(`${DROP_STAGED} say("Kept: " + args[2]);`, keptNames),
        capture: keptName(target),
      },
    ]),
    replayOplog(target),
  ];
}
