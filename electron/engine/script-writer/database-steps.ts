/** Prints the actions that prepare the database servers of a rebuild. */
import type { StepAction } from '../../contract/step.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { describeUnreadSettings, isManagedServer, serverOfTask } from '../rebuild/database-tasks.ts';
import { WARNING } from '../databases/core/warning.ts';
import { databaseActions, listDatabaseServers } from '../runbooks/system-file/rebuild/database-actions.ts';
import type { RebuildSite } from '../runbooks/system-file/rebuild/rebuild-target.ts';
import type { ResolvedTarget } from '../runbooks/system-file/targets/target-behaviour.ts';
import { ActionValues } from './action-values.ts';
import { ActionPrinter, type Substitute, type Substitutes } from './print-actions.ts';
import type { StepList } from './printed-step.ts';
import { PrintingPlacer } from './printing-placer.ts';
import { offlineContext, type Rebuild, Recorder } from './recorder.ts';
import { quote, toIdentifier } from './shell-syntax.ts';
import { type SubstitutedTask, task } from '../runbooks/system-file/rebuild/declared-tasks.ts';

const WAIT_FOR_SERVER = scriptFile(new URL('./wait-for-server.sh', import.meta.url));
const IS_READY = 'The database server is ready.';

export const databasesOf = ({ procedure, settings }: Rebuild): ResolvedTarget[] =>
  listDatabaseServers(procedure.resolver, settings.on);

function actionsOf(rebuild: Rebuild, place: ResolvedTarget): ReturnType<typeof databaseActions> {
  const { procedure, system, settings } = rebuild;
  const placer = new PrintingPlacer(procedure, settings.on);
  const host = placer.place();
  const site: RebuildSite = {
    system,
    host,
    placer,
    databases: databasesOf(rebuild),
    there: (argv) => placer.at(host, argv),
  };
  return databaseActions(site, place);
}

function substitutesOf(rebuild: Rebuild, list: StepList, place: ResolvedTarget): Substitutes {
  const { procedure } = rebuild;
  const args = { place: place.name };
  const context = { ...offlineContext(rebuild, {}), args };
  const wait = (command: string): string[] => {
    const isManaged = isManagedServer(context);
    if (isManaged) list.say(`Make sure that the server of ${place.name} does not write into the old backups.`);
    procedure.include(WAIT_FOR_SERVER);
    return [`_wait_for_server ${isManaged} ${command}`];
  };
  const apply = (what: 'accounts' | 'settings', command: string): string => {
    const decrypt = procedure.secretFile(`${place.name}-${what}.sql`, async (open) => {
      const inputs = await new Recorder(rebuild, open).inputsOf(task(`database-${what}`, args));
      return Buffer.concat(inputs.filter((input) => input !== null));
    });
    return `${procedure.line(decrypt)} | ${command} | sed -n '/^${WARNING}/p'`;
  };
  const unread = describeUnreadSettings(context);
  const warnings = unread === null ? [] : [`echo ${quote(unread)}`];
  const workload = quote(serverOfTask(context)?.id ?? '');
  return {
    tasks: {
      'database-up': wait,
      'database-accounts': (command) => [apply('accounts', command)],
      'database-settings': (command) => [...warnings, apply('settings', command)],
      'database-restart': (command) => [String.raw`printf '%s\0' ${workload} | ${command} > /dev/null`],
    } satisfies Record<Exclude<SubstitutedTask, 'claim-pod'>, Substitute>,
  };
}

function addFunctions(
  rebuild: Rebuild,
  list: StepList,
  verb: string,
  select: (actions: ReturnType<typeof databaseActions>) => StepAction[],
): void {
  const { procedure } = rebuild;
  const names = databasesOf(rebuild).flatMap((place) => {
    const actions = select(actionsOf(rebuild, place));
    if (actions.length === 0) return [];
    const name = `${verb}_${toIdentifier(place.name)}`;
    const values = new ActionValues(procedure.values, name);
    const lines = new ActionPrinter(procedure, values, substitutesOf(rebuild, list, place)).print(actions);
    return procedure.define(name, () => [...lines, `echo ${quote(IS_READY)}`]);
  });
  if (names.length > 0) list.run(...names).expect(`“${IS_READY}”`);
}

/** @throws NoPrintedCommand */
export function addPreparation(rebuild: Rebuild, list: StepList): void {
  addFunctions(rebuild, list, 'prepare', (actions) => [actions.wait, actions.accounts, ...actions.settings]);
}

/** @throws NoPrintedCommand */
export function addAccounts(rebuild: Rebuild, list: StepList): void {
  addFunctions(rebuild, list, 'apply_accounts', ({ accounts }) => [accounts].flat());
}
