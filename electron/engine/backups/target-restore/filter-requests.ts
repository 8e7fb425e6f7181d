/** Passes a client's requests on in the batches in which they arrive. A restore makes one for each file, or more. */
import { RefusedRequest } from './refused-request.ts';

export interface CheckedRequest {
  /** Its length in the input, in bytes. */
  length: number;
  /** What the server gets. */
  allowed: Buffer;
}

/**
 * @param check Receives the input from the start of a request. It returns null if that is incomplete.
 * @throws RefusedRequest
 */
export async function* filterRequests(
  requests: AsyncIterable<Buffer>,
  check: (input: Buffer) => CheckedRequest | null,
): AsyncGenerator<Buffer> {
  let input: Buffer = Buffer.alloc(0);
  for await (const chunk of requests) {
    input = input.length === 0 ? chunk : Buffer.concat([input, chunk]);
    const batch: Buffer[] = [];
    for (let request = check(input); request !== null; request = check(input)) {
      batch.push(request.allowed);
      input = input.subarray(request.length);
    }
    if (batch.length > 0) yield Buffer.concat(batch);
  }
  if (input.length > 0) throw new RefusedRequest();
}
