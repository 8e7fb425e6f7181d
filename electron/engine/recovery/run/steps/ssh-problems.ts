/** Handles unknown SSH host keys and lost connections during a step. */
import { durationSeconds } from '../../../../contract/scalars.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { describeHostKey, type HostKey, hostKeyAdvice } from '../../../../contract/host-key.ts';
import type { BlobReference, RunEventBody } from '../../../../contract/run/events.ts';
import { isPartOfRebuild } from '../../../../contract/step.ts';
import { WAITING_FOR_HOST } from '../../../../contract/transfer-progress.ts';
import { loadsBeside } from '../rules/interrupted-transfer.ts';
import { runbookOf } from '../state/plan.ts';
import { requireStep } from '../state/state.ts';
import { hasSshTarget } from '../../../base/tool/ssh/ssh-stage.ts';
import type { HostWait, ToolOutcome, ToolRequest } from '../../../base/tool/tool.ts';
import { commandLinesOf } from '../../../runbooks/format/commands.ts';
import { rowsOf } from '../../../runbooks/format/table-rows.ts';
import { fillArgv, selectPrograms } from './programs.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { runHelper } from './run-helper.ts';

/** How long a command waits for its host, or for the command of an interrupted attempt to end there. */
const PATIENCE_MS = 10 * 60_000;

/** The step waits for the operator and then restarts, so only throw this when a restart cannot repeat any work. */
export class HostKeyNeeded extends EngineError {
  readonly key: HostKey;
  constructor(key: HostKey) {
    super('waiting', describeHostKey(key), { hint: hostKeyAdvice(key) });
    this.key = key;
  }
}

export class ConnectionLost extends EngineError {
  /** The step's output up to the disconnect. */
  output: BlobReference | undefined;
  /** The reason, without a statement about the outcome. */
  readonly event: string;
  constructor(reason: string, output?: BlobReference, event = reason) {
    super('bad', reason);
    this.output = output;
    this.event = event;
  }
}

/**
 * Checks the outcome of a step's main command for SSH errors.
 * @throws HostKeyNeeded, ConnectionLost
 */
export function throwSshProblem({ ssh, reason, output }: ToolOutcome): void {
  if (ssh?.kind === 'host-key') throw new HostKeyNeeded(ssh.key);
  if (ssh?.kind === 'lost') throw new ConnectionLost(reason ?? '', output.size === 0 ? undefined : output, ssh.event);
}

/** Converts an SSH error to an event. Returns null for any other error. */
export function createSshEvent(context: RunContext, path: string, thrown: unknown): RunEventBody | null {
  if (thrown instanceof HostKeyNeeded)
    return { type: 'step.waiting', data: { step: path, for: 'host-key', host_key: thrown.key } };
  if (!(thrown instanceof ConnectionLost)) return null;
  const { effect, attempts } = requireStep(context.runState, path);
  const { message: reason, output } = thrown;
  const attempt = effect?.attempt ?? attempts;
  return {
    type: 'step.unknown',
    data: {
      step: path,
      attempt,
      survivors: [],
      reason,
      is_link_lost: true,
      ...(output === undefined ? {} : { output }),
    },
  };
}

/** Returns a name that is stable across all attempts of a step, including those in other runs and on other laptops. */
export function exclusiveName({ runState }: RunContext, { plan }: StepExecution['step']): string {
  const { system, id } = runbookOf(runState.plan, plan.scope).front;
  return `${system}/${id}/${plan.block.id}`;
}

/** Returns how the commands of a step that is safe to repeat get past what a cut link has left on the host. */
export function patienceOf(
  { id, runState }: RunContext,
  path: string,
  isTransfer: boolean,
): Pick<ToolRequest, 'startWithinMs' | 'owner'> {
  const { plan } = requireStep(runState, path);
  if (!isPartOfRebuild(plan.block) && !loadsBeside(plan.block)) return {};
  return { startWithinMs: PATIENCE_MS, owner: { name: id, isTransfer } };
}

/**
 * Returns how any command of a step waits for its host. That is always safe, because the command has not started.
 * @param print Adds a notice to the step's output. Without it, the notice is shown as the step's status.
 */
export function hostWaitOf(context: RunContext, path: string, print?: (text: string) => void): HostWait | undefined {
  const { runState } = context;
  const { plan, state, isLinkLost } = requireStep(runState, path);
  // The operator is waiting for the inspection of an interrupted step.
  if (runState.mode !== 'live' || state === 'unknown') return undefined;
  const { block, scope } = plan;
  const isTargetChecked = runState.order.some(
    (one) => one.plan.scope === scope && one.plan.block.at?.verb === 'check-target' && one.state === 'succeeded',
  );
  const tell = (words: string): void => {
    if (print !== undefined) return print(`${words}\n`);
    const event: RunEventBody = { type: 'step.looked', data: { step: path, holds: false, words } };
    context.enqueueEvent(event, (thrown) => context.fault(thrown));
  };
  return {
    withinMs: Math.min(PATIENCE_MS, block.timeout === undefined ? Infinity : durationSeconds(block.timeout) * 1000),
    hasAnswered: isLinkLost || (isTargetChecked && isPartOfRebuild(block)),
    onAway: () => tell(WAITING_FOR_HOST),
    onBack: () => tell('The host answers again.'),
  };
}

/**
 * Checks up front the keys of hosts that only the step's assertions connect to, because the step cannot pause for a
 * prompt halfway through. Unreachable hosts are skipped, since the step may be what creates them.
 * @throws HostKeyNeeded
 */
export async function requireKeysOfChecks(context: RunContext, { step, signal }: StepExecution): Promise<void> {
  const { block, scope, path } = step.plan;
  if (block.kind !== 'run' || selectPrograms(context.runState, step).alternate) return;
  const hostOf = (argv: readonly string[]): string => JSON.stringify(argv.slice(0, -1));
  const [first = block] = rowsOf(block).map((row) => row.block);
  const seen = new Set(
    selectPrograms(context.runState, { ...step, plan: { ...step.plan, block: first } }).stages.map(hostOf),
  );
  for (const { argv, use } of commandLinesOf(block)) {
    if (!hasSshTarget(argv) || seen.has(hostOf(argv)) || ['rehearsal', 'alternate', 'undo'].includes(use)) continue;
    seen.add(hostOf(argv));
    const host = fillIfKnown(context, scope, argv.slice(0, -1));
    if (host === null) continue;
    const { ssh } = await runHelper(context, {
      argv: [...host, ''],
      cwd: context.runDir,
      env: context.toolEnvironment(scope),
      marker: `${context.id}/${path}`,
      signal,
    });
    if (ssh?.kind === 'host-key') throw new HostKeyNeeded(ssh.key);
  }
}

/** The address may be captured by the step itself, so it may not be available yet. */
function fillIfKnown(context: RunContext, scope: string, argv: readonly string[]): string[] | null {
  try {
    return fillArgv(argv, context.templateVariables(scope), {});
  } catch (thrown) {
    if (thrown instanceof EngineError) return null;
    throw thrown;
  }
}
