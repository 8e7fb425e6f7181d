/**
 * All RPC methods that the renderer can call, with their parameters and results, and all events that it can receive.
 */
import { SHOP_DEMO_METHODS } from './shop-demo.ts';
import { LongTask, TASK_METHODS } from './long-task.ts';
import { z } from 'zod';
import { ADDED_RUNBOOK_METHODS } from './added-runbooks.ts';
import { AUTHORING_METHODS } from './authoring.ts';
import { EDITOR_METHODS } from './editor/methods.ts';
import { ActionItemCorrection, ImprovementPlan, ActionItem, NewActionItem } from './after-action.ts';
import { AudienceContacts, ContactBook, OutgoingMessage } from './comms.ts';
import { CredentialName, CredentialStore, CredentialsView, DeviceKeyView } from './credentials.ts';
import { ExerciseCalendar } from './exercises.ts';
import { KeysView } from './key-register.ts';
import { KIT_METHODS } from './kit-methods.ts';
import { ServiceStatusView } from './service-status.ts';
import { Person } from './audit-log.ts';
import { ReadinessReport } from './readiness.ts';
import { RunView } from './run.ts';
import { StepOrTerminal } from './run/unplanned.ts';
import { LintReport, Runbook, SignatureState } from './runbook.ts';
import { Greeting, HomeView } from './home.ts';
import { Typed, none, id, held } from './method-shapes.ts';
import { DEMO_METHODS } from './demo.ts';
import { KEYS_METHODS } from './keys-methods.ts';
import { SHEET_METHODS } from './sheet-methods.ts';
import { ADD_SYSTEM_METHODS } from './add-system-methods.ts';
import { RESTORE_TEST_METHODS } from './restore-test-methods.ts';
import { AUDIT_LOG_METHODS } from './audit-log-methods.ts';
import { NORMAL_METHODS } from './return-to-normal.ts';
import { INCIDENT_START_METHODS } from './incident-start.ts';
import { REBUILT_SITE_METHODS } from './rebuilt-site.ts';
import { RUN_METHODS } from './run-methods.ts';
import { SCENARIO_METHODS } from './scenario/scenario.ts';
import { RECOVERY_PLAN_METHODS } from './recovery-plan.ts';
import { SYSTEM_METHODS } from './system-view.ts';
import { IMAGE_SERVER_METHODS } from './image-server.ts';
import { SETTINGS_METHODS } from './system-settings.ts';

const RunbookRow = z.object({
  parts: z.array(z.object({ id: z.string(), title: z.string() })).optional(),
  id: z.string(),
  title: z.string(),
  system: z.string(),
  sha256: z.string(),
  severity: z.string(),
  scenario: z.string().optional(),
  draft: z.boolean().optional(),
  is_rebuild: z.boolean().optional(),
  example: z.boolean().optional(), // a built-in example
  hidden: z.boolean().optional(), // set for an example while examples are hidden
  path: z.string(),
  rto: z.string().nullable(),
  steps: z.int(),
  signature: SignatureState,
  error: z.string().nullable(), // an invalid runbook is still listed, with its error
});
export type RunbookRow = z.infer<typeof RunbookRow>;

const givenValues = z.record(z.string(), z.string()).optional();

export const METHODS = {
  'home.view': { params: none, result: HomeView },
  'drill.calendar': { params: none, result: ExerciseCalendar },
  /** Writes the next year's exercises and key ceremonies as an iCalendar file. */
  'drill.export': { params: z.strictObject({ path: z.string() }), result: z.object({ path: z.string() }) },
  'finding.plan': { params: none, result: ImprovementPlan },
  'finding.raise': { params: NewActionItem, result: ActionItem },
  'finding.change': { params: ActionItemCorrection, result: ActionItem },
  'runbook.list': { params: none, result: z.object({ runbooks: z.array(RunbookRow) }) },
  /** `called` lists the runbooks that it calls, at any depth. Missing ones are omitted. */
  'runbook.get': { params: id, result: z.object({ runbook: Runbook, called: z.array(Runbook).optional() }) },
  'runbook.lint': { params: id, result: LintReport },
  'readiness.view': { params: z.strictObject({ id: z.string(), params: givenValues }), result: ReadinessReport },
  /**
   * Starts the checks and returns immediately. Progress and results arrive as events. With `prove`, backups are
   * restored and queried even if their check requires a lower level.
   */
  'readiness.start': {
    params: z.strictObject({
      id: z.string(),
      only: z.array(z.string()).optional(),
      prove: z.boolean().optional(),
      params: givenValues,
    }),
    result: z.object({ started: z.array(z.string()) }),
  },
  'readiness.override': {
    params: z.strictObject({
      id: z.string(),
      check: z.string(),
      by: z.string(),
      reason: z.string(),
      params: givenValues,
    }),
    result: ReadinessReport,
  },
  'readiness.attest': {
    params: z.strictObject({
      id: z.string(),
      check: z.string(),
      by: z.string(),
      note: z.string(),
      params: givenValues,
    }),
    result: ReadinessReport,
  },
  /**
   * Provides a secret to this runbook's checks. It is held in memory only, until it is forgotten or the window closes.
   */
  'readiness.secret': {
    params: z.strictObject({
      id: z.string(),
      secret: z.string(),
      value: z.union([z.string(), z.instanceof(Uint8Array)]),
    }),
    result: held,
  },
  'readiness.secrets': { params: id, result: held },
  /** Forgets one secret, or all secrets of this runbook. */
  'readiness.forget': { params: z.strictObject({ id: z.string(), secret: z.string().optional() }), result: held },
  'outage.view': { params: none, result: ServiceStatusView },
  /** Replaces the full set of services that are down. An empty list marks everything as up. */
  'outage.mark': { params: z.strictObject({ dead: z.array(z.string()), by: z.string() }), result: ServiceStatusView },
  /** Returns how the device key is protected and whether it is unlocked. */
  'device.view': { params: none, result: DeviceKeyView },
  /** Tries the keyring, and the passphrase if given. If the key stays locked, the result includes the reason. */
  'device.unlock': { params: z.strictObject({ passphrase: Typed.optional() }), result: DeviceKeyView },
  /**
   * Changes how the device key is protected. Without a keyring or passphrase, only file permissions protect it.
   * `current` is the current passphrase.
   */
  'device.protect': {
    params: z.strictObject({
      keyring: z.boolean(),
      passphrase: Typed.optional(),
      current: Typed.optional(),
      by: z.string().optional(),
    }),
    result: DeviceKeyView,
  },
  'credentials.view': { params: none, result: CredentialsView },
  /** Unlocks the credential file, or sets the passphrase of a new one. Without a passphrase, it opens the prompt. */
  'credentials.unlock': { params: z.strictObject({ passphrase: Typed.optional() }), result: CredentialsView },
  /** Says whether the window answers `credentials.wanted`. False also cancels an open prompt. */
  'credentials.prompt': { params: z.strictObject({ is_offered: z.boolean() }), result: none },
  'credentials.set': {
    params: z.strictObject({
      name: CredentialName,
      value: Typed,
      place: CredentialStore.optional(),
      by: z.string().optional(),
    }),
    result: CredentialsView,
  },
  'credentials.remove': {
    params: z.strictObject({ name: CredentialName, by: z.string().optional() }),
    result: CredentialsView,
  },
  /**
   * Lists the members of an audience, without contact details in a tabletop exercise. `step` selects the runbook that
   * the step belongs to.
   */
  'comms.contacts': {
    params: z.strictObject({ run: z.string(), audience: z.string(), step: z.string().optional() }),
    result: AudienceContacts,
  },
  /**
   * Writes a message to a file for a mail client or editor, without sending it. `left` lists the people who cannot be
   * reached by email.
   */
  'comms.write': { params: OutgoingMessage, result: z.object({ path: z.string(), left: z.array(z.string()) }) },
  /** Returns all contacts files that the runbooks use, with their contacts. */
  'contacts.view': { params: none, result: z.object({ books: z.array(ContactBook) }) },
  /** Returns the printable call tree: who notifies whom, how often, and through which channels in which order. */
  'contacts.tree': { params: z.strictObject({ path: z.string().optional() }), result: z.object({ html: z.string() }) },
  /** Lists the people enrolled on this laptop, or those of a run, because the demo has its own people. */
  'people.list': {
    params: z.strictObject({ run: z.string().optional() }),
    result: z.object({ people: z.array(Person) }),
  },
  /** Lists the roles that runbooks and reports require. */
  'people.roles': {
    params: none,
    result: z.object({ roles: z.array(z.object({ role: z.string(), systems: z.array(z.string()) })) }),
  },
  /** Enrolls an operator whose passphrase also unlocks the credential file. A registered person gives their own. */
  'people.set-up': { params: z.strictObject({ name: z.string(), passphrase: z.string() }), result: Person },
  'people.enroll': {
    params: z.strictObject({ name: z.string(), roles: z.array(z.string()), passphrase: z.string() }),
    result: Person,
  },
  /** An already registered person endorses a new one, who can then give approvals. */
  'people.endorse': {
    params: z.strictObject({ id: z.string(), by: z.string(), passphrase: z.string() }),
    result: none,
  },
  'people.revoke': { params: z.strictObject({ id: z.string() }), result: none },
  ...ADDED_RUNBOOK_METHODS,
  ...AUTHORING_METHODS,
  ...EDITOR_METHODS,
  ...TASK_METHODS,
  ...DEMO_METHODS,
  ...SHOP_DEMO_METHODS,
  ...KEYS_METHODS,
  ...SHEET_METHODS,
  ...KIT_METHODS,
  ...RESTORE_TEST_METHODS,
  ...ADD_SYSTEM_METHODS,
  ...RUN_METHODS,
  ...REBUILT_SITE_METHODS,
  ...INCIDENT_START_METHODS,
  ...NORMAL_METHODS,
  ...IMAGE_SERVER_METHODS,
  ...SCENARIO_METHODS,
  ...SYSTEM_METHODS,
  ...SETTINGS_METHODS,
  ...RECOVERY_PLAN_METHODS,
  ...AUDIT_LOG_METHODS,
} as const;
export type MethodName = keyof typeof METHODS;
export type MethodParams<M extends MethodName> = z.input<(typeof METHODS)[M]['params']>;
export type MethodResult<M extends MethodName> = z.output<(typeof METHODS)[M]['result']>;

export const EngineEvent = z.discriminatedUnion('event', [
  Greeting,
  z.object({ event: z.literal('run.changed'), run: z.string(), view: RunView }),
  z.object({
    event: z.literal('run.output'),
    run: z.string(),
    step: StepOrTerminal,
    offset: z.int(),
    bytes: z.instanceof(Uint8Array),
  }),
  z.object({ event: z.literal('readiness.changed'), report: ReadinessReport }),
  /** Work is waiting for the passphrase of the credential file. */
  z.object({ event: z.literal('credentials.wanted') }),
  z.object({ event: z.literal('prove.changed') }),
  z.object({ event: z.literal('add.changed') }),
  z.object({ event: z.literal('sites.changed') }),
  z.object({ event: z.literal('home.changed') }),
  z.object({ event: z.literal('runbooks.changed') }),
  /** A command or the nightly run has modified the data folder. */
  z.object({ event: z.literal('folder.changed') }),
  /** Time has passed, the laptop has resumed or its clock was set, so ages are out of date. */
  z.object({ event: z.literal('clock.changed') }),
  /** The register or the ceremony changed. */
  z.object({ event: z.literal('escrow.changed'), view: KeysView }),
  z.object({ event: z.literal('tasks.changed'), tasks: z.array(LongTask) }),
  z.object({ event: z.literal('notice'), level: z.enum(['info', 'attention', 'alarm']), text: z.string() }),
]);
export type EngineEvent = z.infer<typeof EngineEvent>;
