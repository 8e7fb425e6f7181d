/** View of an incident: its systems, total recovery time and critical path. */
import { z } from 'zod';
import { Operator } from './run/operator.ts';
import { ErrorCode } from './errors.ts';
import { Id } from './scalars.ts';
import { RunStatus, WaitingFor } from './vocabulary.ts';
import { StartCorrection } from './start-correction.ts';
import { FailedTests } from './failed-backup.ts';
import { Provisioning } from './team-scripts.ts';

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

/** The cutover that the systems of one server or cluster share. */
export const Cutover = z.object({
  runs: z.array(z.string()), // those that wait for it, in recovery order
  unfinished: z.array(z.string()), // the other systems of the site that are not recovered
  is_due: z.boolean(), // false while one of those is still on its way
});
export type Cutover = z.infer<typeof Cutover>;

/** Why a system cannot continue without a person. */
export const OperatorNeed = z.object({
  /** `failed-start` and `ended-run` are answered with `incident.start-system`, and the others in the run. */
  kind: z.enum([...WaitingFor.options, 'failed-start', 'ended-run']),
  run: z.string().nullable(), // null if the run could not be created
  step: z.string().nullable(),
  text: z.string(), // the step's title, or the error with its fix
  /** Only for `failed-start`. With `waiting`, a reason lets the run start. */
  code: ErrorCode.optional(),
  cutover: Cutover.optional(),
});
export type OperatorNeed = z.infer<typeof OperatorNeed>;

/** What the restore tests had found when the recovery started. */
export const Tampering = z.object({
  first_sign_at: z.string(),
  signs: z.array(z.string()), // earliest first
  last_clean: z.string().nullable(),
});
export type Tampering = z.infer<typeof Tampering>;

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
  not_restored: z.array(z.string()).optional(), // the data and services that its run has left out
  recovered_at: z.string().nullable(),
  forecast_at: z.string().nullable(), // estimated restore time; null if already restored or unknown
  begins_at: z.string().nullable(), // earliest possible start, if not started yet
  slack_s: Seconds,
  run: IncidentRun.nullable(), // the run that recovered the system, or else the latest run
  earlier: z.array(z.string()), // its other runs
  despite: z.object({ by: z.string(), reason: z.string(), lacking: z.array(Id) }).nullable(),
  /** The production host or cluster, and the address that replaces it. `target` is omitted for a restore in place. */
  site: z.string().optional(),
  target: z.string().optional(),
  /** Dependencies that are not part of the incident, and are assumed to be up. */
  assumed_up: z.array(z.string()).optional(),
  /** Its start is recorded, so it starts by itself when its dependencies have recovered. */
  is_planned: z.literal(true).optional(),
  needs_operator: OperatorNeed.optional(),
  /** The parameters that were changed in an aborted run. Another attempt keeps them. */
  corrections: z.record(z.string(), z.string()).optional(),
});
export type IncidentMember = z.infer<typeof IncidentMember>;

/** A shared cutover counts for its first run, once it is due. */
export const isAskedNow = ({ run, cutover }: OperatorNeed): boolean =>
  cutover === undefined || (cutover.is_due && cutover.runs[0] === run);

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
  outage_corrections: z.array(StartCorrection).optional(), // oldest first
  declared_at: z.string(),
  opened: z.object({ by: z.string(), at: z.string() }),
  closed: z.object({ by: z.string(), at: z.string(), reason: z.string().nullable() }).nullable(),
  what: z.string().optional(),
  is_attack: z.boolean().optional(),
  tampering: Tampering.optional(),
  failed_tests: FailedTests.optional(),
  provisioning: z.array(Provisioning).optional(),
  /** The time to which all systems are restored. Omitted if each run took its own default. */
  restore_point: z.string().optional(),
  /** Several systems were started together, so they are also resumed together. */
  is_joint: z.literal(true).optional(),
  /** Blackstart opened it only to order the systems of a rehearsal, and closes it afterwards. */
  is_joint_rehearsal: z.literal(true).optional(),
  /** The person in whose name the remaining systems start. */
  operator: Operator.optional(),
  /** Work remains that no process is doing, as after a crash. `incident.resume` continues it. */
  needs_resume: z.boolean().optional(),
  /** The run that started last. Its report is the incident's report. Omitted if there is no run. */
  report_run: z.string().optional(),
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

/** True for a live incident, and for one that a person has opened as an exercise. */
export const isDeclaredIncident = ({ is_joint_rehearsal }: IncidentView): boolean => is_joint_rehearsal !== true;

export const hasOpenRun = ({ run }: IncidentMember): boolean => run !== null && run.finished_at === null;

/** True if nothing is running, and no system has yet to be attempted. */
export function hasEnded({ state, members }: IncidentView): boolean {
  const isActive = (member: IncidentMember): boolean =>
    hasOpenRun(member) || member.state === 'ready' || member.needs_operator?.kind === 'failed-start';
  return state === 'closed' || (members.some(({ run }) => run !== null) && !members.some(isActive));
}
