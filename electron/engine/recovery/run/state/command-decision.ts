/** Result of applying the rules to a command: the events to record, or the reason for rejecting it. */
import type { RunEventBody } from '../../../../contract/run/events.ts';

export type CommandDecision = { ok: true; events: RunEventBody[] } | { ok: false; reason: string; hint?: string };

export const accept = (...events: RunEventBody[]): CommandDecision => ({ ok: true, events });

export const reject = (reason: string, hint?: string): CommandDecision => ({
  ok: false,
  reason,
  ...(hint === undefined ? {} : { hint }),
});
