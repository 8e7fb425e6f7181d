/** One system on its own page, and the edits that its forms make. */
import { z } from 'zod';
import { ContactBook } from './comms.ts';
import { SystemRow } from './home.ts';
import { Keeper, PaperAlone } from './paper-alone.ts';
import { CheckOutcome } from './readiness.ts';
import { SignatureState } from './runbook.ts';

/** `no-copy`: the check found none, or none that was young enough. */
export const NightState = z.enum(['proven', 'failed', 'no-copy', 'untried']);
export type NightState = z.infer<typeof NightState>;

export const BackupHistory = z.object({
  runbook: z.string(),
  check: z.string(),
  title: z.string(),
  at: z.string(),
  /** When the newest proven copy was made. */
  /** If so, the age of the full backup is not judged against the RPO. */
  has_wal_archive: z.boolean().optional(),
  proven_copy_at: z.string().nullable(),
  /** Oldest first; the last is today. */
  nights: z.array(
    z.object({
      day: z.string(),
      state: NightState,
      size: z.number().nullable(),
      /** Of all its databases. `item`: what they count, such as `row`. */
      rows: z.object({ count: z.number(), item: z.string() }).nullable(),
      summary: z.string(),
      proof: z.string().nullable(),
    }),
  ),
});
export type BackupHistory = z.infer<typeof BackupHistory>;

export const SystemPlace = z.object({
  name: z.string(),
  title: z.string(),
  /** Those that a form can change: by the name that a live run gives to each. */
  fields: z.array(z.object({ name: z.string(), label: z.string(), value: z.string() })),
  tested: z.object({ outcome: CheckOutcome, at: z.string(), summary: z.string() }).nullable(),
});
export type SystemPlace = z.infer<typeof SystemPlace>;

export const SystemView = z.object({
  row: SystemRow,
  backups: z.array(BackupHistory),
  places: z.array(SystemPlace),
  contacts: z.array(ContactBook),
  /** `escrow`: the name of the key in the register. */
  keys: z.array(z.object({ title: z.string(), sources: z.array(z.string()), escrow: z.string().nullable() })),
  runbooks: z.array(
    z.object({ id: z.string(), title: z.string(), steps: z.int(), path: z.string(), signature: SignatureState }),
  ),
  /** How often it is to be rehearsed, in words that `SystemEdit` takes again. */
  drill_every: z.string().nullable(),
  /** Why its files cannot be changed from here. */
  fixed: z.string().nullable(),
});
export type SystemView = z.infer<typeof SystemView>;

const Text = z.string().trim().max(200);

export const SystemEdit = z.object({
  /** As typed, such as "4 hours". */
  targets: z.object({ rto: Text, rpo: Text }).partial().optional(),
  /** As typed, such as "3 months". */
  drill_every: Text.optional(),
  /** By the names of `SystemPlace.fields`, or of parameters. */
  values: z.record(z.string(), Text).optional(),
  /** Somebody of the same name is replaced, and without a phone and a mail address removed. */
  contact: z.object({ name: Text.min(1), phone: Text, email: Text }).optional(),
});
export type SystemEdit = z.infer<typeof SystemEdit>;

export const SYSTEM_METHODS = {
  'system.view': { params: z.strictObject({ system: z.string() }), result: SystemView },
  'system.paper-alone': { params: z.strictObject({ system: z.string() }), result: PaperAlone },
  'system.secret-kept': {
    params: z.strictObject({
      system: z.string(),
      secret: z.string(),
      kept: z.array(Keeper).max(20),
      by: z.string().min(1),
    }),
    result: z.object({}),
  },
  'system.edit': {
    params: z.strictObject({ system: z.string(), by: z.string(), edit: SystemEdit }),
    result: z.object({ signed: z.boolean() }),
  },
} as const;
