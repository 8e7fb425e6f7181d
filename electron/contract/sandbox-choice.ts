/** Selects the machine on which systems are rehearsed. */
import { z } from 'zod';

const Text = z.string().trim().max(1000);

export const SandboxChoice = z.strictObject({
  systems: z.array(z.string()).min(1),
  /** [ssh://][USER@]HOST[:PORT], or null for this laptop. */
  address: Text.nullable(),
  via: Text.optional(),
  identity: Text.optional(),
  sudo: z.boolean().optional(),
  /** The server keeps what it has restored. */
  is_standby: z.boolean().optional(),
  by: Text.min(1),
});
export type SandboxChoice = z.infer<typeof SandboxChoice>;

export const SANDBOX_EFFECTS =
  'Each rehearsal uploads all of production’s data and secrets to the sandbox server, and removes them afterwards. The nightly run does so after a change or a failure, and after every new dump that is too large for this laptop. The rebuilt system has no network access there, so it cannot send mail or reach other services.';
