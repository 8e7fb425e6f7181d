/** The part of a proposal that describes the example which a system adopts as its template. */
import { z } from 'zod';

export const TemplateValue = z.object({
  name: z.string(),
  label: z.string(),
  /** What the scan has found. Unless that is exactly one value, the user is asked. */
  found: z.array(z.string()),
  /** Without a value, the steps that use it are left out. */
  is_optional: z.boolean(),
});
export type TemplateValue = z.infer<typeof TemplateValue>;

export const ProposedTemplate = z.object({
  title: z.string(),
  values: z.array(TemplateValue),
  /** What becomes of each runbook of the example. */
  runbooks: z.array(z.string()),
  /** What the example assumes about the encrypted values. */
  assumptions: z.array(z.string()).optional(),
  /** Why the system does not fit, then the fix. */
  problem: z.string().nullable(),
});
export type ProposedTemplate = z.infer<typeof ProposedTemplate>;

export const TemplateAnswers = z.record(z.string(), z.string().trim().max(1000));
export type TemplateAnswers = z.infer<typeof TemplateAnswers>;

/** Returns an empty string if it has none. */
export function templateValueOf({ name, found }: TemplateValue, answers: TemplateAnswers = {}): string {
  return answers[name] ?? (found.length === 1 ? found.join() : '');
}

export function listUnanswered(values: readonly TemplateValue[], answers?: TemplateAnswers): TemplateValue[] {
  return values.filter((one) => templateValueOf(one, answers) === '' && (!one.is_optional || one.found.length > 1));
}
