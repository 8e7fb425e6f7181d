/** Creates a network namespace that contains only this process and its children. */
import { readlinkSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { replaceProcess } from '../../base/tool/replace-process.ts';
import { askProgram } from '../../base/tool/start-attached.ts';
import { lastLineOf } from './box.ts';
import { MissingPrerequisiteError, type IsolationSpec, requireProgram } from './isolation-spec.ts';

/** This variable holds the id of the original network namespace. */
const LEFT = 'BLACKSTART_LEFT_NETWORK';

/**
 * Only returns inside the new namespace. Outside it, the process re-executes itself in one.
 * @throws MissingPrerequisiteError
 */
export async function enterNetworkNamespace(spec: IsolationSpec): Promise<void> {
  const [here, left] = [readlinkSync('/proc/self/ns/net'), spec.tools[LEFT]];
  const ip = requireProgram(spec, 'ip', 'iproute2');
  if (left === undefined) {
    const [program = '', ...words] = namespaceCommand(spec);
    const tried = await askProgram([program, ...words, 'true'], spec.tools);
    if (tried.status !== 0)
      throw new MissingPrerequisiteError(
        `Permission for the current user to create a network namespace. Error: ${lastLineOf(tried)}`,
      );
    const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
    replaceProcess(program, [...words, ...again], { ...process.env, [LEFT]: here });
  }
  if (left === here || Object.keys(networkInterfaces()).length > 0)
    throw new MissingPrerequisiteError(
      'An isolated network namespace for the application. The current one can reach the host.',
    );
  const addresses = [...new Set(spec.hosts)].filter((host) => isIPv4(host) && !host.startsWith('127.'));
  for (const words of [['link', 'set', 'lo', 'up'], ...addresses.map((one) => ['address', 'add', one, 'dev', 'lo'])]) {
    const done = await askProgram([ip, ...words], {});
    if (done.status !== 0)
      throw new MissingPrerequisiteError(
        `Permission for the current user to configure a network namespace. Error: ${lastLineOf(done)}`,
      );
  }
  // Let the unprivileged application bind to low ports such as 80.
  await askProgram(['/bin/sh', '-c', 'echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start'], {});
}

/** Podman can only join a network namespace that belongs to its own user namespace. */
function namespaceCommand(spec: IsolationSpec): string[] {
  const unshare = requireProgram(spec, 'unshare', 'util-linux');
  if (process.getuid?.() === 0) return [unshare, '--net', '--'];
  return spec.compose === undefined
    ? [unshare, '--user', '--map-root-user', '--net', '--']
    : [requireProgram(spec, 'podman', 'podman'), 'unshare', unshare, '--net', '--'];
}
