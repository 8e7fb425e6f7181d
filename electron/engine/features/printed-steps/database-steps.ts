/** The commands that wait for the database servers of a rebuild, and that create their accounts. */
import { kindOf } from '../../runbooks/system-file/targets/behaviour-of.ts';
import type { ResolvedTarget } from '../../runbooks/system-file/targets/target-behaviour.ts';
import { findServer } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { listDatabaseServers, stateQuery } from '../../runbooks/system-file/rebuild/database-actions.ts';
import { STOP_ON_ERROR } from './database-scripts.ts';
import { mysqlClientOf } from './load-database.ts';
import { type Rebuild, Recorder } from './recorder.ts';
import { failWith, quoteAll, toIdentifier } from './shell-syntax.ts';
import type { StepList } from './printed-step.ts';

export const databasesOf = ({ procedure, settings }: Rebuild): ResolvedTarget[] =>
  listDatabaseServers(procedure.scene, settings.on);

const isPostgres = ({ definition }: ResolvedTarget): boolean => kindOf(definition) === 'postgres';

const ARCHIVING_IS_ON =
  'WAL archiving is on, so this server can write into the old backups. Set archive_mode=off, restart the server and repeat this command.';

export function addWait(rebuild: Rebuild, list: StepList): void {
  const { procedure, snapshot, system } = rebuild;
  const places = databasesOf(rebuild);
  for (const place of places) {
    const { name, parent, behaviour } = place;
    const isInContainer = parent !== null && ['pod', 'container'].includes(kindOf(parent.definition));
    const query = behaviour.ask?.([stateQuery(isPostgres(place) ? 'postgres' : 'mysql', isInContainer)]) ?? [];
    const anywhere = isPostgres(place) ? '--dbname=postgres' : '--database=information_schema';
    const ask = `${quoteAll(procedure.targets.on(place, [...query, anywhere]))} </dev/null`;
    // An operator or a cloud provider does not let anyone turn archiving off.
    const isManaged =
      findServer(snapshot, system, name)?.placement === 'operator' ||
      (snapshot.runtime.kind === 'kubernetes' && behaviour.fields['host'] !== undefined);
    if (isManaged) list.say(`Make sure that the server of ${name} does not write into the old backups.`);
    const lines = [
      '_tries=0',
      `until _state=$(${ask} 2>/dev/null) && [ "\${_state%%|*}" = t ]; do`,
      `  [ $((_tries += 1)) -lt 150 ] || { ${ask} || true; ${failWith('The server did not start.')}; }`,
      '  sleep 2',
      'done',
      ...(isManaged ? [] : [`case $_state in 't|on|'* | 't|always|'*) ${failWith(ARCHIVING_IS_ON)} ;; esac`]),
      "echo 'The database server is up.'",
    ];
    list.run(procedure.define(`wait_for_${toIdentifier(name)}`, () => lines));
  }
  if (places.length > 0) list.expect('“The database server is up.”, and no error.');
}

export function addAccounts(rebuild: Rebuild, list: StepList): void {
  const { procedure } = rebuild;
  for (const place of databasesOf(rebuild)) {
    const print = procedure.secretFile(`${place.name}-accounts.sql`, async (open) => {
      const task = { name: 'database-accounts', args: { place: place.name } };
      const [sql] = await new Recorder(rebuild, open).inputsOf(task);
      return Buffer.concat([Buffer.from(isPostgres(place) ? `${STOP_ON_ERROR}\n` : ''), sql ?? Buffer.alloc(0)]);
    });
    const client = isPostgres(place)
      ? ['psql', '-Xq', '-d', 'postgres']
      : [mysqlClientOf(place), '-D', 'information_schema'];
    list.run(procedure.line({ pipe: [print, procedure.targets.on(place, client)] }));
  }
}
