/** Probes whether the old host still answers, because two live sites would both accept writes and run jobs. */
import { connect } from 'node:net';
import type { OldSiteProbe } from '../../contract/rebuild.ts';
import { errorCode } from '../base/platform/attempt.ts';
import type { HostAddress } from '../runbooks/system-file/rebuild/host-params.ts';
import { ownAddresses } from './addresses.ts';
import { resolveHost } from './inspect-host.ts';
import type { ProbeRequest } from './platform.ts';
import { answerTimeoutSignal } from '../base/platform/answer-timeout.ts';
import { BEHIND_JUMP_HOST, findSshRoute } from '../base/tool/ssh/ssh-route.ts';
import { inChunks } from '../base/platform/in-chunks.ts';

const PATIENCE_MS = 2_000;
const SILENCE_VALID_MS = 5_000;
const PORTS_AT_ONCE = 100;

/** These errors say nothing about the host: its name has no address, or this laptop has no route to it. */
const UNTOLD = ['ENOTFOUND', 'EAI_AGAIN', 'ENETUNREACH'];

/** These errors only come after a wait. */
const SILENT = ['ABORT_ERR', 'EHOSTUNREACH'];

type PortState = 'open' | 'closed' | 'silent' | 'unknown';
type ProbePort = (host: string, port: number, signal: AbortSignal) => Promise<PortState>;

function stateAfter(error: Error): PortState {
  const code = errorCode(error);
  if (UNTOLD.includes(code)) return 'unknown';
  return SILENT.includes(code) ? 'silent' : 'closed';
}

function probePort(host: string, port: number, signal: AbortSignal): Promise<PortState> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, signal: AbortSignal.any([signal, answerTimeoutSignal(PATIENCE_MS)]) });
    socket.once('error', (error) => resolve(stateAfter(error)));
    socket.once('connect', () => {
      socket.destroy();
      resolve('open');
    });
  });
}

/** Returns null if this laptop cannot tell. */
export async function answers(host: string, port: number, signal: AbortSignal): Promise<boolean | null> {
  const state = await probePort(host, port, signal);
  return state === 'unknown' ? null : state === 'open';
}

/** The pre-flight check and two steps can probe within moments. They wait for a lost host only once. */
export function rememberSilence(probe: ProbePort, now: () => number): ProbePort {
  const silentAt = new Map<string, number>();
  return async (host, port, signal) => {
    const key = `${host} ${port}`;
    const age = now() - (silentAt.get(key) ?? -Infinity);
    if (age >= 0 && age < SILENCE_VALID_MS) return 'silent';
    const state = await probe(host, port, signal);
    if (state === 'silent' && !signal.aborted) silentAt.set(key, now());
    else silentAt.delete(key);
    return state;
  };
}

// The wall clock also advances while the laptop sleeps.
const probeOldPort = rememberSilence(probePort, Date.now);

/** Returns why a direct connection may fail although the host is up, or null. */
async function whyIndirect(
  { system, settings, env }: ProbeRequest,
  { destination }: HostAddress,
): Promise<string | null> {
  const place = system.places?.[settings.on];
  if (typeof place === 'object' && 'ssh' in place && place.via !== undefined) return BEHIND_JUMP_HOST;
  const route = await findSshRoute({ destination, options: [] }, env);
  return 'obstacle' in route ? route.obstacle : null;
}

export const unknownState = (why: string, advice = 'Check it yourself.'): OldSiteProbe => ({
  state: 'unknown',
  text: `The state of the old site is unknown, because ${why}. ${advice}`,
});

export async function probeOldHost(request: ProbeRequest): Promise<OldSiteProbe | null> {
  const { hosts, snapshot, signal } = request;
  if (hosts === null) return null;
  const { old, now } = hosts;
  if (old.host === '') return unknownState('the system file does not have its address');
  if (old.host === now.host && Number(old.port || 22) === Number(now.port || 22)) return null;
  const published = snapshot.workloads
    .flatMap(({ ports }) => ports)
    .filter(({ protocol, address, port }) => protocol === 'tcp' && port > 0 && !/^(?:127\.|\[?::1)/u.test(address))
    .map(({ port }) => port);
  // Without a published port, only a host that is off or fenced shows that nothing runs there.
  const ports = published.length === 0 ? [Number(old.port || 22)] : [...new Set(published)];
  const probe = async (host: string) => {
    const results: Awaited<ReturnType<typeof probeOldPort>>[] = [];
    for (const some of inChunks(ports, PORTS_AT_ONCE))
      results.push(...(await Promise.all(some.map((port) => probeOldPort(host, port, signal)))));
    return { host, isTold: !results.includes('unknown'), open: ports.filter((_, index) => results[index] === 'open') };
  };
  // A lookup that gets no answer must not pass for a silent host.
  const isResolved = (await resolveHost(old.host)) !== null;
  const byName = isResolved ? await probe(old.host) : null;
  const targetAddress = await request.findTargetAddress();
  // The name may be an alias in the SSH configuration, or DNS may be down.
  const known = ownAddresses(snapshot).filter((address) => address !== targetAddress);
  const probed = byName?.isTold === true ? [byName] : await Promise.all(known.map(probe));
  // Stopping the containers has always been enough for a config that publishes a port, so SSH does not block that.
  const isHiddenByEngine =
    published.length === 0 &&
    snapshot.workloads.some((workload) => workload.ports.some((port) => port.is_default_address));
  if (isHiddenByEngine && probed.some(({ open }) => open.length > 0))
    return unknownState('its server is up, and its ports are private', 'Check there that its containers are stopped.');
  for (const { host, open } of probed)
    if (open.length > 0)
      return {
        state: 'answers',
        text: `The old site still answers at ${host} on port ${open.join(', ')}. Stop or fence it.`,
      };
  const silent = probed.filter(({ isTold }) => isTold);
  const why =
    (await whyIndirect(request, old)) ??
    (silent.length === 0 ? `this laptop cannot resolve ${old.host} or has no route to it` : null);
  const listed = ports.join(', ');
  if (why !== null) return unknownState(why, `From its own network, check that it does not answer on port ${listed}.`);
  const lines = silent.map(({ host }) => `${host} does not answer this laptop on port ${listed}.`);
  return { state: 'silent', text: lines.join(' ') };
}
