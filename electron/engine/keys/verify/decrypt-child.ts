/**
 * The key child that decrypts a backup. Its stdin has a request frame followed by the ciphertext. It writes the
 * plaintext to stdout, and the result to stderr.
 */
import { readSync, writeSync } from 'node:fs';
import { errorCode } from '../../base/platform/attempt.ts';
import { reportChildError, writeAll } from '../child/frame.ts';
import type { Chunks } from './chunks.ts';
import { decryptChunks } from './decrypt-chunks.ts';
import { DecryptionRequest } from './known-answer-protocol.ts';

const CHUNK_BYTES = 128 * 1024;

/** Returns fewer bytes only at the end of the input. */
function read(count: number): Buffer {
  const bytes = Buffer.allocUnsafeSlow(count);
  let length = 0;
  try {
    for (let last = -1; length < count && last !== 0; length += last)
      last = readSync(0, bytes, length, count - length, null);
  } catch (thrown) {
    // Windows reports the end of a pipe as an error.
    if (errorCode(thrown) !== 'EOF') throw thrown;
  }
  return bytes.subarray(0, length);
}

function* readRest(): Chunks {
  for (let chunk = read(CHUNK_BYTES); chunk.length > 0; chunk = read(CHUNK_BYTES)) yield chunk;
}

const header = read(read(4).readUInt32BE());
const request = DecryptionRequest.parse(JSON.parse(header.toString()));
const secret = read(request.secret);
try {
  const fault = await decryptChunks(request.answer, secret, readRest(), writeAll);
  writeSync(2, `\n${JSON.stringify({ fault })}`);
} catch (thrown) {
  reportChildError(thrown);
} finally {
  secret.fill(0);
}
