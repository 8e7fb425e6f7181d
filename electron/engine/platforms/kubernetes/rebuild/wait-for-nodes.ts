/** Waits until the nodes can pull from this laptop, and tells the operator what they need for that. */
import { EngineError } from '../../../../contract/errors.ts';
import { nodeCommand } from '../../../../contract/image-server.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { liveFolder } from '../../../snapshots/image-server/live-state.ts';
import { scriptPath } from '../../../snapshots/image-server/node-setting.ts';
import { sandboxFolder } from '../../../snapshots/image-server/sandbox-server.ts';
import { servedTag } from '../../../snapshots/image-server/served-images.ts';
import { recordServerEvent } from '../../../snapshots/image-server/server-host.ts';
import { apply } from './apply.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { registryOf, samplesOf } from './images.ts';
import { type Fields, nameOf, recordsAt } from './objects.ts';
import { LOGIN_SECRET } from './planned-objects.ts';
import { findLogin, repositoryOf } from './registry.ts';
import { HOW_TO_SWITCH, requestedAddress, serveImages, serverHostOf } from './serve-images.ts';
import { loginSecret, testRegistry, tryPulls } from './test-pulls.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

/** Nobody may be watching a rehearsal. */
const WAIT_MINUTES = { live: 30, rehearsal: 2 };
const MAX_PAUSE_MS = 15_000;
/** The nodes are tested one after another, so that the test pods fit a quota. */
const MAX_NODES = 10;

function takesPods(node: Fields, platforms: readonly string[]): boolean {
  const platform = ['operatingSystem', 'architecture'].map((key) => textAt(node, 'status', 'nodeInfo', key)).join('/');
  // A node that is cordoned or not ready has a taint too.
  const isTainted = recordsAt(node, 'spec', 'taints').some(({ effect }) => effect !== 'PreferNoSchedule');
  return !isTainted && platforms.includes(platform);
}

/** Returns the part of a pod's spec for each test. If no node is known to fit, the scheduler selects one. */
async function listPlacements(context: RebuildContext): Promise<Fields[]> {
  const { platforms } = namespaceOf(context.snapshot());
  const nodes = ((await new Cluster(context).tryGet(['nodes'])) ?? []).filter((node) => takesPods(node, platforms));
  if (nodes.length === 0) return [{ tolerations: [{ operator: 'Exists' }] }];
  return nodes.slice(0, MAX_NODES).map((node) => ({ nodeName: nameOf(node) }));
}

function listTestImages(context: RebuildContext): string[] {
  const samples = samplesOf(context.snapshot());
  if (context.isLive) return samples.map(({ id, name }) => `${name.registry}/${name.path}:${servedTag(id)}`);
  return samples.slice(0, 1).map(({ id, name }) => `${repositoryOf(registryOf(context), name)}:${servedTag(id)}`);
}

async function applyLogin(context: RebuildContext): Promise<void> {
  await apply(context, [loginSecret(findLogin(context, registryOf(context)) ?? '{}')]);
}

/**
 * Returns why a pull failed, or undefined.
 * @param mayBeDown The setting restarts k3s and RKE2, and their API server with them.
 */
async function findPullProblem(context: RebuildContext, spec: Fields, mayBeDown: boolean): Promise<string | undefined> {
  try {
    const problems = await tryPulls(context, listTestImages(context), spec);
    return problems.find((one) => one !== null);
  } catch (thrown) {
    if (mayBeDown && thrown instanceof EngineError && thrown.code === 'bad') return thrown.message;
    throw thrown;
  }
}

/**
 * Does nothing if the run uses a registry.
 * @throws EngineError `bad` if the time runs out
 */
export async function waitForImageServer(context: RebuildContext): Promise<void> {
  if (requestedAddress(context) === null) return;
  const { isLive, store, clock, signal, print } = context;
  const { address } = isLive ? await serveImages(context) : registryOf(context);
  if (!isLive) await applyLogin(context);
  const imagePullSecrets = isLive ? [] : [{ name: LOGIN_SECRET }];
  const folder = isLive ? liveFolder(store.dataDir) : sandboxFolder(store.dataDir, address);
  const fix = `Let the nodes reach ${address}, and install the setting on each with: ${nodeCommand(scriptPath(folder, 'setup'))}`;
  const minutes = WAIT_MINUTES[isLive ? 'live' : 'rehearsal'];
  const deadline = clock.uptime() + minutes * 60_000;
  const placements = await listPlacements(context);
  let hasAdvised = false;
  for (const placement of placements)
    for (let round = 1; ; round += 1) {
      const problem = await findPullProblem(context, { ...placement, imagePullSecrets }, hasAdvised);
      if (problem === undefined) break;
      const node = textAt(placement, 'nodeName');
      const what = `${node === undefined ? 'The cluster' : `The node ${node}`} cannot pull images from this laptop.`;
      if (signal.aborted || clock.uptime() >= deadline)
        throw new EngineError('bad', `${what} ${problem}`, { hint: isLive ? `${HOW_TO_SWITCH} ${fix}` : fix });
      if (round === 1) {
        const advice = [`${what} The run waits up to ${minutes} minutes, and continues when it can.`, fix];
        recordServerEvent(serverHostOf(context), { type: 'images.waiting', data: { address, advice } });
        for (const line of [problem, ...advice]) print(line);
        hasAdvised = true;
      }
      await clock.sleep(Math.min(MAX_PAUSE_MS, round * 1_000), signal);
    }
  print(`A pull from this laptop succeeded on ${pluralize(placements.length, 'node', 'nodes')}.`);
}

/** Returns the captures that say under which names the cluster pulls the images. */
export async function testPulls(context: RebuildContext): Promise<Record<string, string>> {
  if (requestedAddress(context) === null) return testRegistry(context);
  if (context.isLive) {
    await waitForImageServer(context);
    return { renamed_registries: '', pulls_with_login: 'false' };
  }
  // The isolation has tested the pull, but the snapshot may have brought a Secret of the same name.
  await applyLogin(context);
  const origins = samplesOf(context.snapshot()).map(({ name }) => name.registry);
  return { renamed_registries: origins.join(' '), pulls_with_login: 'true' };
}
