/** What the journal says of imported kits. An import without an end was cut off; `recover-import.ts` brings it to one. */
import { z } from 'zod';
import type { JournalEvent, JournalReader } from '../../record/journal/journal.ts';

export const KIT_IMPORTING = 'kit.importing';
export const KIT_IMPORTED = 'kit.imported';
export const KIT_IMPORT_FAILED = 'kit.import-failed';
export const KIT_EVENTS = [KIT_IMPORTING, KIT_IMPORTED, KIT_IMPORT_FAILED];

/** The data of `kit.importing`: who imports what, before the first byte is copied. */
export const KitImportStarted = z.object({
  name: z.string(), // of its folder
  number: z.int(),
  root: z.string(),
  signers: z.array(z.object({ name: z.string(), vkey: z.string() })),
  manifest: z.object({ sha256: z.string(), size: z.int() }), // a blob: the signed list
  by: z.string(),
  from: z.string(),
  older_because: z.string().nullable(),
});
export type KitImportStarted = z.infer<typeof KitImportStarted>;

export interface KitImport extends KitImportStarted {
  at: string;
}

export interface KitState {
  inPlace: KitImport | null;
  /** The one before, with another root. */
  former: KitImport | null;
  /** Begun, and neither finished nor given up. */
  open: KitImport | null;
}

export const NO_KIT: KitState = { inPlace: null, former: null, open: null };

export function reduceKitEvents(events: Iterable<JournalEvent>): KitState {
  let state = NO_KIT;
  for (const event of events) state = step(state, event);
  return state;
}

function step(state: KitState, { type, data, wall }: JournalEvent): KitState {
  if (type === KIT_IMPORTING) return { ...state, open: { ...KitImportStarted.parse(data), at: wall } };
  if (type === KIT_IMPORT_FAILED) return { ...state, open: null };
  const { inPlace, former, open } = state;
  if (type !== KIT_IMPORTED || open === null) return state;
  return {
    inPlace: { ...open, at: wall },
    former: inPlace === null || inPlace.root === open.root ? former : inPlace,
    open: null,
  };
}

export function readKitState(journal: Pick<JournalReader, 'events'>): KitState {
  return reduceKitEvents(journal.events({ types: KIT_EVENTS }));
}
