/** Offers to restore a dropped table alone, because a recovery takes all tables of its database back in time. */
import { z } from 'zod';
import type { TargetFinding } from '../../../contract/target-tests.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { POSTGRES_CLIENT } from '../../databases/postgres/server/postgres-client.ts';
import type { Counts, DatabaseCounts } from '../../comparison/previous/counts.ts';
import { CountsStore, isTrusted } from '../../comparison/previous/kept-counts.ts';
import { isTable } from '../../backups/names/selection.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { ResolvedTarget } from '../../runbooks/system-file/targets/target-behaviour.ts';
import { locateBackup } from '../../snapshots/checks/unrestored/record-unrestored-files.ts';
import type { RunOnTarget } from './target-access.ts';

interface Laptop {
  dataDir: string;
  resolve(path: string): string;
  /** Fills in the runbook's parameters. */
  fill(text: string): string;
}

/** A series is named by its address, and by what tells it from others there. */
const Series = z.tuple([z.string()], z.unknown());

const tablesIn = ({ database, parts }: Counts): DatabaseCounts['tables'][] => [
  ...Map.groupBy(database?.tables ?? [], (table) => table.database).values(),
  ...parts.flatMap(tablesIn),
];

/** Returns nothing unless the target lacks fewer tables of the last accepted restore test than it still has. */
export async function offerDroppedTable(
  place: ResolvedTarget,
  { into, all_databases: isAll, backup, known_as: knownAs }: StageRequest,
  ask: RunOnTarget,
  laptop: Laptop,
): Promise<TargetFinding[]> {
  if (into !== POSTGRES_CLIENT.kind || isAll === true) return [];
  const [address = '', ...options] = locateBackup({ ...backup, at: laptop.fill(backup.at) }, laptop);
  const tested = listTestedDatabases(laptop.dataDir, address);
  if (tested.length === 0) return [];
  const present = (await ask(place, place.behaviour.ask?.([POSTGRES_CLIENT.names]) ?? [])) ?? [];
  const target = laptop.fill(knownAs);
  const named = tested.filter(([table]) => table?.database === (backup.database ?? target));
  const [best] = (named.length > 0 ? named : tested)
    .map((tables) => {
      const missing = tables.filter(({ name }) => !present.some((one) => isTable(one, name, '')));
      return { missing, kept: tables.length - missing.length };
    })
    .toSorted((a, b) => b.kept - a.kept);
  const [first] = best?.missing ?? [];
  if (best === undefined || first === undefined || best.missing.length > best.kept) return [];
  const source = [address, ...options.map((option) => laptop.fill(option))];
  const selection = ['--only', first.name, '--time', 'TIME', '--to', `postgres://USER@HOST/${target}`];
  const command = [
    'blackstart',
    'restore',
    ...source,
    ...(backup.wal === undefined ? [] : ['--wal', locateBackup({ at: laptop.fill(backup.wal) }, laptop)[0] ?? '']),
    ...(backup.database === undefined ? [] : ['--database', laptop.fill(backup.database)]),
    ...selection,
  ];
  const names = best.missing.map(({ name }) => name);
  const words = `The target lacks the ${names.length === 1 ? 'table' : 'tables'} ${listSome(names)}. This recovery also takes the other tables back in time. To keep their newer rows, restore one table alone instead, with a TIME before it was dropped. The command first shows the foreign keys that would break.`;
  return [{ about: 'content', outcome: 'warn', words, command }];
}

/** A test after the drop has not been accepted, so it does not hide the table. */
function listTestedDatabases(dataDir: string, address: string): DatabaseCounts['tables'][] {
  const own = new CountsStore(dataDir).list().filter(({ backup, copy }) => {
    const [at = ''] = Series.safeParse(parseJson(backup)).data ?? [];
    return isTrusted(copy) && `${at}/`.startsWith(address.replace(/\/*$/u, '/'));
  });
  const latest = new Map(own.map(({ backup, copy }) => [backup, copy.counts]));
  return [...latest.values()].flatMap(tablesIn);
}
