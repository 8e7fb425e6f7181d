/** What the audit log knows about each standby. The standby itself has the state that a failover uses. */
import { z } from 'zod';
import type { Journal, JournalReader } from '../audit-log/journal/journal.ts';

const OfStandby = z.object({ system: z.string(), address: z.string() });

const StandbyEvent = z.discriminatedUnion('type', [
  z.object({ type: z.literal('standby.set'), data: OfStandby.extend({ by: z.string() }) }),
  z.object({ type: z.literal('standby.removed'), data: OfStandby.extend({ by: z.string() }) }),
  z.object({
    type: z.literal('standby.refreshed'),
    data: OfStandby.extend({
      /** The time of its oldest data. */
      data_at: z.string().nullable(),
      seconds: z.int(),
      /** How long the restores took. */
      restore_seconds: z.int(),
      not_held: z.array(z.string()),
    }),
  }),
  z.object({ type: z.literal('standby.promoted'), data: OfStandby }),
  /** It keeps its earlier data. */
  z.object({ type: z.literal('standby.held'), data: OfStandby.extend({ reason: z.string() }) }),
]);
export type StandbyEvent = z.infer<typeof StandbyEvent>;

const TYPES = StandbyEvent.options.map(({ shape }) => shape.type.value);

export function recordStandbyEvent(journal: Journal, event: StandbyEvent): void {
  journal.append({ ...event, run: null, actor: 'engine' });
}

export type DatedStandbyEvent = StandbyEvent & { at: string };

/** Returns those of all systems, oldest first. */
export const readStandbyEvents = (journal: Pick<JournalReader, 'events'>): DatedStandbyEvent[] =>
  [...journal.events({ types: TYPES })].map((event) => ({ ...StandbyEvent.parse(event), at: event.wall }));
