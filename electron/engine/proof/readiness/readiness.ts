/** Runs the checks of a runbook side by side, journals what they find, and says what state that makes. */
import { mkdirSync } from 'node:fs';
import { removeWhenKilled } from '../../base/tool/remove-when-killed.ts';
import { isRemoteVariable } from '../../backup/sources/remote/remote-address.ts';
import { availableParallelism } from 'node:os';
import { delimiter, dirname, isAbsolute, join, resolve } from 'node:path';
import type { CheckBlock, Probe } from '../../../contract/check.ts';
import type { EscrowKeyView } from '../../../contract/escrow-register.ts';
import { EngineError, describeError } from '../../../contract/errors.ts';
import type { CheckProgress, Evidence, ProbeResult, ReadinessReport } from '../../../contract/readiness.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { EventData, EventValue, Journal, JournalEvent, NewEvent } from '../../record/journal/journal.ts';
import { withAddedServers } from '../../backup/contents/postgres/find-postgres.ts';
import { findContactsFile, toolboxFolders } from '../../base/files/kit-place.ts';
import { reducePinEvents, KIT_PINNED, type PinnedTools } from '../../runbooks/kit/pins.ts';
import { reduceOutage, ALL_SERVICES_UP, OUTAGE_EVENT_TYPE, type OutageStatus } from '../../record/outage/outage.ts';
import { attestationRefusal } from '../../record/people/attestation-refusal.ts';
import { readPeople } from '../../record/people/people.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import type { Redactor } from '../../base/secrets/redactor.ts';
import { buildReadinessReport } from './build-readiness-report.ts';
import { findChangedValues } from './changed-values.ts';
import type { CheckScope, ValuesByName } from './check-scopes.ts';
import { type CheckPlan, chooseChecks, planChecks, type PlannedCheck } from './plan-checks.ts';
import { nameInRecord, NOTHING_RECORDED, reduceReadinessEvents, READINESS_EVENTS } from './recorded-checks.ts';
import { removeLeftoverTemporaryFolders } from '../../base/tool/temporary-folder.ts';
import { removeLeftoverScratchFolders } from '../../backup/contents/postgres/scratch-folder.ts';
import { probeOf, runProbe } from './run-probe.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { RunTool } from '../../base/tool/tool.ts';
import { recordKeyUseOfCheck } from '../../backup/key-trial/record-key-use.ts';
import { unknown } from '../../backup/core/outcome.ts';
import type { LastClockReading, ProbeContext } from './probe.ts';

/** Room for the evidence in an event of at most 16 KiB; what is longer goes to a blob. */
const EVIDENCE_BYTES = 8 * 1024;
const SUMMARY_CHARACTERS = 1_000;
/** Progress is for the eye; reading a file would tell it thousands of times a second. */
const PROGRESS_MS = 100;

export interface ReadinessDeps {
  clock: Clock;
  runTool: RunTool;
  journal: Journal;
  dataDir: string;
  /** Environment of tools, from `toolEnvironment`; the kit's toolbox is put before its PATH here. */
  env: Readonly<Record<string, string>>;
  /** The engine's own environment: checks get what the runbook's `env_pass` names of it, on top of `env`. */
  processEnv?: Readonly<Record<string, string | undefined>>;
  /** The keyring and the credential file of this laptop, for keys to object stores. */
  keychain?: Keychain;
  /** What the register says of an escrowed key. */
  escrow?: (key: string) => EscrowKeyView | null;
  /** Node, to run the key and database children; default this process's own program. */
  nodePath?: string;
  /** `{{blackstart}}`. */
  launcher?: string;
  /** The runbooks that one calls, at any depth. */
  calledBy?: (runbook: Runbook) => readonly Runbook[];
  /** Open findings of a runbook, in words. */
  warnings?: (runbook: Runbook) => readonly string[];
  onProgress?: (progress: CheckProgress) => void;
  /** After every result, override and attestation. */
  onChanged?: (report: ReadinessReport) => void;
}

export interface CheckOptions {
  /** Only these checks; default all. */
  only?: readonly string[] | undefined;
  /** Backups are proven as far as the runbook can judge them, also where their check would be content with less. */
  prove?: boolean | undefined;
  /** See `ProbeContext`. */
  hidesData?: boolean | undefined;
  /** The values that a person gave. A result counts only with the same, as far as its check uses them. */
  params?: ValuesByName | undefined;
  /** Puts parameter values into the templates of a check; an EngineError makes that check unknown. */
  fill: (block: CheckBlock, scope: CheckScope) => CheckBlock;
  secrets: (scope: CheckScope) => SecretStore;
  redactor: Redactor;
  signal?: AbortSignal;
  /** Names that are marked as down, of a run; default what is marked on this laptop. A check that needs one of them is unknown. */
  dead?: readonly string[];
}

type GivenPlan = CheckPlan & { params: ValuesByName };

/** The checks under way. */
type CheckRun = CheckOptions & { plan: GivenPlan; signal: AbortSignal; lastClock: LastClockReading | null };

export function createReadinessChecks(deps: ReadinessDeps): ReadinessChecks {
  return new ReadinessChecks(deps);
}

export class ReadinessChecks {
  readonly #deps: ReadinessDeps;
  readonly #running = new Map<string, AbortController>();
  #recorded = NOTHING_RECORDED;
  #outage: OutageStatus = ALL_SERVICES_UP;
  #pins: PinnedTools = new Map();
  #readTo = 0;

  constructor(deps: ReadinessDeps) {
    this.#deps = deps;
  }

  /** EngineError `usage` for a parameter that the runbook does not have. */
  plan(runbook: Runbook, params: ValuesByName = {}): GivenPlan {
    const { dataDir, launcher = '', calledBy } = this.#deps;
    const called = calledBy?.(runbook) ?? [];
    const changed = findChangedValues(runbook, called, params, { data_dir: dataDir, blackstart: launcher });
    return { ...planChecks(runbook, called, changed), params };
  }

  /** @param down what counts as down; default what is marked on this laptop */
  view(runbook: Runbook, params?: ValuesByName, down?: readonly string[]): ReadinessReport {
    return this.#report(this.plan(runbook, params), down);
  }

  #report(plan: GivenPlan, down: readonly string[] = this.#servicesDown()): ReadinessReport {
    this.#readNewEvents();
    const { clock, warnings } = this.#deps;
    const report = buildReadinessReport(plan, this.#recorded, clock.now(), down, warnings?.(plan.runbook));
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
      ...journal.events({ after: this.#readTo, types: [...READINESS_EVENTS, OUTAGE_EVENT_TYPE, KIT_PINNED] }),
    ];
    this.#recorded = reduceReadinessEvents(events, this.#recorded);
    this.#outage = reduceOutage(events, this.#outage);
    this.#pins = reducePinEvents(events, this.#pins);
    this.#readTo = size;
  }

  /** Resolves when all checks have a result. EngineError `refused` while checks of this runbook run, `not-found` for an unknown check. */
  async check(runbook: Runbook, run: CheckOptions): Promise<ReadinessReport> {
    const id = runbook.front.id;
    if (this.#running.has(id))
      throw new EngineError('refused', `The checks of ${id} are already running.`, {
        hint: 'Wait until they have finished, or cancel them first.',
      });
    const plan = this.plan(runbook, run.params);
    const chosen = chooseChecks(plan, run.only).filter((check) => !this.#isStillAttested(plan, check));
    const stop = new AbortController();
    this.#running.set(id, stop);
    removeLeftoverTemporaryFolders(join(this.#deps.dataDir, 'scratch'));
    removeLeftoverScratchFolders(join(this.#deps.dataDir, 'scratch'));
    const signal = run.signal === undefined ? stop.signal : AbortSignal.any([stop.signal, run.signal]);
    try {
      const lastClock = lastClockReading(this.#deps.journal);
      await runInParallel(
        chosen,
        Math.max(2, availableParallelism()),
        () => stop.abort(),
        (check) => this.#checkOne(check, { ...run, plan, signal, lastClock }),
      );
    } finally {
      this.#running.delete(id);
    }
    return this.#report(plan);
  }

  /** A proof that has just asked everything that this check asks counts as its result, which saves a restore. */
  recordProof(runbook: Runbook, name: string, proof: BackupProof): ReadinessReport {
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

  /** Ends the checks of a runbook that are under way; they are `unknown`, "cancelled". */
  cancel(runbookId: string): void {
    this.#running.get(runbookId)?.abort(new DOMException('cancelled', 'AbortError'));
  }

  override(
    runbook: Runbook,
    name: string,
    word: { by: string; reason: string },
    params?: ValuesByName,
  ): ReadinessReport {
    const plan = this.plan(runbook, params);
    const checks = chooseChecks(plan, [name]);
    const [by, reason] = [
      required(word.by, 'The name of the person who overrides'),
      required(word.reason, 'The reason'),
    ];
    for (const check of checks) this.#append(check, 'readiness.override', `person/${by}`, { by, reason });
    return this.#changed(plan);
  }

  /** Passes an `attest` check on a person's word. EngineError `refused` when the check asks for somebody else's. */
  attest(runbook: Runbook, name: string, word: { by: string; note: string }, params?: ValuesByName): ReadinessReport {
    const plan = this.plan(runbook, params);
    for (const check of chooseChecks(plan, [name])) this.#attestOne(check, word);
    return this.#changed(plan);
  }

  #attestOne(check: PlannedCheck, word: { by: string; note: string }): void {
    const { id, block } = check;
    if (block.kind !== 'attest')
      throw new EngineError('refused', `The check ${id} cannot be confirmed by a person, because Blackstart runs it.`, {
        hint: 'Run the check instead.',
      });
    const by = required(word.by, 'The name of the person who confirms');
    const refusal = attestationRefusal(block.by, by, readPeople(this.#deps.journal));
    if (refusal !== null)
      throw new EngineError('refused', `The check ${id} was not confirmed. ${refusal}`, {
        hint: 'To see who is enrolled and with which roles, run: blackstart people list',
      });
    const note = block.evidence === undefined ? word.note : required(word.note, 'The evidence');
    this.#append(check, 'attestation', `person/${by}`, { by, note });
    const summary = `${by} confirms: ${block.statement}`.slice(0, SUMMARY_CHARACTERS);
    this.#append(check, 'check.result', `person/${by}`, {
      outcome: 'pass',
      summary,
      evidence: { by, note, ...(block.by === undefined ? {} : { asked: block.by }) },
      duration_ms: 0,
    });
  }

  /** An attestation holds until it expires; running the checks must not wipe it. */
  #isStillAttested(plan: GivenPlan, { id, block }: PlannedCheck): boolean {
    if (block.kind !== 'attest') return false;
    const result = this.#report(plan).checks.find((check) => check.id === id);
    return result?.outcome === 'pass' && !result.expired;
  }

  async #checkOne(check: PlannedCheck, run: CheckRun): Promise<void> {
    this.#append(check, 'check.started', 'engine', { kind: check.block.kind });
    const start = this.#deps.clock.uptime();
    const finding = await this.#probe(check, run);
    const duration = Math.max(0, Math.round(this.#deps.clock.uptime() - start));
    const summary = finding.summary.slice(0, SUMMARY_CHARACTERS);
    this.#append(check, 'check.result', 'engine', {
      outcome: finding.outcome,
      summary,
      evidence: this.#storable(finding.evidence),
      duration_ms: duration,
    });
    this.#changed(run.plan);
  }

  async #probe(check: PlannedCheck, run: CheckRun): Promise<ProbeResult> {
    const { block, scope } = check;
    const marked = run.dead ?? this.#servicesDown();
    const down = (block.needs_alive ?? []).filter((name) => marked.includes(name));
    if (down.length > 0)
      return unknown('unreachable', `Needs ${down.join(' and ')}, which is marked as down.`, { dead: down });
    let probe: Probe;
    try {
      const filled = run.fill(block, scope);
      probe = probeOf(run.prove === true ? withHighestLevel(filled) : filled);
    } catch (thrown) {
      const otherwise = 'With these values, the check cannot be run. Correct the parameters of the runbook.';
      return unknown('not-filled', thrown instanceof EngineError ? describeError(thrown) : otherwise);
    }
    const context = { ...this.#context(check, run), hidesData: run.hidesData };
    const examine = (): Promise<ProbeResult> => runProbe(probe, context);
    const result = await (probe.kind === 'backup' ? removeWhenKilled(context, examine) : examine());
    if (probe.kind === 'backup' && result.outcome !== 'unknown')
      await recordKeyUseOfCheck(this.#deps.journal, probe, context);
    return result;
  }

  #context({ id, block, scope }: PlannedCheck, run: CheckRun): ProbeContext {
    const { runbook } = scope;
    const asked = run.plan.runbook.front.id;
    const { dataDir, clock, runTool, nodePath, processEnv, keychain, escrow } = this.#deps;
    const env = processEnv === undefined ? this.#deps.env : toolEnvironment(processEnv, runbook.front.env_pass ?? []);
    const scratchDir = join(dataDir, 'scratch');
    mkdirSync(scratchDir, { recursive: true, mode: 0o700 });
    return {
      clock,
      runTool,
      dataDir,
      scratchDir,
      lastClock: run.lastClock,
      pinned: this.#pins,
      ...(escrow === undefined ? {} : { escrow }),
      secrets: run.secrets(scope),
      redactor: run.redactor,
      signal: run.signal,
      env: withToolbox(env, dataDir),
      ...(processEnv === undefined ? {} : { credentialsEnv: { ...pickStoreVariables(processEnv), ...env } }),
      keychain,
      nodePath: nodePath ?? process.execPath,
      marker: `ready/${asked}/${id}/${process.pid}`,
      resolve: (path) =>
        isAbsolute(path)
          ? path
          : ((block.kind === 'contacts' ? findContactsFile(runbook.front.system, path, dataDir) : null) ??
            resolve(dirname(runbook.path), path)),
      progress: progressReporter(asked, id, this.#deps),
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

  /** Evidence as the journal can hold it: integers only, and not too long. */
  #storable(evidence: Evidence): EventData {
    const data = integersOnly(evidence);
    const bytes = Buffer.from(JSON.stringify(data), 'utf8');
    if (bytes.length <= EVIDENCE_BYTES) return data;
    const { sha256, size } = this.#deps.journal.blobs.put(bytes);
    const short = Object.fromEntries(
      Object.entries(data)
        .filter(([, value]) => JSON.stringify(value).length <= 512)
        .slice(0, 12),
    );
    return { ...short, full_evidence: { sha256, size } };
  }
}

/** What leads to an object store or a remote. Only the S3 client and rclone take it, so it needs no word in the runbook's `env_pass`. */
export function pickStoreVariables(
  processEnv: Readonly<Record<string, string | undefined>>,
): Record<string, string | undefined> {
  return Object.fromEntries(
    Object.entries(processEnv).filter(([name]) => name.startsWith('AWS_') || isRemoteVariable(name)),
  );
}

/** PATH with the toolboxes first: the laptop's own, then that of the imported kit. The servers of `kit add` are on it too. */
export function withToolbox(env: Readonly<Record<string, string>>, dataDir: string): Record<string, string> {
  const path = env['PATH'] ?? '';
  return {
    ...env,
    PATH: [...toolboxFolders(dataDir), ...withAddedServers(path, dataDir)].join(delimiter),
  };
}

/** A backup is restored, and asked whatever its check has to ask. */
function withHighestLevel(block: CheckBlock): CheckBlock {
  if (block.kind !== 'backup') return block;
  const level = block.key !== undefined ? 'key-proven' : (block.assert ?? []).length > 0 ? 'asserted' : 'restored';
  return { ...block, level };
}

function required(text: string, what: string): string {
  const trimmed = text.trim();
  if (trimmed === '')
    throw new EngineError('refused', `${what} is missing.`, {
      hint: 'It is needed for the record.',
    });
  return trimmed;
}

/** A fault in one item (only the journal can have one) calls `giveUp`, and is thrown when the others have come to their end. */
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

/** Adds the time left, from the speed so far. */
function progressReporter(runbook: string, check: string, deps: ReadinessDeps): ProbeContext['progress'] {
  let [doingNow, since, reportedAt] = ['', 0, 0];
  return (doing, done, total, unit) => {
    const now = deps.clock.uptime();
    if (doing === doingNow && done !== total && now - reportedAt < PROGRESS_MS) return;
    if (doing !== doingNow) [doingNow, since] = [doing, now];
    reportedAt = now;
    const passed = (now - since) / 1000;
    const left =
      done === undefined || total === undefined || done <= 0 || passed < 1
        ? null
        : Math.round((passed / done) * (total - done));
    deps.onProgress?.({
      runbook,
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
