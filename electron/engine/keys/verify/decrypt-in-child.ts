/** Streams a backup through the key child, so that no derived key enters the engine. */
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { pipeThroughProgram } from '../../base/tool/pipe-through.ts';
import { emptyEnvironment, keyChildCommand, noResultError } from '../child/call-key-child.ts';
import { encodeFrame } from '../child/frame.ts';
import { type DecryptionFault, DecryptionReply } from './known-answer-protocol.ts';

/** Resolves to the source file in a checkout and to a bundle in the packaged app. */
const CHILD = fileURLToPath(new URL('./decrypt-child.ts', import.meta.url));

/** Yields the plaintext, which is only valid if the result is null. Errors from the source are rethrown. */
export async function* decryptInChild(
  answer: KnownAnswer,
  secret: Uint8Array,
  source: { next(): Promise<Buffer | null> },
  { nodePath, marker, signal }: { nodePath: string; marker: string; signal: AbortSignal },
): AsyncGenerator<Buffer, DecryptionFault | null> {
  const frame = Buffer.concat(encodeFrame({ answer, secret: secret.length }, [secret]));
  const unsent = [frame];
  const input = { next: async () => unsent.pop() ?? source.next() };
  const [program = '', ...args] = keyChildCommand(CHILD, nodePath);
  const run = { cwd: tmpdir(), env: {}, host: { env: emptyEnvironment(), marker, signal } };
  try {
    const { exitCode, words } = yield* pipeThroughProgram(input, program, args, run);
    if (exitCode !== 0) throw noResultError(exitCode, words);
    return DecryptionReply.parse(JSON.parse(words.slice(words.lastIndexOf('\n')))).fault;
  } finally {
    frame.fill(0);
  }
}
