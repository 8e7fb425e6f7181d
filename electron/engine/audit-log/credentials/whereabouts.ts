/** User-provided notes on where each secret is stored. The latest note for a secret wins. */
import { z } from 'zod';
import { Keeper } from '../../../contract/paper-alone.ts';
import type { Journal, JournalReader } from '../journal/journal.ts';

const EVENT_TYPE = 'secret.kept';
const Kept = z.object({ system: z.string(), secret: z.string(), kept: z.array(Keeper), by: z.string() });
export type Whereabouts = z.infer<typeof Kept>;

export function readWhereabouts(journal: Pick<JournalReader, 'events'>): (system: string, secret: string) => Keeper[] {
  const said = [...journal.events({ types: [EVENT_TYPE] })].map(({ data }) => Kept.parse(data));
  return (system, secret) => said.findLast((one) => one.system === system && one.secret === secret)?.kept ?? [];
}

export function saveWhereabouts(journal: Journal, { system, secret, kept, by }: Whereabouts): void {
  journal.append({ type: EVENT_TYPE, run: null, actor: 'engine', data: { system, secret, kept, by } });
}
