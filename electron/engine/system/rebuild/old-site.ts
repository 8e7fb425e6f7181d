/** Verifies that the old site no longer answers, because two live sites would both accept writes and run jobs. */
import { connect } from 'node:net';
import type { RebuildTask } from './task.ts';

const PATIENCE_MS = 2_000;
const MOST_PORTS = 20;

function answers(host: string, port: number, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, signal: AbortSignal.any([signal, AbortSignal.timeout(PATIENCE_MS)]) });
    socket.once('error', () => resolve(false));
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
  });
}

export const checkOldSite: RebuildTask = async ({ hosts, snapshot, print, signal }) => {
  if (hosts === null) return {};
  const { old, now } = hosts;
  if (old.host === now.host && old.port === now.port) {
    print('The target has the address of the old site, so the target check applies.');
    return {};
  }
  const published = snapshot()
    .workloads.flatMap(({ ports }) => ports)
    .filter(({ protocol, address, port }) => protocol === 'tcp' && port > 0 && !/^(?:127\.|\[?::1)/u.test(address))
    .map(({ port }) => port);
  // Without a published port, only a host that is off or fenced shows that nothing runs there.
  const ports = published.length === 0 ? [Number(old.port || 22)] : [...new Set(published)].slice(0, MOST_PORTS);
  const results = await Promise.all(ports.map((port) => answers(old.host, port, signal)));
  const open = ports.filter((_, index) => results[index] === true);
  if (open.length > 0)
    return {
      problem: `The old site still answers at ${old.host} on port ${open.join(', ')}. Stop or fence it and retry, or override this step with a reason.`,
    };
  print(`${old.host} does not answer this laptop on port ${ports.join(', ')}.`);
  return {};
};
