/** The disaster recovery plan: its known gaps, and whether the printed copy is still current. */
import { z } from 'zod';

export const PlanChange = z.object({
  topic: z.enum([
    ...(['added', 'removed', 'backups', 'secrets', 'objectives', 'scope', 'checks'] as const),
    ...(['keys', 'contacts', 'order', 'kit', 'fingerprint', 'age'] as const),
  ]),
  /** The system's id, or null for a topic that covers the whole plan. */
  system: z.string().nullable(),
});
export type PlanChange = z.infer<typeof PlanChange>;

export const PlanStatus = z.object({
  state: z.enum(['never-printed', 'current', 'outdated']),
  /** When the plan was last saved for printing. */
  printed_at: z.string().nullable(),
  /** The plan ID on each page of that copy. */
  id: z.string().nullable(),
  summary: z.string(),
  changes: z.array(PlanChange),
});
export type PlanStatus = z.infer<typeof PlanStatus>;

export const PlanGap = z.object({
  code: z.enum([
    ...(['no-systems', 'runbook', 'kit', 'single-point', 'key', 'backup', 'status'] as const),
    ...(['not-rehearsed', 'objective', 'contacts', 'steps'] as const),
  ]),
  /** Empty for a gap of the whole plan. */
  systems: z.array(z.string()),
  text: z.string(),
  fix: z.string(),
});
export type PlanGap = z.infer<typeof PlanGap>;

export const ORGANISATION_LENGTH = 200;
const NewPlan = z.strictObject({ organisation: z.string().optional() });

export const RECOVERY_PLAN_METHODS = {
  'recovery-plan.view': {
    params: z.strictObject({}),
    result: z.object({ status: PlanStatus, organisation: z.string().nullable(), has_systems: z.boolean() }),
  },
  /** The plan only counts as printed after `recovery-plan.printed`, because the user may cancel the save dialog. */
  'recovery-plan.build': {
    params: NewPlan,
    result: z.object({ id: z.string(), html: z.string(), gaps: z.array(PlanGap) }),
  },
  'recovery-plan.printed': { params: z.strictObject({ id: z.string() }), result: z.object({}) },
  'recovery-plan.write': {
    params: NewPlan.extend({ path: z.string() }),
    result: z.object({ gaps: z.array(PlanGap) }),
  },
} as const;
