/** What a deployment needs after a total loss, and what would bring each item back. Names and paths, never values. */
import { z } from 'zod';

export const CoverKind = z.enum(['database', 'volume', 'env-file', 'secret', 'certificate', 'file', 'image']);
export type CoverKind = z.infer<typeof CoverKind>;

/** What the loss of an item costs, the worst first: data, the key to data, a setting that somebody has to make again, or only time. */
export const Loss = z.enum(['data', 'key', 'setting', 'time']);
export type Loss = z.infer<typeof Loss>;

export const CoverItem = z.object({
  /** `KIND:NAME`, as the cover file names it. */
  id: z.string(),
  kind: CoverKind,
  loss: Loss,
  used_by: z.array(z.string()),
  /** `declared` and `ignored` are a person's word. */
  state: z.enum(['covered', 'declared', 'ignored', 'unproven', 'missing']),
  reason: z.string(),
});
export type CoverItem = z.infer<typeof CoverItem>;

export const Coverage = z.object({
  ok: z.boolean(),
  items: z.array(CoverItem),
  /** Parts of the deployment that could not be read, so items may be absent from the list. */
  unread: z.array(z.string()),
  notes: z.array(z.string()),
});
export type Coverage = z.infer<typeof Coverage>;

const Text = z.string().min(1).optional();

/** By the id of an item, in which `*` stands for any text. */
export const CoverFile = z.record(
  z.string(),
  z
    .strictObject({ backup: Text, check: Text, kit: Text, elsewhere: Text, ignore: Text })
    .refine((entry) => Object.keys(entry).length === 1, 'give exactly one of backup, check, kit, elsewhere and ignore'),
);
export type CoverFile = z.infer<typeof CoverFile>;
