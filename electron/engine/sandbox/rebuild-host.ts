/** Starts the throwaway host for the systems of one server, and makes sure that a failure on it is not due to the machine. */
import { existsSync } from 'node:fs';
import type { Snapshot } from '../../contract/snapshot.ts';
import { lastWords } from '../base/tool/last-words.ts';
import { modelOf, runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import { isSameHost } from '../snapshots/links/provides.ts';
import { SnapshotCatalog } from '../snapshots/store/catalog.ts';
import { processorOfMachine, processorOfPlatform } from '../snapshots/store/processors.ts';
import { formatBytes } from '../../contract/wording.ts';
import { howToChooseSandbox } from '../../contract/setup-commands.ts';
import { shellCommand } from '../../contract/quoting.ts';
import { readChunks } from '../base/files/file-access.ts';
import { attempt } from '../base/platform/attempt.ts';
import type { ProgramAnswer } from '../base/tool/start-attached.ts';
import { ImageStore } from '../snapshots/store/images.ts';
import { listStoredLayers } from '../snapshots/store/layer-images.ts';
import type { ConnectToHost } from './connect-to-host.ts';
import { BaselineStore } from '../comparison/store.ts';
import { listUsedIds, planIdMap } from './id-map.ts';
import { Machine } from './machine.ts';
import {
  findMemoryShortage,
  FREE_MEMORY,
  planStorage,
  selectAttributed,
  type StoragePlan,
  storedByServer,
} from './plan-storage.ts';
import type { Laptop } from './sandbox-server.ts';
import { MISSING_PROGRAMS, TRY_ENGINE } from './scripts/engine.ts';
import { installStandIns, standInMounts } from './stand-ins.ts';
import {
  type HostPlan,
  type HostSpec,
  MissingPrerequisiteError,
  type ThrowawayHost,
  type HostMount,
} from './throwaway-host.ts';
import { START_SERVICES, UNPACK } from './scripts/host-scripts.ts';
import { STANDBY_DATA, STANDBY_DATA_IN_SANDBOX } from '../../contract/standby.ts';

export interface SystemHost extends ThrowawayHost {
  connect: ConnectToHost;
}

export interface SizedHostSpec extends HostSpec {
  /** The bytes that the system needs on the host, and that its restores need on the laptop. Only a trial uses them. */
  sizes?: { target: number; laptop: number };
}

/** A system that is rebuilt on a throwaway host. */
export interface Guest extends SizedHostSpec {
  /** Oldest first. A rehearsal may select any of them. */
  snapshots: Snapshot[];
}

interface HostRequest extends Pick<HostPlan, 'network'> {
  /** In recovery order, so that a dependency gets the machine's space first. */
  guests: readonly Guest[];
  /** Those on the machine's other hosts. */
  neighbours?: readonly Guest[];
  /** Whether to test that the latest snapshots can run there. */
  isTrial: boolean;
}

interface StartedHost {
  /** Null if no guest can run. */
  host: ThrowawayHost | null;
  /** What the machine lacks for each guest that it cannot run. */
  lacking: Map<Guest, string>;
}

export function readGuest(spec: SizedHostSpec, dataDir: string): Guest {
  const snapshots = new SnapshotCatalog(dataDir).list(spec.system);
  return { ...spec, snapshots: snapshots.toSorted((a, b) => a.id.localeCompare(b.id)) };
}

/** @throws MissingPrerequisiteError for this laptop, or EngineError `refused` for a sandbox server. */
export async function startHostFor(spec: SizedHostSpec, laptop: Laptop, isTrial: boolean): Promise<SystemHost> {
  const machine = new Machine(spec.on, laptop);
  const guest = readGuest(spec, laptop.dataDir);
  await machine.server?.refuseProduction(guest.snapshots);
  const { host, lacking } = await startHost(machine, { guests: [guest], isTrial });
  if (host === null) throw machine.toError(lacking.get(guest) ?? '');
  return { ...host, connect: machine.connectorOf(host) };
}

export async function startHost(machine: Machine, request: HostRequest): Promise<StartedHost> {
  const { guests, neighbours = [], isTrial } = request;
  const { host, lacking } = await bootForMost(machine, request);
  if (host === null) return { host, lacking };
  const admitted = [...neighbours];
  const trials = new Map<Guest['runs'], string | null>();
  const hasOwnSoftware = guests.some((guest) => guest.runs === 'server' && !lacking.has(guest));
  const prepare = async (guest: Guest): Promise<string | null> => {
    if (isTrial) {
      const mismatch =
        findOtherProcessor(machine, host, guest) ?? (await findShortage(machine, host, [...admitted, guest]));
      if (mismatch !== null) return mismatch;
    }
    if (hasOwnSoftware) return null;
    if (isTrial && !trials.has(guest.runs)) trials.set(guest.runs, await tryPrograms(machine, host, guest.runs));
    return trials.get(guest.runs) ?? prepareStandIns(machine, host, guest);
  };
  try {
    for (const guest of guests.filter((one) => !lacking.has(one))) {
      const need = await prepare(guest);
      if (need === null) admitted.push(guest);
      else lacking.set(guest, need);
    }
  } catch (thrown) {
    await host.stop();
    throw thrown;
  }
  if (lacking.size < guests.length) return { host, lacking };
  await host.stop();
  return { host: null, lacking };
}

const LEFT_OUT: readonly Guest['runs'][][] = [
  [],
  ['server'],
  ['server', 'systemd'],
  ['server', 'containers'],
  ['server', 'systemd', 'containers'],
];

/** A machine that cannot run systemd may still run the containers, and the reverse. */
async function bootForMost(machine: Machine, { guests, network }: HostRequest): Promise<StartedHost> {
  const lacking = new Map<Guest, string>();
  const attempts = new Set<string>();
  for (const kinds of LEFT_OUT) {
    const tried = guests.filter(({ runs }) => !kinds.includes(runs));
    const key = tried.map(({ runs }) => runs).join();
    if (attempts.has(key) || tried.length === 0) continue;
    attempts.add(key);
    try {
      const host = await boot(machine, tried, network);
      for (const guest of tried) lacking.delete(guest);
      return { host, lacking };
    } catch (thrown) {
      if (!(thrown instanceof MissingPrerequisiteError)) throw thrown;
      for (const guest of tried) lacking.set(guest, suggestServer(machine, guest, guests, thrown.message));
    }
  }
  return { host: null, lacking };
}

async function boot(machine: Machine, guests: readonly Guest[], network: string | undefined): Promise<ThrowawayHost> {
  const server = guests.find(({ runs }) => runs === 'server');
  if (server === undefined) return machine.start({ ...planHost(machine, guests), network });
  const host = await machine.start({
    kind: 'server',
    mounts: [...idMapOf(machine, guests), ...standbyMounts(guests)],
    network,
  });
  try {
    const mismatch = findOtherProcessor(machine, host, server);
    if (mismatch !== null) throw new MissingPrerequisiteError(mismatch);
    await bootStoredSoftware(machine, host, server.snapshots.at(-1), storageOf(machine, guests).mounts);
    return host;
  } catch (thrown) {
    await host.stop();
    throw thrown;
  }
}

/** Containers need no engine on the machine if their server is rehearsed too. */
function suggestServer({ laptop }: Machine, guest: Guest, guests: readonly Guest[], need: string): string {
  if (!need.startsWith('A container engine') || guests.some(({ runs }) => runs === 'server')) return need;
  const catalog = new SnapshotCatalog(laptop.dataDir);
  const own = guest.snapshots.at(-1)?.host ?? null;
  const server = catalog
    .systems()
    .flatMap((system) => catalog.latest(system) ?? [])
    .find((snapshot) => modelOf(snapshot).sandbox === 'server' && isSameHost(snapshot.host, own));
  if (server === undefined) return need;
  return `${need} To use production's own engine instead, run: blackstart rehearse ${server.system} ${guest.system}`;
}

function storageOf({ server, laptop }: Machine, guests: readonly Guest[]): StoragePlan {
  const stored = guests.flatMap(({ system, runs, snapshots }) => {
    if (runs !== 'server') return snapshots;
    const attributed = selectAttributed(new BaselineStore(laptop.dataDir).latest(system)?.measurement.files ?? []);
    return snapshots.map((one) => storedByServer(one, attributed));
  });
  return planStorage(stored, server === null);
}

function idMapOf({ laptop }: Machine, guests: readonly Guest[]): HostMount[] {
  const baselines = new BaselineStore(laptop.dataDir);
  const used = guests.flatMap(({ system, snapshots }) =>
    snapshots.slice(-1).flatMap((snapshot) => [...listUsedIds(snapshot, baselines.latest(system)?.measurement)]),
  );
  return planIdMap(used);
}

const standbyMounts = (guests: readonly Guest[]): HostMount[] =>
  guests.some(({ is_standby }) => is_standby) ? [['standby', STANDBY_DATA, STANDBY_DATA_IN_SANDBOX]] : [];

function planHost(machine: Machine, guests: readonly Guest[]): HostPlan {
  const local = machine.server === null ? guests : [];
  const programs = local.flatMap(({ snapshots }) => standInMounts(snapshots.at(-1), machine.laptop.env));
  return {
    kind: [...new Set(guests.map(({ runs }) => runs))],
    mounts: [...storageOf(machine, guests).mounts, ...programs, ...idMapOf(machine, guests), ...standbyMounts(guests)],
  };
}

async function prepareStandIns(machine: Machine, host: ThrowawayHost, { snapshots }: Guest): Promise<string | null> {
  const latest = snapshots.at(-1);
  if (latest === undefined) return null;
  return installStandIns(latest, (script) => machine.shell(host, script), {
    where: machine.name,
    env: machine.laptop.env,
  });
}

async function tryPrograms(machine: Machine, host: ThrowawayHost, runs: Guest['runs']): Promise<string | null> {
  const missing = (await machine.shell(host, MISSING_PROGRAMS, runs)).stdout.trim();
  if (missing !== '') return `Packages on ${machine.name}. Install: ${missing.split('\n').join(', ').slice(0, 400)}.`;
  if (runs !== 'containers') return null;
  const { status, stderr } = await machine.shell(host, TRY_ENGINE, 'bridge');
  if (status === 0) return null;
  return `A container engine on ${machine.name} that works in a user namespace. Error: ${lastWords(stderr)}.`;
}

function findOtherProcessor({ name }: Machine, sandbox: ThrowawayHost, { system, snapshots }: Guest): string | null {
  const { host, images = [] } = snapshots.at(-1) ?? {};
  const processor = processorOfMachine(sandbox.processor);
  const other = [host, ...images]
    .map((one) => processorOfPlatform(one?.platform ?? '') || processor)
    .find((one) => one !== processor);
  if (other === undefined) return null;
  return `A sandbox server with an ${other} processor. The processor of ${name} is ${processor}. ${howToChooseSandbox(system)}`;
}

export function spaceForGuests(guests: readonly Pick<Guest, 'sizes'>[], isLaptop: boolean): number {
  const sizes = guests.flatMap((guest) => guest.sizes ?? []);
  const forRestores = isLaptop ? Math.max(0, ...sizes.map(({ laptop }) => laptop)) : 0;
  return sizes.reduce((sum, { target }) => sum + target, forRestores);
}

async function findShortage(machine: Machine, host: ThrowawayHost, guests: readonly Guest[]): Promise<string | null> {
  const needed = spaceForGuests(guests, machine.server === null);
  // A standby has most of its data already. Its space was checked when it was set, and each restore checks its own.
  if (needed > host.freeBytes && standbyMounts(guests).length === 0) {
    const space = `${formatBytes(needed)} of free disk space on ${machine.name} (${formatBytes(host.freeBytes)} is free)`;
    return machine.server === null
      ? `${space}, or a sandbox server. ${howToChooseSandbox(guests.at(-1)?.system)}`
      : `${space}.`;
  }
  const storage = storageOf(machine, guests);
  if (storage.inMemory.length === 0) return null;
  return findMemoryShortage(storage, (await machine.shell(host, FREE_MEMORY)).stdout);
}

function listBaseLayers(dataDir: string, snapshot: Snapshot): string[] {
  const { storedPackages = [] } = runtimeFacts(snapshot);
  const base = new Set(storedPackages.flatMap(({ name, is_base }) => (is_base === true ? name : [])));
  const layers = attempt(() => listStoredLayers(new ImageStore(dataDir), snapshot)) ?? [];
  return layers.flatMap(({ kind, name, path }) => (kind === 'package' && base.has(name) ? path : []));
}

async function* concatenate(paths: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const path of paths) yield* readChunks(path);
}

function requireSuccess({ name }: Machine, { status, stdout, stderr }: ProgramAnswer): void {
  if (status === 0) return;
  const need = /^needs (.{1,400})/mu.exec(stdout)?.[1]?.replace('HERE', () => name);
  throw new MissingPrerequisiteError(
    need ?? `A sandbox on ${name} that boots production's software. Error: ${lastWords(stderr)}.`,
  );
}

/**
 * Boots a throwaway host from the base packages of a server's snapshot. The rebuild's steps add everything else.
 * @param host It was started with the kind `server`, so it waits for its software.
 * @throws MissingPrerequisiteError
 */
async function bootStoredSoftware(
  machine: Machine,
  host: ThrowawayHost,
  snapshot: Snapshot | undefined,
  mounts: readonly HostMount[],
): Promise<void> {
  const layers = snapshot === undefined ? [] : listBaseLayers(machine.laptop.dataDir, snapshot);
  if (layers.length === 0 || !layers.every((path) => existsSync(path)))
    throw new MissingPrerequisiteError("A snapshot with the server's software. Run: blackstart system refresh");
  const storage = machine.server === null ? 'memory' : 'disk';
  const archive = { stream: concatenate(layers) };
  requireSuccess(machine, await machine.feed(host, ['-c', UNPACK, 'sh', storage], archive));
  // A server can have more folders than fit on a command line.
  const script = `${shellCommand(['set', '--', 'server', ...mounts.flat()])}\n${START_SERVICES}`;
  requireSuccess(machine, await machine.feed(host, ['-s'], { bytes: Buffer.from(script) }));
}
