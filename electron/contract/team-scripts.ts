/** The team's own scripts that provision the new machines and switch DNS. They are stored like a health check's script. */
import { z } from 'zod';
import { ScriptCheck } from './health-checks.ts';
import { type RebuildVerb, ScriptPurpose } from './rebuild.ts';
import { formatDuration, systemName, joinWithAnd } from './wording.ts';

export const SCRIPT_VERBS = { provision: 'provision', dns: 'switch-dns' } as const satisfies Record<
  ScriptPurpose,
  RebuildVerb
>;
export const SCRIPT_NOUNS: Readonly<Record<ScriptPurpose, string>> = {
  provision: 'provisioning',
  dns: 'the DNS switch',
};

export const purposeOfVerb = (verb: RebuildVerb | undefined): ScriptPurpose | undefined =>
  ScriptPurpose.options.find((purpose) => SCRIPT_VERBS[purpose] === verb);

export const ScriptReference = ScriptCheck.pick({ script: true, secret: true, sha256: true, programs: true });
export type ScriptReference = z.infer<typeof ScriptReference>;

/** Systems share a script if it has the same `sha256`. */
export const TeamScript = ScriptReference.extend({
  /** What a rehearsal runs instead. Without it, the step is not rehearsed. */
  rehearsal: ScriptReference.optional(),
});
export type TeamScript = z.infer<typeof TeamScript>;

export const TeamScripts = z.strictObject({ provision: TeamScript.optional(), dns: TeamScript.optional() });

export const listForms = (script: TeamScript | undefined): ScriptReference[] =>
  [script, script?.rehearsal].filter((form) => form !== undefined);

/** One execution of a provisioning script in an incident. */
export const Provisioning = z.object({
  script: z.string(),
  sha256: z.string(),
  systems: z.array(z.string()),
  started_at: z.string(),
  /** Absent while it runs, and if it was interrupted. */
  result: z
    .object({ at: z.string(), problem: z.string().nullable(), targets: z.record(z.string(), z.string()) })
    .optional(),
});
export type Provisioning = z.infer<typeof Provisioning>;

export function describeProvisioning({ script, systems, started_at, result }: Provisioning): string {
  const subject = `The provisioning of ${joinWithAnd(systems.map(systemName))} with ${script}`;
  if (result === undefined) return `${subject} has not finished.`;
  const took = formatDuration(Math.round((Date.parse(result.at) - Date.parse(started_at)) / 1000));
  return result.problem === null ? `${subject} took ${took}.` : `${subject} failed after ${took}.`;
}
