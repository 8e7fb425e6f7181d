/** Runs the actions of a `restore` step, and decides what happens to the data on the target if they fail. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { Verdict } from '../../../backups/core/outcome.ts';
import { STAGED } from '../../../databases/core/load-target.ts';
import { emptyResult, type ResultData } from '../rules/common-events.ts';
import { faultOf } from './check-step.ts';
import { readBackup } from './restore-step.ts';
import { type RowRunner, withOutcome } from './row-runner.ts';
import type { RowStep } from './row-steps.ts';
import { captureFacts, StepReceiver } from './step-receiver.ts';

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
  const receiver = new StepReceiver(runner, request, rows);
  const restore = { runner, request, receiver, folder };
  const read = await runner.perform(first, () => stage(restore));
  const { failure } = receiver;
  if (failure === null) return read.ok ? runner.runAll(receiver.remainingRows) : read;
  if ('thrown' in failure) throw failure.thrown;
  return withOutcome(failure.data, await leaveTarget(restore, failure.row, isInterruption(failure.data)));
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
    const reason = `${found.summary} ${await abandon(restore, found)}`;
    print(`${reason}\n`);
    return { ...result, ok: false, how: signal.aborted ? 'killed' : 'judged', reason, ...faultOf(found) };
  }
  // The reader has fallen back to a backup that cannot be streamed.
  if (existsSync(join(folder, STAGED.data))) await receiver.reset();
  return { ...result, captures: captureFacts(context, request, { ...receiver.opened?.facts, ...read }) };
}

/** Describes the target after a backup could not be read to its end. */
async function abandon(restore: Restore, { outcome, evidence }: Verdict): Promise<string> {
  const { opened } = restore.receiver;
  if (opened === null) return 'No changes were made.';
  const isInterrupted = outcome === 'unknown' && ['unreachable', 'timeout'].some((one) => one === evidence.reason);
  const left = await leaveTarget(restore, opened.row, isInterrupted);
  const unchanged = restore.request.all_databases === true ? null : 'The live data is unchanged.';
  return [unchanged, left].filter((sentence) => sentence !== null).join(' ');
}

const isInterruption = (data: ResultData): boolean =>
  ['timed-out', 'not-started'].includes(data.how) || DISK_FULL.test(JSON.stringify(data));

/** Only the transfer of a folder can resume. */
async function leaveTarget(restore: Restore, row: RowStep, isInterrupted: boolean): Promise<string | null> {
  const { into, shell, prefix } = restore.request;
  const isKept = isInterrupted && into === 'folder' && shell !== undefined && restore.receiver.opened !== null;
  if (!isKept) return restore.runner.cleanUp(row);
  return restore.runner.describe(
    `The files transferred so far are in {{${prefix}_room}}{{${prefix}_new}}. Retry the step to resume, or delete that folder.`,
  );
}
