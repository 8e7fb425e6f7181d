/** Records which plan was saved for printing. `status` loads this, so it must not import the code that builds a plan. */
import { z } from 'zod';
import type { Journal, JournalReader } from '../../audit-log/journal/journal.ts';

const PRINTED = 'plan.printed';

/** Keyed by topic. Another version may know other topics. */
const Digests = z.record(z.string(), z.string());

/** What a plan depends on. */
const PlanDigests = z.object({
  id: z.string(),
  shared: Digests,
  systems: z.array(z.object({ system: z.string(), title: z.string(), digests: Digests })),
});
export type PlanDigests = z.infer<typeof PlanDigests>;
export type PrintedPlan = PlanDigests & { at: string };

export function recordPrintedPlan(journal: Journal, data: PlanDigests): void {
  journal.append({ type: PRINTED, run: null, actor: 'engine', data });
}

export function readPrintedPlan(journal: Pick<JournalReader, 'events'>): PrintedPlan | null {
  const last = [...journal.events({ types: [PRINTED] })].at(-1);
  return last === undefined ? null : { ...PlanDigests.parse(last.data), at: last.wall };
}
