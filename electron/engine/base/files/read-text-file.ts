/** Reads user-supplied files. The size is checked before reading, and the raw bytes are kept for digests. */
import { closeSync, constants, fstatSync, openSync, readFileSync, readSync, type Stats } from 'node:fs';
import { EngineError } from '../../../contract/errors.ts';
import { formatSizeLimit } from '../../../contract/limits.ts';
import { errorMessage } from '../../../contract/error-message.ts';
import { errorCode } from '../platform/attempt.ts';
import { decodeText } from './decode-text.ts';
import { hintForReading } from './path-hint.ts';

export interface TextFile {
  /** Raw content. Digests and signatures are computed over these bytes. */
  bytes: Uint8Array;
  /** Decoded content with LF line endings and no byte order mark. */
  text: string;
}

export interface TextFileLimits {
  /** Size limit in bytes, above what any valid file of this kind needs. */
  largest: number;
  /** Name to use in messages. Defaults to the path. */
  name?: string;
  /** Whether pipes are accepted (`--answers <(…)`, /dev/stdin). Reading blocks if the pipe has no writer. */
  pipes?: boolean;
}

/** Has its own class so that callers that replace other read errors with their own message can rethrow this one. */
export class TooLargeError extends EngineError {
  constructor(name: string, largest: number) {
    super('refused', `${name} is too large: the limit is ${formatSizeLimit(largest)}.`, {
      hint: 'Check that this is the correct file.',
      at: { file: name },
    });
  }
}

/**
 * @throws EngineError `not-found` if the file does not exist, or `refused` if it is too large, is not text or has an
 * unsupported encoding. Encoding errors include the line and how to save the file.
 */
export function readTextFile(path: string, limits: TextFileLimits): TextFile {
  const bytes = readBytesWithLimit(path, limits);
  return { bytes, text: decodeTextOrThrow(bytes, limits.name ?? path) };
}

/**
 * Decodes bytes that have already been read.
 * @param name file name for messages, or null for typed or pasted input
 * @throws EngineError `refused` with the line and how to save the file
 */
export function decodeTextOrThrow(bytes: Uint8Array, name: string | null): string {
  const decoded = decodeText(bytes);
  if (decoded.ok) return decoded.text;
  const { message, fix, line, column } = decoded.fault;
  throw new EngineError('refused', message, {
    hint: fix,
    at: { ...(name === null ? {} : { file: name }), line, column },
  });
}

/** @throws EngineError as `readTextFile` does, except for decoding errors */
export function readBytesWithLimit(
  path: string,
  { largest, name = path, pipes = false }: TextFileLimits,
): Buffer<ArrayBuffer> {
  let file: number | undefined;
  try {
    file = openSync(path, pipes ? constants.O_RDONLY : constants.O_RDONLY | constants.O_NONBLOCK);
    const state = fstatSync(file);
    if (state.isFile() && state.size > 0) {
      if (state.size > largest) throw new TooLargeError(name, largest);
      return readFileSync(file);
    }
    refuseOtherKinds(state, name, pipes);
    return readToLimit(file, name, largest);
  } catch (cause) {
    if (cause instanceof EngineError) throw cause;
    const code = errorCode(cause);
    if (code === 'ENOENT' || code === 'ENOTDIR')
      throw new EngineError('not-found', `File not found: ${name}.`, {
        hint: hintForReading(path, cause),
        at: { file: name },
        cause,
      });
    const why = code === 'EACCES' || code === 'EPERM' ? 'permission denied' : errorMessage(cause);
    throw new EngineError('refused', `Cannot read ${name}: ${why}.`, {
      hint: hintForReading(path, cause),
      at: { file: name },
      cause,
    });
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/**
 * Reads a file that was passed to a command. Pipes are accepted.
 * @throws EngineError `refused` if the file is too large, or `not-found` if it cannot be read for any other reason
 */
export function readNamedFile(path: string, largest: number, name = path): Buffer<ArrayBuffer> {
  try {
    return readBytesWithLimit(path, { largest, name, pipes: true });
  } catch (cause) {
    if (cause instanceof TooLargeError || !(cause instanceof EngineError)) throw cause;
    throw new EngineError('not-found', `Cannot read the file ${name}.`, {
      hint: cause.cause === undefined ? `${cause.message} ${cause.hint ?? ''}` : hintForReading(path, cause.cause),
      cause,
    });
  }
}

function refuseOtherKinds(state: Stats, name: string, pipes: boolean): void {
  if (state.isDirectory())
    throw new EngineError('refused', `${name} is a folder.`, {
      hint: 'Specify a file in this folder.',
      at: { file: name },
    });
  if (!state.isFile() && !pipes)
    throw new EngineError('refused', `${name} is not a regular file.`, {
      hint: 'Specify a text file.',
      at: { file: name },
    });
}

/** Reads input whose size is not known in advance, such as pipes and virtual files. */
function readToLimit(file: number, name: string, largest: number): Buffer<ArrayBuffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  const chunk = Buffer.alloc(64 * 1024);
  for (;;) {
    const count = readSync(file, chunk);
    if (count === 0) return Buffer.concat(chunks);
    size += count;
    if (size > largest) throw new TooLargeError(name, largest);
    chunks.push(Buffer.from(chunk.subarray(0, count))); // A pipe may return only a few bytes per read.
  }
}
