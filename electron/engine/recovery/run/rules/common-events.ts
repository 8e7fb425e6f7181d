/** Builders for events that several modules write. */
import type { RunEventOf, ExecutionPurpose, RunEventBody } from '../../../../contract/run/events.ts';
import type { StepState } from '../state/state.ts';

export type ResultData = RunEventOf<'step.result'>['data'];

/** Creates a successful result with no output, assertions or duration. Callers fill in the rest. */
export function emptyResult({ plan }: StepState, attempt: number, purpose: ExecutionPurpose): ResultData {
  return {
    step: plan.path,
    attempt,
    purpose,
    block: plan.sha256,
    ok: true,
    how: 'judged',
    exit_codes: [],
    output: null,
    judged: null,
    assertions: null,
    assertions_failed: 0,
    captures: {},
    duration_ms: 0,
    survivors: [],
    reason: null,
  };
}

/** The reason is truncated to fit in an event. */
export function faultEvent(reason: string): RunEventBody {
  return { type: 'run.fault', data: { reason: reason.slice(0, 2000) } };
}
