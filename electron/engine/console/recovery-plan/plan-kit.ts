/** The recovery kit that the plan refers to. */
import { z } from 'zod';
import type { JournalReader } from '../../record/journal/journal.ts';
import { readKeptAt } from '../../runbooks/kit/kit-events.ts';

export interface PlanKit {
  number: number;
  signed_at: string;
  /** Where the drive is stored. */
  place: string | null;
}

export function readPlanKit({ journal }: { journal: Pick<JournalReader, 'events'> }): PlanKit | null {
  const last = [...journal.events({ types: ['kit.signed'] })].at(-1);
  return last === undefined
    ? null
    : { number: z.int().parse(last.data['number']), signed_at: last.wall, place: readKeptAt(journal) };
}
