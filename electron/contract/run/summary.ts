/** A run in a list: everything of it but its steps. */
import { z } from 'zod';
import { Id, Sha256, Timestamp } from '../scalars.ts';
import { Mode, RunStatus } from '../vocabulary.ts';
import { OutageCorrection } from '../outage-correction.ts';
import { TabletopSummary } from '../tabletop/result.ts';

const Seconds = z.number().nullable();

/** `despite`: the person who let it begin before the systems that it depends on were back. */
export const RunIncident = z.object({
  id: z.string(),
  despite: z.object({ by: z.string(), reason: z.string(), lacking: z.array(Id) }).nullable(),
});
export type RunIncident = z.infer<typeof RunIncident>;

/** Where a run was taken over from, by whom and why. */
export const TakeoverOrigin = z.object({
  run: z.string(), // its id there
  device: z.string(),
  vkey: z.string(),
  known: z.boolean(), // whether that laptop's key was trusted here
  bundle: Sha256,
  head: z.object({ size: z.int(), hash: z.string() }), // of that laptop's record, as the bundle proves it
  at: Timestamp, // of the last that was recorded of it there
  operator: z.string().nullable(), // who ran it there
  by: z.string(),
  reason: z.string(),
  /** `bundle`: this laptop had no runbook of the same digest, so the one in the bundle was used. */
  runbook: z.enum(['same', 'bundle']),
  acknowledged: z.string().nullable(), // why the bundle's runbook will do
  stranger: z.string().nullable(), // why a laptop that is not known here is believed
  params: z.array(z.string()), // given again
});
export type TakeoverOrigin = z.infer<typeof TakeoverOrigin>;

export const RunHead = z.object({
  id: z.string(),
  runbook: z.object({ id: z.string(), sha256: z.string() }),
  mode: Mode,
  state: RunStatus,
  outage_at: z.string().nullable(),
  outage_corrections: z.array(OutageCorrection).optional(), // oldest first
  declared_at: z.string().nullable(),
  finished_at: z.string().nullable(),
  /** Services that a live run started and left running, with the command that ends each. */
  left_running: z
    .array(z.object({ step: z.string(), pids: z.array(z.int()), command: z.string(), stop: z.array(z.string()) }))
    .optional(),
  left_behind: z.array(z.string()).optional(), // of a rehearsal that is over: scratch resources that may still be there
  server_isolated: z.boolean().optional(), // of a rehearsal with a temporary database server: whether it ran in a sandbox
  rto: z.object({ target_s: Seconds, achieved_s: Seconds, met: z.boolean().nullable() }),
  rpo: z.object({
    target_s: Seconds,
    achieved_s: Seconds,
    met: z.boolean().nullable(),
    newest_at: z.string().nullable(),
    has_late_copy: z.literal(true).optional(), // a restored copy was made after the outage began
  }),
  clocks: z.object({ tool_s: z.number(), human_s: z.number(), blocked_s: z.number() }),
  forecast_finish: z.string().nullable(),
  incident: RunIncident.optional(),
  taken_over: TakeoverOrigin.optional(),
  tabletop: TabletopSummary.optional(),
});

export const RunSummary = RunHead.extend({ title: z.string(), system: z.string() });
export type RunSummary = z.infer<typeof RunSummary>;

/** A tabletop only talks, and a run whose steps were all skipped has no recovery time. */
export function isMeasuredRecovery({ mode, state, rto }: RunSummary): boolean {
  return mode !== 'tabletop' && state === 'succeeded' && rto.achieved_s !== null;
}
