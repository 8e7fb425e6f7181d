/** Checks that a backup brings back everything that production writes. No side effects. */
import type { RestoredTarget } from '../../../contract/check.ts';
import type { DataItem } from '../../../contract/snapshot.ts';
import { joinWithAnd, pluralize } from '../../../contract/wording.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { isOn, serversOf, holdersOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { failed, limitedTo, type Statement, notChecked, notNeeded, passed } from './statement.ts';
import { type Data, type Holds, isRestored } from '../../runbooks/system-file/rebuild/restored-items.ts';

/** The target of an outside or an operator's database names no server, so one backup would pass for several. */
function lacksOwnTarget(
  deployment: Data,
  targets: readonly RestoredTarget[],
  excluded: readonly string[],
  item: DataItem,
): boolean {
  const serverOf = (one: DataItem) => deployment.database_servers.find(({ id }) => isOn(one, id));
  if (serverOf(item)?.placement === undefined) return false;
  const namesakes = deployment.data.filter(
    (one) => one.name === item.name && serverOf(one)?.engine === serverOf(item)?.engine && !excluded.includes(one.id),
  );
  return (
    targets.filter((target) => namesakes.some((one) => isRestored(deployment, [target], one))).length < namesakes.length
  );
}

/** A rebuild creates an empty database when it prepares the server for the restore of another. */
function isCreatedEmpty(
  { data, database_servers: servers }: Data,
  excluded: readonly string[],
  item: DataItem,
): boolean {
  const server = servers.find(({ id }) => isOn(item, id));
  if (server === undefined) return false;
  const isEmpty = ({ name }: DataItem): boolean =>
    server.databases.some((database) => database.name === name && database.is_empty === true);
  return (
    isEmpty(item) && data.some((other) => isOn(other, server.id) && !isEmpty(other) && !excluded.includes(other.id))
  );
}

export function isExcluded(deployment: Data, excluded: readonly string[], item: DataItem): boolean {
  const holders = holdersOf(deployment, item);
  return excluded.includes(item.id) || (holders.length > 0 && holders.every(({ id }) => excluded.includes(id)));
}

/** The files of a server are not listed if its databases are, because their dumps replace the files. */
export function findUncovered(
  deployment: Data,
  targets: readonly RestoredTarget[],
  excluded: readonly string[],
  holds?: Holds,
): DataItem[] {
  const { data } = deployment;
  const isKept = (item: DataItem): boolean =>
    isExcluded(deployment, excluded, item) ||
    isCreatedEmpty(deployment, excluded, item) ||
    (isRestored(deployment, targets, item, holds) && !lacksOwnTarget(deployment, targets, excluded, item));
  const hasKeptFiles = (item: DataItem): boolean =>
    data.some(
      (files) => files.files_of !== null && isOn(item, files.files_of) && isRestored(deployment, targets, files, holds),
    );
  const hasDumps = ({ files_of: server }: DataItem): boolean =>
    server !== null &&
    (data.some((one) => isOn(one, server)) ||
      deployment.database_servers.some(({ id, persistence }) => id === server && persistence === 'none') ||
      targets.some((target) => serversOf(deployment, target).some(({ id }) => id === server)));
  return data.filter((item) => !isKept(item) && !hasKeptFiles(item) && !hasDumps(item));
}

export function judgeCoverage(
  snapshot: Data,
  targets: readonly RestoredTarget[],
  excluded: readonly string[],
): Statement {
  const { data } = snapshot;
  const uncovered = findUncovered(snapshot, targets, excluded);
  const [first] = uncovered;
  if (first !== undefined) {
    const failure = failed(
      `No backup covers ${listSome(uncovered.map(({ kind, name }) => `the ${kind} ${name}`))}. In the system’s settings, select a backup or exclude ${first.id} (blackstart system set).`,
      { uncovered: uncovered.map(({ id }) => id) },
    );
    return limitedTo(uncovered, failure);
  }
  if (data.length === 0 && targets.length > 0)
    return notChecked(
      'no-proof',
      'The snapshot lists no volumes, folders or databases, so the backups were not compared with production.',
    );
  const left = data.filter(
    (item) =>
      excluded.includes(item.id) || (isExcluded(snapshot, excluded, item) && !isRestored(snapshot, targets, item)),
  );
  const backedUp = data.filter(
    (item) => isRestored(snapshot, targets, item) || !isCreatedEmpty(snapshot, excluded, item),
  );
  const counts = (['database', 'volume', 'folder'] as const).flatMap((kind) => {
    const count = backedUp.filter(
      (item) => item.kind === kind && item.files_of === null && !left.includes(item),
    ).length;
    return count === 0 ? [] : [pluralize(count, kind, `${kind}s`)];
  });
  const none = left.length === 0 ? 'Production has no data that needs a backup.' : 'No data is backed up.';
  const covered = counts.length === 0 ? none : `Backups cover ${joinWithAnd(counts)}.`;
  const finding = targets.length === 0 ? notNeeded : passed;
  return finding(left.length === 0 ? covered : `${covered} Excluded: ${listSome(left.map(({ name }) => name))}.`);
}

/** A dump only brings back a server that could be read. The snapshot itself reports this for a server that has no other backup. */
export function judgeUnread(snapshot: Data, targets: readonly RestoredTarget[]): Statement[] {
  const servers = new Set(targets.flatMap((target) => serversOf(snapshot, target)));
  return [...servers].flatMap(({ id, is_unread }) =>
    is_unread === true
      ? notChecked(
          'not-read',
          `The database server ${id} could not be queried. Start it, allow its administrator to log in locally, then refresh the snapshot.`,
        )
      : [],
  );
}
