/** Splits and decodes a backup that arrives in chunks. Runs only in the key child. */
import { decodeStrictly, type Encoding } from './decode.ts';

export type Chunks = Generator<Buffer, void>;

/** `head` is shorter than `count` only if the input is. */
export function splitHead(chunks: Chunks, count: number): { head: Buffer; rest: Chunks } {
  const taken: Buffer[] = [];
  for (let length = 0; length < count;) {
    const { done, value } = chunks.next();
    if (done === true) break;
    taken.push(value);
    length += value.length;
  }
  const bytes = Buffer.concat(taken);
  return { head: bytes.subarray(0, count), rest: prepend(bytes.subarray(count), chunks) };
}

export function* prepend(head: Buffer, rest: Chunks): Chunks {
  yield head;
  yield* rest;
}

export class InvalidEncoding extends Error {}

/** @throws InvalidEncoding */
export function* decodeChunks(chunks: Chunks, encoding: Encoding): Chunks {
  if (encoding === 'raw' || encoding === 'utf8') return yield* chunks;
  const decode = (text: string): Buffer => {
    const bytes = decodeStrictly(Buffer.from(text, 'latin1'), encoding);
    if (bytes === null) throw new InvalidEncoding();
    return bytes;
  };
  let text = '';
  for (const chunk of chunks) {
    text += chunk.toString('latin1').replace(/[\r\n\t ]+/gu, '');
    // The last group is held back, because only it may be padded.
    const end = Math.max(0, text.length - (text.length % 4) - 4);
    if (text[end - 1] === '=') throw new InvalidEncoding();
    yield decode(text.slice(0, end));
    text = text.slice(end);
  }
  yield decode(text);
}
