/** Runs the checks of one prerequisite, and refreshes the snapshot. */
import { useState } from 'react';
import type { Fix, Prerequisite } from '../../../../electron/contract/prerequisites.ts';
import type { RefreshResult } from '../../../../electron/contract/snapshot.ts';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { type Action, useAction, useEngine } from '../../engine-context.ts';
import type { ReadinessQuery } from '../readiness/use-readiness.ts';

export interface PrerequisiteActions {
  check: Action<[prerequisite: Prerequisite]>;
  refresh: Action<[]>;
  /** The actions of findings that run on this page. */
  fixes: Partial<Record<Fix['action'], () => void>>;
  refreshed: RefreshResult | null;
}

/** @param shown The runbook whose checks the page shows. */
export function usePrerequisites(
  view: SystemView | null,
  shown: string,
  readiness: ReadinessQuery,
): PrerequisiteActions {
  const { client } = useEngine();
  const system = view?.row.system ?? '';
  const [refreshed, setRefreshed] = useState<RefreshResult | null>(null);
  const start = async (isWanted: (check: SystemView['checks'][number]) => boolean): Promise<void> => {
    for (const [id, checks] of Map.groupBy(view?.checks.filter(isWanted) ?? [], ({ runbook }) => runbook)) {
      const only = checks.map((check) => check.id);
      await (id === shown
        ? readiness.start.run(only, true)
        : client.call('readiness.start', { id, only, prove: true }));
    }
  };
  const check = useAction((wanted: Prerequisite) => start(({ prerequisite }) => prerequisite === wanted));
  const refresh = useAction(async () => {
    setRefreshed(null);
    const { result } = await client.call('system.refresh', { system });
    setRefreshed(result);
    if (result !== null) await start(({ kind }) => kind === 'snapshot');
  });
  const checkAll = (): void => {
    if (readiness.running.size === 0) void readiness.start.run(null);
  };
  const fixes = { check: checkAll, refresh: () => void refresh.run() };
  return { check, refresh, fixes, refreshed };
}
