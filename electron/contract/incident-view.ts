/** View of an incident: its systems, total recovery time and critical path. */
import { z } from 'zod';
import { Id } from './scalars.ts';
import { RunStatus, WaitingFor } from './vocabulary.ts';
import { OutageCorrection } from './outage-correction.ts';

/** Tabletop is not included, because it runs nothing and has no recovery time to measure. */
export const IncidentMode = z.enum(['live', 'rehearsal']);
export type IncidentMode = z.infer<typeof IncidentMode>;

const Seconds = z.number().nullable();

/** `blocked`: a dependency is not recovered yet. `ended`: the run finished without recovering the system. */
export const MemberState = z.enum(['blocked', 'ready', 'open', 'recovered', 'ended']);
export type MemberState = z.infer<typeof MemberState>;

export const IncidentRun = z.object({
  id: z.string(),
  state: RunStatus,
  begun_at: z.string(),
  finished_at: z.string().nullable(),
  operator: z.string().nullable(),
  current: z
    .object({ number: z.int(), title: z.string(), state: z.string(), waiting_for: WaitingFor.nullable() })
    .nullable(),
  over: z.int(), // number of finished steps
  steps: z.int(),
  from: z.string().nullable(), // the laptop that it was taken over from
});
export type IncidentRun = z.infer<typeof IncidentRun>;

export const IncidentMember = z.object({
  runbook: Id,
  title: z.string(),
  system: z.string(),
  after: z.array(Id), // runbooks in this incident whose systems must be recovered first
  lacking: z.array(Id), // those in `after` that are not recovered yet
  state: MemberState,
  target_s: Seconds,
  achieved_s: Seconds, // from the incident start until service was restored
  met: z.boolean().nullable(),
  recovered_at: z.string().nullable(),
  forecast_at: z.string().nullable(), // estimated restore time; null if already restored or unknown
  begins_at: z.string().nullable(), // earliest possible start, if not started yet
  slack_s: Seconds,
  run: IncidentRun.nullable(), // the run that recovered the system, or else the latest run
  earlier: z.array(z.string()), // its other runs
  despite: z.object({ by: z.string(), reason: z.string(), lacking: z.array(Id) }).nullable(),
});
export type IncidentMember = z.infer<typeof IncidentMember>;

/** One system on the critical path of an incident. */
export const CriticalPathPart = z.object({
  runbook: Id,
  system: z.string(),
  from: z.string(),
  to: z.string(), // end of its recovery
  measured: z.boolean(), // if false, `to` is an estimate
  idle_s: z.number(), // time during which it could have been started but was not
  why: z.string(), // one sentence
});
export type CriticalPathPart = z.infer<typeof CriticalPathPart>;

export const IncidentView = z.object({
  id: z.string(),
  title: z.string(),
  mode: IncidentMode,
  state: z.enum(['open', 'closed']),
  outage_at: z.string(),
  outage_corrections: z.array(OutageCorrection).optional(), // oldest first
  declared_at: z.string(),
  opened: z.object({ by: z.string(), at: z.string() }),
  closed: z.object({ by: z.string(), at: z.string(), reason: z.string().nullable() }).nullable(),
  members: z.array(IncidentMember), // in recovery order
  /** Systems that were down when the incident was closed and have not been marked as up. Omitted if there are none. */
  left_down: z.array(z.string()).optional(),
  /**
   * Time from the incident start until the last system is recovered. `target_s` is the longest RTO. `met` is whether
   * every system met its RTO, or null if that is not decided yet.
   */
  total: z.object({
    target_s: Seconds,
    achieved_s: Seconds,
    forecast_s: Seconds,
    forecast_at: z.string().nullable(),
    met: z.boolean().nullable(),
    recovered: z.int(),
    of: z.int(),
  }),
  critical: z.array(CriticalPathPart), // in chronological order
});
export type IncidentView = z.infer<typeof IncidentView>;
