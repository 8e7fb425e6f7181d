/** Pure functions that compute what the clocks of a running incident show. */
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { formatDuration, formatMeasured } from '../../../../electron/contract/wording.ts';
import type { GlyphTone } from '../../components/Glyph.tsx';
import { formatDayTime, formatMinutes } from '../../wording.ts';
import { type ObjectiveReading, readRpo } from '../run/objectives.ts';
import { CLOCKS as RUN_CLOCKS } from '../run/texts.ts';
import { hasFailed } from './members.ts';
import { CLOCKS, ROWS } from './texts.ts';
import { hasUnrestored } from '../../../../electron/contract/recovery-time.ts';

const secondsDown = ({ outage_at }: IncidentView, now: number): number =>
  Math.max(0, (now - Date.parse(outage_at)) / 1000);

const isLate = ({ slack_s }: IncidentMember): boolean => slack_s !== null && slack_s < 0;

export function readMemberRto(
  incident: IncidentView,
  member: IncidentMember,
  now: number,
): { value: string; tone: GlyphTone } {
  const { achieved_s, target_s, met } = member;
  if (achieved_s !== null)
    return { value: formatMeasured(achieved_s, target_s), tone: met === null ? 'grey' : met ? 'green' : 'red' };
  const down = secondsDown(incident, now);
  if (target_s === null) return { value: formatMinutes(down), tone: 'grey' };
  const tone = down > target_s ? 'red' : isLate(member) ? 'amber' : 'grey';
  return { value: ROWS.timeLeft(target_s - down), tone };
}

interface IncidentReading {
  target: number | null;
  reading: ObjectiveReading;
}

/** Counts down to the nearest RTO of the systems that are still down. */
export function readIncidentRto(incident: IncidentView, now: number): IncidentReading {
  const used_s = secondsDown(incident, now);
  const down = incident.members.filter(({ achieved_s }) => achieved_s === null);
  const [next] = down.toSorted((a, b) => (a.target_s ?? Infinity) - (b.target_s ?? Infinity));
  if (next === undefined || next.target_s === null) {
    const value = formatDuration(Math.floor(used_s));
    return { target: null, reading: { label: RUN_CLOCKS.elapsed, value, used_s, note: '', met: null, alert: false } };
  }
  const left = next.target_s - used_s;
  const deadline = formatDayTime(Date.parse(incident.outage_at) + next.target_s * 1000, now);
  const late = down.filter(isLate).length;
  const reading: ObjectiveReading = {
    label: RUN_CLOCKS.timeLeft(left < 0),
    value: formatDuration(Math.floor(left)),
    used_s,
    note: CLOCKS.deadline(next.system, deadline, late),
    met: null,
    alert: left < 0 ? 'red' : late > 0 && 'amber',
  };
  return { target: next.target_s, reading };
}

/** Shows the worst data loss so far: one that exceeds its RPO, or else the longest. */
export function readIncidentRpo(incident: IncidentView, views: readonly RunView[], now: number): IncidentReading {
  const incomplete = views.find(({ coverage }) => hasUnrestored(coverage));
  if (incomplete !== undefined) return { target: incomplete.rpo.target_s, reading: readRpo(incomplete) };
  const all = views.map((view) => ({ system: view.system, target: view.rpo.target_s, reading: readRpo(view) }));
  const isMissed = ({ reading }: IncidentReading): number => Number(reading.met === false || reading.alert !== false);
  const [worst] = all.toSorted(
    (a, b) => isMissed(b) - isMissed(a) || (b.reading.used_s ?? -1) - (a.reading.used_s ?? -1),
  );
  const point = incident.restore_point === undefined ? null : formatDayTime(incident.restore_point, now);
  if (worst === undefined || worst.reading.used_s === null) {
    const label = RUN_CLOCKS.dataLoss;
    const value = RUN_CLOCKS.notMeasured(false);
    const reading = { label, value, used_s: null, note: CLOCKS.loss(null, point), met: null, alert: false } as const;
    return { target: worst?.target ?? null, reading };
  }
  // Other systems may still lose more, so the RPO is not called met yet.
  const met = worst.reading.met === false ? false : null;
  return { target: worst.target, reading: { ...worst.reading, met, note: CLOCKS.loss(worst.system, point) } };
}

/** No time is promised while a failure or an interruption stops the work. */
export function describeFinish({ members, total, needs_resume }: IncidentView, now: number): string {
  if (needs_resume === true) return CLOCKS.interrupted;
  const failed = members.filter(hasFailed).length;
  if (failed > 0) return CLOCKS.failed(failed);
  if (total.recovered === total.of) return '';
  return CLOCKS.finish(total.forecast_at === null ? null : formatDayTime(total.forecast_at, now));
}
