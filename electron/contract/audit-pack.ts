/** The audit pack: one zip with the evidence of a period, and the result of verifying it. */
import { z } from 'zod';
import { Day } from './scalars.ts';

export const ExportedPack = z.object({
  path: z.string(),
  from: Day,
  to: Day,
  files: z.int(),
  size: z.int(),
  /** The verifier page, which is written next to the pack and must be sent separately. */
  verifier: z.string(),
  /** The twelve words of the device key. */
  fingerprint: z.string(),
  /** What the index lists as absent or not included. */
  absent: z.array(z.string()),
});
export type ExportedPack = z.infer<typeof ExportedPack>;

export const PackProblem = z.object({
  kind: z.enum([
    'file.changed',
    'file.missing',
    'file.added',
    'file.duplicate',
    'file.unreadable',
    'pack.unreadable',
    'zip.ambiguous',
    'signature.wrong',
    'signature.other-key',
  ]),
  /** Null if the problem does not concern one file. */
  path: z.string().nullable(),
  message: z.string(),
});
export type PackProblem = z.infer<typeof PackProblem>;

export const PackVerification = z.object({
  ok: z.boolean(),
  /** `unconfirmed` means that the files match their signature, but no fingerprint shows whose signature it is. */
  verdict: z.enum(['verified', 'unconfirmed', 'failed']),
  headline: z.string(),
  /** What the signature states. Null if there is no valid signature. */
  signed: z.object({ title: z.string(), at: z.string(), files: z.int() }).nullable(),
  problems: z.array(PackProblem),
  /** Files that Windows or macOS added, and that cannot contain a page. */
  ignored: z.array(z.string()),
});
export type PackVerification = z.infer<typeof PackVerification>;
