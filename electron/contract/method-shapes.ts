/** Parameter and result schemas that several RPC methods share. */
import { z } from 'zod';

/** A secret typed by the user. It is sent as bytes and never returned. */
export const Typed = z.instanceof(Uint8Array);
export const none = z.strictObject({});
export const id = z.strictObject({ id: z.string() });
/** Names of the secrets that the user entered for checks and that are held in memory. */
export const held = z.object({ held: z.array(z.string()) });
