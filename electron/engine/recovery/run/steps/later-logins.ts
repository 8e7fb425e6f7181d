/**
 * A dump can have newer passwords than the snapshot. They are used if the settings are as new, because the applications
 * then have them too. Otherwise they are only named.
 */
import { SNAPSHOT_KEY } from '../../../../contract/snapshot.ts';
import type { UpdateLogins } from '../../../restore/staging/staged.ts';
import { findLaterAccounts } from '../../../databases/mysql/dump/dump-logins.ts';
import { findLaterLogins } from '../../../databases/postgres/dump/later-logins.ts';
import { addressesOf, replaceAddresses } from '../../../rebuild/addresses.ts';
import { restoredTargetOf, serversOf } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { listNames } from '../../../snapshots/links/describe-need.ts';
import { SnapshotStore } from '../../../snapshots/store/store.ts';
import { runbookOf } from '../state/plan.ts';
import type { StepState } from '../state/state.ts';
import type { RunContext } from './run-context.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

const FINDERS = new Map([
  ['postgres', findLaterLogins],
  ['mysql', findLaterAccounts],
]);

/** Returns undefined unless the step loads a dump that is newer than the snapshot of its live rebuild. */
export async function prepareLoginUpdate(
  context: RunContext,
  { plan }: StepState,
  print: (text: string) => void,
): Promise<UpdateLogins | undefined> {
  const { values } = context.templateVariables(plan.scope);
  const age = readValue(values, 'settings_age');
  const { system, front } = runbookOf(context.runState.plan, plan.scope);
  const target = system && restoredTargetOf(system.definition, plan.block.at?.name ?? '');
  const findLater = FINDERS.get(target?.kind ?? '');
  if (age === '' || system === undefined || target == null || findLater === undefined) return undefined;
  const store = new SnapshotStore(context.dataDir);
  const snapshot = store.get(system.definition.system, readValue(values, 'snapshot_id'));
  const [server] = serversOf(snapshot, target);
  const opened = await store.open(snapshot, context.secrets.get(SNAPSHOT_KEY)?.bytes() ?? '');
  const accounts = opened.values.database_accounts[server?.id ?? ''];
  // Without statements, the scan could not read the passwords.
  if (server === undefined || accounts === undefined || accounts.sql === '') return undefined;
  const raise = (item: string): void => context.rebuildRecords(front.id)?.raiseActionItems([item]);
  return (logins) => {
    const { roles, sql, missing = [] } = findLater(logins, accounts.hashes, server.administrator);
    if (missing.length > 0)
      raise(
        `Create these database accounts and their grants, which are newer than the snapshot: ${listNames(missing)}`,
      );
    if (roles.length === 0) return '';
    if (age === 'current') {
      print(`The passwords of ${listNames(roles)} are taken from the dump, which is newer than the snapshot.\n`);
      return replaceAddresses(sql, addressesOf({ values }));
    }
    raise(
      `Change the database password of ${listNames(roles)}, also in the settings. The backup has a newer one than the snapshot`,
    );
    return '';
  };
}
