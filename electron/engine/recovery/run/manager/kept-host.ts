/** Hands a rehearsal's throwaway host over to a new owner, instead of removing it at the end of the run. */
import { join } from 'node:path';
import { scheduleRemovalOnKill } from '../../../base/tool/remove-when-killed.ts';
import type { SystemHost } from '../../../sandbox/rebuild-host.ts';
import type { RunState } from '../state/state.ts';
import type { RunContext } from '../steps/run-context.ts';

export interface KeptHost extends Pick<SystemHost, 'connect' | 'stop'> {
  runState: Readonly<RunState>;
  /** It is removed when its last user stops it, and its rehearsal journals that. */
  isShared?: true;
}

/** Returns true if it takes the host, which it must then stop. */
export type HostKeeper = (host: KeptHost) => boolean;

/** Returns false if the run must remove the host itself. A start that failed for one service may still serve pages. */
export function offerHost(
  { runState, dataDir }: RunContext,
  host: Omit<KeptHost, 'runState'>,
  keeper: HostKeeper,
): boolean {
  const start = runState.order.find(({ plan }) => plan.block.at?.verb === 'start');
  if (start === undefined || start.attempts === 0) return false;
  // A host on a sandbox server lives as long as a temporary folder on this laptop.
  const cancelRemoval = scheduleRemovalOnKill({ scratchDir: join(dataDir, 'scratch') });
  const isKept = keeper({ ...host, runState, stop: () => host.stop().finally(cancelRemoval) });
  if (!isKept) cancelRemoval();
  return isKept;
}
