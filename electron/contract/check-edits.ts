/** The list of health checks as a person sees and edits it. */
import { z } from 'zod';
import { CheckName } from './scalars.ts';
import { CheckSettings } from './check-settings.ts';
import { PageCheck, ProtocolCheck, ZoneCheck } from './health-checks.ts';
import { CheckOrigin, HealthRow } from './health-results.ts';
import { ScriptPurpose } from './rebuild.ts';
import { Typed } from './method-shapes.ts';
import { Duration } from './scalars.ts';

export const CheckListing = z.object({
  title: z.string(),
  /** What it does, if it has a name of its own. */
  description: z.string().optional(),
  /** The text that its page or output must contain. */
  expected_text: z.string().optional(),
  origin: CheckOrigin,
  /** A direct check asks the new site itself, and never runs on production. */
  position: z.enum(['direct', 'client']),
  /** The fields of a direct check, as its form shows them. */
  settings: CheckSettings.optional(),
  is_safe: z.boolean(),
  /** The other systems that share it. */
  systems: z.array(z.string()),
  programs: z.array(z.string()),
  /** Empty if it has not run there. */
  production: z.array(HealthRow),
});
export type CheckListing = z.infer<typeof CheckListing>;

export const NewScript = z.strictObject({
  path: z.string().min(1),
  /** What the script needs in its working folder, such as a certificate. */
  files: z.array(z.string()).max(50),
  variables: z.array(z.strictObject({ name: z.string(), value: Typed })).max(50),
  name: CheckName.optional(),
  safe: z.boolean().optional(),
  within: Duration.optional(),
});
export type NewScript = z.infer<typeof NewScript>;

/** Changes a provisioning or DNS script. */
export const ScriptEdit = z.strictObject({
  systems: z.array(z.string()).min(1),
  purpose: ScriptPurpose,
  /** Null removes it. The rehearsal form gets the same files and variables. */
  script: NewScript.pick({ path: true, files: true, variables: true })
    .extend({ rehearsal: z.string().min(1).optional() })
    .nullable(),
});
export type ScriptEdit = z.infer<typeof ScriptEdit>;

export const NewCheck = z.union([
  /** `replaces` is the title of an edited check. It keeps its position, and the fields that the form does not show. */
  z.strictObject({ direct: CheckSettings, name: CheckName, replaces: z.string().optional() }),
  z.strictObject({ client: z.union([ZoneCheck, PageCheck, ProtocolCheck]) }),
  z.strictObject({ script: NewScript }),
]);
export type NewCheck = z.infer<typeof NewCheck>;

/** Checks are named by their titles. */
export const CheckEdit = z.object({
  /** A script that is added to several systems is a check of their site. */
  systems: z.array(z.string()).min(1),
  /** Replaces the check with the same title. */
  add: NewCheck.optional(),
  remove: z.array(z.string()).optional(),
  /** Whether each may run on production. */
  safe: z.record(z.string(), z.boolean()).optional(),
  /** Tries the checks that need no secret on production, and adds those that pass. */
  propose: z.boolean().optional(),
});
export type CheckEdit = z.infer<typeof CheckEdit>;

export const SavedChecks = z.object({
  signed: z.boolean(),
  warnings: z.array(z.string()),
  /** The results on production of the checks that are new there. */
  production: z.array(HealthRow),
});
export type SavedChecks = z.infer<typeof SavedChecks>;
