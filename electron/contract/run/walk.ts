/** In an attended rehearsal, people walk through the steps that Blackstart does not run, and answer each one. */
import { z } from 'zod';

export const WalkAnswer = z.enum(['done', 'talked', 'failed']);
export type WalkAnswer = z.infer<typeof WalkAnswer>;

export const WALK_LABELS: Readonly<Record<WalkAnswer, string>> = {
  done: 'Done',
  talked: 'Talked through',
  failed: 'Could not do it',
};

/** A note must fit into one journal entry. */
export const MAX_WALK_NOTE_LENGTH = 2000;

export const WalkedStep = z.object({
  answer: WalkAnswer,
  note: z.string().nullable(),
  is_action_item: z.boolean(),
  by: z.string(),
});
export type WalkedStep = z.infer<typeof WalkedStep>;

export const WalkSummary = z.object({
  /** A step could not be done, or a health check of the runbook has failed. */
  has_failed: z.boolean(),
  /** The recovery time includes the planned time of the steps that nobody did, instead of their discussion. */
  planned_s: z.number(),
  discussed_s: z.number(),
  /** Those of them that have no planned time. With any, the recovery time is a lower bound. */
  unplanned_steps: z.int(),
});
export type WalkSummary = z.infer<typeof WalkSummary>;

export const TALKED_THROUGH_HINT =
  'A step that is only talked through counts with its planned time, and the report says so.';

/** Says what people must leave out because it is a rehearsal. */
export function describeWalk(kind: string): string {
  switch (kind) {
    case 'notify':
      return 'This is a rehearsal: do not send it. Find the contact, and write the message.';
    case 'approve':
      return 'This is a rehearsal: find the approver, and ask. Nobody has to sign.';
    case 'decide':
      return 'This is a rehearsal: select the option that you would take. The rehearsal follows it.';
    case 'run':
      return 'This is a rehearsal: Blackstart does not run this command. Do not run it against production.';
    default:
      return 'This is a rehearsal: change nothing in production, and do as much of the step as that allows.';
  }
}
