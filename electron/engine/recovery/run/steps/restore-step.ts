/**
 * Runs a `restore` step: it opens the backup, restores it into a staging area, verifies it, and swaps it with the live
 * data. The rest of the file decides what happens to the data on the target after a failure.
 */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  LACKS,
  MAX_PARALLEL_RESTORES,
  PHYSICAL_FORM,
  type StageRequest,
  STANDBY_FORM,
} from '../../../../contract/stage-request.ts';
import type { CheckVerdict } from '../../../backups/core/outcome.ts';
import { readChunks } from '../../../base/files/file-access.ts';
import { SentStream } from '../../../base/tool/sent-stream.ts';
import { withProgress } from '../../../base/tool/transfer-meter.ts';
import { STAGED } from '../../../databases/core/load-target.ts';
import { emptyResult, type ResultData } from '../rules/common-events.ts';
import { describeResumable, isTransferring, isUnopened, readsData } from '../rules/interrupted-transfer.ts';
import { requireStep, type StepState } from '../state/state.ts';
import { awaitsStore, WAITING_FOR_STORE } from './backup-read.ts';
import { FolderTurn } from './folder-turn.ts';
import { causeOf, openBackup } from './open-step-backup.ts';
import { type RowRunner, withOutcome } from './row-runner.ts';
import type { RowStep } from './row-steps.ts';
import { ConnectionLost } from './ssh-problems.ts';
import { captureFacts, StepReceiver, type TargetFailure } from './step-receiver.ts';
import { targetPolicyOf } from './target-policy.ts';
import type { Restored } from '../../../restore/step/routes/route.ts';
import { stageFromStandby } from './standby/open-held.ts';

const UNCHANGED = 'The live data is unchanged.';
const DISK_FULL = /No space left on device|quota exceeded|Wrote only \d+ of \d+ bytes/iu;

interface Restore {
  runner: RowRunner;
  request: StageRequest;
  receiver: StepReceiver;
  /** The staging folder on this laptop. */
  folder: string;
}

export async function executeRestoreStep(
  runner: RowRunner,
  request: StageRequest,
  [first, ...rows]: readonly RowStep[],
  folder: string,
): Promise<ResultData> {
  if (first === undefined) throw new Error('the restore step has no actions');
  const receiver = new StepReceiver(runner, request, rows, folder);
  const restore = { runner, request, receiver, folder };
  try {
    if (request.into === 'folder') await awaitTurn(restore);
    return await runActions(restore, first);
  } catch (thrown) {
    const step = stateOf(restore);
    if (!(thrown instanceof ConnectionLost) || !isTransferring(step)) throw thrown;
    const cause = runner.context.redactor().text(thrown.event);
    throw new ConnectionLost(`${cause} ${UNCHANGED} ${runner.describe(describeResumable(step) ?? '')}`.trimEnd());
  } finally {
    runner.turn?.pause();
    runner.turn?.leaveGroup();
    runner.turn = null;
  }
}

/** @throws RestoreHeld */
async function awaitTurn({ runner, request, receiver }: Restore): Promise<void> {
  const { context, execution } = runner;
  // A timeout limits each command of its step, which a batch cannot do.
  const isShared = execution.step.plan.block.timeout === undefined;
  const group = isShared ? targetPolicyOf(context, execution.step, request)?.name : undefined;
  runner.turn = new FolderTurn(context, execution.signal, group);
  const { mustWait } = runner.turn;
  if (mustWait) runner.print(`Queued: at most ${MAX_PARALLEL_RESTORES} folders are read at a time.\n`);
  await runner.turn.take();
  if (mustWait) await receiver.gate.requireUnblocked();
}

const stateOf = ({ runner }: Restore): StepState =>
  requireStep(runner.context.runState, runner.execution.step.plan.path);

async function runActions(restore: Restore, first: RowStep): Promise<ResultData> {
  const { runner, request, receiver } = restore;
  const staged = await runner.perform(first, () => stage(restore));
  if (receiver.failure !== null) return explainTargetFailure(restore, receiver.failure);
  // The target has swapped in a whole data directory or the standby's data, so there is nothing to load.
  const isInPlace = [PHYSICAL_FORM, STANDBY_FORM].includes(staged.captures[`${request.prefix}_form`] ?? '');
  return staged.ok && !isInPlace ? swap(restore) : staged;
}

/** Opens, restores and verifies the backup. Meanwhile, the receiver runs the actions that take its data. */
async function stage(restore: Restore): Promise<ResultData> {
  const { runner, request, receiver, folder } = restore;
  const { context, execution, attempt, print } = runner;
  const signal = AbortSignal.any([execution.signal, receiver.signal]);
  const staging = { attempt, folder, print, receiverFor: receiver.forReader.bind(receiver) };
  let verified: Restored;
  try {
    const held = await stageFromStandby(context, execution.step, request, staging);
    verified = held ?? (await stageFromBackup(context, { ...execution, signal }, request, staging));
  } catch (thrown) {
    if (receiver.failure !== null) return resultOf(restore, { ok: false });
    await receiver.reset();
    throw thrown;
  }
  if (receiver.failure !== null) return resultOf(restore, { ok: false });
  if ('outcome' in verified) return explainBackupFailure(restore, verified, signal);
  // The reader has fallen back to a backup that cannot be streamed.
  if (existsSync(join(folder, STAGED.data))) await receiver.reset();
  const facts = { ...receiver.opened?.facts, ...verified.facts };
  const lacks = { [`${request.prefix}_${LACKS}`]: verified.loss ?? '' };
  return resultOf(restore, { captures: { ...captureFacts(context, request, facts), ...lacks } });
}

async function stageFromBackup(...step: Parameters<typeof openBackup>): Promise<Restored> {
  const backup = await openBackup(...step);
  const restored = await backup.restore();
  return backup.verify(restored);
}

/** Runs the remaining actions. The gate holds the first that changes live data until all backups are verified. */
function swap(restore: Restore): Promise<ResultData> {
  const { runner, receiver } = restore;
  return runner.runAll(receiver.remainingRows, async (row) => {
    await receiver.gate.admit(row);
    return runWithProgress(restore, row);
  });
}

async function runWithProgress({ runner, request, receiver, folder }: Restore, row: RowStep): Promise<ResultData> {
  const path = receiver.savedDump ?? join(folder, STAGED.data);
  if (!readsData(row.action, request) || !existsSync(path)) return runner.run(row);
  const meter = { clock: runner.context.clock, print: (line: string) => runner.print(`${line}\n`) };
  const stream = new SentStream(withProgress(meter, statSync(path).size, readChunks(path)));
  return runner.run(row, { stdin: { stream } }).finally(() => stream.close());
}

const resultOf = ({ runner }: Restore, data: Partial<ResultData>): ResultData => ({
  ...emptyResult(runner.execution.step, runner.attempt, 'work'),
  how: 'judged',
  ...data,
});

async function explainTargetFailure(restore: Restore, failure: TargetFailure): Promise<ResultData> {
  if ('thrown' in failure) throw failure.thrown;
  // GNU tar may only report a short write.
  const explained = withOutcome(failure.data, isDiskFull(failure.data) ? 'The target’s disk is full.' : null);
  return withOutcome(explained, await leaveTarget(restore, failure.row, isInterruption(failure.data)));
}

/** @throws ConnectionLost if the step waits for its store */
async function explainBackupFailure(restore: Restore, verdict: CheckVerdict, signal: AbortSignal): Promise<ResultData> {
  const { context, print } = restore.runner;
  const found = { ...verdict, summary: context.redactor().text(verdict.summary).slice(0, 1500) };
  const step = stateOf(restore);
  if (!signal.aborted && (isTransferring(step) || isUnopened(step)) && awaitsStore(context, step, found))
    throw new ConnectionLost(`${found.summary} ${WAITING_FOR_STORE}`);
  const reason = `${found.summary} ${await abandon(restore, found)}`;
  print(`${reason}\n`);
  return resultOf(restore, { ok: false, how: signal.aborted ? 'killed' : 'judged', reason, ...causeOf(found) });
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
