/** Creates the accounts of a snapshot. Each keeps its id if that is free, and its files follow it by name. */
import { formatIdMap, parseIdMap } from '../../../restore/staging/id-map.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { nulSeparated, type RebuildTask, resultOf, type TaskContext, type TaskResult } from '../../../rebuild/task.ts';
import { runtimeFacts } from '../../../runbooks/system-file/platforms/models.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/task-values.ts';
import { GROUP_MAP, USER_MAP } from '../../../runbooks/system-file/rebuild/rebuild-target.ts';

export const SANDBOX_IDS = 65_536;

async function create(
  { run, print, isLive }: TaskContext,
  capture: string,
  kind: string,
  wanted: readonly { name: string; id: number; more: string[] }[],
): Promise<TaskResult> {
  // Id 0 is always taken, so the host picks one that the sandbox has.
  const words = wanted.flatMap(({ name, id, more }) => [name, String(isLive || id < SANDBOX_IDS ? id : 0), ...more]);
  const result = await run(nulSeparated(words));
  if (!result.ok) return resultOf(result);
  const rows = result.stdout.split('\n').map((line) => line.split(':'));
  const ids = new Map([[0, 0]]);
  for (const { name, id } of wanted) {
    const now = Number(rows.find(([one]) => one === name)?.[2]);
    if (!Number.isInteger(now)) return { problem: `The ${kind} ${name} was not created. Create it, and retry.` };
    print(`The ${kind} ${name} has the id ${now}${now === id ? '' : `, instead of ${id} on the old host`}.`);
    ids.set(id, now);
  }
  return { captures: { [capture]: formatIdMap(ids) } };
}

export const createGroups: RebuildTask = (context) =>
  create(
    context,
    GROUP_MAP,
    'group',
    (runtimeFacts(context.snapshot()).groups ?? []).map(({ name, gid }) => ({ name, id: gid, more: [] })),
  );

export const createAccounts: RebuildTask = (context) =>
  create(
    context,
    USER_MAP,
    'account',
    (runtimeFacts(context.snapshot()).accounts ?? []).map(({ name, uid, group, groups, home, shell }) => ({
      name,
      id: uid,
      more: [group, groups.join(','), home, shell],
    })),
  );

export function withNewOwners({ values }: Pick<TaskContext, 'values'>, files: readonly ConfigFile[]): ConfigFile[] {
  const users = parseIdMap(readValue(values, USER_MAP));
  const groups = parseIdMap(readValue(values, GROUP_MAP));
  return files.map((file) => ({
    ...file,
    uid: users.get(file.uid) ?? file.uid,
    gid: groups.get(file.gid) ?? file.gid,
  }));
}
