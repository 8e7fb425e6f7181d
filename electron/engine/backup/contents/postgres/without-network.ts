/** Linux can give a process a network of its own, in which nobody else is. */
import { existsSync } from 'node:fs';
import { runBlocking } from '../../../base/tool/run-blocking.ts';

let found: readonly string[] | null = null;

/** What stands before a command that is to reach no other machine; nothing where the system does not allow it. */
export function networkIsolationPrefix(): readonly string[] {
  found ??= findWay();
  return found;
}

function findWay(): readonly string[] {
  const unshare =
    process.platform === 'linux' ? ['/usr/bin/unshare', '/bin/unshare'].find((path) => existsSync(path)) : undefined;
  if (unshare === undefined) return [];
  // only root may do the first; for others it takes a view of the accounts in which they are themselves
  const ways = [
    [unshare, '--net', '--'],
    [unshare, '--user', '--map-current-user', '--net', '--'],
  ];
  return ways.find((way) => runBlocking([...way, '/bin/true'], { env: {}, timeoutMs: 5_000 }).status === 0) ?? [];
}
