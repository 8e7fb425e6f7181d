/** Finds the stated times that contradict an incident's runs. The window shows these at the field, and the engine refuses them. */
import type { ClosingAnswers } from './closing.ts';
import { CUTOVER_STEP } from './cutover.ts';
import type { RunView } from './run.ts';
import { hasBroughtBack } from './run/final-status.ts';
import { formatUtcDateTime, systemName } from './wording.ts';

interface Moment {
  what: string;
  at: string;
}

/** A system whose run has not brought it back may have returned in another way, and at any time. */
function listPreconditions(run: RunView): Moment[] {
  if (!hasBroughtBack(run)) return [];
  const name = systemName(run.system);
  const steps = run.steps.flatMap(({ id, is_restore, state, simulated, title, finished_at: at }) => {
    const isNeeded = (id === CUTOVER_STEP || is_restore === true) && state === 'succeeded' && !simulated;
    return isNeeded && at !== null ? { what: `“${title}” finished for ${name}`, at } : [];
  });
  return run.begun_at == null ? steps : [{ what: `the recovery of ${name} started`, at: run.begun_at }, ...steps];
}

/** @param runs Oldest first. */
export function findImpossibleRecoveryTime(
  { works, works_at: time }: Pick<ClosingAnswers, 'works' | 'works_at'>,
  incidentStart: string,
  runs: readonly RunView[],
): string | null {
  if (time === null) return null;
  const recovered = Object.keys(works).filter((system) => works[system] !== 'no');
  if (recovered.length === 0) return 'A time of recovery needs a system that is stated as recovered.';
  const lastRuns = recovered.flatMap((name) => runs.findLast(({ system }) => system === name) ?? []);
  const moments = [{ what: 'the incident started', at: incidentStart }, ...lastRuns.flatMap(listPreconditions)];
  const [latest] = moments.toSorted((a, b) => Date.parse(b.at) - Date.parse(a.at));
  if (latest === undefined || Date.parse(time) >= Date.parse(latest.at)) return null;
  return `The service cannot have been back before ${latest.what} at ${formatUtcDateTime(latest.at)}.`;
}

export function findImpossibleDataTime(time: string | null, incidentStart: string): string | null {
  if (time === null || Date.parse(time) <= Date.parse(incidentStart)) return null;
  return `The data cannot be later than the incident start at ${formatUtcDateTime(incidentStart)}.`;
}
