/** Installs production's settings, and makes sure that the operator can still log in. */
import { posix } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { isUnitName } from '../../../../contract/snapshot.ts';
import { parseAddressMap, withNewAddresses } from '../../../rebuild/addresses.ts';
import { type RebuildTask, resultOf, type TaskContext, waitUntil } from '../../../rebuild/task.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/task-values.ts';
import { listStoredLayers, type StoredLayer } from '../../../snapshots/store/layer-images.ts';
import { type ConfigFile, fileOfRoot } from '../../../snapshots/store/source.ts';
import { withNewOwners } from '../../systemd/rebuild/accounts.ts';
import { ACCOUNT_FILES } from '../account-files.ts';
import { PATIENCE_MS } from './merge-software.ts';
import { listReleaseScripts } from './releases.ts';
import { sendLayers } from './send-layers.ts';
import { listSettings, withNewInterface } from './settings-files.ts';
import { onTarget, openSetup, planFiles, readOperator, serverOf, STATE_FOLDER } from './target.ts';
import { listSome } from '../../../backups/contents/list-some.ts';

type LoginVerb = 'take_undone' | 'expose_login' | 'record_login' | 'confirm_policy';

/** The target undoes the policy well before this. */
const LOGIN_SECONDS = 150;
const UNDONE = [
  "No new login succeeded in time under production's firewall and SSH policy, so the target has undone both.",
  `All other settings are installed, and production's login policy is in ${STATE_FOLDER}/production-policy.tar.`,
  'If the recovery was only interrupted, retry this step.',
  "Otherwise allow this laptop's address and SSH port in both, and enable the firewall again. Then override this step with a reason.",
].join(' ');

const layersOf = ({ store, snapshot }: TaskContext, wanted: StoredLayer['kind']): StoredLayer[] =>
  listStoredLayers(store.images, snapshot()).filter(({ kind }) => kind === wanted);

export const createFolders: RebuildTask = (context) => sendLayers(context, layersOf(context, 'folders'));

async function adaptFiles(context: TaskContext, old: string, interfaces: readonly string[]): Promise<ConfigFile[]> {
  const addresses = parseAddressMap(readValue(context.values, 'address_map')) ?? {};
  const files = listSettings(context, await context.open()).map((file) => withNewAddresses(file, addresses));
  const now = interfaces.includes(old) ? old : (interfaces[0] ?? old);
  const renamed = files.map((file) => withNewInterface(file, old, now));
  const changed = renamed.flatMap((file, index) => (file === files[index] ? [] : file.path));
  if (changed.length > 0)
    context.print(`The network interface ${old} is replaced with ${now} in ${listSome(changed)}.`);
  return renamed;
}

export async function listStagedSettings(
  context: TaskContext,
  { operator, interfaces }: { operator: { account: string; port: string }; interfaces: readonly string[] },
): Promise<ConfigFile[]> {
  const setup = await openSetup(context);
  const files = await adaptFiles(context, setup.interface, interfaces);
  const logs = withNewOwners(
    context,
    setup.logs.map((log) => ({ ...fileOfRoot(log.path, ''), ...log })),
  );
  const plan = planFiles({
    operator: context.hosts === null ? [] : [operator.account],
    locked: context.records?.isAttack() === true ? ['yes'] : [],
    port: [operator.port],
    held: serverOf(context.snapshot()).cron_files,
    deleted: setup.deleted,
    disabled: setup.disabled,
    merged: ACCOUNT_FILES.map((name) => `/etc/${name}`),
    folders: ['/etc/ssh/sshd_config.d', ...new Set(files.map(({ path }) => posix.dirname(path)))],
    logs: logs.map(({ uid, gid, mode, path }) => `${uid}:${gid} ${mode.toString(8)} ${path}`),
    firewalls: serverOf(context.snapshot()).firewalls.filter(isUnitName),
  });
  // Replacing such a file would lose the ACL that it has in its layer, so only its content is written.
  const placed = files.map((file) =>
    setup.attributed.includes(file.path) ? { ...file, path: `/.plan/content${file.path}` } : file,
  );
  return [...placed, ...listReleaseScripts(operator), ...plan];
}

export const copySettings: RebuildTask = async (context) => {
  const target = await onTarget(context, async (host) => ({
    operator: await readOperator(host),
    interfaces: (await host.ask('interfaces')).stdout.toString().match(/^[\w.-]+$/gmu) ?? [],
  }));
  return sendLayers(context, layersOf(context, 'files'), await listStagedSettings(context, target));
};

async function askInNewLogin(context: TaskContext, verb: LoginVerb): Promise<string> {
  const { status, stdout, stderr } = await onTarget(context, (host) => host.ask(verb));
  if (status !== 0) throw new EngineError('bad', stderr);
  return stdout.toString().trim();
}

/** Returns null if the new policy stays. */
async function confirmPolicy(context: TaskContext): Promise<string | null> {
  let problem: string | null = null;
  const failure = await waitUntil(context, LOGIN_SECONDS, async () => {
    try {
      problem = (await askInNewLogin(context, 'confirm_policy')) === 'undone' ? UNDONE : null;
      return null;
    } catch (thrown) {
      if (thrown instanceof EngineError) return thrown.message;
      throw thrown;
    }
  });
  return failure === null ? problem : `The target accepts no new login. ${failure} Use its console.`;
}

export const installSettings: RebuildTask = async (context) => {
  const isGuarded = context.hosts !== null;
  if (isGuarded) {
    // A firewall that also cuts the open connection makes the step start again by itself.
    if ((await askInNewLogin(context, 'take_undone')) === 'undone') return { problem: UNDONE };
    await askInNewLogin(context, 'expose_login');
    await askInNewLogin(context, 'record_login');
  }
  const result = await context.run({ bytes: Buffer.alloc(0) }, PATIENCE_MS);
  if (!result.ok) return resultOf(result);
  const problem = isGuarded ? await confirmPolicy(context) : null;
  if (problem !== null) return { problem };
  if (isGuarded) context.print("A new login succeeded under production's firewall and SSH policy.");
  const failed = result.stdout.match(/(?<=^failed ).+/gmu)?.join(', ');
  if (failed === undefined) return {};
  if (context.isLive)
    return {
      problem: `The firewall ${failed} did not start. Start it on the target, then override this step with a reason.`,
    };
  context.print(`The firewall ${failed} does not start in this sandbox.`);
  return {};
};
