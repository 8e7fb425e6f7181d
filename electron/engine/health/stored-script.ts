/** A script is stored as one secret with its files and variables, so a kit carries all of it encrypted. */
import { hash, randomBytes } from 'node:crypto';
import { z } from 'zod';
import { parseJson } from '../base/platform/attempt.ts';

export const FILE_NAME = /^(?!\.\.?$)[^/\0]{1,200}$/u;
export const VARIABLE_NAME = /^[A-Za-z_]\w*$/u;

const StoredScript = z.object({
  /** The system file has the digest, which must not help to guess a password. */
  salt: z.string(),
  text: z.string(),
  /** In Base64, by their names in the script's working folder. */
  files: z.record(z.string().regex(FILE_NAME), z.base64()),
  variables: z.record(z.string().regex(VARIABLE_NAME), z.string()),
});
export type StoredScript = z.infer<typeof StoredScript>;

export function packScript(script: Omit<StoredScript, 'salt'>): { bytes: Buffer; sha256: string } {
  const bytes = Buffer.from(JSON.stringify({ salt: randomBytes(16).toString('hex'), ...script }));
  return { bytes, sha256: hash('sha256', bytes) };
}

/** Returns null unless it is the script that the system file names. */
export function unpackScript(bytes: Uint8Array, sha256: string): StoredScript | null {
  if (hash('sha256', bytes) !== sha256) return null;
  return StoredScript.safeParse(parseJson(Buffer.from(bytes).toString())).data ?? null;
}

/** Returns the command of the first line, which does not depend on the file being executable. */
export function interpreterOf(text: string): string[] {
  const [program = 'sh', ...args] = /^#!\s*(\S.*)/u.exec(text)?.[1]?.trim().split(/\s+/u) ?? [];
  if (!program.endsWith('/env')) return [program.slice(program.lastIndexOf('/') + 1), ...args];
  return args[0] === '-S' ? args.slice(1) : args;
}
