/** conda's programs hold the folder that they lie in: a long placeholder in the package, which an installation overwrites. */
import {
  chmodSync,
  copyFileSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { AddedServer } from './added-servers.ts';

/** In place. Each C string keeps its length, so that nothing behind it moves. */
export function replacePlaceholder(program: Buffer, placeholder: string, prefix: string): void {
  if (Buffer.byteLength(prefix) > placeholder.length)
    throw new EngineError('refused', `The path ${prefix} is too long for the server's programs.`, {
      hint: 'Use a data folder with a shorter path.',
    });
  replaceInStrings(program, placeholder, prefix);
}

/** A shorter string is filled up with NULs; a longer one takes those that an earlier call left. */
function replaceInStrings(program: Buffer, from: string, to: string): void {
  for (let at = program.indexOf(from); at >= 0; at = program.indexOf(from, at)) {
    const end = program.indexOf(0, at);
    if (end < 0) return;
    const text = program.toString('utf8', at, end).split(from).join(to);
    at += program.fill(0, at, end).write(text, at);
  }
}

/**
 * The same server in another folder, open to every account.
 * @param target shorter than the placeholder was, whose room is still there
 * @param programs those that have to know the new folder
 */
export function mirrorServer({ folder, prefix }: AddedServer, target: string, programs: readonly string[]): void {
  mirrorFolder(folder, target);
  for (const name of programs) {
    const path = join(target, 'bin', name);
    const program = readFileSync(path);
    replaceInStrings(program, prefix, target);
    rmSync(path); // it may be a hard link to the original
    writeFileSync(path, program);
    chmodSync(path, 0o755);
  }
}

function mirrorFolder(from: string, to: string): void {
  mkdirSync(to);
  chmodSync(to, 0o755);
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    if (entry.isDirectory()) mirrorFolder(source, target);
    else if (entry.isSymbolicLink()) symlinkSync(readlinkSync(source), target);
    else if (attempt(() => linkSync(source, target)) === null) copyFileSync(source, target);
  }
}
