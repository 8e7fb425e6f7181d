/** Runs a runbook's checks concurrently, records the results in the journal and computes the readiness state. */
import { isSealOpened } from '../../keys/register/register.ts';
import { mkdirSync } from 'node:fs';
import { isRebuild } from '../../../contract/step.ts';
import { isRemoteVariable } from '../../backups/sources/remote/remote-address.ts';
import { availableParallelism } from 'node:os';
import { delimiter, dirname, isAbsolute, join, resolve } from 'node:path';
import type { CheckBlock, Probe } from '../../../contract/check.ts';
import type { RecoveryKeyView } from '../../../contract/key-register.ts';
import { EngineError, describeError } from '../../../contract/errors.ts';
import type {
  CheckProgress,
  CheckResult,
  Evidence,
  ProbeResult,
  ReadinessReport,
} from '../../../contract/readiness.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { EventData, EventValue, Journal, JournalEvent, NewEvent } from '../../audit-log/journal/journal.ts';
import { withAddedServers } from '../../databases/postgres/server/find-postgres.ts';
import { findContactsFile, toolboxFolders } from '../../base/files/kit-folder.ts';
import { stockToolFolders } from '../../runbooks/kit/kit-layout.ts';
import { reducePinEvents, KIT_PINNED, type PinnedTools } from '../../runbooks/kit/pins.ts';
import {
  reduceServiceStatus,
  ALL_SERVICES_UP,
  SERVICE_STATUS_EVENT_TYPE,
  type ServiceStatus,
} from '../../audit-log/service-status/service-status.ts';
import { attestationRefusal } from '../../audit-log/people/attestation-refusal.ts';
import { readPeople } from '../../audit-log/people/people.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import type { Redactor } from '../../base/secrets/redactor.ts';
import { buildReadinessReport, type ReviseResult } from './build-readiness-report.ts';
import { findChangedValues } from './changed-values.ts';
import type { CheckScope, ValuesByName } from './check-scopes.ts';
import { type CheckPlan, chooseChecks, planChecks, type PlannedCheck } from './plan-checks.ts';
import { nameInRecord, NOTHING_RECORDED, reduceReadinessEvents, READINESS_EVENTS } from './recorded-checks.ts';
import { removeLeftoverTemporaryFolders } from '../../base/tool/temporary-folder.ts';
import { removeLeftoverServerFolders } from '../../backups/contents/temp-folder.ts';
import { probeOf } from './probe-of.ts';
import { runBackupProbe, runProbe } from './run-probe.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { RunTool } from '../../base/tool/tool.ts';
import { recordKeyUseOfCheck } from '../../restore/key-trial/record-key-use.ts';
import { unknown } from '../../backups/core/outcome.ts';
import type { LastClockReading, ProbeContext, SnapshotProber, SystemWork } from './probe.ts';
import { judgeClock } from '../../audit-log/journal/judge-clock.ts';
import { blameClock } from './blame-clock.ts';
import { engineVariablesOf } from '../../backups/servers/container-engine.ts';
import { readAcceptances } from '../../findings/acceptances.ts';
import { findCoverageProbe, listOtherBackups } from './related-checks.ts';
import { isBackendVariable } from '../../backups/sources/repository/login-text.ts';
import { findStoreLock } from '../../backups/core/store-lock.ts';
import { type CheckAttempt, withLockedChecks } from './locked-checks.ts';
import { keepShortFields } from './full-evidence.ts';

/** Events are limited to 16 KiB, so larger evidence is stored as a blob. */
const EVIDENCE_BYTES = 8 * 1024;
const SUMMARY_CHARACTERS = 1_000;
/** Throttles progress updates. Reading a file would otherwise emit thousands per second. */
const PROGRESS_MS = 100;

export interface ReadinessDeps {
  clock: Clock;
  runTool: RunTool;
  journal: Journal;
  dataDir: string;
  /** Environment for tools, from `toolEnvironment`. This module prepends the kit's toolbox to PATH. */
  env: Readonly<Record<string, string>>;
  /**
   * The engine's environment. Variables listed in the runbook's `env_pass` are passed to checks in addition to `env`.
   */
  processEnv?: Readonly<Record<string, string | undefined>>;
  /** The keyring and credential store, used for object store keys. */
  keychain?: Keychain;
  /** Looks up a recovery key in the register. */
  escrow?: (key: string) => RecoveryKeyView | null;
  revise?: ReviseResult;
  /** Returns the runbooks of all systems, which may share a backup. */
  runbooks?: () => readonly Runbook[];
  /** The Node binary for the key and database child processes. Defaults to the current executable. */
  nodePath?: string;
  /** The value of `{{blackstart}}`. */
  launcher?: string;
  /** Returns all runbooks that a runbook calls, directly or indirectly. */
  calledBy?: (runbook: Runbook) => readonly Runbook[];
  /** Returns a runbook's open action items as messages. */
  warnings?: (runbook: Runbook) => readonly string[];
  /** Called after every result, override and attestation. */
  onChanged?: (report: ReadinessReport) => void;
}

export interface CheckOptions {
  /** The checks to run. Defaults to all. */
  only?: readonly string[] | undefined;
  /** Verifies backups at the highest level that the runbook supports, even if the check requires less. */
  prove?: boolean | undefined;
  /** See `ProbeContext`. */
  hidesData?: boolean | undefined;
  snapshots?: SnapshotProber | undefined;
  hostsOf?: (runbook: Runbook) => ProbeContext['hosts'];
  reads?: ProbeContext['reads'];
  /** User-supplied parameter values. A result only applies while the values that its check uses are the same. */
  params?: ValuesByName | undefined;
  /** Substitutes parameter values into a check's templates. If it throws an EngineError, the check is `unknown`. */
  fill: (block: CheckBlock, scope: CheckScope) => CheckBlock;
  secrets: (scope: CheckScope) => SecretStore;
  /** Provides the default values and the secrets of another system's runbook while the work runs. */
  withInputsOf?: <T>(
    runbook: Runbook,
    work: (inputs: Pick<CheckOptions, 'fill' | 'secrets' | 'redactor'>) => Promise<T>,
  ) => Promise<T>;
  redactor: Redactor;
  signal?: AbortSignal;
  onStarted?: (check: string) => void;
  onProgress?: (progress: CheckProgress) => void;
  /** Called when a check has its result. */
  onChecked?: (check: string) => void;
  /**
   * The services that are down for a run. Defaults to those marked as down on this laptop. Checks that depend on one
   * are `unknown`.
   */
  dead?: readonly string[];
}

type GivenPlan = CheckPlan & { params: ValuesByName };

/** The state of a check run in progress. */
type CheckRun = CheckOptions & { plan: GivenPlan; signal: AbortSignal; lastClock: LastClockReading | null };

export function createReadinessChecks(deps: ReadinessDeps): ReadinessChecks {
  return new ReadinessChecks(deps);
}

export class ReadinessChecks {
  readonly #deps: ReadinessDeps;
  readonly #running = new Set<string>();
  #recorded = NOTHING_RECORDED;
  #outage: ServiceStatus = ALL_SERVICES_UP;
  #pins: PinnedTools = new Map();
  #readTo = 0;

  constructor(deps: ReadinessDeps) {
    this.#deps = deps;
  }

  /** @throws EngineError `usage` for an unknown parameter. */
  plan(runbook: Runbook, params: ValuesByName = {}): GivenPlan {
    const { dataDir, launcher = '', calledBy } = this.#deps;
    const called = calledBy?.(runbook) ?? [];
    const changed = findChangedValues(runbook, called, params, { data_dir: dataDir, blackstart: launcher });
    return { ...planChecks(runbook, called, changed), params };
  }

  /** @param down The services to treat as down. Defaults to those marked as down on this laptop. */
  view(runbook: Runbook, params?: ValuesByName, down?: readonly string[]): ReadinessReport {
    return this.#report(this.plan(runbook, params), down);
  }

  #report(plan: GivenPlan, down: readonly string[] = this.#servicesDown()): ReadinessReport {
    this.#readNewEvents();
    const { clock, journal, warnings, revise } = this.#deps;
    const report = buildReadinessReport(
      plan,
      this.#recorded,
      clock.now(),
      down,
      warnings?.(plan.runbook),
      revise,
      judgeClock(journal, clock),
    );
    return Object.keys(plan.params).length === 0 ? report : { ...report, params: plan.params };
  }

  #servicesDown(): readonly string[] {
    this.#readNewEvents();
    return this.#outage.dead;
  }

  #readNewEvents(): void {
    const { journal } = this.#deps;
    const { size } = journal.head;
    if (size === this.#readTo) return;
    const events = [
      ...journal.events({ after: this.#readTo, types: [...READINESS_EVENTS, SERVICE_STATUS_EVENT_TYPE, KIT_PINNED] }),
    ];
    this.#recorded = reduceReadinessEvents(events, this.#recorded);
    this.#outage = reduceServiceStatus(events, this.#outage);
    this.#pins = reducePinEvents(events, this.#pins);
    this.#readTo = size;
  }

  /**
   * Resolves when all checks have a result.
   * @throws EngineError `refused` if this runbook's checks are already running, or `not-found` for an unknown check.
   */
  async check(runbook: Runbook, run: CheckOptions): Promise<ReadinessReport> {
    const id = runbook.front.id;
    if (this.#running.has(id))
      throw new EngineError('refused', `Checks for ${id} are already running.`, {
        hint: 'Wait for them to finish, or cancel them.',
      });
    const plan = this.plan(runbook, run.params);
    // Snapshot checks start last, because they use the restores of the backup checks.
    const chosen = chooseChecks(plan, run.only)
      .filter((check) => !this.#isStillAttested(plan, check))
      .toSorted((a, b) => Number(a.block.kind === 'snapshot') - Number(b.block.kind === 'snapshot'));
    const attempts: CheckAttempt[] = [];
    const stop = new AbortController();
    this.#running.add(id);
    removeLeftoverTemporaryFolders(join(this.#deps.dataDir, 'scratch'));
    removeLeftoverServerFolders(join(this.#deps.dataDir, 'scratch'));
    const signal = run.signal === undefined ? stop.signal : AbortSignal.any([stop.signal, run.signal]);
    try {
      const lastClock = lastClockReading(this.#deps.journal);
      await runInParallel(
        chosen,
        Math.max(2, availableParallelism()),
        () => stop.abort(),
        async (check) => void attempts.push(await this.#checkOne(check, { ...run, plan, signal, lastClock })),
      );
    } finally {
      this.#running.delete(id);
    }
    return withLockedChecks(this.#report(plan), attempts);
  }

  /**
   * Records a restore test that covered all of the check's requirements as its result, which avoids a second restore.
   */
  recordProof(runbook: Runbook, name: string, proof: RestoreTest): ReadinessReport {
    const plan = this.plan(runbook);
    for (const check of chooseChecks(plan, [name]))
      this.#append(check, 'check.result', 'engine', {
        outcome: proof.outcome,
        summary: proof.summary.slice(0, SUMMARY_CHARACTERS),
        evidence: this.#storable({ proof: proof.id, ...proof.evidence }),
        duration_ms: Math.max(0, Date.parse(proof.ended_at) - Date.parse(proof.started_at)),
      });
    return this.#changed(plan);
  }

  override(
    runbook: Runbook,
    name: string,
    word: { by: string; reason: string },
    params?: ValuesByName,
  ): ReadinessReport {
    const plan = this.plan(runbook, params);
    const checks = chooseChecks(plan, [name]);
    const by = required(word.by, 'The name of the person overriding the check');
    const reason = required(word.reason, 'A reason');
    for (const check of checks) this.#append(check, 'readiness.override', `person/${by}`, { by, reason });
    return this.#changed(plan);
  }

  /**
   * Passes an `attest` check based on a person's confirmation.
   * @throws EngineError `refused` if the check requires confirmation from someone else.
   */
  attest(runbook: Runbook, name: string, word: { by: string; note: string }, params?: ValuesByName): ReadinessReport {
    const plan = this.plan(runbook, params);
    for (const check of chooseChecks(plan, [name])) this.#attestOne(check, word);
    return this.#changed(plan);
  }

  #attestOne(check: PlannedCheck, word: { by: string; note: string }): void {
    const { id, block } = check;
    if (block.kind !== 'attest')
      throw new EngineError('refused', `Check ${id} is automated and cannot be confirmed manually.`, {
        hint: 'Run the check instead.',
      });
    const by = required(word.by, 'The name of the person confirming the check');
    const refusal = attestationRefusal(block.by, by, readPeople(this.#deps.journal));
    if (refusal !== null)
      throw new EngineError('refused', `Check ${id} was not confirmed. ${refusal}`, {
        hint: 'To list registered people and their roles, run: blackstart people list',
      });
    const note = block.evidence === undefined ? word.note : required(word.note, 'Evidence');
    this.#append(check, 'attestation', `person/${by}`, { by, note });
    const summary = `Confirmed by ${by}: ${block.statement}`.slice(0, SUMMARY_CHARACTERS);
    this.#append(check, 'check.result', `person/${by}`, {
      outcome: 'pass',
      summary,
      evidence: { by, note, ...(block.by === undefined ? {} : { asked: block.by }) },
      duration_ms: 0,
    });
  }

  /** An attestation is valid until it expires, so running the checks must not clear it. */
  #isStillAttested(plan: GivenPlan, { id, block }: PlannedCheck): boolean {
    if (block.kind !== 'attest') return false;
    const result = this.#resultOf(plan, id);
    return result?.outcome === 'pass' && !result.expired;
  }

  #resultOf(plan: GivenPlan, id: string): CheckResult | undefined {
    return this.#report(plan).checks.find((check) => check.id === id);
  }

  async #checkOne(check: PlannedCheck, run: CheckRun): Promise<CheckAttempt> {
    this.#append(check, 'check.started', 'engine', { kind: check.block.kind });
    run.onStarted?.(check.id);
    const start = this.#deps.clock.uptime();
    const finding = await this.#probe(check, run);
    const duration = Math.max(0, Math.round(this.#deps.clock.uptime() - start));
    const lock = findStoreLock(finding, this.#deps.keychain);
    const summary = (lock === null ? finding.summary : `${lock} ${finding.summary}`).slice(0, SUMMARY_CHARACTERS);
    // A lock is only recorded where it replaces no result, so that the check says why it has none.
    if (lock === null || this.#resultOf(run.plan, check.id)?.outcome === 'unknown')
      this.#append(check, 'check.result', 'engine', {
        outcome: finding.outcome,
        summary,
        evidence: this.#storable(finding.evidence),
        duration_ms: duration,
      });
    // Without a listener, no report is built.
    this.#deps.onChanged?.(this.#report(run.plan));
    run.onChecked?.(check.id);
    const evidence = lock === null ? finding.evidence : { ...finding.evidence, store_lock: lock };
    return { id: check.id, outcome: finding.outcome, summary, evidence };
  }

  async #probe(check: PlannedCheck, run: CheckRun): Promise<ProbeResult> {
    const { block, scope } = check;
    const marked = run.dead ?? this.#servicesDown();
    const down = (block.needs_alive ?? []).filter((name) => marked.includes(name));
    if (down.length > 0)
      return unknown('unreachable', `Depends on ${down.join(' and ')} (marked as down).`, { dead: down });
    let probe: Probe;
    try {
      const filled = run.fill(block, scope);
      probe = probeOf(run.prove === true ? withHighestLevel(filled) : filled);
    } catch (thrown) {
      const otherwise = 'The check cannot run with these values. Correct the runbook parameters.';
      return unknown('not-filled', thrown instanceof EngineError ? describeError(thrown) : otherwise);
    }
    const context = { ...this.#context(check, run), hidesData: run.hidesData, reads: run.reads };
    const { wrong } = judgeClock(this.#deps.journal, context.clock);
    if (probe.kind !== 'backup') return blameClock(await runProbe(probe, context), probe, context, wrong);
    const coverage = findCoverageProbe(scope.runbook, (other) => run.fill(other, scope));
    const result = await (run.snapshots?.probeBackup(block.id, probe, context, scope.runbook, coverage) ??
      runBackupProbe(probe, context));
    if (result.outcome !== 'unknown') await recordKeyUseOfCheck(this.#deps.journal, probe, context);
    return blameClock(result, probe, context, wrong);
  }

  async #asSystem<T>(check: PlannedCheck, run: CheckRun, system: string, work: SystemWork<T>): Promise<T | null> {
    const runbook = this.#deps.runbooks?.().find((other) => other.front.system === system && isRebuild(other));
    const definition = runbook?.system?.definition;
    if (runbook === undefined || definition === undefined || run.withInputsOf === undefined) return null;
    const scope = { ...check.scope, runbook };
    return run.withInputsOf(runbook, async (inputs) => {
      const probe = findCoverageProbe(runbook, (block) => inputs.fill(block, scope));
      const context = { ...this.#context({ ...check, scope }, { ...run, ...inputs }), reads: run.reads };
      return probe === undefined ? null : work(probe, context, definition);
    });
  }

  #context(check: PlannedCheck, run: CheckRun): ProbeContext {
    const { id, block, scope } = check;
    const { runbook } = scope;
    const { snapshots } = run;
    const asked = run.plan.runbook.front.id;
    const { dataDir, clock, runTool, nodePath, processEnv, keychain, escrow } = this.#deps;
    const env = processEnv === undefined ? this.#deps.env : toolEnvironment(processEnv, runbook.front.env_pass ?? []);
    const scratchDir = join(dataDir, 'scratch');
    mkdirSync(scratchDir, { recursive: true, mode: 0o700 });
    // Each listing verifies every runbook, so a check makes at most one.
    const list = this.#deps.runbooks;
    let listed: readonly Runbook[] | undefined;
    const runbooks = list && (() => (listed ??= list()));
    return {
      clock,
      runTool,
      dataDir,
      scratchDir,
      lastClock: run.lastClock,
      pinned: this.#pins,
      hosts: run.hostsOf?.(runbook),
      runbooks,
      asSystem: (system, work) => this.#asSystem(check, run, system, work),
      acceptances: (system) => readAcceptances(this.#deps.journal, system),
      isSealOpened: (seal) => isSealOpened(this.#deps.journal, seal),
      otherBackups: () => listOtherBackups(runbooks?.() ?? [], runbook),
      ...(escrow === undefined ? {} : { escrow }),
      ...(snapshots === undefined ? {} : { snapshot: (probe, context) => snapshots.probe(probe, context, runbook) }),
      secrets: run.secrets(scope),
      declaredSecrets: runbook.front.secrets,
      redactor: run.redactor,
      signal: run.signal,
      env: withToolbox(env, dataDir),
      ...(processEnv === undefined ? {} : { credentialsEnv: { ...pickStoreVariables(processEnv), ...env } }),
      containerEnv: engineVariablesOf(processEnv ?? env),
      keychain,
      nodePath: nodePath ?? process.execPath,
      marker: `ready/${asked}/${id}/${process.pid}`,
      resolve: (path) =>
        isAbsolute(path)
          ? path
          : ((block.kind === 'contacts' ? findContactsFile(runbook.front.system, path, dataDir) : null) ??
            resolve(dirname(runbook.path), path)),
      progress: progressReporter(id, this.#deps, run),
    };
  }

  #append(check: PlannedCheck, type: NewEvent['type'], actor: string, data: EventData): void {
    this.#deps.journal.append({ type, run: null, actor, data: { ...nameInRecord(check), ...data } });
  }

  #changed(plan: GivenPlan): ReadinessReport {
    const report = this.#report(plan);
    this.#deps.onChanged?.(report);
    return report;
  }

  /** Converts evidence for the journal, which only accepts integers and has a size limit. */
  #storable(evidence: Evidence): EventData {
    const data = integersOnly(evidence);
    const bytes = Buffer.from(JSON.stringify(data), 'utf8');
    if (bytes.length <= EVIDENCE_BYTES) return data;
    const { sha256, size } = this.#deps.journal.blobs.put(bytes);
    return { ...keepShortFields(data, EVIDENCE_BYTES), full_evidence: { sha256, size } };
  }
}

/**
 * Returns the variables for object stores and remotes. Only the clients of a store receive them, so they do not need
 * to be in `env_pass`.
 */
export function pickStoreVariables(
  processEnv: Readonly<Record<string, string | undefined>>,
): Record<string, string | undefined> {
  return Object.fromEntries(
    Object.entries(processEnv).filter(
      ([name]) => name.startsWith('AWS_') || isRemoteVariable(name) || isBackendVariable(name),
    ),
  );
}

/** Puts the local toolbox and the kit's before PATH, and the kit's stock programs after it. Adds `kit add` servers. */
export function withToolbox(env: Readonly<Record<string, string>>, dataDir: string): Record<string, string> {
  const path = env['PATH'] ?? '';
  return {
    ...env,
    PATH: [...toolboxFolders(dataDir), ...withAddedServers(path, dataDir), ...stockToolFolders(dataDir)].join(
      delimiter,
    ),
  };
}

/** Raises a backup check to a full restore with all of its assertions. */
function withHighestLevel(block: CheckBlock): CheckBlock {
  if (block.kind === 'rds') return { ...block, level: 'restored' };
  if (block.kind !== 'backup') return block;
  const hasKey = (block.key ?? block.stored_data?.encrypted) !== undefined;
  const level = hasKey ? 'key-proven' : (block.assert ?? []).length > 0 ? 'asserted' : 'restored';
  return { ...block, level };
}

function required(text: string, what: string): string {
  const trimmed = text.trim();
  if (trimmed === '')
    throw new EngineError('refused', `${what} is required.`, {
      hint: 'Provide it for the audit log.',
    });
  return trimmed;
}

/**
 * If an item throws, which only a journal error can cause, calls `giveUp` and rethrows after the other items have
 * finished.
 */
async function runInParallel<T>(
  items: readonly T[],
  limit: number,
  giveUp: () => void,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  const lane = async (): Promise<void> => {
    for (const item of queue) await work(item);
  };
  const lanes = Array.from({ length: Math.min(limit, items.length) }, () =>
    lane().catch((thrown: unknown) => {
      giveUp();
      throw thrown;
    }),
  );
  const fault = (await Promise.allSettled(lanes)).find((result) => result.status === 'rejected');
  if (fault !== undefined) throw fault.reason;
}

/** Adds an estimate of the remaining time, based on the throughput so far. */
function progressReporter(check: string, { clock }: ReadinessDeps, { onProgress }: CheckRun): ProbeContext['progress'] {
  let doingNow = '';
  let since = 0;
  let reportedAt = 0;
  return (doing, done, total, unit) => {
    const now = clock.uptime();
    if (doing === doingNow && done !== total && now - reportedAt < PROGRESS_MS) return;
    if (doing !== doingNow) {
      doingNow = doing;
      since = now;
    }
    reportedAt = now;
    const passed = (now - since) / 1000;
    const left =
      done === undefined || total === undefined || done <= 0 || passed < 1
        ? null
        : Math.round((passed / done) * (total - done));
    onProgress?.({
      check,
      doing,
      ...(done === undefined ? {} : { done }),
      ...(total === undefined ? {} : { total }),
      ...(unit === undefined ? {} : { unit }),
      ...(left === null ? {} : { eta_s: left }),
    });
  };
}

function lastClockReading(journal: Journal): LastClockReading | null {
  let last: JournalEvent | null = null;
  for (const event of journal.events({ after: Math.max(0, journal.head.size - 1) })) last = event;
  return last === null ? null : { wall: Date.parse(last.wall), up: last.up, boot: last.boot };
}

function integersOnly(evidence: Evidence): EventData {
  return Object.fromEntries(Object.entries(evidence).map(([name, value]) => [name, integerValue(value)]));
}

function integerValue(value: Evidence[string]): EventValue {
  if (typeof value === 'number') return Number.isSafeInteger(value) ? value : String(value);
  if (Array.isArray(value)) return value.map(integerValue);
  if (typeof value === 'object' && value !== null) return integersOnly(value);
  return value;
}
