/** Which drills are due, by the runbooks' `drills` and the runs that were finished. Pure. */
import type { Runbook } from '../../../contract/runbook.ts';
import { withParts } from '../../../contract/runbook-parts.ts';
import { addPeriod } from '../../../contract/scalars.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { RunSummary } from '../../../contract/run/summary.ts';
import { DAY_MS } from '../../../contract/wording.ts';

type Drill = NonNullable<Runbook['front']['drills']>[number];

export interface DueDrill {
  runbook: string;
  title: string;
  kind: Drill['kind'];
  at: string; // RFC 3339 UTC
  /** When it was last held: a finished run, a test in the runbook's history, or null. */
  last: string | null;
  /** Whole days past the due date; 0 when it is not due yet. */
  overdueDays: number;
  rehearsal_emulates?: string;
}

/** Which modes of a run count as holding a drill of this kind. A live recovery proves at least as much as a rehearsal. */
const COUNTS_AS: Readonly<Record<Drill['kind'], readonly RunSummary['mode'][]>> = {
  rehearsal: ['rehearsal', 'live'],
  'restore-test': ['rehearsal', 'live'],
  tabletop: ['tabletop'],
  escrow: [], // proved by escrow verifications, not by runs
};

/** Why a rehearsal does not count as this drill, as it otherwise would; empty when there is no such reason. */
export function emulationOf({ front }: Runbook, { kind }: Drill): { rehearsal_emulates?: string } {
  const { rehearsal_emulates } = front;
  return rehearsal_emulates !== undefined && COUNTS_AS[kind].includes('rehearsal') ? { rehearsal_emulates } : {};
}

export function isEmulatedRun({ front }: Runbook, run: RunSummary): boolean {
  return run.mode === 'rehearsal' && front.rehearsal_emulates !== undefined;
}

/** Every drill with a period, the most overdue first. Drills without one (`after: EVENT`) are not on the calendar. */
export function listDueDrills(runbooks: readonly Runbook[], runs: readonly RunSummary[], now: number): DueDrill[] {
  return withParts(runbooks)
    .flatMap((runbook) =>
      (runbook.front.drills ?? []).flatMap((drill) => findDueDrill(runbook, drill, runs, now) ?? []),
    )
    .sort(
      (a, b) =>
        compareCodeUnits(a.at, b.at) ||
        compareCodeUnits(a.runbook, b.runbook) ||
        compareCodeUnits(a.title.toLowerCase(), b.title.toLowerCase()),
    );
}

/** @returns null for a drill without a period */
export function findDueDrill(
  runbook: Runbook,
  drill: Drill,
  runs: readonly RunSummary[],
  now: number,
): DueDrill | null {
  if (drill.every === undefined) return null;
  const last = findLastDrill(runbook, drill, runs);
  // a drill that was never held is due one period after the runbook was reviewed
  const from = last ?? `${runbook.front.reviewed}T00:00:00.000Z`;
  const at = addPeriod(new Date(from), drill.every);
  return {
    runbook: runbook.front.id,
    title: drill.title,
    kind: drill.kind,
    at: at.toISOString(),
    last,
    overdueDays: Math.max(0, Math.floor((now - at.getTime()) / DAY_MS)),
    ...emulationOf(runbook, drill),
  };
}

/** @returns when the newest run or test that counts was finished, or null */
export function findLastDrill(runbook: Runbook, drill: Drill, runs: readonly RunSummary[]): string | null {
  const finished = runs
    .filter(
      (run) =>
        run.runbook.id === runbook.front.id &&
        run.state === 'succeeded' &&
        run.left_behind === undefined &&
        !isEmulatedRun(runbook, run) &&
        COUNTS_AS[drill.kind].includes(run.mode),
    )
    .flatMap((run) => run.finished_at ?? []);
  const recorded = (runbook.front.history ?? [])
    .filter(({ test }) => test === drill.title)
    .map(({ date }) => `${date}T00:00:00.000Z`);
  const times = [...finished, ...recorded].map((text) => Date.parse(text));
  return times.length === 0 ? null : new Date(Math.max(...times)).toISOString();
}
