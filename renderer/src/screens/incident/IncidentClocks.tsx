/** Incident totals: elapsed time, the number of recovered systems, and when the last one recovers. */
import { formatDuration } from '../../../../electron/contract/wording.ts';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { Clock } from '../../components/Clock.tsx';
import { systemName, formatDayTime } from '../../wording.ts';
import { CLOCKS } from './texts.ts';

export function IncidentClocks({ view, now }: { view: IncidentView; now: number }) {
  const { total, critical, members } = view;
  const last = critical.at(-1);
  const done = total.achieved_s;
  const missed = members.filter(({ met }) => met === false).length;
  const endangered = members.filter(({ met, slack_s }) => met === null && slack_s !== null && slack_s < 0).length;
  const end = view.closed === null ? now : Date.parse(view.closed.at);
  return (
    <section className="clocks card" aria-label={CLOCKS.label}>
      <Clock
        className="big"
        label={done !== null ? CLOCKS.totalRecoveryTime : CLOCKS.elapsed(view.state === 'closed')}
        value={formatDuration(done ?? Math.max(0, (end - Date.parse(view.outage_at)) / 1000))}
        note={CLOCKS.outage(formatDayTime(view.outage_at, now), total.target_s)}
      />
      <Clock
        label={CLOCKS.systemsBack}
        value={total.recovered}
        unit={CLOCKS.ofTotal(total.of)}
        met={total.met}
        note={
          total.met === null ? CLOCKS.outlook(endangered) : total.met ? CLOCKS.everyTargetMet : CLOCKS.missed(missed)
        }
      />
      <Clock
        className="grow"
        label={CLOCKS.lastSystem(done !== null)}
        value={last === undefined ? '–' : systemName(last.system)}
        unit={last !== undefined && CLOCKS.time(formatDayTime(last.to, now))}
        note={done !== null ? CLOCKS.afterOutage(formatDuration(done)) : CLOCKS.forecast(total.forecast_s)}
      />
    </section>
  );
}
