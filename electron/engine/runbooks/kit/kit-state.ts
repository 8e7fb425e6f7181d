/**
 * Derives the state of imported kits from the journal. An import with no final event was interrupted, and is resolved
 * by `recover-import.ts`.
 */
import { z } from 'zod';
import type { JournalEvent, JournalReader } from '../../audit-log/journal/journal.ts';

export const KIT_IMPORTING = 'kit.importing';
export const KIT_IMPORTED = 'kit.imported';
export const KIT_IMPORT_FAILED = 'kit.import-failed';
export const KIT_EVENTS = [KIT_IMPORTING, KIT_IMPORTED, KIT_IMPORT_FAILED];

/** Payload of `kit.importing`, which is written before any data is copied. */
export const KitImportStarted = z.object({
  name: z.string(), // Folder name.
  number: z.int(),
  root: z.string(),
  signers: z.array(z.object({ name: z.string(), vkey: z.string() })),
  manifest: z.object({ sha256: z.string(), size: z.int() }), // Blob that contains the signed manifest.
  by: z.string(),
  from: z.string(),
  older_because: z.string().nullable(),
});
export type KitImportStarted = z.infer<typeof KitImportStarted>;

/** Part of `kit.imported` if files were left out, because they did not match the manifest. */
export const KitDamage = z.object({
  /** Blob with the sentences that say what they affect. */
  effects: z.object({ sha256: z.string(), size: z.int() }),
  /** Those in `runbooks/`, where a missing file otherwise voids the signature. */
  runbooks: z.array(z.string()),
});
export type KitDamage = z.infer<typeof KitDamage>;

export interface KitImport extends KitImportStarted {
  at: string;
  damage?: KitDamage | undefined;
}

export interface KitState {
  inPlace: KitImport | null;
  /** The most recent earlier kit with a different root hash. */
  former: KitImport | null;
  /** An import that has started but has not finished or failed. */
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
    inPlace: { ...open, at: wall, damage: KitDamage.safeParse(data['damage']).data },
    former: inPlace === null || inPlace.root === open.root ? former : inPlace,
    open: null,
  };
}

export function readKitState(journal: Pick<JournalReader, 'events'>): KitState {
  return reduceKitEvents(journal.events({ types: KIT_EVENTS }));
}
