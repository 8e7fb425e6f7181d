/** Single points of failure: what a recovery cannot do without, and one event can destroy. They never change a verdict. */
import { z } from 'zod';

/** Worst first. */
export const SinglePointCode = z.enum([
  'backups-on-production-host',
  'key-on-laptop',
  'backups-on-laptop',
  'backups-in-one-place',
]);
export type SinglePointCode = z.infer<typeof SinglePointCode>;

export const SinglePoint = z.object({
  code: SinglePointCode,
  systems: z.array(z.string()),
  /** For example a host name, an S3 bucket or "this laptop". */
  place: z.string(),
  text: z.string(),
  fix: z.string(),
});
export type SinglePoint = z.infer<typeof SinglePoint>;

export const SINGLE_POINTS = 'Single points of failure';
