/**
 * conda binaries embed their install prefix. Packages contain a long placeholder, which is overwritten during
 * installation.
 */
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

/** Modifies the buffer in place. Each C string keeps its length, so no offsets change. */
export function replacePlaceholder(program: Buffer, placeholder: string, prefix: string): void {
  if (Buffer.byteLength(prefix) > placeholder.length)
    throw new EngineError('refused', `The path ${prefix} is too long for the server binaries.`, {
      hint: 'Use a data folder with a shorter path.',
    });
  replaceInStrings(program, placeholder, prefix);
}

/** A shorter string is padded with NULs. A longer one uses the padding from an earlier call. */
function replaceInStrings(program: Buffer, from: string, to: string): void {
  for (let at = program.indexOf(from); at >= 0; at = program.indexOf(from, at)) {
    const end = program.indexOf(0, at);
    if (end < 0) return;
    const text = program.toString('utf8', at, end).split(from).join(to);
    at += program.fill(0, at, end).write(text, at);
  }
}

/**
 * Mirrors the server into another directory that all users can read.
 * @param target Must be shorter than the original placeholder, whose space is reused.
 * @param programs The binaries that need the new prefix.
 */
export function mirrorServer({ folder, prefix }: AddedServer, target: string, programs: readonly string[]): void {
  mirrorFolder(folder, target);
  for (const name of programs) {
    const path = join(target, 'bin', name);
    const program = readFileSync(path);
    replaceInStrings(program, prefix, target);
    rmSync(path); // It may be a hard link to the original.
    writeFileSync(path, program);
    chmodSync(path, 0o755);
  }
}

function mirrorFolder(from: string, to: string): void {
  mkdirSync(to);
  chmodSync(to, 0o755);
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const source = join(from, entry.name);
    const target = join(to, entry.name);
    if (entry.isDirectory()) mirrorFolder(source, target);
    else if (entry.isSymbolicLink()) symlinkSync(readlinkSync(source), target);
    else if (attempt(() => linkSync(source, target)) === null) copyFileSync(source, target);
  }
}
