/** The key child process. It reads one request and its key from stdin, writes the result, zeroes the key and exits. */
import { serveOneRequest, type DecodedFrame } from '../child/frame.ts';
import { type KnownAnswerReply, KnownAnswerRequest } from './known-answer-protocol.ts';
import { proveSamples } from './prove.ts';
import { decryptFile } from './decrypt-file.ts';

async function work({ header, take }: DecodedFrame): Promise<{ header: KnownAnswerReply }> {
  const request = KnownAnswerRequest.parse(header);
  const secret = take(request.secret);
  if (request.work.do === 'unseal') {
    const fault = await decryptFile(
      request.answer,
      secret,
      request.work.from,
      request.work.to,
      request.work.isBeginning,
    );
    return { header: { do: 'unseal', fault, bytes: 0 } };
  }
  const samples = request.work.samples.map(({ head, tail, size }) => ({ head: take(head), tail: take(tail), size }));
  return { header: { do: 'prove', proof: await proveSamples(request.answer, secret, samples, request.work.now) } };
}

await serveOneRequest(work);
