/** RPC methods for runs, incidents and exercises. */
import { z } from 'zod';
import { HotWash, RecordedHotWash } from './after-action.ts';
import { Person } from './audit-log.ts';
import { RunCommand, RunView } from './run.ts';
import { StepOrTerminal } from './run/unplanned.ts';
import { InjectBlock, SignatureState } from './runbook.ts';
import { IncidentView } from './incident-view.ts';
import { RunSummary } from './run/summary.ts';
import { Mode, ReadinessState } from './vocabulary.ts';
import { none, id } from './method-shapes.ts';
import { IncidentSummary } from './incident-summary.ts';
import { StartCorrectionRequest } from './start-correction.ts';
import { BackupSearch, RestorePointSlot } from './restore-points.ts';
import { ClosingAnswers } from './closing.ts';
import { TargetTest } from './target-tests.ts';
import { ExercisePaper } from './tabletop/handouts.ts';
import { ClusterParams } from './cluster-address.ts';
import { HostParams } from './host-address.ts';
import { HostKey } from './host-key.ts';
import { SnapshotChoice } from './rebuild.ts';
import { RestorePointToTest, RestoreTimeline, TimelineRequest } from './restore-timeline.ts';
import { RefusedLogin } from './host-address.ts';
import { NameRecordType } from './rebuild.ts';

/** A parameter prompt on the Start screen. */
export const ParamQuestion = z.object({
  name: z.string(),
  type: z.string(),
  prompt: z.string(),
  required: z.boolean(),
  values: z.array(z.string()).nullable(),
  value: z.string().nullable(),
  candidates: z.array(z.string()),
  problem: z.string().nullable(),
});
export type ParamQuestion = z.infer<typeof ParamQuestion>;

/** Preview of what starting a run would do. */
export const StartOutlook = z.object({
  copies: z.array(RestorePointSlot),
  /** The rehearsal would run a database server outside a sandbox, so the user must confirm. */
  is_unisolated: z.boolean().optional(),
  /** The first check that prevents the runbook from being ready. */
  doubt: z.string().nullable(),
  /** The required checks that have no result on this laptop, and the parameters to run them with. */
  unchecked: z.object({ checks: z.array(z.string()), params: z.record(z.string(), z.string()) }).optional(),
  /** The run is not ready, but only lacks results that it establishes itself, so it needs no reason. */
  is_untested: z.boolean().optional(),
  /**
   * The open incident that a live run would join. If `is_own` is true, this system is already part of it and its start
   * time applies.
   */
  outage: z
    .object({ id: z.string(), outage_at: z.string(), what: z.string().nullable(), is_own: z.boolean() })
    .nullable(),
});
export type StartOutlook = z.infer<typeof StartOutlook>;

export const RunPreparation = StartOutlook.extend({
  questions: z.array(ParamQuestion),
  of_places: z.array(z.string()),
  of_tests: z.array(z.string()), // parameters that `run.test-places` depends on
  /** Only for a rebuild. `host` is null unless the run can be given another SSH address. `cluster` is its counterpart. */
  rebuild: z.object({ host: HostParams.nullable(), cluster: ClusterParams.optional() }).optional(),
  confirm: z.array(z.string()).optional(), // parameters that the runbook asks the user to confirm
  fixed: z.array(z.string()).optional(), // parameters that the mode sets, overriding any input
  signature: SignatureState,
  readiness: ReadinessState,
  operators: z.array(Person),
  short_of: z.array(z.object({ role: z.string(), wanted: z.int(), enrolled: z.int() })).optional(),
  needs: z.array(z.enum(['operator', 'unsigned', 'not-ready', 'params', 'outage'])),
});
export type RunPreparation = z.infer<typeof RunPreparation>;

const Values = z.record(z.string(), z.string());

export const RUN_METHODS = {
  /** Returns the debrief of a run, or null if none was recorded. */
  'run.hot-wash': { params: z.strictObject({ run: z.string() }), result: RecordedHotWash.nullable() },
  'run.say-hot-wash': {
    params: z.strictObject({ run: z.string(), by: z.string(), said: HotWash }),
    result: RecordedHotWash,
  },
  'run.prepare': {
    params: z.strictObject({ id: z.string(), mode: Mode, params: z.record(z.string(), z.string()) }),
    result: RunPreparation,
  },
  /**
   * Tests the targets that a live run would use with these parameters. With `run`, they override that run's parameters.
   */
  'run.test-places': {
    params: z.strictObject({ id: z.string(), params: Values, run: z.string().optional() }),
    result: z.object({ tests: z.array(TargetTest) }),
  },
  'run.snapshots': {
    params: z.strictObject({ id: z.string(), mode: Mode, params: Values, is_attack: z.boolean().optional() }),
    result: SnapshotChoice,
  },
  /** Accepts the key that `incident.check` reported, before the run starts. */
  'run.accept-host-key': { params: z.strictObject({ key: HostKey, by: z.string() }), result: z.object({}) },
  /** Creates a key if this laptop has none that a run can use. `created` is then its file. */
  'ssh.public-key': {
    params: z.strictObject({}),
    result: z.object({ public_key: z.string(), created: z.string().nullable() }),
  },
  /** Makes a login of `incident.check` work from now on. The password only installs a key. */
  'ssh.log-in': {
    params: z.strictObject({
      login: RefusedLogin,
      credential: z.union([
        z.strictObject({ file: z.string() }),
        z.strictObject({ password: z.instanceof(Uint8Array) }),
      ]),
    }),
    result: z.object({ file: z.string() }),
  },
  /** Searches the folder for the backups of all systems, and remembers them as further locations. */
  'run.locate-backups': { params: z.strictObject({ folder: z.string().min(1) }), result: BackupSearch },
  /** Tests one restore point with the checks of its runbook. */
  'run.prove-copy': {
    params: RestorePointToTest.extend({ by: z.string() }),
    result: z.object({ summary: z.string() }),
  },
  'run.prove-copy.stop': { params: RestorePointToTest, result: z.object({}) },
  'run.copies': {
    params: z.strictObject({ run: z.string() }),
    result: z.object({ copies: z.array(RestorePointSlot) }),
  },
  /** Starts an exercise. A live recovery starts with `incident.start`. */
  'run.start': {
    params: z.strictObject({
      id: z.string(),
      mode: Mode.exclude(['live']),
      /** This start covers all stages, like that of an incident. */
      continuous: z.boolean().optional(),
      /** People walk through the steps that the rehearsal does not run. */
      attended: z.boolean().optional(),
      params: z.record(z.string(), z.string()),
      outage_at: z.string().optional(),
      operator: z.string().optional(),
      passphrase: z.string().optional(),
    }),
    result: z.object({ run: z.string() }),
  },
  /**
   * Takes over a run that was imported from a failed laptop. `params` contains the parameters that differ on this
   * laptop.
   */
  'run.takeover': {
    params: z.strictObject({
      run: z.string(),
      operator: z.string(),
      passphrase: z.string().optional(),
      reason: z.string(),
      params: z.record(z.string(), z.string()).optional(),
      use_bundle_runbook: z.string().optional(),
      accept_unknown_laptop: z.string().optional(),
      incident: z.string().optional(),
      despite_dependencies: z.string().optional(),
    }),
    result: z.object({ run: z.string() }),
  },
  'incident.timeline': { params: TimelineRequest, result: RestoreTimeline },
  'incident.list': { params: none, result: z.object({ incidents: z.array(IncidentView) }) }, // open incidents first
  /** `id` can also be a unique prefix or `last`. */
  'incident.view': { params: id, result: IncidentView },
  'incident.remove': {
    params: z.strictObject({ id: z.string(), runbook: z.string(), by: z.string(), reason: z.string() }),
    result: IncidentView,
  },
  'incident.mark-up': { params: z.strictObject({ system: z.string(), by: z.string() }), result: IncidentView },
  'incident.close': {
    params: z.strictObject({
      id: z.string(),
      by: z.string(),
      reason: z.string().optional(),
      answers: ClosingAnswers.omit({ kept: true, unkept: true }).optional(),
      data_as_of: z.string().optional(),
      keep: z.array(z.string()).optional(),
      passphrase: z.string().optional(),
    }),
    result: IncidentView,
  },
  /** Lists runs, oldest first. Without `id`, lists the runs of all incidents. */
  'incident.runs': { params: id.partial(), result: z.object({ runs: z.array(RunView) }) },
  /** The content of the first page of the incident's report, with its open action items and the secrets to rotate. */
  'incident.summary': { params: id, result: IncidentSummary },
  /** A record of the cutover, as this laptop's name server has it. */
  'incident.resolve-record': {
    params: id.extend({ name: z.string().max(253), type: NameRecordType }),
    result: z.object({ values: z.array(z.string()) }),
  },
  /** Gives the consent to correct the rebuilt DNS servers to all runs of the incident. */
  'incident.correct-dns': { params: id, result: z.object({}) },
  'run.correct-outage': { params: StartCorrectionRequest, result: RunView },
  /** Records a person's statement of how recent the data is that a finished rehearsal has restored. */
  'run.date-data': {
    params: z.strictObject({ run: z.string(), as_of: z.string().min(1), by: z.string() }),
    result: z.object({}),
  },
  'run.list': { params: none, result: z.object({ runs: z.array(RunSummary) }) },
  'run.view': { params: z.strictObject({ run: z.string() }), result: RunView },
  /**
   * `runbook` selects which version to use if the runbook was edited (see `edited` in the view). Defaults to the old
   * version.
   */
  'run.resume': {
    params: z.strictObject({
      run: z.string(),
      operator: z.string().optional(),
      passphrase: z.string().optional(),
      runbook: z.enum(['old', 'new']).optional(),
    }),
    result: RunView,
  },
  'run.command': { params: z.strictObject({ run: z.string(), command: RunCommand }), result: RunView },
  /** A reason overrides the failed health checks of these runs. Without one, the checks run again. */
  'run.decide-checks': {
    params: z.strictObject({ runs: z.array(z.string()).min(1), reason: z.string().optional() }),
    result: z.object({}),
  },
  'run.cut-over': { params: z.strictObject({ runs: z.array(z.string()).min(1) }), result: z.object({}) },
  /**
   * Returns the stored, masked output of the latest attempt. While a program is running, further output arrives as
   * `run.output` events. The returned `offset` is greater than the requested one if older output has been discarded.
   */
  'run.output': {
    params: z.strictObject({ run: z.string(), step: StepOrTerminal, offset: z.int(), length: z.int().max(1_048_576) }),
    result: z.object({ offset: z.int(), bytes: z.instanceof(Uint8Array), size: z.int() }),
  },
  'tabletop.paper': {
    params: z.strictObject({ run: z.string(), paper: ExercisePaper }),
    result: z.object({ html: z.string() }),
  },
  /** Lists the built-in injects, which work with any runbook. */
  'tabletop.stock': { params: none, result: z.object({ injects: z.array(InjectBlock) }) },
} as const;
