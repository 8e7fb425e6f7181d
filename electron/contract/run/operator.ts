/** The person who starts or resumes a run. An unattended command only gives a name, which anybody can type. */
import { z } from 'zod';

export const Operator = z.object({
  id: z.string(),
  name: z.string(),
  /** False if no passphrase was given. Absent after a signed handover, in a tabletop exercise and in earlier releases. */
  is_authenticated: z.boolean().exactOptional(),
});
export type Operator = z.infer<typeof Operator>;

export const RunOperator = Operator.extend({ role: z.string() });
export type RunOperator = z.infer<typeof RunOperator>;

/** Use it wherever an operator is shown. */
export function describeOperator({ name, is_authenticated }: Omit<Operator, 'id'>): string {
  return is_authenticated === false ? `${name} (not authenticated)` : name;
}
