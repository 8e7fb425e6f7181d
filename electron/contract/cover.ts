/**
 * What a deployment needs after a total loss, and how each item would be recovered. Contains names and paths, never
 * values.
 */
import { z } from 'zod';

export const CoverKind = z.enum(['database', 'volume', 'env-file', 'secret', 'certificate', 'file', 'image']);
export type CoverKind = z.infer<typeof CoverKind>;

/** The cost of losing an item, worst first: data, the key to data, a setting that must be recreated, or only time. */
export const Loss = z.enum(['data', 'key', 'setting', 'time']);
export type Loss = z.infer<typeof Loss>;

export const CoverItem = z.object({
  /** `KIND:NAME`, as written in the cover file. */
  id: z.string(),
  kind: CoverKind,
  loss: Loss,
  used_by: z.array(z.string()),
  /** `declared` and `ignored` are set by the user and are not verified. */
  state: z.enum(['covered', 'declared', 'ignored', 'unproven', 'missing']),
  reason: z.string(),
});
export type CoverItem = z.infer<typeof CoverItem>;

export const Coverage = z.object({
  ok: z.boolean(),
  items: z.array(CoverItem),
  /** Parts of the deployment that could not be read. If there are any, the item list may be incomplete. */
  unread: z.array(z.string()),
  notes: z.array(z.string()),
});
export type Coverage = z.infer<typeof Coverage>;

const Text = z.string().min(1).optional();

/** Keyed by item id. `*` in a key matches any text. */
export const CoverFile = z.record(
  z.string(),
  z
    .strictObject({ backup: Text, check: Text, kit: Text, elsewhere: Text, ignore: Text })
    .refine(
      (entry) => Object.keys(entry).length === 1,
      'exactly one of backup, check, kit, elsewhere or ignore is required',
    ),
);
export type CoverFile = z.infer<typeof CoverFile>;
