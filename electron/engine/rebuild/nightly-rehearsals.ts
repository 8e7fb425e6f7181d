/** The results of nightly rehearsals in the audit log. */
import { z } from 'zod';
import { RunCoverage } from '../../contract/recovery-time.ts';
import type { Journal, JournalReader } from '../audit-log/journal/journal.ts';

const EVENT_TYPE = 'snapshot.rehearsed';

/** A nightly rehearsal has its own temporary journal, so only this result is kept. */
const NightlyRehearsal = z.object({
  system: z.string(),
  outcome: z.enum(['pass', 'fail']),
  coverage: RunCoverage,
  seconds: z.int(),
  /** By step ID. Earlier releases did not record it. */
  step_ms: z.record(z.string(), z.int()).exactOptional(),
});
export type NightlyRehearsal = z.infer<typeof NightlyRehearsal> & { at: string };

/** The audit log only takes integers, so it has the ratios in thousandths. */
function mapPacking(coverage: RunCoverage, convert: (ratio: number) => number): RunCoverage {
  const { packing } = coverage;
  if (packing === undefined) return coverage;
  return { ...coverage, packing: { software: convert(packing.software), data: convert(packing.data) } };
}

export function recordNightlyRehearsal(journal: Journal, rehearsal: z.infer<typeof NightlyRehearsal>): void {
  const data = { ...rehearsal, coverage: mapPacking(rehearsal.coverage, (ratio) => Math.ceil(ratio * 1000)) };
  journal.append({ type: EVENT_TYPE, run: null, actor: 'engine', data });
}

export function readNightlyRehearsals(journal: Pick<JournalReader, 'events'>): NightlyRehearsal[] {
  return [...journal.events({ types: [EVENT_TYPE] })].map(({ data, wall }) => {
    const stored = NightlyRehearsal.parse(data);
    return { ...stored, coverage: mapPacking(stored.coverage, (thousandths) => thousandths / 1000), at: wall };
  });
}

const MISSED_TYPE = 'snapshot.unrehearsed';

/** A nightly rehearsal that was due, but could not run on this laptop. */
const MissedRehearsal = z.object({ system: z.string(), snapshot: z.string(), reason: z.string() });
type MissedRehearsal = z.infer<typeof MissedRehearsal>;

export function recordMissedRehearsal(journal: Journal, data: MissedRehearsal): void {
  journal.append({ type: MISSED_TYPE, run: null, actor: 'engine', data });
}

/** Keyed by system. A later nightly rehearsal that ran shows that the reason no longer applies. */
export function readMissedRehearsals(journal: Pick<JournalReader, 'events'>): Map<unknown, MissedRehearsal> {
  const missed = new Map<unknown, MissedRehearsal>();
  for (const { type, data } of journal.events({ types: [EVENT_TYPE, MISSED_TYPE] }))
    if (type === MISSED_TYPE) missed.set(data['system'], MissedRehearsal.parse(data));
    else missed.delete(data['system']);
  return missed;
}
