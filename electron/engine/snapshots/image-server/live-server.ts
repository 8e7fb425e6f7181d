/** Starts and stops the image server of a live recovery. A data folder has one, for all its systems. */
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { connect } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { EngineError } from '../../../contract/errors.ts';
import { withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { createTurns } from '../../base/platform/turns.ts';
import { startDaemon } from '../../base/tool/start-daemon.ts';
import { formatAddress, type ListenAddress, parseAddress, PORTS, requireFreeAddress } from './address.ts';
import { createIdentity, createPassword } from './identity.ts';
import { liveFolder, type LiveServer, readLiveServer, statePath } from './live-state.ts';
import { scriptPath, writeNodeScripts } from './node-setting.ts';
import { type ServedSystem, withSystem } from './served-images.ts';
import { recordServerEvent, type ServerHost } from './server-host.ts';
import { answerTimeoutSignal } from '../../base/platform/answer-timeout.ts';

const CHILD = fileURLToPath(new URL('./image-server-child.ts', import.meta.url));
const PROBE_MS = 5_000;
const CHANGE_MS = 60_000;

const takeTurn = createTurns();

/** Only our own server has a certificate from this CA, so its name need not be compared. */
export async function isServing({ host, port, ca }: LiveServer): Promise<boolean> {
  const socket = connect({ host, port, ca, checkServerIdentity: () => undefined });
  try {
    await once(socket, 'secureConnect', { signal: answerTimeoutSignal(PROBE_MS) });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

/** Waits for a start or a stop that this process has begun. */
export const readSettledServer = (dataDir: string): Promise<LiveServer | null> =>
  takeTurn(dataDir, async () => readLiveServer(dataDir));

async function waitForChange(server: LiveServer, change: 'start' | 'stop'): Promise<void> {
  const deadline = AbortSignal.timeout(CHANGE_MS);
  while ((await isServing(server)) !== (change === 'start')) {
    if (deadline.aborted)
      throw new EngineError('bad', `The image server on ${formatAddress(server)} did not ${change}.`, {
        hint: "Check this laptop's firewall and clock, then try again.",
      });
    await pause(100);
  }
}

function save({ dataDir }: ServerHost, server: LiveServer): void {
  if (isDeepStrictEqual(server, readLiveServer(dataDir))) return;
  withDiskErrors('saving the settings of the image server', () => {
    writeNodeScripts(liveFolder(dataDir), server);
    writeFileDurably(statePath(liveFolder(dataDir)), JSON.stringify(server));
  });
}

async function saveAndStart(host: ServerHost, server: LiveServer): Promise<void> {
  if (await isServing(server)) return save(host, server);
  await requireFreeAddress(server);
  recordServerEvent(host, { type: 'images.starting', data: { address: formatAddress(server) } });
  save(host, server);
  startDaemon([host.nodePath, '--disable-warning=ExperimentalWarning', CHILD, resolve(host.dataDir)]);
  return waitForChange(server, 'start');
}

/** @param requested Empty if any address will do. */
export function isAtAddress(server: LiveServer, requested: string): boolean {
  if (requested === '' || requested === server.requested) return true;
  return formatAddress(parseAddress(requested, PORTS.live)) === formatAddress(server);
}

export const refuseOtherAddress = (server: LiveServer, requested: string): EngineError =>
  new EngineError('refused', `The image server already has the address ${formatAddress(server)}.`, {
    hint: `To change it, run: blackstart images start --address ${requested}`,
  });

interface ServeRequest {
  served: ServedSystem;
  registries: readonly string[];
  requested: string;
  findAddress(): Promise<ListenAddress>;
}

async function createServer({ clock }: ServerHost, request: ServeRequest): Promise<LiveServer> {
  const identity = await createIdentity(await request.findAddress(), clock.now());
  const { requested } = request;
  return { ...identity, password: createPassword(), requested, is_stopped: false, registries: [], systems: [] };
}

/**
 * Adds a system, and starts the server unless it runs. It can be repeated.
 * @throws EngineError
 */
export function serveLive(host: ServerHost, request: ServeRequest): Promise<LiveServer> {
  const { served, requested } = request;
  return takeTurn(host.dataDir, async () => {
    const found = readLiveServer(host.dataDir);
    // A login that the operator has stopped does not come back in a later incident.
    const isOver = found?.is_stopped === true && found.systems.every(({ incident }) => incident !== served.incident);
    const before = found === null || isOver ? await createServer(host, request) : found;
    if (!isAtAddress(before, requested)) throw refuseOtherAddress(before, requested);
    const registries = [...new Set([...before.registries, ...request.registries])].toSorted();
    const server = { ...before, is_stopped: false, registries, systems: withSystem(before.systems, served) };
    const data = { address: formatAddress(server), system: served.system, snapshot: served.snapshot };
    if (!isDeepStrictEqual(server.systems, before.systems)) recordServerEvent(host, { type: 'images.serving', data });
    await saveAndStart(host, server);
    return server;
  });
}

/**
 * It keeps the login, and also the certificate unless the address changes.
 * @param address Empty to keep it.
 * @throws EngineError
 */
export function restartLive(host: ServerHost, address: string): Promise<void> {
  return takeTurn(host.dataDir, async () => {
    const before = requireLiveServer(host.dataDir);
    const wanted = address === '' ? before : parseAddress(address, before.port);
    const isMoved = formatAddress(wanted) !== formatAddress(before);
    const identity = isMoved ? await createIdentity(wanted, host.clock.now()) : {};
    await saveAndStart(host, { ...before, ...identity, is_stopped: false });
  });
}

/** @throws EngineError `not-found` */
export function requireLiveServer(dataDir: string): LiveServer {
  const server = readLiveServer(dataDir);
  if (server !== null) return server;
  throw new EngineError('not-found', 'This laptop serves no images.', {
    hint: 'To serve them in a recovery, use: blackstart recover SYSTEM --to kubernetes://CONTEXT --serve-images',
  });
}

/** @param then `keep` lets it restart unchanged, `renew` replaces its login, and `forget` deletes its login and key. */
export function stopLive(host: ServerHost, then: 'keep' | 'renew' | 'forget'): Promise<void> {
  return takeTurn(host.dataDir, async () => {
    const server = readLiveServer(host.dataDir);
    if (server === null) return;
    const data = { address: formatAddress(server), is_login_revoked: then !== 'keep' };
    recordServerEvent(host, { type: 'images.stopping', data });
    save(host, { ...server, is_stopped: true, password: then === 'renew' ? createPassword() : server.password });
    await waitForChange(server, 'stop');
    if (then !== 'forget') return;
    const folder = liveFolder(host.dataDir);
    rmSync(scriptPath(folder, 'setup'), { force: true });
    rmSync(statePath(folder), { force: true });
  });
}
