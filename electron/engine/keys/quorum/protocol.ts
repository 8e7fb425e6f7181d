/**
 * Messages between the engine and the quorum child. Length fields describe the payloads, which follow in field order.
 */
import { z } from 'zod';
import {
  CommitmentMethod,
  EnrolledKey,
  EnrolledShares,
  KeyTestVerdict,
  KeyCommitment,
  KeyFormat,
  ShareCommitment,
  ShareScheme,
  ShareVerdict,
} from '../../../contract/recovery-keys.ts';
import { KnownAnswer } from '../../../contract/known-answer.ts';
import type { EncryptedSample } from '../verify/sample.ts';

const Bytes = z.int().min(0);

const Shares = z.object({
  kind: z.literal('shares'),
  scheme: ShareScheme,
  threshold: z.int().min(1).max(255).nullable(),
  isWrapped: z.boolean().optional(),
  diffusion: z.boolean(),
  shares: z.array(Bytes),
  passphrase: Bytes.nullable(),
  programs: z.string(),
});
const Whole = z.object({
  kind: z.literal('key'),
  format: KeyFormat,
  bytes: Bytes,
  passphrase: Bytes.nullable(),
  /** Base64-encoded. */
  publicKey: z.string().optional(),
  programs: z.string(),
});
export const KeySource = z.discriminatedUnion('kind', [Shares, Whole]);
export type KeySource = z.infer<typeof KeySource>;

export const KeyCheckMessage = z.object({
  shareCommitments: z.array(ShareCommitment),
  keyCommitment: KeyCommitment.nullable(),
  trials: z.array(
    z.object({
      id: z.string(),
      answer: KnownAnswer,
      samples: z.array(z.object({ head: Bytes, tail: Bytes, size: z.int() })),
    }),
  ),
  now: z.number(),
  /** PATH used to find gpg and canary commands, because the child has no environment. */
  programs: z.string(),
});
export type KeyCheckMessage = z.infer<typeof KeyCheckMessage>;

export const QuorumRequest = z.discriminatedUnion('do', [
  z.object({ do: z.literal('enroll'), source: KeySource, method: CommitmentMethod.nullable() }),
  z.object({ do: z.literal('verify-shares'), source: Shares, commitments: z.array(ShareCommitment) }),
  z.object({
    do: z.literal('examine'),
    source: KeySource,
    question: KeyCheckMessage,
    /** Where to send the key if it may be released. */
    release: z.object({ to: z.enum(['nobody', 'engine', 'file']), path: z.string(), acceptUnproven: z.boolean() }),
  }),
]);
export type QuorumRequest = z.infer<typeof QuorumRequest>;

export const QuorumReply = z.discriminatedUnion('do', [
  /** The input is invalid. `index` identifies the share. */
  z.object({ do: z.literal('refused'), index: z.int().nullable(), detail: z.string() }),
  z.object({ do: z.literal('enrolled-shares'), enrolled: EnrolledShares }),
  z.object({ do: z.literal('enrolled-key'), enrolled: EnrolledKey }),
  z.object({ do: z.literal('shares'), shares: z.array(ShareVerdict) }),
  z.object({
    do: z.literal('examined'),
    verdict: KeyTestVerdict,
    released: z.boolean(),
    bytes: z.int(),
    writeFault: z.string().nullable(),
  }),
]);
export type QuorumReply = z.infer<typeof QuorumReply>;

/** The request with its sample bytes attached. */
export interface LoadedKeyCheck extends Omit<KeyCheckMessage, 'trials'> {
  trials: readonly (Omit<KeyCheckMessage['trials'][number], 'samples'> & { samples: readonly EncryptedSample[] })[];
}
