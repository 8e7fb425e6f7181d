/** The key child process. It reads one request and its key from stdin, writes the result, zeroes the key and exits. */
import { serveOneRequest, type DecodedFrame } from '../child/frame.ts';
import { type KnownAnswerReply, KnownAnswerRequest } from './known-answer-protocol.ts';
import { testSamples } from './test-samples.ts';

async function work({ header, take }: DecodedFrame): Promise<{ header: KnownAnswerReply }> {
  const request = KnownAnswerRequest.parse(header);
  const secret = take(request.secret);
  const samples = request.samples.map(({ head, tail, size }) => ({ head: take(head), tail: take(tail), size }));
  return { header: await testSamples(request.answer, secret, samples, request.now) };
}

await serveOneRequest(work);
