/** Pure rules that tell whether a `restore` step has only written to its staging folder or database so far. */
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { actionsOf, type StepAction, type StepBlock, stageRequestOf } from '../../../../contract/step.ts';
import { STAGED } from '../../../databases/core/load-target.ts';
import type { StepState } from '../state/state.ts';

/** The row that records the facts which are known before the backup has been read. */
export const OPENED_ROW = 'Open the backup';
/** How often an interrupted transfer continues before the operator is asked. */
export const MAX_TRANSFER_REPEATS = 20;

const LONGEST_DELAY_S = 60;

export const repeatDelayMs = (repeats: number): number => Math.min(2 ** repeats, LONGEST_DELAY_S) * 1000;

export function readsData(
  action: StepAction | undefined,
  { prefix }: StageRequest,
  file: string = STAGED.data,
): boolean {
  const stdin = action?.stdin;
  return stdin !== undefined && 'file' in stdin && stdin.file === `{{${prefix}_staged}}/${file}`;
}

/** Returns true for a restore that loads beside the live data, into something that it can remove again. */
export function loadsBeside(block: StepBlock): boolean {
  const request = stageRequestOf(block);
  if (request === undefined || request.all_databases === true) return false;
  return actionsOf(block).find((action) => readsData(action, request))?.on_failure?.run !== undefined;
}

/** The outcome of such an attempt is known: live data is unchanged. For pg_cron, the swap precedes the load. */
export function isTransferring({ plan: { block }, rowsDone, captures }: StepState): boolean {
  const request = stageRequestOf(block);
  if (request === undefined || !loadsBeside(block) || captures[`${request.prefix}_cron`] === 'true') return false;
  const isStreamed = rowsDone.includes(OPENED_ROW);
  const transfers = actionsOf(block).filter((one) => (isStreamed ? one.stage !== undefined : readsData(one, request)));
  return !transfers.some(({ title }) => rowsDone.includes(title));
}

/** Returns true for a restore that has not begun to write to its target. */
export function isUnopened({ plan: { block }, rowsDone }: StepState): boolean {
  return stageRequestOf(block) !== undefined && rowsDone.length === 0;
}

/** Returns a template that says what a retry would resume from, or null. Only the transfer of a folder can resume. */
export function describeResumable(step: StepState): string | null {
  const { into, shell, prefix } = stageRequestOf(step.plan.block) ?? {};
  const hasFolder = into === 'folder' && step.captures[`${prefix}_room`] !== undefined;
  if (!hasFolder || shell === undefined || !isTransferring(step)) return null;
  return `The files transferred so far are in {{${prefix}_room}}{{${prefix}_new}}. The next attempt resumes from them.`;
}
