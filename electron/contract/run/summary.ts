/** The summary of a run for lists. It contains everything except the steps. */
import { z } from 'zod';
import { Id, Sha256, Timestamp } from '../scalars.ts';
import { Mode, RunStatus } from '../vocabulary.ts';
import { StartCorrection } from '../start-correction.ts';
import { TabletopSummary } from '../tabletop/result.ts';
import { isComplete, RunCoverage } from '../recovery-time.ts';
import { RunResult } from '../results.ts';
import { Flaw, gradeOf } from './conclusion.ts';

const Seconds = z.number().nullable();

/** `despite` records who allowed the run to start before its dependencies were recovered. */
export const RunIncident = z.object({
  id: z.string(),
  despite: z.object({ by: z.string(), reason: z.string(), lacking: z.array(Id) }).nullable(),
});
export type RunIncident = z.infer<typeof RunIncident>;

/** Where a run was taken over from, by whom and why. */
export const TakeoverOrigin = z.object({
  run: z.string(), // run id on the original laptop
  device: z.string(),
  vkey: z.string(),
  known: z.boolean(), // whether that laptop's key was trusted
  bundle: Sha256,
  head: z.object({ size: z.int(), hash: z.string() }), // head of that laptop's audit log, verified by the bundle
  at: Timestamp, // time of the run's last event on that laptop
  operator: z.string().nullable(), // the operator on that laptop
  by: z.string(),
  reason: z.string(),
  /** `bundle` means that this laptop had no runbook with the same digest, so the one from the bundle was used. */
  runbook: z.enum(['same', 'bundle']),
  acknowledged: z.string().nullable(), // reason for accepting the bundle's runbook
  stranger: z.string().nullable(), // reason for trusting an unknown laptop
  params: z.array(z.string()), // parameters that were entered again
});
export type TakeoverOrigin = z.infer<typeof TakeoverOrigin>;

export const RunHead = z.object({
  id: z.string(),
  runbook: z.object({ id: z.string(), sha256: z.string() }),
  mode: Mode,
  state: RunStatus,
  outage_at: z.string().nullable(),
  outage_corrections: z.array(StartCorrection).optional(), // oldest first
  declared_at: z.string().nullable(),
  finished_at: z.string().nullable(),
  /** Another version of Blackstart started this unfinished run, so it cannot be resumed. */
  abort_only: z.literal(true).optional(),
  /** Services that a live run started and left running, each with its stop command. */
  left_running: z
    .array(z.object({ step: z.string(), pids: z.array(z.int()), command: z.string(), stop: z.array(z.string()) }))
    .optional(),
  left_behind: z.array(z.string()).optional(), // temporary resources that a finished rehearsal may not have removed
  server_isolated: z.boolean().optional(), // whether a rehearsal's temporary database server ran in a sandbox
  rto: z.object({ target_s: Seconds, achieved_s: Seconds, met: z.boolean().nullable() }),
  rpo: z.object({
    target_s: Seconds,
    achieved_s: Seconds,
    met: z.boolean().nullable(),
    newest_at: z.string().nullable(),
    stated_by: z.string().optional(), // the person who gave `newest_at`, if it was not measured
    has_no_data: z.literal(true).optional(), // a rebuild of a system that has no data of its own
    data_owners: z.array(z.string()).optional(), // the systems that restore its databases
    has_future_copy: z.literal(true).optional(), // a restored backup is dated later than this laptop's clock
    has_late_copy: z.literal(true).optional(), // a restored backup was taken after the incident started
  }),
  coverage: RunCoverage.optional(), // absent in a tabletop exercise
  clocks: z.object({ tool_s: z.number(), human_s: z.number(), blocked_s: z.number() }),
  forecast_finish: z.string().nullable(),
  incident: RunIncident.optional(),
  taken_over: TakeoverOrigin.optional(),
  tabletop: TabletopSummary.optional(),
});

export const RunSummary = RunHead.extend({
  title: z.string(),
  system: z.string(),
  result: RunResult.optional(), // set once a recovery or a rehearsal has finished
  flaws: z.array(Flaw).optional(), // set together with `result`
});
export type RunSummary = z.infer<typeof RunSummary>;

/** Excludes tabletop exercises, which run nothing, and runs in which all steps were skipped. */
export function isMeasuredRecovery({ mode, state, rto }: RunSummary): boolean {
  return mode !== 'tabletop' && state === 'succeeded' && rto.achieved_s !== null;
}

/** A part of a recovery can miss its objectives, but never meet them. */
export function judgeExercise({ flaws = ['unverified'], coverage }: RunSummary): 'met' | 'missed' | 'unmeasured' {
  const grade = gradeOf(flaws);
  if (grade === 'failed') return 'missed';
  return grade === 'passed' && (coverage === undefined || isComplete(coverage)) ? 'met' : 'unmeasured';
}
