/** The clocks of a running incident: the nearest RTO, the worst data loss, and how many systems are back. */
import type { ReactNode } from 'react';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { Clock } from '../../components/Clock.tsx';
import { useNow } from '../../use-now.ts';
import { Objective } from '../run/RunClocksPanel.tsx';
import { describeFinish, readIncidentRpo, readIncidentRto } from './readings.ts';
import { CLOCKS } from './texts.ts';
import type { IncidentRuns } from './use-incident.ts';

interface IncidentClocksProps {
  incident: IncidentView;
  runs: IncidentRuns;
  /** Shown after the clocks. */
  children?: ReactNode;
}

export function IncidentClocks({ incident, runs, children }: IncidentClocksProps) {
  const now = useNow();
  const views = incident.members.flatMap(({ run }) => runs.get(run?.id ?? '')?.view ?? []);
  const { recovered, of } = incident.total;
  return (
    <section className="clocks incident-clocks" aria-label={CLOCKS.label}>
      <Objective name="RTO" {...readIncidentRto(incident, now)} />
      <Objective name="RPO" {...readIncidentRpo(incident, views, now)} />
      <Clock
        className="objective recovered"
        label={CLOCKS.recovered}
        value={CLOCKS.count(recovered, of)}
        note={describeFinish(incident, now)}
      />
      {children}
    </section>
  );
}
