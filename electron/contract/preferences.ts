/** Window preferences that persist across restarts. They are not part of the audit log. */
import { z } from 'zod';

export const Theme = z.enum(['dark', 'light']);
export type Theme = z.infer<typeof Theme>;

export const RememberedName = z.string().trim().min(1).max(200);

export const Preferences = z.object({
  name: RememberedName.optional(), // the name that the user last entered
  theme: Theme.optional(), // defaults to dark
  zoom: z.number().min(-5).max(5).optional(), // Chromium zoom level: 0 is 100%, and each step is 20%
  width: z.int().min(800).max(16_384).optional(), // page size in CSS pixels
  height: z.int().min(600).max(16_384).optional(),
});
export type Preferences = z.infer<typeof Preferences>;
