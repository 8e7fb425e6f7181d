/**
 * Reads secrets from an environment variable, a file, stdin or a hidden prompt. They are never accepted as arguments.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { EngineError } from '../contract/errors.ts';
import { SIZE_LIMITS } from '../contract/limits.ts';
import type { ProcessContext } from './terminal.ts';
import { hintForReading } from '../engine/base/files/path-hint.ts';
import { askHidden } from './run-in-terminal/questions.ts';

export interface SecretInputOptions {
  /** Name of an environment variable. */
  env?: string | undefined;
  file?: string | undefined;
  stdin?: boolean | undefined;
}

/**
 * Returns the secret's raw bytes, or null if no source was specified. The caller must handle any byte order mark or
 * trailing newline, and must zero the bytes. Error messages never include the content.
 * @param what subject for error messages, such as "The passphrase"
 * @throws EngineError `usage` if the variable is not set or two sources are specified; `not-found` or `refused` for
 * file errors
 */
export async function readNamedSecret(
  { env, file, stdin }: SecretInputOptions,
  what: string,
  { io, path }: { io: ProcessContext; path(named: string): string },
): Promise<Uint8Array | null> {
  if ([env, file, stdin === true ? 'stdin' : undefined].filter((one) => one !== undefined).length > 1)
    throw new EngineError('usage', `${what} was provided by more than one option.`, {
      hint: 'Specify only one of them.',
    });
  if (env !== undefined) return Buffer.from(readVariable(io, env), 'utf8');
  if (file !== undefined) return fromFile(path(file), file, what);
  if (stdin === true) return readStdinSecret(io, what, SIZE_LIMITS.short);
  return null;
}

/** Prompts for a secret. Returns null if there is no terminal or the input is empty. */
export async function askSecret(io: ProcessContext, question: string): Promise<Uint8Array | null> {
  if (!io.stdin.isTTY || !io.stderr.isTTY) return null;
  const typed = Buffer.from(await askHidden(io, question), 'utf8');
  return typed.length === 0 ? null : typed;
}

/** Prompts for a new passphrase twice. Throws EngineError `usage` if the entries do not match. */
export async function askNewSecret(io: ProcessContext, whose: string): Promise<Uint8Array | null> {
  const first = await askSecret(io, `New passphrase for ${whose}: `);
  if (first === null) return null;
  const second = await askSecret(io, 'Confirm new passphrase: ');
  const same = second !== null && Buffer.from(first).equals(second);
  second?.fill(0);
  if (same) return first;
  first.fill(0);
  throw new EngineError('usage', 'The passphrases do not match.', {
    hint: 'Run the command again and enter the same passphrase twice.',
  });
}

/** @throws EngineError `usage` if the variable is not set, or is empty unless `mayBeEmpty` is true */
export function readVariable({ env }: ProcessContext, name: string, { mayBeEmpty = false } = {}): string {
  const value = env[name];
  if (value !== undefined && (value !== '' || mayBeEmpty)) return value;
  throw new EngineError('usage', `The environment variable ${name} is ${value === undefined ? 'not set' : 'empty'}.`, {
    hint: `Set ${name} for this command only. The option expects the name of a variable, not its value.`,
  });
}

function fromFile(path: string, named: string, what: string): Uint8Array {
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch (cause) {
    throw new EngineError('not-found', `${what} could not be read from ${named}.`, {
      hint: hintForReading(path, cause),
      cause,
    });
  }
  try {
    const state = fstatSync(file);
    if (!state.isFile())
      throw new EngineError('refused', `${what} could not be read: ${named} is not a regular file.`, {
        hint: 'Specify a regular file.',
      });
    return readWhole(file, what);
  } finally {
    closeSync(file);
  }
}

function readWhole(file: number, what: string): Uint8Array {
  const held = Buffer.alloc(SIZE_LIMITS.short + 1);
  let size = 0;
  for (let read = 1; read > 0 && size <= SIZE_LIMITS.short; size += read)
    read = readSync(file, held, size, held.length - size, null);
  return copyAndValidateSecret(held, size, what);
}

export async function readStdinSecret({ stdin }: ProcessContext, what: string, largest: number): Promise<Uint8Array> {
  const held = Buffer.alloc(largest + 1);
  let size = 0;
  for await (const chunk of stdin) {
    const bytes = Buffer.isBuffer(chunk) ? chunk : Buffer.from(String(chunk));
    size += bytes.copy(held, Math.min(size, held.length));
    bytes.fill(0);
    if (size > largest) break;
  }
  return copyAndValidateSecret(held, size, what);
}

function copyAndValidateSecret(held: Buffer, size: number, what: string): Uint8Array {
  const value = Uint8Array.from(held.subarray(0, size));
  held.fill(0);
  if (size === held.length)
    throw new EngineError('refused', `${what} is larger than ${held.length - 1} bytes.`, {
      hint: 'This is too large for a key or passphrase. Check that you specified the correct file.',
    });
  if (size === 0)
    throw new EngineError('refused', `${what} is empty.`, {
      hint: 'Check the file, variable or input that provides it.',
    });
  return value;
}
