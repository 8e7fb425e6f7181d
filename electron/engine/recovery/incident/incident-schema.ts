/**
 * An incident groups systems that went down together and share one start time. A run joins an incident through its
 * `run.created` event.
 */
import { z } from 'zod';
import { ErrorCode } from '../../../contract/errors.ts';
import { defineEvent } from '../../../contract/run/define-event.ts';
import { Id, Sha256, Timestamp } from '../../../contract/scalars.ts';
import { IncidentMode, IncidentView, Tampering } from '../../../contract/incident-view.ts';
import { IncidentStartChange } from '../../../contract/start-correction.ts';
import { IncidentSummary } from '../../../contract/incident-summary.ts';
import { Operator } from '../../../contract/run/operator.ts';
import { HealthCheckAnswer } from '../../../contract/closing.ts';
import { FailedTests } from '../../../contract/failed-backup.ts';

const of = { incident: z.string(), by: z.string() };
/** The text of the option, by which a repeated command is recognised. */
const asTyped = { outage_as_typed: z.string().optional() };
const Blob = z.object({ sha256: Sha256, size: z.int() });

/** Everything that the run of one system starts with, however much later that is. */
export const SystemPlan = z.object({
  runbook: Id,
  /** Set if the runbook was named by its path. */
  path: z.string().optional(),
  /** The number of runs that it had before. The plan is carried out when it has more. */
  earlier_runs: z.int(),
  restore_point: Timestamp.nullable(),
  site: z.string().nullable(),
  target: z.string().nullable(),
  /** The namespace of a rebuild on a cluster. */
  namespace: z.string().optional(),
  params: z.record(z.string(), z.string()),
  assumed_up: z.array(z.string()),
  /** Services on the target that its rebuild stops or restarts, and that another system may have too. */
  services: z.array(z.string()).optional(),
  /** The paths of the data that it shares with another system of the same start. */
  shared_data: z.array(z.string()).optional(),
  /** The systems that it only needs running, so that it does not wait for their cutover. */
  before_cutover_of: z.array(z.string()).optional(),
  /** The server system of its host. It only waits until that has started its services. */
  server: z.string().optional(),
  /** The other servers that it uses. It is rebuilt beside them, and only starts its services after theirs. */
  starts_after: z.array(z.string()).optional(),
  /** The SSH host key of its new server, as `TYPE KEY`. Set if the incident replaces several servers. */
  host_key: z.string().optional(),
  /** It is part of a rehearsal that cannot be resumed, and that ends when each system has had one run. */
  is_joint_rehearsal: z.boolean().optional(),
  /** The snapshot whose changes the operator has reviewed. */
  reviewed: z.string().optional(),
  /** The description that was given with this start. The incident keeps the first one. */
  what: z.string().optional(),
  fetch_on_target: z.boolean().optional(),
  acknowledge_unsigned: z.string().optional(),
  proceed_not_ready: z.string().optional(),
  despite_dependencies: z.string().optional(),
});
export type SystemPlan = z.infer<typeof SystemPlan>;

/** Incident events as stored in the journal's `type` and `data`. They do not belong to a run. */
export const IncidentEvent = z.discriminatedUnion('type', [
  defineEvent('incident.opened', {
    ...of,
    title: z.string(),
    mode: IncidentMode,
    outage_at: Timestamp,
    ...asTyped,
    declared_at: Timestamp,
    /** The run that opened the incident when it started. */
    run: z.string().optional(),
    /** The number of systems, if an unattended start opened the incident. It closes when their runs have ended. */
    unattended_systems: z.int().optional(),
  }),
  /** Written in one commit with an `incident.planned` for each system. It recurs when more systems are started. */
  defineEvent('incident.started', {
    ...of,
    operator: Operator.nullable(),
    what: z.string().optional(),
    is_attack: z.boolean(),
    tampering: Tampering.optional(),
    failed_tests: FailedTests.optional(),
    is_joint: z.boolean(),
  }),
  /** A provisioning script starts. `sha256` is that of the system file. */
  defineEvent('incident.provisioning', {
    ...of,
    script: z.string(),
    sha256: Sha256,
    systems: z.array(z.string()),
    acknowledge_unsigned: z.string().optional(),
    is_attack: z.boolean().optional(),
  }),
  /** `targets` are keyed by site. `output` is missing if the script could not be read. */
  defineEvent('incident.provisioned', {
    ...of,
    sha256: Sha256,
    problem: z.string().nullable(),
    targets: z.record(z.string(), z.string()),
    output: Blob.optional(),
  }),
  /** Replaces any earlier plan for the runbook. */
  defineEvent('incident.planned', { ...of, ...SystemPlan.shape }),
  defineEvent('incident.start-failed', { ...of, runbook: Id, code: ErrorCode, text: z.string() }),
  /** The old site is stopped or fenced, for all its systems. */
  defineEvent('incident.fenced', { ...of, site: z.string() }),
  /** Why the rebuilds continue although their old site still answers. */
  defineEvent('incident.old-site-accepted', { ...of, site: z.string(), reason: z.string() }),
  /** Failed starts are tried again. */
  defineEvent('incident.resumed', { ...of, operator: Operator.nullable() }),
  /**
   * Like `run.handed-over`, with the incident's id in the note. Every bundle includes this event, so it only has the
   * statement if no run has.
   */
  defineEvent('incident.handed-over', { ...of, from: Operator, to: Operator, statement: Blob.optional(), note: Blob }),
  /** Adding a runbook again updates its dependencies and its position. `place` is the 0-based position. */
  defineEvent('incident.added', {
    ...of,
    runbook: z.object({ id: Id, sha256: Sha256 }),
    title: z.string(),
    system: z.string(),
    after: z.array(Id),
    place: z.int(),
    target_s: z.int().nullable(),
    /**
     * Expected time from run start to service restored, from the critical path over budgets and measured times. Null if
     * unknown.
     */
    expected_ms: z.int().nullable(),
    /** The abandoned runbook of the same system that this one replaces. */
    replaces: Id.optional(),
  }),
  defineEvent('incident.outage-corrected', { ...of, ...IncidentStartChange.shape, ...asTyped }),
  defineEvent('incident.removed', { ...of, runbook: Id, reason: z.string() }),
  /** `open` lists the unfinished runs, and `lost` the runbooks whose system was not recovered. */
  defineEvent('incident.closed', {
    ...of,
    reason: z.string().nullable(),
    open: z.array(z.string()),
    lost: z.array(Id),
    /** The operator's answer for each system. */
    works: z.record(z.string(), HealthCheckAnswer).optional(),
  }),
  /** A system that was still down when the incident was closed is up again. */
  defineEvent('incident.marked-up', { ...of, system: z.string() }),
]);
export type IncidentEvent = z.infer<typeof IncidentEvent>;

/** The JSON of `incident report`: the incident view, the summary on the report's first page, and who generated it. */
export const IncidentReport = z.object({
  blackstart_incident: z.literal(1),
  generated_at: z.string(),
  generated_with: z.string(),
  laptop: z.string(),
  headline: z.string(),
  incident: IncidentView,
  summary: IncidentSummary.optional(), // absent in files from earlier versions
});
