/**
 * Parallel rebuilds on one host take turns. Otherwise two could pick the same free id or subnet, import the same layer at
 * once, or compete for the package manager's lock.
 */
import { createTurns } from '../base/platform/turns.ts';
import type { RebuildContext } from './context.ts';

const takeTurn = createTurns();

export function inTurn<T>(
  { hosts, isLive, signal }: RebuildContext,
  queue: 'packages' | 'accounts' | 'images' | 'networks',
  work: () => Promise<T>,
): Promise<T> {
  if (!isLive) return takeTurn(`${queue} in a sandbox`, work, signal);
  return hosts === null ? work() : takeTurn(`${queue} on ${hosts.now.host}:${hosts.now.port}`, work, signal);
}
