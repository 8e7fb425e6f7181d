/** Requests to the short-lived key child. The frame's payloads are the secret followed by the samples. */
import { z } from 'zod';
import { KnownAnswer, KeyTestResult } from '../../../contract/known-answer.ts';

export const DecryptionRequest = z.object({ answer: KnownAnswer, secret: z.int() });

export const KnownAnswerRequest = DecryptionRequest.extend({
  now: z.number(),
  samples: z.array(z.object({ head: z.int(), tail: z.int(), size: z.int() })),
});
export type KnownAnswerRequest = z.infer<typeof KnownAnswerRequest>;

export const KnownAnswerReply = KeyTestResult.omit({ sample_sha256: true });
export type KnownAnswerReply = z.infer<typeof KnownAnswerReply>;

/** A string means that the key or the backup is at fault. `undecided` means that the test could not tell. */
const DecryptionFault = z.union([z.string(), z.object({ undecided: z.string() })]);
export type DecryptionFault = z.infer<typeof DecryptionFault>;

export const DecryptionReply = z.object({ fault: DecryptionFault.nullable() });

export const NOT_DECRYPTED = 'the key does not decrypt the backup, or the backup is corrupt or truncated';
