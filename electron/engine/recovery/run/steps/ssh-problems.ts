/** What becomes of a step when a host shows a key that nobody has accepted, or when its connection is lost. */
import { EngineError } from '../../../../contract/errors.ts';
import { describeHostKey, type HostKey } from '../../../../contract/host-key.ts';
import type { BlobReference, RunEventBody } from '../../../../contract/run/events.ts';
import { runbookOf } from '../../../../contract/run/plan.ts';
import { requireStep } from '../../../../contract/run/state.ts';
import { goesToSshPlace } from '../../../base/tool/ssh/ssh-stage.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import { commandLinesOf } from '../../../runbooks/format/commands.ts';
import { rowsOf } from '../../../runbooks/format/table-rows.ts';
import { fillArgv, selectPrograms } from './programs.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { runHelper } from './run-helper.ts';

/** The step waits for a person, and then begins again. So it is only thrown where nothing would be done twice. */
export class HostKeyNeeded extends EngineError {
  readonly key: HostKey;
  constructor(key: HostKey) {
    super('waiting', describeHostKey(key));
    this.key = key;
  }
}

export class ConnectionLost extends EngineError {
  /** What the step has printed until then. */
  output: BlobReference | undefined;
  constructor(reason: string, output?: BlobReference) {
    super('bad', reason);
    this.output = output;
  }
}

/** Of a step's own program. @throws HostKeyNeeded, ConnectionLost */
export function throwSshProblem({ ssh, reason, output }: ToolOutcome): void {
  if (ssh?.kind === 'host-key') throw new HostKeyNeeded(ssh.key);
  if (ssh?.kind === 'lost') throw new ConnectionLost(reason ?? '', output.size === 0 ? undefined : output);
}

/** Null for anything else that was thrown. */
export function createSshEvent(context: RunContext, path: string, thrown: unknown): RunEventBody | null {
  if (thrown instanceof HostKeyNeeded)
    return { type: 'step.waiting', data: { step: path, for: 'host-key', host_key: thrown.key } };
  if (!(thrown instanceof ConnectionLost)) return null;
  const { effect, attempts } = requireStep(context.runState, path);
  const { message: reason, output } = thrown;
  const attempt = effect?.attempt ?? attempts;
  return {
    type: 'step.unknown',
    data: { step: path, attempt, survivors: [], reason, ...(output === undefined ? {} : { output }) },
  };
}

/** The same for every attempt of a step, also in another run and from another laptop. */
export function exclusiveName({ runState }: RunContext, { plan }: StepExecution['step']): string {
  const { system, id } = runbookOf(runState.plan, plan.scope).front;
  return `${system}/${id}/${plan.block.id}`;
}

/**
 * Before a step's work: the keys of the hosts that only its checks go to are asked for now, since the work cannot wait for
 * a person halfway. A host that does not answer is passed over: the step may be the one that creates it.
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
    if (!goesToSshPlace(argv) || seen.has(hostOf(argv)) || ['rehearsal', 'alternate', 'undo'].includes(use)) continue;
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

/** The address may be what the step itself captures. */
function fillIfKnown(context: RunContext, scope: string, argv: readonly string[]): string[] | null {
  try {
    return fillArgv(argv, context.templateVariables(scope), {});
  } catch (thrown) {
    if (thrown instanceof EngineError) return null;
    throw thrown;
  }
}
