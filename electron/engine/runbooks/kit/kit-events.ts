/** The journal events for packing a kit, and for taking over and opening what an imported kit carries. */
import { z } from 'zod';
import { KitGap, KitKey, PackedBackup } from '../../../contract/kit.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import { CREDENTIAL_CHANGE_FINISHED } from '../../audit-log/credentials/credentials-state.ts';
import type { JournalEvent, JournalReader } from '../../audit-log/journal/journal.ts';
import { isOnLaptop } from '../../base/files/mount-table.ts';
import { KitContents, KitScript, CopiedBackup } from './kit-contents.ts';

type Events = Pick<JournalReader, 'events'>;

export const KIT_PACKING = 'kit.packing';
export const KIT_PACKED = 'kit.packed';
export const KIT_VERIFIED = 'kit.verified';
export const KIT_ADOPTED = 'kit.adopted';
export const KIT_OPENED = 'kit.opened';
export const KIT_KEY_REPLACED = 'kit.key-replaced';

/** `modified` is Unix time in milliseconds. A secret's file has no digest, because that would allow guessing. */
const SourceFile = z.object({ path: z.string(), modified: z.int(), sha256: z.string().nullable() });
export type SourceFile = z.infer<typeof SourceFile>;

/** What a kit was packed from, to tell later what has changed. */
export const PackedSources = z.object({
  systems: z.array(
    z.object({
      system: z.string(),
      runbooks: z.array(z.string()),
      snapshot: z.string().nullable(),
      files: z.array(SourceFile),
      /** Earlier releases did not record them. */
      backups: z.array(PackedBackup).nullable().default(null),
    }),
  ),
  secret_files: z.array(SourceFile),
  credentials: z.array(z.string()),
  /** What a recovery needs and the kit did not get. */
  missing: z.array(z.string()).default([]),
  gaps: z.array(KitGap).default([]),
});
export type PackedSources = z.infer<typeof PackedSources>;

const KitPacked = z.object({
  folder: z.string(),
  number: z.int(),
  /** Null if the device key was locked. A later `kit.signed` for the folder completes the kit. */
  root: z.string().nullable(),
  kept_at: z.string().nullable(),
  lacks_key_shares: z.boolean(),
  /** Earlier releases did not record it. */
  is_on_laptop: z.boolean().nullable().default(null),
  /** The recovery key that opens it, and the secrets that it carries. The recovery plan names both. */
  key: z.string().nullable().default(null),
  secrets: z.array(z.object({ system: z.string(), name: z.string(), file: z.string() })).default([]),
  backups: z.array(CopiedBackup).default([]),
  scripts: z.array(KitScript).default([]),
  sources: z.object({ sha256: z.string(), size: z.int() }), // A blob with `PackedSources`.
});
export type KitPacked = z.infer<typeof KitPacked>;

/** `opened_by` has the id of the key on this laptop, which differs from the kit's if that id was taken. */
const KitAdopted = z.object({ name: z.string(), opened_by: KitKey.nullable(), alarms: KitContents.shape.alarms });
type KitAdopted = z.infer<typeof KitAdopted>;

/** Returns the last kit that was both packed and signed, with the number of its latest signature. */
export function readLastPacked(journal: Events): (KitPacked & Pick<JournalEvent, 'seq' | 'wall'>) | null {
  const unsigned = new Map<unknown, KitPacked & Pick<JournalEvent, 'seq' | 'wall'>>();
  let last = null;
  for (const { type, data, seq, wall } of journal.events({ types: [KIT_PACKED, 'kit.signed'] })) {
    const { folder, number } = data;
    if (type === KIT_PACKED) {
      const packed = { ...KitPacked.parse(data), seq, wall };
      unsigned.set(folder, packed);
      if (packed.root !== null) last = packed;
    } else {
      const packed = unsigned.get(folder);
      if (packed !== undefined && typeof number === 'number' && packed.seq >= (last?.seq ?? 0))
        last = { ...packed, number };
    }
  }
  // The sheets that the register counts do not open a kit from before a rotation.
  return last !== null && isKeyReplaced(journal, last.seq) ? { ...last, lacks_key_shares: true, key: null } : last;
}

export const isKeyReplaced = (journal: Events, after: number): boolean =>
  [...journal.events({ after, types: [KIT_KEY_REPLACED] })].length > 0;

const KitPacking = z.object({ folder: z.string(), with_backups: z.array(z.string()).default([]) });

/** Returns what the user chose for the last pack. */
export function readPackDefaults(journal: Events): {
  folder: string | null;
  keptAt: string | null;
  withBackups: string[];
} {
  const lastOf = (type: string) => [...journal.events({ types: [type] })].at(-1)?.data;
  const started = KitPacking.optional().parse(lastOf(KIT_PACKING));
  const packed = KitPacked.optional().parse(lastOf(KIT_PACKED));
  return { folder: started?.folder ?? null, keptAt: packed?.kept_at ?? null, withBackups: started?.with_backups ?? [] };
}

const KitVerified = z.object({ folder: z.string(), problem: z.string().nullable() });

export function readVerification(
  journal: Events,
  { number }: KitPacked,
): { at: string; folder: string; problem: string | null } | null {
  const event = [...journal.events({ types: [KIT_VERIFIED] })].findLast(({ data }) => data['number'] === number);
  return event === undefined ? null : { ...KitVerified.parse(event.data), at: event.wall };
}

/** A kit that was packed onto this laptop's disk counts only while a copy elsewhere passes its verification. */
export function isOnlyOnLaptop(journal: Events, { folder, number, is_on_laptop }: KitPacked): boolean {
  const ofCopy = [...journal.events({ types: [KIT_VERIFIED] })].findLast(
    ({ data }) => data['number'] === number && data['is_on_laptop'] === false,
  );
  if (ofCopy?.data['problem'] === null) return false;
  return is_on_laptop ?? isOnLaptop(folder);
}

export function highestKitNumber(journal: Events, type: typeof KIT_PACKING | 'kit.signed'): number {
  const numbers = [...journal.events({ types: [type] })].map(({ data }) => data['number']);
  return Math.max(0, ...numbers.filter((number) => typeof number === 'number'));
}

/** @param name The folder of the imported kit. Defaults to the last one that was adopted. */
export function readAdoption(journal: Events, name?: string): KitAdopted | null {
  const events = [...journal.events({ types: [KIT_ADOPTED] })];
  const event = events.findLast(({ data }) => name === undefined || data['name'] === name);
  return event === undefined ? null : KitAdopted.parse(event.data);
}

/** Returns the public keys that a rotation has replaced on this laptop. */
export const listReplacedRecipients = (journal: Events): string[] =>
  [...journal.events({ types: [KIT_KEY_REPLACED] })].map(({ data }) => z.string().parse(data['from']));

/**
 * Returns true if the credential store should have the key for `recipient`. It does not open the store.
 * @param own The recipient of the snapshots that are taken here.
 */
export function hasKitKey(journal: Events, recipient: string, own: string | null): boolean {
  let hasKey = recipient === own;
  for (const { type, data } of journal.events({ types: [KIT_OPENED, KIT_KEY_REPLACED, CREDENTIAL_CHANGE_FINISHED] })) {
    if (type !== CREDENTIAL_CHANGE_FINISHED) hasKey ||= (data['recipient'] ?? data['from']) === recipient;
    else if (data['name'] === SNAPSHOT_CREDENTIAL && data['outcome'] === 'done')
      hasKey = data['action'] === 'set' && (hasKey || recipient === own);
  }
  return hasKey;
}
