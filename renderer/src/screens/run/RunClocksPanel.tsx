/** The run's clocks. The remaining RTO comes first because it drives decisions. */
import type { CSSProperties } from 'react';
import type { RunView } from '../../../../electron/contract/run.ts';
import { formatRoughDuration, formatClock, formatDuration } from '../../../../electron/contract/wording.ts';
import { roundedDuration } from '../../../../electron/contract/outage-words.ts';
import { findDataLoss } from '../../../../electron/contract/run/status-text.ts';
import { Clock } from '../../components/Clock.tsx';
import { LegendKey } from '../../components/Measures.tsx';
import { useNow } from '../../use-now.ts';
import { formatHourMinute, parseMillis } from '../../wording.ts';
import { dueNotifications, DUE_SOON_S } from './comms/due-notifications.ts';
import { formatDueTime } from './comms/texts.ts';
import { type RunClocks, runClocks } from './run-clocks.ts';
import { CLOCKS, KIND_WORD } from './texts.ts';
import { recoveryDeadline } from './timeline-layout.ts';

function TimeLeft({ view, clocks }: { view: RunView; clocks: RunClocks }) {
  const { target_s: target, achieved_s: achieved, met } = view.rto;
  if (achieved !== null) {
    const note = met === null ? CLOCKS.nothingToCompare : CLOCKS.verdict(met, formatDuration((target ?? 0) - achieved));
    return (
      <Clock
        className="big"
        label={CLOCKS.recoveredIn(target)}
        value={formatClock(clocks.elapsed_s ?? achieved)}
        met={met}
        note={note}
      />
    );
  }
  if (target === null || clocks.left_s === null) {
    const elapsed = clocks.elapsed_s === null ? '–' : formatClock(clocks.elapsed_s);
    return (
      <Clock className="big" label={CLOCKS.elapsedWithoutTarget} value={elapsed} note={CLOCKS.since(clocks.since)} />
    );
  }
  const late = clocks.left_s < 0;
  return (
    <Clock
      className="big"
      alert={late && 'red'}
      label={CLOCKS.timeLeft(late, formatDuration(target))}
      value={formatClock(Math.abs(clocks.left_s))}
      note={clocks.until !== null && CLOCKS.until(formatHourMinute(clocks.until))}
    />
  );
}

/**
 * Returns when the service is expected to recover, or null if that is within a minute of the run's end. The RTO margin
 * refers to this time, which can be well before the last step.
 */
function serviceBack(view: RunView): number | null {
  const until = recoveryDeadline(view);
  const finish = parseMillis(view.forecast_finish);
  if (until === null || finish === null || view.slack_s === null) return null;
  const back = until - view.slack_s * 1000;
  return Math.abs(finish - back) < 60_000 ? null : back;
}

function Forecast({ view }: { view: RunView }) {
  const isOver = view.finished_at !== null;
  const finish = parseMillis(view.finished_at ?? view.forecast_finish);
  const late = !isOver && view.slack_s !== null && view.slack_s < 0;
  const stuck = isOver ? undefined : view.steps.find(({ state }) => state === 'failed' || state === 'unknown');
  if (stuck !== undefined && finish === null)
    return (
      <Clock
        label={CLOCKS.forecastFinish}
        value={CLOCKS.notKnown}
        note={CLOCKS.stuck(stuck.number, view.work_left_s)}
      />
    );
  return (
    <Clock
      alert={late && 'red'}
      label={isOver ? CLOCKS.ended : CLOCKS.forecastFinish}
      value={finish === null ? '–' : formatHourMinute(finish)}
      unit={finish !== null && CLOCKS.utc}
      note={isOver ? CLOCKS.howEnded(view.state === 'aborted') : CLOCKS.forecast(serviceBack(view), view.slack_s, late)}
    />
  );
}

function DataLost({ view }: { view: RunView }) {
  const { target_s: target, achieved_s: lost, met } = view.rpo;
  const isOver = view.finished_at !== null;
  const loss = findDataLoss(view);
  if (loss?.isExpected === true && !isOver) {
    const note = target === null ? CLOCKS.noTarget : CLOCKS.allowed(formatDuration(target));
    return <Clock label={CLOCKS.dataLostExpected} value={roundedDuration(loss.seconds)} note={note} />;
  }
  if (lost === null) {
    if (target === null) return null;
    const value = <span className="t3">{view.rpo.has_late_copy ? CLOCKS.notKnown : CLOCKS.notMeasured(isOver)}</span>;
    return <Clock label={CLOCKS.dataLost} value={value} note={CLOCKS.allowed(formatDuration(target))} />;
  }
  const measured = { label: CLOCKS.dataLostMeasured, value: formatDuration(lost) };
  if (target === null) return <Clock {...measured} note={CLOCKS.noTarget} />;
  const note = CLOCKS.dataVerdict(met === false, formatDuration(lost - target), formatDuration(target));
  return <Clock {...measured} met={met !== false} note={note} />;
}

/**
 * Shows the elapsed time against the RTO, split into automated, manual and third-party time, with a forecast marker.
 */
function ElapsedBar({ view, clocks }: { view: RunView; clocks: RunClocks }) {
  const target = view.rto.target_s ?? Math.max(clocks.elapsed_s ?? 0, 1);
  const share = (seconds: number): string => `${Math.min(100, (seconds / target) * 100)}%`;
  const width = (seconds: number): CSSProperties & Record<'--w', string> => ({ '--w': share(seconds) });
  const forecast = parseMillis(view.forecast_finish);
  const at: CSSProperties & Record<'--t', string> = {
    '--t': forecast === null || clocks.since === null ? '0%' : share((forecast - clocks.since) / 1000),
  };
  return (
    <span className="split" aria-hidden="true" title={CLOCKS.barHint}>
      <i className="p-tool" style={width(clocks.tool_s)} />
      <i className="p-people" style={width(clocks.human_s)} />
      <i className="p-blocked" style={width(clocks.blocked_s)} />
      {forecast !== null && view.rto.target_s !== null && <b style={at} />}
      {view.rto.target_s !== null && <b className="target" />}
    </span>
  );
}

function NextStatus({ view, now }: { view: RunView; now: number }) {
  const last = view.status_updates.at(-1);
  if (last?.next_at == null) return null;
  const left = (Date.parse(last.next_at) - now) / 1000;
  return (
    <Clock
      className="told-next"
      alert={left < DUE_SOON_S && 'amber'}
      label={CLOCKS.nextStatus}
      value={CLOCKS.dueIn(left, formatRoughDuration(Math.abs(left)))}
      note={CLOCKS.promisedTo(formatHourMinute(last.next_at), last.whom)}
    />
  );
}

/**
 * Shows the next notification that is due. The alert is deliberately silent and static, and always in the same
 * position.
 */
function NextMessage({ view, received, now }: { view: RunView; received: number; now: number }) {
  const due = dueNotifications(view, received, now);
  const [next] = due;
  if (view.finished_at !== null) return null;
  if (next === undefined) return <NextStatus view={view} now={now} />;
  const sinceNotified = (now - Date.parse(next.audience.told.at(-1)?.at ?? '')) / 1000;
  const isJustNotified = sinceNotified < next.in_s; // Otherwise a short interval would always be "due soon".
  const late = due.filter(({ in_s }) => in_s < 0).length;
  return (
    <Clock
      className="told-next"
      alert={next.in_s < DUE_SOON_S && !isJustNotified && 'amber'}
      label={CLOCKS.notify(next.audience.title)}
      value={CLOCKS.dueIn(next.in_s, formatRoughDuration(Math.abs(next.in_s)))}
      note={CLOCKS.dueAt(next.in_s, formatDueTime(view, next, received, now), late)}
    />
  );
}

export function RunClocksPanel({ view, received }: { view: RunView; received: number }) {
  const now = useNow();
  const clocks = runClocks(view, received, now);
  return (
    <section className="clocks" aria-label={CLOCKS.clocks}>
      <TimeLeft view={view} clocks={clocks} />
      <Forecast view={view} />
      <DataLost view={view} />
      <div className="clock grow">
        <span className="label">
          {view.restored_at === null ? CLOCKS.elapsed(clocks.since, view.outage_at === null) : CLOCKS.untilServiceBack}
        </span>
        <span className="spent">
          <span className="v">{clocks.elapsed_s === null ? '0:00:00' : formatClock(clocks.elapsed_s)}</span>
          <ElapsedBar view={view} clocks={clocks} />
        </span>
        <div className="legend">
          <LegendKey look="p-tool">{KIND_WORD.tool}</LegendKey>
          <LegendKey look="p-people">{KIND_WORD.people}</LegendKey>
          {clocks.blocked_s > 0 && <LegendKey look="p-blocked">{CLOCKS.thirdParty}</LegendKey>}
        </div>
      </div>
      <NextMessage view={view} received={received} now={now} />
    </section>
  );
}
