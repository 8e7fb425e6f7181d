/**
 * Tracks which Blackstart version this account has selected from a kit. Any other version delegates to it at startup.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import compare from 'semver/functions/compare.js';
import { z } from 'zod';
import { choiceFile } from './data-dir.ts';
import { attempt } from './attempt.ts';

const Version = z.string().regex(/^\d+\.\d+\.\d+(?:[-+][\w.+-]+)?$/u);
const Program = z.object({ version: Version, root: z.string(), node: z.string() });
export type Program = z.infer<typeof Program>;

const ProgramChoice = z.object({
  current: Program,
  /** Previous selections for rollback, most recent last. */
  earlier: z.array(Program),
  /** Latest version known when the selection was made. A newer version that is installed later does not delegate. */
  newest: Version,
});
export type ProgramChoice = z.infer<typeof ProgramChoice>;

/** Returns a negative number if `a` is older than `b`. */
export const compareVersions = (a: string, b: string): number => compare(a, b);
export const commandLineOf = ({ root }: Pick<Program, 'root'>): string =>
  join(root, 'build', 'engine', 'blackstart.mjs');
export const isOnDisk = (program: Program): boolean => existsSync(program.node) && existsSync(commandLineOf(program));

/**
 * Returns null if the file is corrupt, because the installed program must always start. A file owned by another account
 * (as under sudo) is also ignored.
 */
export function readProgramChoice(programsDir: string): ProgramChoice | null {
  const file = choiceFile(programsDir);
  return attempt(() => {
    const isOwn = process.getuid === undefined || statSync(file).uid === process.getuid();
    return isOwn ? ProgramChoice.parse(JSON.parse(readFileSync(file, 'utf8'))) : null;
  });
}

/** Returns the program to delegate to, or null if the current one should run. */
export function findSuccessor(choice: ProgramChoice | null, running: Omit<Program, 'node'>): Program | null {
  if (choice === null || compareVersions(running.version, choice.newest) > 0) return null;
  const { current } = choice;
  return current.version === running.version || current.root === running.root || !isOnDisk(current) ? null : current;
}
