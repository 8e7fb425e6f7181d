/** Runs the actions of a `restore` step, and decides what happens to the data on the target if they fail. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { CheckVerdict } from '../../../backups/core/outcome.ts';
import { readChunks } from '../../../base/files/file-access.ts';
import { SentStream } from '../../../base/tool/sent-stream.ts';
import { withProgress } from '../../../base/tool/transfer-meter.ts';
import { STAGED } from '../../../databases/core/load-target.ts';
import { emptyResult, type ResultData } from '../rules/common-events.ts';
import { describeResumable, isTransferring, isUnopened, readsData } from '../rules/interrupted-transfer.ts';
import { requireStep, type StepState } from '../state/state.ts';
import { awaitsStore, WAITING_FOR_STORE } from './backup-read.ts';
import { causeOf, readBackup } from './restore-step.ts';
import { type RowRunner, withOutcome } from './row-runner.ts';
import type { RowStep } from './row-steps.ts';
import { ConnectionLost } from './ssh-problems.ts';
import { captureFacts, StepReceiver } from './step-receiver.ts';

const UNCHANGED = 'The live data is unchanged.';
const DISK_FULL = /No space left on device|quota exceeded|Wrote only \d+ of \d+ bytes/iu;

interface Restore {
  runner: RowRunner;
  request: StageRequest;
  receiver: StepReceiver;
  /** The staging folder on this laptop. */
  folder: string;
}

export async function executeRestoreRows(
  runner: RowRunner,
  request: StageRequest,
  [first, ...rows]: readonly RowStep[],
  folder: string,
): Promise<ResultData> {
  if (first === undefined) throw new Error('the restore step has no actions');
  const receiver = new StepReceiver(runner, request, rows, folder);
  const restore = { runner, request, receiver, folder };
  try {
    return await runActions(restore, first);
  } catch (thrown) {
    const step = stateOf(restore);
    if (!(thrown instanceof ConnectionLost) || !isTransferring(step)) throw thrown;
    const cause = runner.context.redactor().text(thrown.event);
    throw new ConnectionLost(`${cause} ${UNCHANGED} ${runner.describe(describeResumable(step) ?? '')}`.trimEnd());
  }
}

const stateOf = ({ runner }: Restore): StepState =>
  requireStep(runner.context.runState, runner.execution.step.plan.path);

async function runActions(restore: Restore, first: RowStep): Promise<ResultData> {
  const { runner, receiver } = restore;
  const read = await runner.perform(first, () => stage(restore));
  const { failure } = receiver;
  if (failure === null)
    return read.ok ? runner.runAll(receiver.remainingRows, (row) => runWithProgress(restore, row)) : read;
  if ('thrown' in failure) throw failure.thrown;
  // GNU tar may only report a short write.
  const explained = withOutcome(failure.data, isDiskFull(failure.data) ? 'The target’s disk is full.' : null);
  return withOutcome(explained, await leaveTarget(restore, failure.row, isInterruption(failure.data)));
}

async function runWithProgress({ runner, request, receiver, folder }: Restore, row: RowStep): Promise<ResultData> {
  await receiver.gate.admit(row);
  const path = receiver.savedDump ?? join(folder, STAGED.data);
  if (!readsData(row.action, request) || !existsSync(path)) return runner.run(row);
  const meter = { clock: runner.context.clock, print: (line: string) => runner.print(`${line}\n`) };
  const stream = new SentStream(withProgress(meter, statSync(path).size, readChunks(path)));
  return runner.run(row, { stdin: { stream } }).finally(() => stream.close());
}

async function stage(restore: Restore): Promise<ResultData> {
  const { runner, request, receiver, folder } = restore;
  const { context, execution, attempt, print } = runner;
  const result: ResultData = { ...emptyResult(execution.step, attempt, 'work'), how: 'judged' };
  const signal = AbortSignal.any([execution.signal, receiver.signal]);
  const staging = { attempt, folder, print, receiverFor: receiver.forReader.bind(receiver) };
  const read = await readBackup(context, { ...execution, signal }, request, staging).catch(async (thrown: unknown) => {
    if (receiver.failure !== null) return null;
    await receiver.reset();
    throw thrown;
  });
  if (read === null || receiver.failure !== null) return { ...result, ok: false };
  if ('outcome' in read) {
    const found = { ...read, summary: context.redactor().text(read.summary).slice(0, 1500) };
    const step = stateOf(restore);
    if (!signal.aborted && (isTransferring(step) || isUnopened(step)) && awaitsStore(context, step, found))
      throw new ConnectionLost(`${found.summary} ${WAITING_FOR_STORE}`);
    const reason = `${found.summary} ${await abandon(restore, found)}`;
    print(`${reason}\n`);
    return { ...result, ok: false, how: signal.aborted ? 'killed' : 'judged', reason, ...causeOf(found) };
  }
  // The reader has fallen back to a backup that cannot be streamed.
  if (existsSync(join(folder, STAGED.data))) await receiver.reset();
  return { ...result, captures: captureFacts(context, request, { ...receiver.opened?.facts, ...read.facts }) };
}

/** Describes the target after a backup could not be read to its end. */
async function abandon(restore: Restore, { outcome, evidence }: CheckVerdict): Promise<string> {
  const { opened } = restore.receiver;
  if (opened === null) return 'No changes were made.';
  const isInterrupted = outcome === 'unknown' && ['unreachable', 'timeout'].some((one) => one === evidence.reason);
  const left = await leaveTarget(restore, opened.row, isInterrupted);
  const unchanged = isTransferring(stateOf(restore)) ? UNCHANGED : null;
  return [unchanged, left].filter((sentence) => sentence !== null).join(' ');
}

const isDiskFull = (data: ResultData): boolean => DISK_FULL.test(JSON.stringify(data));

const isInterruption = (data: ResultData): boolean =>
  ['timed-out', 'not-started'].includes(data.how) || isDiskFull(data);

async function leaveTarget(restore: Restore, row: RowStep, isInterrupted: boolean): Promise<string | null> {
  const kept = isInterrupted ? describeResumable(stateOf(restore)) : null;
  return kept === null ? restore.runner.cleanUp(row) : restore.runner.describe(kept);
}
