/** Tracks a runbook's readiness report and its running checks. */
import { useTasks } from '../../components/LongTask.tsx';
import { useState } from 'react';
import type { ReadinessReport } from '../../../../electron/contract/readiness.ts';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { type Action, type Query, useAction, useEngine, useEngineEvents, useQuery } from '../../engine-context.ts';
import type { ParamValues } from '../start/param-values.ts';

export interface ReadinessQuery {
  report: ReadinessReport | null;
  query: Query<ReadinessReport>;
  /** The open checks of the system's other runbooks. Starting all checks starts these too. */
  elsewhere: SystemView['open_checks'];
  /** The ids of the checks that run or wait for their turn. */
  running: ReadonlySet<string>;
  start: Action<[only: string[] | null, prove?: boolean]>;
  show(report: ReadinessReport): void;
}

export function useReadiness(
  id: string | null,
  params: ParamValues,
  open: SystemView['open_checks'] = [],
): ReadinessQuery {
  // Entered parameters apply to one runbook, so the checks of the others would run against different targets.
  const hasParams = Object.keys(params).length > 0;
  const elsewhere = id === null || hasParams ? [] : open.filter(({ shared_by }) => !shared_by.includes(id));
  const others = Map.groupBy(elsewhere, ({ runbook }) => runbook);
  const { client } = useEngine();
  const query = useQuery('readiness.view', id === null ? null : { id, params });
  const [newest, setNewest] = useState<{ asked: ReadinessReport | null; report: ReadinessReport } | null>(null);
  const stages = useTasks().flatMap((task) => (task.kind === 'checks' && task.subject === id ? task.stages : []));
  const running = new Set(stages.filter(({ state }) => state !== 'done').map((stage) => stage.id));
  const show = (report: ReadinessReport): void => setNewest({ asked: query.result, report });
  useEngineEvents((event) => {
    if (event.event === 'readiness.changed' && event.report.runbook.id === id) {
      // A report for different parameters does not apply, so refetch instead.
      if (JSON.stringify(event.report.params ?? {}) === JSON.stringify(params)) show(event.report);
      else query.reload();
    }
  });
  const start = useAction(async (only: string[] | null, prove?: boolean) => {
    if (id === null) return;
    await client.call('readiness.start', {
      id,
      params,
      ...(only === null ? {} : { only }),
      ...(prove === true ? { prove } : {}),
    });
    if (only !== null) return;
    for (const [other, checks] of others)
      await client.call('readiness.start', { id: other, only: checks.map(({ check }) => check.id) });
  });
  // A refetched report replaces any report that was received earlier.
  const report =
    newest !== null && newest.asked === query.result ? newest.report : (query.result ?? newest?.report ?? null);
  return { report, query, elsewhere, running, start, show };
}
