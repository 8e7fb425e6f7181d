/** One start for all systems of an incident: the request, its preview, and the RPC methods that conduct it. */
import { SurvivingStandby } from './failover.ts';
import { z } from 'zod';
import { ErrorEnvelope } from './errors.ts';
import { IncidentCheck } from './incident-check.ts';
import { IncidentMode, IncidentView, Tampering } from './incident-view.ts';
import { RebuildCheck, Site } from './rebuild.ts';
import { Person } from './audit-log.ts';
import { RunPreparation, StartOutlook } from './run-methods.ts';
import { TransferForecast } from './transfer-forecast.ts';

const Values = z.record(z.string(), z.string());
const Reason = z.string().max(2000);

/** Values of `restore_point` other than a time. With `latest`, each run takes its own default backups. */
export const LAST_CLEAN = 'last-clean';
export const LATEST = 'latest';

/** What to recover, to when, and where. Times are text as a user types it, such as "20 min ago". */
export const IncidentRequest = z.strictObject({
  /** System or runbook ids, in any order. With none, `incident.prepare` only lists the choices. */
  systems: z.array(z.string()),
  mode: IncidentMode,
  outage_at: z.string().optional(),
  /** The text from which the command line has derived `outage_at`. */
  outage_as_typed: z.string().optional(),
  declared_at: z.string().optional(),
  what: z.string().optional(),
  /** Defaults to whether the backups show tampering. */
  is_attack: z.boolean().optional(),
  /** A time, `LAST_CLEAN` or `LATEST`. Defaults to the proposed restore point. */
  restore_point: z.string().optional(),
  /** The backup locations that the operator has selected, from `BackupSearch.found`. They take precedence. */
  locations: z.array(z.string()).optional(),
  /**
   * The new address of each old site: [ssh://][USER@]HOST[:PORT] or kubernetes://CONTEXT[/NAMESPACE]. A site that is
   * absent is restored in place. The keys are `SiteOutlook.site`.
   */
  targets: Values.optional(),
  /** The old sites that the operator has selected as targets. After an attack, no other is restored in place. */
  in_place: z.array(z.string()).optional(),
  /** The sites that do not get the registry, kubeconfig and namespaces that open incidents have for their target. */
  reset_sites: z.array(z.string()).optional(),
  /** Keyed by system. They override the parameters that follow from the restore point and the target. */
  params: z.record(z.string(), Values).optional(),
  /** An open incident that already lists the runbooks. Without it, a live recovery joins or opens one by itself. */
  incident: z.string().optional(),
  /** The targets may fetch the backups themselves, which gives them access to the backups. */
  fetch_on_target: z.boolean().optional(),
});
export type IncidentRequest = z.infer<typeof IncidentRequest>;

/** Reasons for starting despite a warning. Each run records those that it needs. */
export const StartReasons = z.strictObject({
  acknowledge_unsigned: Reason.optional(),
  proceed_not_ready: Reason.optional(),
  despite_dependencies: Reason.optional(),
});
export type StartReasons = z.infer<typeof StartReasons>;

/** What is not confirmed here is asked by the first run that needs it, once for each site. */
export const IncidentStart = IncidentRequest.extend({
  ...StartReasons.shape,
  operator: z.string().optional(),
  passphrase: z.string().optional(),
  /** The user's name, if a rehearsal has no operator. */
  by: z.string().optional(),
  /** The old sites that the operator has stopped or fenced. */
  fenced: z.array(z.string()).optional(),
  /** Keyed by site: why to continue although the old site still answers. */
  old_site_reasons: z.record(z.string(), Reason).optional(),
  /** Keyed by system: the id of the snapshot whose changes the operator has reviewed. A suspect one is ignored. */
  reviewed: Values.optional(),
});
export type IncidentStart = z.infer<typeof IncidentStart>;

/** A system that can be selected. */
export const SystemChoice = z.object({
  system: z.string(),
  site: z.string().nullable(),
  /** The address of its standby. */
  standby: z.string().optional(),
  depends_on: z.array(z.string()),
  is_example: z.boolean(),
  /** It has a host or cluster that an entry in `targets` can replace. */
  can_move: z.boolean(),
  runbooks: z.array(z.object({ id: z.string(), title: z.string(), is_rebuild: z.boolean() })),
});
export type SystemChoice = z.infer<typeof SystemChoice>;

/** A selected system. */
export const SystemOutlook = z.object({
  system: z.string(),
  /** The rebuild if the system has a new target and snapshots, and otherwise the data restore. */
  runbook: z.string(),
  title: z.string(),
  is_rebuild: z.boolean(),
  /** The production host or cluster, or null if it is unknown. */
  site: z.string().nullable(),
  /** The new address, or null for a restore in place. */
  target: z.string().nullable(),
  /** The selected systems that it waits for, and those that a rehearsal starts for it. */
  after: z.array(z.string()),
  /** Its dependencies that are not selected. They are assumed to be up. */
  assumed_up: z.array(z.string()),
  /** The name of the script that `incident.provision` runs for it. */
  provision_script: z.string().optional(),
  /** What its run starts with. Pass them to `run.snapshots` and similar methods. */
  params: Values,
  /** Its open questions, restore points, signature and readiness. Null if the runbook cannot be started at all. */
  run: RunPreparation.nullable(),
  /** Why it cannot start with this request. */
  problem: ErrorEnvelope.nullable(),
  /** Only for a rebuild. `changes` is null if nobody has ever accepted a snapshot. */
  snapshot: z
    .object({
      id: z.string(),
      taken_at: z.string(),
      changes: RebuildCheck.shape.changes,
      needs_review: z.boolean(),
      /** Its run asks for the review, beside the reason for the suspicion. */
      is_suspect: z.literal(true).optional(),
    })
    .nullable(),
  rto_s: z.number().nullable(),
  /** The estimated time of its recovery, if the incident starts now. */
  forecast_at: z.string().nullable(),
  is_within_rto: z.boolean().nullable(),
  /** The forecast comes from a full rehearsal of this rebuild. */
  is_rehearsed: z.boolean(),
});
export type SystemOutlook = z.infer<typeof SystemOutlook>;

/** A production host or cluster with selected systems. A system with an unknown site is listed under its own name. */
export const SiteOutlook = z.object({
  site: z.string(),
  kind: Site,
  systems: z.array(z.string()),
  target: z.string().nullable(),
  /** A live rebuild waits until this site is confirmed as stopped or fenced. */
  needs_fence: z.boolean(),
});
export type SiteOutlook = z.infer<typeof SiteOutlook>;

export const IncidentOutlook = z.object({
  /** All systems, in recovery order. */
  choices: z.array(SystemChoice),
  /** The systems on sites with signs of tampering. Select them when the user comes from the alarm. */
  alarmed: z.array(z.string()),
  /** In recovery order. */
  systems: z.array(SystemOutlook),
  sites: z.array(SiteOutlook),
  /** The time that the request selects. Null with `LATEST`, or if no backup is listed. */
  restore_point: z.string().nullable(),
  is_attack: z.boolean(),
  /** The sites that block the start until they have a new target, or are in `in_place`. */
  attacked_defaults: z.array(z.string()).optional(),
  tampering: Tampering.nullable(),
  /** The open incident that the systems would join. */
  outage: StartOutlook.shape.outage,
  /** The restore point that they would inherit from it. */
  inherited_point: z.string().nullable(),
  operators: z.array(Person),
  /** What `incident.start` requires, over all systems. */
  needs: RunPreparation.shape.needs,
  /** What all systems send in a live recovery. */
  transfer: TransferForecast.optional(),
  /** When the last system is expected back, and whether each meets its RTO. Null if unknown. */
  finish_at: z.string().nullable(),
  estimate_s: z.int().nullable(),
  is_within_rto: z.boolean().nullable(),
});
export type IncidentOutlook = z.infer<typeof IncidentOutlook>;

export const Provisioned = z.object({
  /** The start of the incident, which the runs must be given to join it. */
  outage_at: z.string(),
  /** Keyed by site. */
  targets: Values,
});
export type Provisioned = z.infer<typeof Provisioned>;

export const IncidentResume = z.strictObject({
  id: z.string(),
  operator: z.string().optional(),
  passphrase: z.string().optional(),
  /** Which version to use of a runbook that was edited. Defaults to the old one. */
  runbook: z.enum(['old', 'new']).optional(),
});
export type IncidentResume = z.infer<typeof IncidentResume>;

/** `params` and the reasons are added to those of the incident's start. */
export const SystemStart = StartReasons.extend({ id: z.string(), runbook: z.string() });
export type SystemStart = z.infer<typeof SystemStart>;

const Signing = z.object({ person: z.string(), passphrase: z.string() });
const Notes = z.string().max(4000);

export const IncidentHandover = z.strictObject({
  id: z.string(),
  outgoing: Signing,
  incoming: Signing,
  done: Notes,
  running: Notes,
  worries: Notes,
});
export type IncidentHandover = z.infer<typeof IncidentHandover>;

export const INCIDENT_START_METHODS = {
  /** Lists the backups, but connects to no target. */
  'incident.prepare': { params: IncidentRequest, result: IncidentOutlook },
  /** Tests the targets and probes the old sites. Changes nothing. Accept host keys with `run.accept-host-key`. */
  'incident.check': { params: IncidentRequest, result: IncidentCheck },
  /** Asks the standbys of these systems that are not among them. It changes nothing on any server. */
  'incident.standbys': { params: z.strictObject({ systems: z.array(z.string()) }), result: z.array(SurvivingStandby) },
  /** Opens the incident, and runs the provisioning scripts that have not succeeded in it. It starts no run. */
  'incident.provision': { params: IncidentStart, result: Provisioned },
  /** Records nothing unless every system passes the checks of a start. Returns when the first runs have started. */
  'incident.start': { params: IncidentStart, result: IncidentView },
  /** Resumes all unfinished runs, and starts the other systems when they are due. */
  'incident.resume': { params: IncidentResume, result: IncidentView },
  /** Starts one system: again after a failed start or an aborted run, or before its dependencies with a reason. */
  'incident.start-system': { params: SystemStart, result: IncidentView },
  /** Hands all unfinished runs, and the systems that have not started, to another operator. */
  'incident.hand-over': { params: IncidentHandover, result: IncidentView },
} as const;
