/**
 * Keeps a `restore` step from changing live data until the other backups of its system are verified. A running step
 * verifies its own backup by staging it. The backup of any other step is read on this laptop.
 */
import { nullIfRefused } from '../../../../contract/errors.ts';
import { isStepOver } from '../../../../contract/run/final-status.ts';
import { MAX_PARALLEL_RESTORES } from '../../../../contract/stage-request.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import type { CheckVerdict } from '../../../backups/core/outcome.ts';
import { Slots } from '../../../base/platform/slots.ts';
import {
  awaitsPreparation,
  findBlockingRestore,
  listJointRestores,
  listStagingActions,
} from '../rules/joint-restores.ts';
import { areNeedsMet } from '../rules/next-actions.ts';
import { findTargetCheck } from '../rules/target-premises.ts';
import { requireStep, type StepState } from '../state/state.ts';
import { fillOrder } from './fill-order.ts';
import { fetchFromSources } from './obtain-secrets.ts';
import { causeOf, verifyBackup, withStagingFolder } from './open-step-backup.ts';
import type { RowRunner } from './row-runner.ts';
import type { RowStep } from './row-steps.ts';
import type { RunContext } from './run-context.ts';
import { findProbeSecrets } from './step-probe.ts';

/** Ends an attempt without a failure. The step starts over once the operator has dealt with the blocking one. */
export class RestoreHeld extends Error {
  override readonly name = 'RestoreHeld';
}

/** Not restored from the journal, because a backup can change while its run is suspended. */
interface Verifications {
  /** The attempt in which each step has reached its gate. */
  staged: Map<string, number>;
  /** The reads on behalf of other steps, by `keyOf`. */
  reads: Map<string, 'reading' | 'verified'>;
  /** Only a few of the waiting steps poll the others and read their backups. */
  watchers: Slots;
}

const OF_RUN = new WeakMap<RunContext, Verifications>();
const POLL_MS = 100;

/** Covers the parameters, so another restore point is verified again. Null if an earlier step has yet to capture one. */
function keyOf(context: RunContext, step: StepState): string | null {
  const written = stageRequestOf(step.plan.block);
  const request = written && nullIfRefused(() => fillOrder(context, step, { ...written, new_ids: undefined }));
  return request == null ? null : JSON.stringify([step.plan.path, step.attempts, request]);
}

/** The step that owns the backup asks for a missing secret, so that the operator can skip it instead. */
export async function isJointSecretMissing(context: RunContext, step: StepState): Promise<boolean> {
  const { runState } = context;
  const idle = listJointRestores(runState, step).filter(
    (one) => one.state === 'waiting' || !areNeedsMet(runState, one),
  );
  for (const other of idle.filter((one) => !awaitsPreparation(runState, one)))
    for (const name of findProbeSecrets(runState, other)) {
      if (context.secrets.get(name) !== null) continue;
      const secret = await fetchFromSources(context, other, name);
      if (secret === null) {
        const data = { step: other.plan.path, for: 'secret', detail: name } as const;
        const isOpen = context.secrets.get(name) === null && other.state !== 'running' && !isStepOver(other);
        if (isOpen) await context.record(() => [{ type: 'step.waiting', data }]);
        return true;
      }
      const data = { step: step.plan.path, name, source: secret.source, length: secret.length, fingerprint: null };
      await context.record(() => [{ type: 'step.secret', data }]);
    }
  return false;
}

export class SwapGate {
  readonly #runner: RowRunner;
  readonly #known: Verifications;
  /** The steps whose backups cannot be read yet. */
  readonly #unavailable = new Set<StepState>();
  #lastStaging: RowStep | null = null;
  #isOpen = false;

  constructor(runner: RowRunner) {
    this.#runner = runner;
    this.#known = OF_RUN.get(runner.context) ?? {
      staged: new Map(),
      reads: new Map(),
      watchers: new Slots(MAX_PARALLEL_RESTORES),
    };
    OF_RUN.set(runner.context, this.#known);
  }

  /**
   * Call this before each action. It also resolves if the step is stopped, because the action then does not start.
   * @throws RestoreHeld
   */
  async admit(row: RowStep): Promise<void> {
    if (this.#isOpen) return;
    const { context, execution, attempt } = this.#runner;
    const step = requireStep(context.runState, execution.step.plan.path);
    if (listStagingActions(step).some(({ title }) => title === row.key)) {
      this.#lastStaging = row;
      return;
    }
    // Without a staging area, the step has read its backup in full before its first action.
    this.#known.staged.set(step.plan.path, attempt);
    this.#runner.turn?.noteStaged();
    const blocking = await this.#awaitOthers(step);
    if (blocking !== undefined) await this.#hold(blocking);
    await this.#requireOwnTarget();
    this.#isOpen = true;
  }

  /** Staging can take hours, in which another run may take over the target. The step then fails when it starts over. */
  async #requireOwnTarget(): Promise<void> {
    const { context, execution } = this.#runner;
    const check = findTargetCheck(context.runState, execution.step);
    if (check === undefined) return;
    const { findBreach } = await import('./verify-target.ts');
    const breach = await findBreach(context, execution, check);
    if (breach !== null) throw new RestoreHeld(breach.reason);
  }

  /**
   * Call this after a wait, so that the step reads no backup that it could not swap in.
   * @throws RestoreHeld
   */
  async requireUnblocked(): Promise<void> {
    const { context, execution } = this.#runner;
    const blocking = findBlockingRestore(context.runState, execution.step);
    if (blocking !== undefined && !execution.signal.aborted) await this.#hold(blocking);
  }

  async #hold(blocking: StepState): Promise<never> {
    // The operator may now take hours, and replace any backup.
    this.#known.reads.clear();
    const left = this.#lastStaging && (await this.#runner.cleanUp(this.#lastStaging));
    const { number, title } = blocking.plan;
    throw new RestoreHeld(`Waiting for step ${number} (${title}). The live data is unchanged. ${left ?? ''}`.trim());
  }

  /** Returns the step that needs the operator, if there is one. */
  async #awaitOthers(step: StepState): Promise<StepState | undefined> {
    const { context, execution, print, turn } = this.#runner;
    const blocking = findBlockingRestore(context.runState, step);
    if (blocking !== undefined || this.#listOpen(step).length === 0) return blocking;
    print('\nNo data is replaced until the other backups of this system are verified.\n');
    turn?.pause();
    const release = await this.#known.watchers.take(execution.signal);
    return this.#watchOthers(step).finally(release);
  }

  #listOpen(step: StepState): StepState[] {
    return listJointRestores(this.#runner.context.runState, step).filter((other) => !this.#isSettled(other));
  }

  async #watchOthers(step: StepState): Promise<StepState | undefined> {
    const { context, execution } = this.#runner;
    while (!execution.signal.aborted) {
      const blocking = findBlockingRestore(context.runState, step);
      const open = this.#listOpen(step);
      if (blocking !== undefined || open.length === 0) return blocking;
      const unread = open.find((other) => other.state !== 'running' && this.#readOf(other) === undefined);
      await (unread === undefined ? context.clock.sleep(POLL_MS, execution.signal) : this.#verify(unread));
    }
    return undefined;
  }

  #readOf(step: StepState): 'reading' | 'verified' | undefined {
    return this.#known.reads.get(keyOf(this.#runner.context, step) ?? '');
  }

  #isSettled(step: StepState): boolean {
    if (step.state === 'running')
      return step.effect !== null && this.#known.staged.get(step.plan.path) === step.attempts;
    return this.#unavailable.has(step) || this.#readOf(step) === 'verified';
  }

  async #verify(step: StepState): Promise<void> {
    const { context, execution, print } = this.#runner;
    const { reads } = this.#known;
    const key = keyOf(context, step);
    if (key === null) return this.#leaveOut(step, 'An earlier step determines it.');
    reads.set(key, 'reading');
    try {
      await withStagingFolder(context, step, async (folder) => {
        print(`Verifying the backup of step ${step.plan.number} (${step.plan.title}).\n`);
        const verdict = await verifyBackup(context, { ...execution, step }, { folder, print });
        if (verdict === null) reads.set(key, 'verified');
        else if (!execution.signal.aborted && keyOf(context, step) === key) await this.#reject(step, verdict);
      });
    } finally {
      if (reads.get(key) === 'reading') reads.delete(key);
    }
  }

  /** The failure belongs to the backup's own step, where the operator can retry, skip or select another restore point. */
  async #reject(step: StepState, verdict: CheckVerdict): Promise<void> {
    const { context } = this.#runner;
    const summary = context.redactor().text(verdict.summary).slice(0, 1500);
    const cause = causeOf({ ...verdict, summary });
    const isAbsent = cause.changed_backup === undefined && (cause.fault?.kind ?? 'missing') === 'missing';
    if (isAbsent && awaitsPreparation(context.runState, step)) return this.#leaveOut(step, summary);
    const data = { step: step.plan.path, reason: `${summary} No changes were made.`, ...cause };
    await context.record(() => (['pending', 'waiting'].includes(step.state) ? [{ type: 'step.halted', data }] : []));
  }

  #leaveOut(step: StepState, reason: string): void {
    this.#unavailable.add(step);
    this.#runner.print(`The backup of step ${step.plan.number} cannot be verified in advance. ${reason}\n`);
  }
}
