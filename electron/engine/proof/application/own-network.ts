/** A network in which there is nothing but this process and what it starts. */
import { readlinkSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { replaceProcess } from '../../base/tool/replace-process.ts';
import { askProgram } from '../../base/tool/start-attached.ts';
import { lastLineOf } from './box.ts';
import { Lacking, type Order, requireProgram } from './order.ts';

/** Holds the name of the network that this program has left. */
const LEFT = 'BLACKSTART_LEFT_NETWORK';

/** Returns only in such a network: outside of it, this program starts again inside. @throws Lacking */
export async function enterOwnNetwork(order: Order): Promise<void> {
  const [here, left] = [readlinkSync('/proc/self/ns/net'), order.tools[LEFT]];
  const ip = requireProgram(order, 'ip', 'iproute2');
  if (left === undefined) {
    const [program = '', ...words] = wayIn(order);
    const tried = await askProgram([program, ...words, 'true'], order.tools);
    if (tried.status !== 0)
      throw new Lacking(
        `A laptop that lets this account make a network of its own. Here it says: ${lastLineOf(tried)}`,
      );
    const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
    replaceProcess(program, [...words, ...again], { ...process.env, [LEFT]: here });
  }
  if (left === here || Object.keys(networkInterfaces()).length > 0)
    throw new Lacking('A network of its own for the application. This one reaches the laptop.');
  const addresses = [...new Set(order.hosts)].filter((host) => isIPv4(host) && !host.startsWith('127.'));
  for (const words of [['link', 'set', 'lo', 'up'], ...addresses.map((one) => ['address', 'add', one, 'dev', 'lo'])]) {
    const done = await askProgram([ip, ...words], {});
    if (done.status !== 0)
      throw new Lacking(`A laptop that lets this account set up a network. Here it says: ${lastLineOf(done)}`);
  }
  // The application has no privileges, and may still use the port 80.
  await askProgram(['/bin/sh', '-c', 'echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start'], {});
}

/** Podman can join only a network that belongs to its own view of the accounts. */
function wayIn(order: Order): string[] {
  const unshare = requireProgram(order, 'unshare', 'util-linux');
  if (process.getuid?.() === 0) return [unshare, '--net', '--'];
  return order.compose === undefined
    ? [unshare, '--user', '--map-root-user', '--net', '--']
    : [requireProgram(order, 'podman', 'podman'), 'unshare', unshare, '--net', '--'];
}
