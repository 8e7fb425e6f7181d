/** Derives the expected duration of each step of a rebuild from its last rehearsal. Has no side effects. */
import { ONLY_IF_NEEDED } from '../../../../contract/rebuild.ts';
import {
  hasProcedure,
  hasUsedLink,
  isComplete,
  type RunCoverage,
  sendingMs,
} from '../../../../contract/recovery-time.ts';
import type { RunSummary } from '../../../../contract/run/summary.ts';
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import { isRebuild } from '../../../../contract/step.ts';
import type { NightlyRehearsal } from '../../../rebuild/nightly-rehearsals.ts';
import type { KitContents } from '../../../runbooks/kit/kit-contents.ts';
import { stepClockMs } from '../state/clocks.ts';
import type { RunState } from '../state/state.ts';

export interface RehearsedTimes {
  /** By step ID, because the standard steps of all systems have the same digests. */
  step_ms: Record<string, number>;
  /** The part of those times in which data was sent. */
  sending_ms: number;
  /** The commands whose round trips those times lack. */
  commands: number;
}

interface History {
  runs: readonly RunSummary[];
  stepsOf(run: string): Record<string, number>;
  nightly: readonly NightlyRehearsal[];
  kit: KitContents['timings']['recoveries'];
}

/** The standard steps that only a live run has, such as listing the DNS changes, are single commands. */
const LIVE_ONLY_MS = 1000;

/** Leaves out the time spent waiting for a person, and failed attempts. */
export function measureSteps({ order, stretches, last }: RunState): Record<string, number> {
  const times: Record<string, number> = {};
  for (const { plan, state, simulated } of order) {
    if (state !== 'succeeded' || simulated || plan.block.kind === 'manual') continue;
    const own = stretches.filter(({ step, what }) => step === plan.path && what === 'tool');
    const latest = own.filter(({ attempt }) => attempt === own.at(-1)?.attempt);
    if (latest.length > 0) times[plan.path] = Math.round(stepClockMs(latest, 'tool', last));
  }
  return times;
}

/** Uses the latest rehearsal or live run of every step of this rebuild, or else the one that the imported kit states. */
export function findRehearsedTimes(runbook: Runbook, history: History): RehearsedTimes | null {
  const { id, system } = runbook.front;
  const counts = (coverage: RunCoverage): boolean =>
    coverage.is_rebuild && isComplete(coverage) && coverage.untested_steps === 0 && hasProcedure(runbook, coverage);
  const ofRuns = history.runs.flatMap(({ coverage, ...run }) =>
    run.runbook.id === id && run.state === 'succeeded' && coverage !== undefined
      ? { at: run.finished_at ?? '', coverage, read: () => history.stepsOf(run.id) }
      : [],
  );
  const ofNights = history.nightly
    .filter((night) => night.system === system && night.outcome !== 'fail')
    .map(({ at, coverage, seconds, step_ms }) => ({
      at,
      coverage,
      read: () => step_ms ?? asOneStep(runbook, seconds),
    }));
  const ofKit = history.kit
    // The total of a live run counts from the incident start.
    .filter((one) => one.system === system && (one.rebuild_ms !== undefined || one.time.scope !== 'live'))
    .map(({ time, rebuild_ms }) => ({ coverage: time, read: () => rebuild_ms ?? asOneStep(runbook, time.seconds) }));
  const own = [...ofRuns, ...ofNights].toSorted((a, b) => Date.parse(b.at) - Date.parse(a.at));
  const latest = [...own, ...ofKit].find(({ coverage }) => counts(coverage));
  if (latest === undefined) return null;
  const { coverage } = latest;
  const commands = hasUsedLink(coverage) ? 0 : (coverage.commands ?? 0);
  return { step_ms: latest.read(), sending_ms: sendingMs(coverage), commands };
}

/** Earlier releases only recorded the total. On a late step, it keeps the remaining time from being understated. */
function asOneStep({ steps }: Runbook, seconds: number): Record<string, number> {
  const late = steps.findLast(({ block }) => block.at?.verb === 'start') ?? steps[0];
  return { [late?.id ?? '']: Math.round(seconds * 1000) };
}

/** These are answered once for all systems, or are usually not asked. The estimate ends where the cutover begins. */
const isConfirmation = ({ id, block }: Step): boolean =>
  block.kind === 'manual' && (id === 'fence' || id === 'cutover' || ONLY_IF_NEEDED.includes(block.when ?? ''));

const isStandard = ({ block: { at } }: Step): boolean => at?.verb !== undefined || at?.does === 'restore';

const sendsData = ({ block: { at } }: Step): boolean => at?.verb === 'load-images' || at?.does === 'restore';

/**
 * Returns durations by the digest of a step. A step without one counts with its budget.
 * @param earlier The durations in earlier runs of any runbook.
 * @param uploadMs What the link needs for the system's data.
 */
export function expectDurations(
  runbook: Runbook,
  earlier: Record<string, number>,
  rehearsed: RehearsedTimes | null,
  uploadMs: number,
): Record<string, number> {
  if (!isRebuild(runbook)) return earlier;
  const durations = new Map(Object.entries(earlier));
  for (const step of runbook.steps) {
    const measured = isConfirmation(step) ? 0 : rehearsed?.step_ms[step.id];
    if (measured !== undefined) durations.set(step.sha256, measured);
    else if (isStandard(step) && rehearsed !== null) durations.set(step.sha256, LIVE_ONLY_MS);
    else if (isStandard(step)) durations.delete(step.sha256);
  }
  const durationOf = ({ sha256 }: Step): number => durations.get(sha256) ?? 0;
  const [largest] = runbook.steps.filter(sendsData).toSorted((a, b) => durationOf(b) - durationOf(a));
  if (largest !== undefined && rehearsed !== null)
    durations.set(largest.sha256, durationOf(largest) + Math.max(0, uploadMs - rehearsed.sending_ms));
  return Object.fromEntries(durations);
}
