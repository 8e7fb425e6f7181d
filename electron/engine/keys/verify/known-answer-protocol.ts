/** Requests to the short-lived key child. The frame's payloads are the secret followed by the samples. */
import { z } from 'zod';
import { KnownAnswer, KeyProof } from '../../../contract/known-answer.ts';

const KeyTask = z.discriminatedUnion('do', [
  z.object({
    do: z.literal('prove'),
    now: z.number(),
    samples: z.array(z.object({ head: z.int(), tail: z.int(), size: z.int() })),
  }),
  /**
   * Decrypts a file. The output at `to` is kept only if authentication or padding is valid, or if `from` is just the
   * start of a file.
   */
  z.object({ do: z.literal('unseal'), from: z.string(), to: z.string(), isBeginning: z.boolean().optional() }),
]);

export const KnownAnswerRequest = z.object({ answer: KnownAnswer, secret: z.int(), work: KeyTask });
export type KnownAnswerRequest = z.infer<typeof KnownAnswerRequest>;

/** A string means that the key or the backup is at fault. `undecided` means that the result is inconclusive. */
const DecryptionFault = z.union([z.string(), z.object({ undecided: z.string() })]);
export type DecryptionFault = z.infer<typeof DecryptionFault>;

export const KnownAnswerReply = z.discriminatedUnion('do', [
  z.object({ do: z.literal('prove'), proof: KeyProof.omit({ sample_sha256: true }) }),
  z.object({ do: z.literal('unseal'), fault: DecryptionFault.nullable(), bytes: z.int() }),
]);
export type KnownAnswerReply = z.infer<typeof KnownAnswerReply>;
