/** Verifies that a key is the one that encrypted a sample, without exposing the key. */
import { fileURLToPath } from 'node:url';
import type { KeyTestResult, KnownAnswer } from '../../../contract/known-answer.ts';
import { type KeyChildOptions, callKeyChild } from '../child/call-key-child.ts';
import { type KnownAnswerRequest, KnownAnswerReply } from './known-answer-protocol.ts';
import { type EncryptedSample, sampleDigest } from './sample.ts';

export { readSample, toSample } from './sample.ts';
export type { EncryptedSample } from './sample.ts';

export interface RestoreTestRequest {
  answer: KnownAnswer;
  /** The candidate key. It is not retained. */
  secret: Uint8Array;
  samples: readonly EncryptedSample[];
  /** Unix time in milliseconds, for tokens with a TTL. */
  now: number;
}

/**
 * The `command` kind is handled in prove-command.ts.
 * @throws EngineError `internal` if the child returns no result; the signal's reason if aborted
 */
export async function testKnownAnswer(
  request: RestoreTestRequest,
  options: KeyChildOptions = {},
): Promise<KeyTestResult> {
  const { answer, secret, samples } = request;
  const shapes = samples.map((sample) => ({ head: sample.head.length, tail: sample.tail.length, size: sample.size }));
  const payloads = [secret, ...samples.flatMap((sample) => [sample.head, sample.tail])];
  const reply = await callKnownAnswerChild(
    { answer, secret: secret.length, now: request.now, samples: shapes },
    payloads,
    options,
  );
  return { ...reply, sample_sha256: samples[0] === undefined ? null : sampleDigest(samples[0]) };
}

/** Resolves to the source file in a checkout and to a bundle in the packaged app. */
const CHILD = fileURLToPath(new URL('./known-answer-child.ts', import.meta.url));

/** @param payloads the secret followed by the samples; the caller must zero its own copies */
async function callKnownAnswerChild(
  request: KnownAnswerRequest,
  payloads: readonly Uint8Array[],
  options: KeyChildOptions = {},
): Promise<KnownAnswerReply> {
  return KnownAnswerReply.parse((await callKeyChild(CHILD, request, payloads, options)).header);
}
