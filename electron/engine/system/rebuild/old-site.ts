/** Verifies that the old site no longer answers, because two live sites would both accept writes and run jobs. */
import { rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { errorCode } from '../../base/platform/attempt.ts';
import { writeClientConfig } from '../../base/tool/ssh/client-config.ts';
import { askProgram } from '../../base/tool/start-attached.ts';
import type { HostAddress } from '../definition/rebuild/host-params.ts';
import { ownAddresses } from './addresses.ts';
import type { RebuildTask, TaskContext } from './task.ts';

const PATIENCE_MS = 2_000;
const MOST_PORTS = 20;
const MOST_ADDRESSES = 4;

/** These errors say nothing about the host: its name has no address, or this laptop has no route to it. */
const UNTOLD = ['ENOTFOUND', 'EAI_AGAIN', 'ENETUNREACH'];

/** Returns null if this laptop cannot tell. */
export function answers(host: string, port: number, signal: AbortSignal): Promise<boolean | null> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, signal: AbortSignal.any([signal, AbortSignal.timeout(PATIENCE_MS)]) });
    socket.once('error', (error) => resolve(UNTOLD.includes(errorCode(error)) ? null : false));
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
  });
}

export interface OldHost extends Pick<TaskContext, 'system' | 'settings' | 'env' | 'signal'> {
  old: HostAddress;
  snapshot: Snapshot;
  /** The IP address of the new host, which may have taken over one of the old addresses. */
  targetAddress: string | null | undefined;
}

export interface OldHostState {
  state: 'silent' | 'answers' | 'unknown';
  /** Full sentences. */
  lines: string[];
}

/** Returns why a direct connection may fail although the host is up, or null. */
async function whyIndirect({ system, settings, env }: OldHost, { destination }: HostAddress): Promise<string | null> {
  const behind = 'it is behind a jump host';
  const place = system.places?.[settings.on];
  if (typeof place === 'object' && 'ssh' in place && place.via !== undefined) return behind;
  const folder = writeClientConfig(env['HOME'] ?? homedir(), []);
  const { status, stdout } = await askProgram(['ssh', '-G', '-F', join(folder, 'config'), '--', destination], env);
  await rm(folder, { recursive: true, force: true });
  if (status !== 0) return 'its SSH configuration cannot be read';
  return /^proxy(?:jump|command) (?!none$)/mu.test(stdout) ? behind : null;
}

export const checkOldSite: RebuildTask = async (context) => {
  const { hosts, values, print } = context;
  if (hosts === null) return {};
  const { old, now } = hosts;
  if (old.host === '')
    return {
      problem:
        'The old site was not checked, because the system file does not have its address. Check it yourself, then override this step with a reason.',
    };
  if (old.host === now.host && old.port === now.port) {
    print('The target has the address of the old site, so the target check applies.');
    return {};
  }
  const targetAddress = values['target_address'];
  const { state, lines } = await probeOldHost({ ...context, old, snapshot: context.snapshot(), targetAddress });
  if (state === 'answers')
    return { problem: `${lines.join(' ')} Stop or fence it and retry, or override this step with a reason.` };
  if (state === 'unknown') return { problem: `${lines.join(' ')} Then override this step with a reason.` };
  for (const line of lines) print(line);
  return {};
};

export async function probeOldHost(request: OldHost): Promise<OldHostState> {
  const { old, snapshot, targetAddress, signal } = request;
  const published = snapshot.workloads
    .flatMap(({ ports }) => ports)
    .filter(({ protocol, address, port }) => protocol === 'tcp' && port > 0 && !/^(?:127\.|\[?::1)/u.test(address))
    .map(({ port }) => port);
  // Without a published port, only a host that is off or fenced shows that nothing runs there.
  const ports = published.length === 0 ? [Number(old.port || 22)] : [...new Set(published)].slice(0, MOST_PORTS);
  const probe = async (host: string) => {
    const results = await Promise.all(ports.map((port) => answers(host, port, signal)));
    return { host, isTold: !results.includes(null), open: ports.filter((_, index) => results[index] === true) };
  };
  const byName = await probe(old.host);
  // The name may be an alias in the SSH configuration, or DNS may be down.
  const known = ownAddresses(snapshot).filter((address) => address !== targetAddress);
  const probed = byName.isTold ? [byName] : await Promise.all(known.slice(0, MOST_ADDRESSES).map(probe));
  for (const { host, open } of probed)
    if (open.length > 0)
      return { state: 'answers', lines: [`The old site still answers at ${host} on port ${open.join(', ')}.`] };
  const silent = probed.filter(({ isTold }) => isTold);
  const why =
    (await whyIndirect(request, old)) ??
    (silent.length === 0 ? `this laptop cannot resolve ${old.host} or has no route to it` : null);
  const listed = ports.join(', ');
  if (why === null)
    return {
      state: 'silent',
      lines: silent.map(({ host }) => `${host} does not answer this laptop on port ${listed}.`),
    };
  return {
    state: 'unknown',
    lines: [
      `The state of the old site is unknown, because ${why}.`,
      `From its own network, check that it does not answer on port ${listed}.`,
    ],
  };
}
