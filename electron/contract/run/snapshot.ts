/** The snapshot taken when a run starts, so that editing or deleting a file does not affect a run in progress. */
import { z } from 'zod';
import { StepPath } from './step-path.ts';
import { Runbook } from '../runbook.ts';

const RunbookSnapshot = z.object({
  runbook: Runbook,
  folder: z.string(), // absolute path; the value of `{{runbook_dir}}` and the base for relative paths
  /** Resolved values by name. A called runbook's parameters are frozen when the call starts (`step.called`). */
  params: z.record(z.string(), z.string()),
  /** Parameters whose value in the runbook contains `{{scratch.…}}`. They are expanded once, when they are used. */
  open: z.array(z.string()),
  /** In a rehearsal, the steps that must be confined to the sandbox, or else need a person's agreement. */
  own_commands: z.array(z.string()).optional(),
});
export type RunbookSnapshot = z.infer<typeof RunbookSnapshot>;

export const RunSnapshot = z.object({
  format: z.literal(1),
  root: RunbookSnapshot,
  /** Called runbooks, keyed by the path of the calling step. */
  calls: z.record(StepPath, RunbookSnapshot),
  /** Durations measured in earlier runs, in milliseconds, keyed by the hash of the step's block. */
  measured: z.record(z.string(), z.int()),
});
export type RunSnapshot = z.infer<typeof RunSnapshot>;

/** Returns the root runbook and all called runbooks. */
export function runbooksIn({ root, calls }: RunSnapshot): Runbook[] {
  return [root, ...Object.values(calls)].map(({ runbook }) => runbook);
}
