/** The warning that is shown first when no backup has been tested for a long time. */
import type { HomeView } from './home.ts';
import { NIGHTLY_RUN_OVERDUE_MS } from './nightly.ts';
import { DAY_MS } from './wording.ts';

const LONG_WITHOUT_TIMER_MS = 28 * DAY_MS;

/** Returns the warning, or null if none is due. A live incident or recovery suppresses it, as does a wrong clock. */
export function describeLongPause(
  { last_tested: last, incidents = [], open_runs: runs, wrong_clock: clock, nightly_server: server }: HomeView,
  now: number,
): { headline: string; detail: string } | null {
  if (last === undefined || [...incidents, ...runs].some(({ mode }) => mode === 'live')) return null;
  if (clock !== undefined) return null;
  const pause = now - Date.parse(last.at);
  if (pause <= (last.has_timer ? NIGHTLY_RUN_OVERDUE_MS : LONG_WITHOUT_TIMER_MS)) return null;
  const ofLaptop = last.has_timer ? ' The laptop was off, or the nightly run could not test any backups.' : '';
  const cause = server === undefined ? ofLaptop : ' Fetch the kit of the nightly server, which may have newer ones.';
  return {
    headline: `No backup has been tested on this laptop for ${Math.floor(pause / DAY_MS)} days.`,
    detail: `The latest test results are from ${last.at.slice(0, 10)}.${cause}`,
  };
}
