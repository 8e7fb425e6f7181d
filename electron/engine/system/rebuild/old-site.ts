/** Verifies that the old site no longer answers, because two live sites would both accept writes and run jobs. */
import { connect } from 'node:net';
import { errorCode } from '../../base/platform/attempt.ts';
import { ownAddresses } from './addresses.ts';
import type { RebuildTask } from './task.ts';

const PATIENCE_MS = 2_000;
const MOST_PORTS = 20;
const MOST_ADDRESSES = 4;

/** Returns null if the name has no address. */
function answers(host: string, port: number, signal: AbortSignal): Promise<boolean | null> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, signal: AbortSignal.any([signal, AbortSignal.timeout(PATIENCE_MS)]) });
    socket.once('error', (error) => resolve(['ENOTFOUND', 'EAI_AGAIN'].includes(errorCode(error)) ? null : false));
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
  });
}

export const checkOldSite: RebuildTask = async ({ hosts, snapshot, values, print, signal }) => {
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
  const published = snapshot()
    .workloads.flatMap(({ ports }) => ports)
    .filter(({ protocol, address, port }) => protocol === 'tcp' && port > 0 && !/^(?:127\.|\[?::1)/u.test(address))
    .map(({ port }) => port);
  // Without a published port, only a host that is off or fenced shows that nothing runs there.
  const ports = published.length === 0 ? [Number(old.port || 22)] : [...new Set(published)].slice(0, MOST_PORTS);
  const probe = async (host: string) => {
    const results = await Promise.all(ports.map((port) => answers(host, port, signal)));
    return { host, isResolved: !results.includes(null), open: ports.filter((_, index) => results[index] === true) };
  };
  const byName = await probe(old.host);
  // The name may be an alias in the SSH configuration, or DNS may be down.
  const known = ownAddresses(snapshot()).filter((address) => address !== values['target_address']);
  const probed = byName.isResolved ? [byName] : await Promise.all(known.slice(0, MOST_ADDRESSES).map(probe));
  const override = 'or override this step with a reason.';
  if (probed.length === 0)
    return {
      problem: `The old site was not checked, because ${old.host} cannot be resolved. Fix the name, ${override}`,
    };
  for (const { host, open } of probed)
    if (open.length > 0)
      return {
        problem: `The old site still answers at ${host} on port ${open.join(', ')}. Stop or fence it and retry, ${override}`,
      };
  for (const { host } of probed) print(`${host} does not answer this laptop on port ${ports.join(', ')}.`);
  return {};
};
