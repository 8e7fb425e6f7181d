/** Pure functions that compute what the RTO and RPO clocks show. */
import type { RunView } from '../../../../electron/contract/run.ts';
import { isRecovered } from '../../../../electron/contract/run/outcome.ts';
import { findDataLoss } from '../../../../electron/contract/run/status-text.ts';
import { formatDataLoss, capitalize, formatDuration, formatMeasured } from '../../../../electron/contract/wording.ts';
import { formatDayTime, parseMillis } from '../../wording.ts';
import type { RunClocks } from './run-clocks.ts';
import { CLOCKS } from './texts.ts';
import {
  assessRto,
  recoveryTimeOf,
  describeBasis,
  secondsOverRto,
  hasUnrestored,
  NOT_RESTORED,
  nameUnrestored,
} from '../../../../electron/contract/recovery-time.ts';

export interface ObjectiveReading {
  label: string;
  value: string;
  /** Seconds used of the objective, or null if there is no figure. */
  used_s: number | null;
  note: string;
  /** Null unless the figure is final and can be compared with the objective. */
  met: boolean | null;
  /** Red once the objective is exceeded, and amber while it is expected to be. */
  alert: 'amber' | 'red' | false;
}

const NO_FIGURE = { used_s: null, met: null, alert: false } as const;

function recoveryTime(view: RunView, seconds: number): ObjectiveReading {
  const { target_s: target } = view.rto;
  const met = assessRto(view, isRecovered(view));
  const reading = { ...NO_FIGURE, label: CLOCKS.recoveryTime, value: formatMeasured(seconds, target), used_s: seconds };
  const time = recoveryTimeOf(view);
  const covers = time === null ? CLOCKS.sinceIncident : capitalize(describeBasis(time));
  if (met !== null) return { ...reading, met, note: `${CLOCKS.verdict('RTO', met, secondsOverRto(view))}. ${covers}` };
  return { ...reading, note: view.mode === 'live' && !isRecovered(view) ? CLOCKS.notVerified : covers };
}

export function readRto(view: RunView, { elapsed_s, left_s, until }: RunClocks, now: number): ObjectiveReading {
  if (view.rto.achieved_s !== null) return recoveryTime(view, view.rto.achieved_s);
  if (view.finished_at !== null)
    return { ...NO_FIGURE, label: CLOCKS.recoveryTime, value: CLOCKS.notMeasured(true), note: CLOCKS.notRecovered };
  const stuck = view.steps.find(({ waiting_for }) => waiting_for === 'answer' || waiting_for === 'outcome');
  const expected = parseMillis(view.forecast_restored ?? null);
  const isLate = view.slack_s !== null && view.slack_s < 0;
  const outlook =
    stuck !== undefined
      ? CLOCKS.stuck(stuck.number)
      : expected === null || hasUnrestored(view.coverage)
        ? ''
        : CLOCKS.outlook(formatDayTime(expected, now), view.slack_s);
  if (left_s === null || until === null) {
    const value = formatDuration(Math.floor(elapsed_s ?? 0));
    return { ...NO_FIGURE, label: CLOCKS.elapsed, value, used_s: elapsed_s, note: outlook };
  }
  return {
    label: CLOCKS.timeLeft(left_s < 0),
    value: formatDuration(Math.floor(left_s)),
    used_s: elapsed_s,
    note: `${outlook} ${CLOCKS.deadline(formatDayTime(until, now))}`.trim(),
    met: null,
    alert: left_s < 0 ? 'red' : isLate && 'amber',
  };
}

export function readRpo(view: RunView): ObjectiveReading {
  const { target_s: target, achieved_s: lost, met } = view.rpo;
  const unrestored = view.coverage?.not_restored;
  if (unrestored !== undefined)
    return {
      ...NO_FIGURE,
      label: CLOCKS.dataLoss,
      value: NOT_RESTORED,
      note: nameUnrestored(unrestored),
      alert: 'red',
    };
  const isOver = view.finished_at !== null;
  const loss = findDataLoss(view);
  if (loss?.isExpected === true && !isOver)
    return {
      label: CLOCKS.dataLossExpected,
      value: formatDataLoss(loss.seconds, target),
      used_s: loss.seconds,
      note: CLOCKS.byRestorePoint,
      met: null,
      alert: loss.seconds > (target ?? Infinity) && 'amber',
    };
  const label = CLOCKS.dataLoss;
  if (lost === null)
    return view.rpo.has_late_copy
      ? { ...NO_FIGURE, label, value: CLOCKS.unknown, note: CLOCKS.lateBackup(view.rpo.has_future_copy) }
      : { ...NO_FIGURE, label, value: CLOCKS.notMeasured(isOver), note: '' };
  const stated = view.rpo.stated_by === undefined ? '' : `As stated by ${view.rpo.stated_by}`;
  const note = target === null || met === null ? stated : CLOCKS.verdict('RPO', met, target - lost);
  return { label, value: formatDataLoss(lost, target), used_s: lost, note, met, alert: false };
}
