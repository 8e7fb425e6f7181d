/** Files that people name: their size is asked before anything is read, and their bytes are kept for digests. */
import { closeSync, constants, fstatSync, openSync, readFileSync, readSync, type Stats } from 'node:fs';
import { EngineError } from '../../../contract/errors.ts';
import { formatSizeLimit } from '../../../contract/limits.ts';
import { errorCode, errorMessage } from '../platform/attempt.ts';
import { decodeText, type TextEncoding } from './decode-text.ts';
import { hintForReading } from './path-hint.ts';

export interface TextFile {
  /** The file's own bytes: digests and signatures are taken over these. */
  bytes: Uint8Array;
  /** Lines end with a newline, and there is no byte-order mark. */
  text: string;
  encoding: TextEncoding;
}

export interface TextFileLimits {
  /** More than any sound file of this kind needs. */
  largest: number;
  /** How the file is named in messages; default its path. */
  name?: string;
  /** Whether a pipe will do (`--answers <(…)`, /dev/stdin); one that nobody writes to keeps its reader waiting. */
  pipes?: boolean;
}

/** For callers that say in their own words why a file cannot be read: this reason they pass on. */
export class TooLargeError extends EngineError {
  constructor(name: string, largest: number) {
    super('refused', `${name} is too large: more than ${formatSizeLimit(largest)}.`, {
      hint: 'Check that this is the file you mean.',
      at: { file: name },
    });
  }
}

/**
 * @throws EngineError `not-found` when there is no such file; `refused` when it is too large, no text, or in an encoding that is
 *   not read, with the line and how to save it
 */
export function readTextFile(path: string, limits: TextFileLimits): TextFile {
  const bytes = readBytesWithLimit(path, limits);
  return { bytes, ...decodeTextOrThrow(bytes, limits.name ?? path) };
}

/**
 * The text of bytes that were read already.
 * @param name of their file, for messages; null for what was typed or pasted
 * @throws EngineError `refused` with the line, and how to save it
 */
export function decodeTextOrThrow(bytes: Uint8Array, name: string | null): Pick<TextFile, 'text' | 'encoding'> {
  const decoded = decodeText(bytes);
  if (decoded.ok) return { text: decoded.text, encoding: decoded.encoding };
  const { message, fix, line, column } = decoded.fault;
  throw new EngineError('refused', message, {
    hint: fix,
    at: { ...(name === null ? {} : { file: name }), line, column },
  });
}

/** @throws EngineError as `readTextFile`, save what concerns the text */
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
      throw new EngineError('not-found', `There is no file ${name}.`, {
        hint: hintForReading(path, cause),
        at: { file: name },
        cause,
      });
    const why = code === 'EACCES' || code === 'EPERM' ? 'this account may not read it' : errorMessage(cause);
    throw new EngineError('refused', `${name} cannot be read: ${why}.`, {
      hint: hintForReading(path, cause),
      at: { file: name },
      cause,
    });
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/**
 * A file that a command is given; a pipe will do.
 * @throws EngineError `refused` when it is too large, `not-found` when it cannot be read for any other reason
 */
export function readNamedFile(path: string, largest: number, name = path): Buffer<ArrayBuffer> {
  try {
    return readBytesWithLimit(path, { largest, name, pipes: true });
  } catch (cause) {
    if (cause instanceof TooLargeError || !(cause instanceof EngineError)) throw cause;
    throw new EngineError('not-found', `The file ${name} cannot be read.`, {
      hint: cause.cause === undefined ? `${cause.message} ${cause.hint ?? ''}` : hintForReading(path, cause.cause),
      cause,
    });
  }
}

function refuseOtherKinds(state: Stats, name: string, pipes: boolean): void {
  if (state.isDirectory())
    throw new EngineError('refused', `${name} is a folder.`, {
      hint: 'Name a file in this folder.',
      at: { file: name },
    });
  if (!state.isFile() && !pipes)
    throw new EngineError('refused', `${name} is not a regular file.`, {
      hint: 'Name a text file.',
      at: { file: name },
    });
}

/** What has no size beforehand: pipes, and the files that a system makes up as they are read. */
function readToLimit(file: number, name: string, largest: number): Buffer<ArrayBuffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  const chunk = Buffer.alloc(64 * 1024);
  for (;;) {
    const count = readSync(file, chunk);
    if (count === 0) return Buffer.concat(chunks);
    size += count;
    if (size > largest) throw new TooLargeError(name, largest);
    chunks.push(Buffer.from(chunk.subarray(0, count))); // a pipe may give a few bytes at a time
  }
}
