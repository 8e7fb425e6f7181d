/** Creates the accounts of a snapshot. Each keeps its id if that is free, and its files follow it by name. */
import { formatIdMap, parseIdMap } from '../../../restore/staging/id-map.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { runtimeFacts } from '../../../runbooks/system-file/platforms/models.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { inTurn } from '../../../rebuild/host-queues.ts';
import { nulSeparated, forEachInput, RebuildProblem } from '../../../rebuild/host.ts';
import { readValue, GROUP_MAP, USER_MAP } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

export const SANDBOX_IDS = 65_536;

const CREATE = {
  group: forEachInput(2, [scriptFile(new URL('./create-group.sh', import.meta.url))]),
  account: forEachInput(6, [scriptFile(new URL('./create-account.sh', import.meta.url))]),
};

/** Returns the map from the old ids to the new ones. */
async function create(
  { host, print, isLive }: RebuildContext,
  kind: keyof typeof CREATE,
  wanted: readonly { name: string; id: number; more: string[] }[],
): Promise<string> {
  // Id 0 is always taken, so the host picks one that the sandbox has.
  const words = wanted.flatMap(({ name, id, more }) => [name, String(isLive || id < SANDBOX_IDS ? id : 0), ...more]);
  const { stdout } = await host.run(`Create missing ${kind}s`, CREATE[kind], nulSeparated(words));
  const rows = stdout.split('\n').map((line) => line.split(':'));
  const ids = new Map([[0, 0]]);
  for (const { name, id } of wanted) {
    const now = Number(rows.find(([one]) => one === name)?.[2]);
    if (!Number.isInteger(now)) throw new RebuildProblem(`The ${kind} ${name} was not created. Create it, and retry.`);
    print(`The ${kind} ${name} has the id ${now}${now === id ? '' : `, instead of ${id} on the old host`}.`);
    ids.set(id, now);
  }
  return formatIdMap(ids);
}

export function createAccounts(context: RebuildContext): Promise<void> {
  const facts = runtimeFacts(context.snapshot());
  const groups = (facts.groups ?? []).map(({ name, gid }) => ({ name, id: gid, more: [] }));
  const accounts = (facts.accounts ?? []).map(({ name, uid, group, groups: others, home, shell }) => ({
    name,
    id: uid,
    more: [group, others.join(','), home, shell],
  }));
  return inTurn(context, 'accounts', async () => {
    context.capture({ [GROUP_MAP]: await create(context, 'group', groups) });
    context.capture({ [USER_MAP]: await create(context, 'account', accounts) });
  });
}

export function withNewOwners({ values }: Pick<RebuildContext, 'values'>, files: readonly ConfigFile[]): ConfigFile[] {
  const users = parseIdMap(readValue(values, USER_MAP));
  const groups = parseIdMap(readValue(values, GROUP_MAP));
  return files.map((file) => ({
    ...file,
    uid: users.get(file.uid) ?? file.uid,
    gid: groups.get(file.gid) ?? file.gid,
  }));
}
