/** Computes the run's clock values between engine updates. */
import type { RunView, TimelineSpan } from '../../../../electron/contract/run.ts';
import { parseMillis } from '../../wording.ts';
import { clockStartOf } from '../../../../electron/contract/run/checklist.ts';

export interface RunClocks {
  /**
   * Seconds from the incident start (or the first event) until service recovery, the end of the run, or now. Null
   * before the first event.
   */
  elapsed_s: number | null;
  since: number | null;
  left_s: number | null;
  until: number | null;
  tool_s: number;
  human_s: number;
  blocked_s: number;
}

const CLOCK: Readonly<Record<TimelineSpan['what'], 'tool_s' | 'human_s' | 'blocked_s'>> = {
  tool: 'tool_s',
  human: 'human_s',
  approval: 'human_s',
  halted: 'human_s',
  blocked: 'blocked_s',
};

/** @param received When the view was received, in milliseconds on the same clock as `now`. */
export function runClocks(view: RunView, received: number, now: number): RunClocks {
  const began = parseMillis(view.outage_at) ?? parseMillis(view.declared_at) ?? firstMoment(view.spans);
  const since = view.coverage?.walk === undefined ? began : clockStartOf(view);
  const ended = parseMillis(view.restored_at) ?? parseMillis(view.finished_at);
  const elapsed = since === null ? null : ((ended ?? now) - since) / 1000;
  const target = view.rto.target_s;
  const over = view.finished_at !== null || view.resumable === true;
  const passed = over ? 0 : Math.max(0, (now - received) / 1000);
  const open = new Set(view.spans.filter((span) => span.to === null).map((span) => CLOCK[span.what]));
  const clock = (name: 'tool_s' | 'human_s' | 'blocked_s'): number => view.clocks[name] + (open.has(name) ? passed : 0);
  return {
    elapsed_s: view.rto.achieved_s === null ? elapsed : Math.round(view.rto.achieved_s), // Rounded to match the report.
    since,
    left_s: target === null || elapsed === null ? null : target - elapsed,
    until: target === null || since === null ? null : since + target * 1000,
    tool_s: clock('tool_s'),
    human_s: clock('human_s'),
    blocked_s: clock('blocked_s'),
  };
}

function firstMoment(spans: readonly TimelineSpan[]): number | null {
  return spans.reduce<number | null>((first, span) => {
    const from = Date.parse(span.from);
    return first === null || from < first ? from : first;
  }, null);
}
