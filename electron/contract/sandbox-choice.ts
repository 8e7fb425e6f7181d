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
  by: Text.min(1),
});
export type SandboxChoice = z.infer<typeof SandboxChoice>;

export const SANDBOX_EFFECTS =
  'Rehearsals, including nightly ones, send production’s data and secrets to the sandbox server, and remove them afterwards. The rebuilt system has no network access there, so it cannot send mail or reach other services.';
