/** What a laptop says first when it has tested no backup for long. */
import type { HomeView } from './home.ts';
import { NIGHT_OVERDUE_MS } from './nightly.ts';
import { DAY_MS } from './wording.ts';

const LONG_WITHOUT_TIMER_MS = 28 * DAY_MS;

/** Null during an outage or a live recovery, which come before everything else. */
export function describeLongPause(
  { last_tested: last, incidents = [], open_runs: runs }: HomeView,
  now: number,
): { headline: string; detail: string } | null {
  if (last === undefined || [...incidents, ...runs].some(({ mode }) => mode === 'live')) return null;
  const pause = now - Date.parse(last.at);
  if (pause <= (last.has_timer ? NIGHT_OVERDUE_MS : LONG_WITHOUT_TIMER_MS)) return null;
  const cause = last.has_timer ? ' The laptop was off, or its timer could not test anything.' : '';
  return {
    headline: `This laptop has tested no backup for ${Math.floor(pause / DAY_MS)} days.`,
    detail: `What it knows of your backups is from ${last.at.slice(0, 10)}.${cause}`,
  };
}
