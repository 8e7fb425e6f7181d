/** Shared enums for modes, states and kinds. Keep this module small, because the first screen imports it. */
import { z } from 'zod';

export const Mode = z.enum(['live', 'rehearsal', 'tabletop']);
export type Mode = z.infer<typeof Mode>;

export const RunStatus = z.enum(['running', 'waiting', 'succeeded', 'failed', 'aborted', 'interrupted']);
export type RunStatus = z.infer<typeof RunStatus>;

/** What a step is waiting for. `third-party` counts as blocked time, and the others count as manual time. */
export const WaitingFor = z.enum([
  'start',
  'approval',
  'decision',
  'confirmation',
  'secret',
  'answer',
  'outcome',
  'point-of-no-return',
  'attestation',
  'message',
  'third-party',
  'host-key',
  'parameter',
  'confirm-first',
  'walk',
]);
export type WaitingFor = z.infer<typeof WaitingFor>;

export const VerificationLevel = z.enum(['seen', 'listed', 'intact', 'restored', 'asserted', 'key-proven']);
export type VerificationLevel = z.infer<typeof VerificationLevel>;

/** A backup is verified from the level `restored` on. Lower levels only read it. */
export const isRestoredLevel = (level: unknown): boolean =>
  level === 'restored' || level === 'asserted' || level === 'key-proven';

/** Whether the checks of one runbook allow a run to start. A system has a `SystemVerdict` instead. */
export const ReadinessState = z.enum(['READY', 'READY_WITH_OVERRIDES', 'NOT_READY', 'NEEDS_VERIFICATION']);
export type ReadinessState = z.infer<typeof ReadinessState>;

/** Journals store this text in place of the operator's reason if a start `is_untested`. It overrides nothing. */
export const UNTESTED_REASON = 'The checks had not run on this laptop yet.';
export const UNTESTED_WARNING =
  'Some readiness checks have no current result on this laptop. Each restore step verifies its backup.';

export function isReadyToRun(state: ReadinessState): boolean {
  return state === 'READY' || state === 'READY_WITH_OVERRIDES';
}

export const ExerciseKind = z.enum(['rehearsal', 'tabletop', 'restore-test', 'escrow']);
export type ExerciseKind = z.infer<typeof ExerciseKind>;

/** `accepted` means that someone has accepted the risk and no action will be taken. */
export const ActionItemStatus = z.enum(['open', 'in-work', 'done', 'accepted']);
export type ActionItemStatus = z.infer<typeof ActionItemStatus>;
export const ACTION_ITEM_STATUS_LABELS: Readonly<Record<ActionItemStatus, string>> = {
  open: 'open',
  'in-work': 'in progress',
  done: 'done',
  accepted: 'accepted',
};
