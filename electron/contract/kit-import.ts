/** What is known about a kit before its signer is trusted. */
import { z } from 'zod';
import { KitKey } from './kit.ts';

export const KitLabel = z.object({
  folder: z.string(),
  /** The key that came with the kit and signed it. Null if the signer is trusted, or if the kit names none. */
  signer: z.object({ vkey: z.string(), fingerprint: z.string(), number: z.int(), made_at: z.string() }).nullable(),
  /** This laptop lacks the key for its snapshots and secrets. */
  is_locked: z.boolean(),
  opened_by: KitKey.nullable(),
});
export type KitLabel = z.infer<typeof KitLabel>;

/** Typed and older share sheets carry no fingerprint, which gives `unknown`. */
export const SignerMatch = z.enum(['match', 'mismatch', 'unknown']);
export type SignerMatch = z.infer<typeof SignerMatch>;

export const SIGNER_MATCH = 'The kit’s signature matches the device key fingerprint on the share sheets.';
export const SIGNER_MISMATCH =
  'The kit’s signature does not match the device key fingerprint on the share sheets. It was packed on another laptop, or it is forged.';
