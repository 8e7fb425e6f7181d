/** The run's two clocks, RTO and RPO. All other figures are in the details dialog. */
import type { ReactNode } from 'react';
import type { RunView } from '../../../../electron/contract/run.ts';
import { Clock } from '../../components/Clock.tsx';
import { Meter } from '../../components/Measures.tsx';
import { useNow } from '../../use-now.ts';
import { useTransferForecast } from './stages/use-printed-progress.ts';
import { type ObjectiveReading, readRpo, readRto } from './objectives.ts';
import { runClocks } from './run-clocks.ts';
import { CLOCKS } from './texts.ts';

interface ObjectiveProps {
  name: 'RTO' | 'RPO';
  target: number | null;
  reading: ObjectiveReading;
}

export function Objective({ name, target, reading: { used_s, ...reading } }: ObjectiveProps) {
  return (
    <Clock
      {...reading}
      className={`objective ${name.toLowerCase()}${used_s === null ? ' no-figure' : ''}`}
      objective={CLOCKS.objective(name, target)}
    >
      {used_s !== null && target !== null && (
        <Meter value={used_s} target={target} tone={reading.met === true ? 'green' : 'grey'} />
      )}
    </Clock>
  );
}

/** @param children Shown after the clocks. */
export function RunClocksPanel({ view, received, children }: { view: RunView; received: number; children: ReactNode }) {
  const now = useNow();
  const expected = useTransferForecast(view, now);
  return (
    <section className="clocks" aria-label={CLOCKS.clocks}>
      <Objective
        name="RTO"
        target={view.rto.target_s}
        reading={readRto(expected, runClocks(expected, received, now), now)}
      />
      <Objective name="RPO" target={view.rpo.target_s} reading={readRpo(view)} />
      {children}
    </section>
  );
}
