/** The demo: a sample shop is backed up, compared, destroyed and rebuilt. The window and the terminal tell one story. */
import { z } from 'zod';
import { ProductionComparison } from './production-comparison.ts';
import { RecoveryMap } from './recovery-map.ts';

/** What has happened last. */
export const ShopStage = z.enum(['running', 'ordered', 'gap-found', 'fixed', 'destroyed', 'rebuilding', 'rebuilt']);
export type ShopStage = z.infer<typeof ShopStage>;

export const SHEETS_NEEDED = 2;

export const ShopDemo = z.object({
  stage: ShopStage,
  address: z.string(),
  /** What the shop has just answered. Null if nothing answers. */
  page: z.object({ html: z.string(), text: z.string() }).nullable(),
  /** The paths that the shop's backup job includes. */
  backed_up: z.array(z.string()),
  /** The result of the latest backup's restore test, and its comparison with the running shop. */
  test: z.object({ is_verified: z.boolean(), summary: z.string(), comparison: ProductionComparison }).nullable(),
  sheets: z.array(z.object({ number: z.int(), custodian: z.string(), share: z.string(), is_used: z.boolean() })),
  run: z.string().nullable(),
  map: RecoveryMap.nullable(),
});
export type ShopDemo = z.infer<typeof ShopDemo>;

/** `action` is the input that leads to the next stage. */
export const SHOP_STORY: Readonly<Record<ShopStage, { title: string; text: string; action: string }>> = {
  running: {
    title: 'A small shop is running on this laptop',
    text: 'It has an encrypted backup job. Three people each keep one share of its key on paper. Nothing here touches your systems.',
    action: 'Place an order',
  },
  ordered: {
    title: 'Your order is in',
    text: 'The backup job reports success every night. Blackstart restores its backup, and compares that with the running shop.',
    action: 'Back up and compare',
  },
  'gap-found': {
    title: 'The backup restores, but it lacks a folder',
    text: 'A backup program only knows what it was told to save. Blackstart has also measured production, and names what you must add.',
    action: 'Add the folder to the backup job',
  },
  fixed: {
    title: 'The backup now matches production',
    text: 'You can schedule this test for every night. Now lose the server, with its program, its data and the key of its backups.',
    action: 'Destroy the server',
  },
  destroyed: {
    title: 'The shop is gone',
    text: 'Only the encrypted backup and the share sheets are left. Any two sheets open the key, and one alone reveals nothing.',
    action: 'Use sheet',
  },
  rebuilding: {
    title: 'The shop is being rebuilt',
    text: 'The run opens the key, restores the backup onto a new server, starts the shop and looks for your order.',
    action: 'Show the run',
  },
  rebuilt: {
    title: 'The shop is back, with your order',
    text: 'The rebuild was real, but is recorded as a rehearsal. The map shows what it needs, and the report is for your auditor.',
    action: 'Close the demo',
  },
};

export const SHOP_DEMO_METHODS = {
  /** Starts the demo unless it is running. With `again`, it starts over. */
  'shop.open': { params: z.strictObject({ again: z.boolean() }), result: ShopDemo },
  /** Does what comes after `stage`, unless that is done already. A destroyed shop needs `sheet`. */
  'shop.continue': { params: z.strictObject({ stage: ShopStage, sheet: z.int().optional() }), result: ShopDemo },
} as const;
