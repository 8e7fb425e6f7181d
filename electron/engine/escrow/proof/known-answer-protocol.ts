/** What the engine asks its short-lived key child, in a frame whose payloads are the secret's bytes, then the samples'. */
import { z } from 'zod';
import { KnownAnswer, KeyProof } from '../../../contract/known-answer.ts';

const KeyTask = z.discriminatedUnion('do', [
  z.object({
    do: z.literal('prove'),
    now: z.number(),
    samples: z.array(z.object({ head: z.int(), tail: z.int(), size: z.int() })),
  }),
  /** Decrypts a whole file; nothing is left at `to` unless its authentication or padding holds, or `from` is only a file's beginning. */
  z.object({ do: z.literal('unseal'), from: z.string(), to: z.string(), isBeginning: z.boolean().optional() }),
]);

export const KnownAnswerRequest = z.object({ answer: KnownAnswer, secret: z.int(), work: KeyTask });
export type KnownAnswerRequest = z.infer<typeof KnownAnswerRequest>;

/** A text blames the key or the backup; `undecided` blames neither. */
const DecryptionFault = z.union([z.string(), z.object({ undecided: z.string() })]);
export type DecryptionFault = z.infer<typeof DecryptionFault>;

export const KnownAnswerReply = z.discriminatedUnion('do', [
  z.object({ do: z.literal('prove'), proof: KeyProof.omit({ sample_sha256: true }) }),
  z.object({ do: z.literal('unseal'), fault: DecryptionFault.nullable(), bytes: z.int() }),
]);
export type KnownAnswerReply = z.infer<typeof KnownAnswerReply>;
