/**
 * Replaces one database, or all in the dump. MongoDB cannot rename a database, so the dump is first loaded into a staging
 * database as a test, and then loaded again from the same bytes.
 */
import { EVERY_DATABASE } from '../../../contract/databases.ts';
import type { StepAction } from '../../../contract/step.ts';
import {
  type LoadCommand,
  type LoadTarget,
  stagedFile,
  keptName,
  onFailure,
  incompleteDatabase,
} from '../core/load-target.ts';
import { requireEmpty } from '../core/require-empty.ts';
import { savedDumpOf } from '../core/saved-dump.ts';
import { MONGORESTORE_OPTIONS, replayOplog, restoreCommand, HAS_DOCUMENTS, SYSTEM_DATABASES } from './clients.ts';
import { mongoScript } from './connect.ts';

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

export function replaceInMongoDb(target: LoadTarget): StepAction[] {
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
