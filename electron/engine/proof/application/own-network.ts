/** Creates a network namespace that contains only this process and its children. */
import { readlinkSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { replaceProcess } from '../../base/tool/replace-process.ts';
import { askProgram } from '../../base/tool/start-attached.ts';
import { lastLineOf } from './box.ts';
import { Lacking, type Order, requireProgram } from './order.ts';

/** This variable holds the id of the original network namespace. */
const LEFT = 'BLACKSTART_LEFT_NETWORK';

/**
 * Only returns inside the new namespace. Outside it, the process re-executes itself in one.
 * @throws MissingPrerequisiteError
 */
export async function enterOwnNetwork(order: Order): Promise<void> {
  const [here, left] = [readlinkSync('/proc/self/ns/net'), order.tools[LEFT]];
  const ip = requireProgram(order, 'ip', 'iproute2');
  if (left === undefined) {
    const [program = '', ...words] = wayIn(order);
    const tried = await askProgram([program, ...words, 'true'], order.tools);
    if (tried.status !== 0)
      throw new Lacking(
        `Permission for the current user to create a network namespace. Error: ${lastLineOf(tried)}`,
      );
    const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
    replaceProcess(program, [...words, ...again], { ...process.env, [LEFT]: here });
  }
  if (left === here || Object.keys(networkInterfaces()).length > 0)
    throw new Lacking('An isolated network namespace for the application. The current one can reach the host.');
  const addresses = [...new Set(order.hosts)].filter((host) => isIPv4(host) && !host.startsWith('127.'));
  for (const words of [['link', 'set', 'lo', 'up'], ...addresses.map((one) => ['address', 'add', one, 'dev', 'lo'])]) {
    const done = await askProgram([ip, ...words], {});
    if (done.status !== 0)
      throw new Lacking(`Permission for the current user to configure a network namespace. Error: ${lastLineOf(done)}`);
  }
  // Let the unprivileged application bind to low ports such as 80.
  await askProgram(['/bin/sh', '-c', 'echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start'], {});
}

/** Podman can only join a network namespace that belongs to its own user namespace. */
function wayIn(order: Order): string[] {
  const unshare = requireProgram(order, 'unshare', 'util-linux');
  if (process.getuid?.() === 0) return [unshare, '--net', '--'];
  return order.compose === undefined
    ? [unshare, '--user', '--map-root-user', '--net', '--']
    : [requireProgram(order, 'podman', 'podman'), 'unshare', unshare, '--net', '--'];
}
