/** A timeline of the systems in an incident that highlights the critical path. */
import type { CSSProperties } from 'react';
import { LegendKey } from '../../components/Measures.tsx';
import { formatHourMinute, parseMillis, systemName } from '../../wording.ts';
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { barPosition } from './next-action.ts';
import { CRITICAL_PATH, describePathPart } from './texts.ts';

/** Returns the actual or forecast interval of a system's recovery in epoch milliseconds, or null if unknown. */
function recoveryInterval({
  run,
  recovered_at,
  forecast_at,
  begins_at,
}: IncidentMember): { from: number; to: number; measured: boolean } | null {
  const to = parseMillis(recovered_at) ?? parseMillis(forecast_at);
  const from = begins_at === null ? parseMillis(run?.begun_at ?? null) : parseMillis(begins_at);
  return to === null || from === null ? null : { from, to, measured: recovered_at !== null };
}

export function CriticalPath({ view, now }: { view: IncidentView; now: number }) {
  const outage = Date.parse(view.outage_at);
  const rows = view.members.map((member) => ({ member, at: recoveryInterval(member) }));
  const targets = view.members.flatMap(({ target_s }) => (target_s === null ? [] : outage + target_s * 1000));
  const lasts = rows.flatMap(({ at }) => (at === null ? [] : at.to));
  const isOver = view.total.achieved_s !== null || view.state === 'closed';
  const known = Math.max(outage + 60_000, ...lasts, ...(isOver ? [] : [now]));
  // Ignore distant RTO deadlines, which would compress the rest of the chart.
  const end = Math.max(known, ...targets.filter((target) => target - outage < 2 * (known - outage)));
  const onPath = new Set(view.critical.map(({ runbook }) => runbook));
  return (
    <section className="card" aria-label={CRITICAL_PATH.label}>
      <header>
        <h2>{CRITICAL_PATH.title}</h2>
        <span className="end s12 t3">{CRITICAL_PATH.period(formatHourMinute(outage), formatHourMinute(end))}</span>
      </header>
      <div className="body critical">
        <div className="inc-lanes" aria-hidden="true">
          {rows.map(({ member, at }) => (
            <div key={member.runbook} className="inc-lane">
              <span className="cut s12 t2">{systemName(member.system)}</span>
              <span className="inc-track">
                {at !== null && (
                  <i
                    className={`${at.measured ? 'done' : 'to-come'}${onPath.has(member.runbook) ? ' path' : ''}`}
                    style={bar(at.from, at.to, outage, end)}
                  />
                )}
                {member.target_s !== null && outage + member.target_s * 1000 <= end && (
                  <b
                    style={bar(outage + member.target_s * 1000, outage + member.target_s * 1000, outage, end)}
                    title={CRITICAL_PATH.targetMark}
                  />
                )}
                {!isOver && <u style={bar(now, now, outage, end)} />}
              </span>
            </div>
          ))}
          <div className="inc-legend s12 t3">
            <LegendKey look="done path">{CRITICAL_PATH.critical}</LegendKey>
            <LegendKey look="to-come path">{CRITICAL_PATH.planned}</LegendKey>
            <LegendKey look="done">{CRITICAL_PATH.notCritical}</LegendKey>
            <span>
              <b />
              {CRITICAL_PATH.target}
            </span>
          </div>
        </div>
        {view.critical.length === 0 ? (
          <p className="t3">{CRITICAL_PATH.unknown}</p>
        ) : (
          <ol className="path">
            {view.critical.map((part, index) => (
              <li key={part.runbook}>
                <span className="rank on">{index + 1}</span>
                <div>
                  <b className="med">{systemName(part.system)}</b>{' '}
                  <span className="tn t2">
                    {CRITICAL_PATH.span(formatHourMinute(part.from), formatHourMinute(part.to), part.measured)}
                  </span>
                  <p className="s13 t2">{describePathPart(view, part)}</p>
                </div>
              </li>
            ))}
          </ol>
        )}
      </div>
    </section>
  );
}

function bar(from: number, to: number, outage: number, end: number): CSSProperties {
  const { left, width } = barPosition(from, to, outage, end);
  return { left: `${left}%`, width: from === to ? undefined : `${width}%` };
}
