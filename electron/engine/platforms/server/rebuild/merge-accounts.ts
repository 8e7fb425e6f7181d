/** Gives the target production's accounts, groups and passwords. */
import { formatIdMap } from '../../../backups/restore/id-map.ts';
import { type RebuildTask, resultOf } from '../../../rebuild/task.ts';
import { GROUP_MAP, USER_MAP } from '../../systemd/steps/systemd-target.ts';
import { archiveOf } from '../../../snapshots/store/files-archive.ts';
import { SANDBOX_IDS } from '../../systemd/rebuild/accounts.ts';
import {
  ACCOUNT_FILES,
  formatTable,
  listUnmergedLines,
  mergeAccounts,
  parseAccounts,
  withPasswordLocks,
} from '../account-files.ts';
import { onTarget, planFiles, readOperator, readRequired, serverOf } from './target.ts';
import { fileOfRoot } from '../../../snapshots/store/source.ts';

/** A capture is too small for thousands of accounts, and an id that it lacks stays as it is. */
const formatChanged = (ids: ReadonlyMap<number, number>): string =>
  formatIdMap(new Map([...ids].filter(([old, now]) => old === 0 || old !== now)));

export const mergeServerAccounts: RebuildTask = async (context) => {
  const { files: stored } = await context.open();
  const production = withPasswordLocks(parseAccounts(stored), context.records?.isAttack() === true);
  const { present, operator } = await onTarget(context, async (host) => {
    const paths = ACCOUNT_FILES.map((name) => `/etc/${name}`);
    const read = await Promise.all(paths.map(async (path) => ({ path, content: await readRequired(host, path) })));
    return { present: read, operator: await readOperator(host) };
  });
  const limit = context.isLive ? Infinity : SANDBOX_IDS;
  const { tables, users, groups } = mergeAccounts(production, parseAccounts(present), operator.account, limit);
  const ofShadow = { gid: Number(tables.group.get('shadow')?.[2] ?? 0), mode: 0o640 };
  const files = ACCOUNT_FILES.map((name) => ({
    ...fileOfRoot(`/etc/${name}`, formatTable(tables[name])),
    ...(name.endsWith('shadow') && ofShadow),
  }));
  const unmerged = listUnmergedLines(stored);
  const copies = unmerged.map(({ copy }) => copy);
  const result = await context.run({ bytes: await archiveOf([...files, ...copies, ...planFiles({ held: [] })]) });
  if (!result.ok) return resultOf(result);
  for (const { summary, advice } of unmerged) context.print(`Warning: Production's ${summary} ${advice}`);
  for (const { summary } of listUnmergedLines(present))
    context.print(`Warning: The target's ${summary} Such lines are only kept in /var/lib/blackstart-kept.`);
  for (const { name, uid } of serverOf(context.snapshot()).accounts)
    if (users.get(uid) !== uid) context.print(`The account ${name} has the id ${users.get(uid)}, instead of ${uid}.`);
  return { captures: { [USER_MAP]: formatChanged(users), [GROUP_MAP]: formatChanged(groups) } };
};
