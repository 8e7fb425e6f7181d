/** The command types that the run rules receive. */
import type { RunCommand } from '../../../../contract/run.ts';
import type { BlobReference, PastedOutput } from '../../../../contract/run/events.ts';
import type { StepState } from '../state/state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import type { ResolvedAct } from '../../tabletop/exercise-rules.ts';
import { type CommandDecision, reject } from '../state/command-decision.ts';

export interface ApprovalProof {
  id: string;
  name: string;
  roles: readonly string[];
  unattended: boolean;
  /** True if the approver was enrolled after the incident start, on a laptop that had no registered people before. */
  isLate: boolean;
  statement: BlobReference | null;
  signature: BlobReference | null;
}

/**
 * A command after preprocessing: files are stored as blobs, approvers are authenticated and secrets are reduced to
 * their length.
 */
export type ResolvedCommand =
  | ChangedCommand
  | Exclude<
      RunCommand,
      { do: ChangedCommand['do'] | 'quorum' | 'input' | 'survivors' | 'inject' | 'change' | 'enter' | AdHocVerb }
    >;

export type AdHocVerb = 'command' | 'stop-command' | 'keep-output';

type ChangedCommand =
  | { do: 'exercise'; act: ResolvedAct; now: ClockReading }
  | { do: 'done'; step: string; reason: string; pasted?: PastedOutput | undefined }
  | { do: 'approve'; step: string; proof: ApprovalProof }
  | { do: 'refuse'; step: string; proof: ApprovalProof; reason: string }
  | { do: 'secret'; step: string; name: string; source: string; length: number; fingerprint: string | null }
  | {
      do: 'confirm';
      step: string;
      note?: string | undefined;
      checklist?: readonly boolean[] | undefined;
      evidence: readonly (BlobReference & { name: string })[];
    }
  | { do: 'attach'; step: string | null; name: string; blob: BlobReference }
  | { do: 'sent'; step: string; channel: string; reached: string; text: BlobReference; unattended: boolean }
  | { do: 'tell'; audience: string; channel: string; reached: string; text: BlobReference; unattended: boolean }
  | (Extract<RunCommand, { do: 'status' }> & { notifies: readonly { audience: string; text: BlobReference }[] })
  | {
      do: 'handover';
      from: { id: string; name: string };
      to: { id: string; name: string };
      statement: BlobReference;
      note: BlobReference;
    }
  | { do: 'attest-time'; time: string; source: string; offset_ms: number };

/** Formats a step's state for use in a sentence. */
export function describeState({ state, waitingFor }: StepState): string {
  if (state === 'not_executed') return 'not executed';
  return state === 'waiting' && waitingFor !== null ? `waiting for: ${waitingFor}` : state;
}

export function notAsked(step: StepState, what: string): CommandDecision {
  return reject(`Step ${step.plan.path} is not waiting for ${what}: it is ${describeState(step)}.`);
}
