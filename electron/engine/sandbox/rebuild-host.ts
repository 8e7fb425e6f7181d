/** Starts the throwaway host for a rebuild, and makes sure that a failure on it is not due to the machine. */
import { join } from 'node:path';
import { describeError, EngineError } from '../../contract/errors.ts';
import type { ScratchSpec } from '../../contract/front-matter.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { lastWords } from '../base/tool/last-words.ts';
import { askProgram, type ProgramAnswer } from '../base/tool/start-attached.ts';
import { SnapshotCatalog } from '../snapshots/store/catalog.ts';
import { processorOfMachine, processorOfPlatform } from '../snapshots/store/processors.ts';
import { type ConnectToHost, createConnector } from './connect-to-host.ts';
import { findMemoryShortage, FREE_MEMORY, planStorage, type StoragePlan } from './plan-storage.ts';
import { type Laptop, SandboxServer } from './sandbox-server.ts';
import { MISSING_PROGRAMS, TRY_ENGINE } from './scripts/engine.ts';
import { installStandIns, standInMounts } from './stand-ins.ts';
import {
  enterHost,
  enterNetwork,
  type HostPlan,
  MissingPrerequisiteError,
  startLocalHost,
  type ThrowawayHost,
} from './throwaway-host.ts';

export type HostSpec = Extract<ScratchSpec, { kind: 'host' }>;

export interface SystemHost extends ThrowawayHost {
  connect: ConnectToHost;
}

/**
 * @param isTrial Whether to test that the latest snapshot can run there.
 * @throws MissingPrerequisiteError for this laptop, or EngineError `refused` for a sandbox server.
 */
export async function startHostFor(
  { system, runs, on }: HostSpec,
  laptop: Laptop,
  isTrial: boolean,
): Promise<SystemHost> {
  const snapshots = new SnapshotCatalog(laptop.dataDir).list(system).toSorted((a, b) => a.id.localeCompare(b.id));
  const latest = snapshots.at(-1);
  const storage = planStorage(snapshots, on === undefined);
  const shared = on === undefined ? standInMounts(latest, laptop.env) : [];
  const plan: HostPlan = { kind: runs, mounts: [...storage.mounts, ...shared] };
  const server = on === undefined ? null : new SandboxServer(on, laptop);
  await server?.refuseProduction(snapshots);
  let host: ThrowawayHost | undefined;
  try {
    host = await (server?.start(plan) ?? startLocalHost(plan, join(laptop.dataDir, 'scratch'), laptop.env));
    if (isTrial) await requireFit(host, { runs, latest, storage }, server ?? laptop);
    const machine = { where: server?.name ?? 'this laptop', env: laptop.env };
    const lacking = latest && (await installStandIns(latest, shellIn(host, server ?? laptop), machine));
    if (typeof lacking === 'string') throw new MissingPrerequisiteError(lacking);
    return { ...host, connect: connectorOf(host, server, laptop) };
  } catch (thrown) {
    await host?.stop();
    if (server === null || !(thrown instanceof MissingPrerequisiteError)) throw thrown;
    throw new EngineError('refused', `${server.name} cannot be used as a sandbox. Requires: ${describeError(thrown)}`, {
      hint: 'Fix this, or remove the server from "rehearsal.places" to rehearse on this laptop.',
    });
  }
}

function connectorOf(host: ThrowawayHost, server: SandboxServer | null, laptop: Laptop): ConnectToHost {
  const inNetwork = (command: string[]): string[] => {
    const argv = [...enterNetwork(host), ...command];
    return server?.shell(argv.slice(1)) ?? argv;
  };
  return createConnector(laptop, { inNetwork, shell: shellIn(host, server ?? laptop) });
}

function shellIn(host: ThrowawayHost, on: SandboxServer | Laptop): (...args: string[]) => Promise<ProgramAnswer> {
  return async (...args) => {
    const argv = [...enterHost(host), 'sh', '-c', ...args];
    if (!(on instanceof SandboxServer)) return askProgram(argv, on.env);
    const { ok, stdout, stderr } = await on.ask(...argv.slice(1));
    return { status: ok ? 0 : 1, stdout: stdout.text, stderr: stderr.text };
  };
}

async function requireFit(
  host: ThrowawayHost,
  { runs, latest, storage }: { runs: HostSpec['runs']; latest: Snapshot | undefined; storage: StoragePlan },
  on: SandboxServer | Laptop,
): Promise<void> {
  const where = on instanceof SandboxServer ? on.name : 'this laptop';
  const inside = shellIn(host, on);
  const mismatch = latest === undefined ? null : findMismatch(latest, host, where);
  if (mismatch !== null) throw new MissingPrerequisiteError(mismatch);
  const shortage =
    storage.inMemory.length === 0 ? null : findMemoryShortage(storage, (await inside(FREE_MEMORY)).stdout);
  if (shortage !== null) throw new MissingPrerequisiteError(shortage);
  const missing = (await inside(MISSING_PROGRAMS, runs)).stdout.trim();
  if (missing !== '')
    throw new MissingPrerequisiteError(
      `Packages on ${where}. Install: ${missing.split('\n').join(', ').slice(0, 400)}.`,
    );
  const tried = runs === 'containers' ? await inside(TRY_ENGINE, 'bridge') : null;
  if (tried !== null && tried.status !== 0)
    throw new MissingPrerequisiteError(
      `A container engine on ${where} that works in a user namespace. Error: ${lastWords(tried.stderr)}.`,
    );
}

function findMismatch({ host, images, data }: Snapshot, sandbox: ThrowawayHost, where: string): string | null {
  const processor = processorOfMachine(sandbox.processor);
  const other = [host, ...images]
    .map((one) => processorOfPlatform(one?.platform ?? '') || processor)
    .find((one) => one !== processor);
  if (other !== undefined)
    return `A sandbox server with an ${other} processor under "rehearsal.places". The processor of ${where} is ${processor}.`;
  // Loading an image needs room for its archive as well.
  const needed = [...images, ...images, ...data].reduce((sum, { size }) => sum + (size ?? 0), 0);
  return needed <= sandbox.freeBytes ? null : `${Math.ceil(needed / 1e9)} GB of free disk space on ${where}.`;
}
