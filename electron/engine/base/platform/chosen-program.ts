/** Which version of Blackstart this account has chosen from a kit. Every other version that it starts hands over to that one. */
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
  /** The way back, the most recent last. */
  earlier: z.array(Program),
  /** The newest version that the choice knew of. One that is installed later and is newer runs itself. */
  newest: Version,
});
export type ProgramChoice = z.infer<typeof ProgramChoice>;

/** Negative when `a` is older than `b`. */
export const compareVersions = (a: string, b: string): number => compare(a, b);
export const commandLineOf = ({ root }: Pick<Program, 'root'>): string =>
  join(root, 'build', 'engine', 'blackstart.mjs');
export const isOnDisk = (program: Program): boolean => existsSync(program.node) && existsSync(commandLineOf(program));

/** A damaged file counts as no choice: the installed program must always start. So does that of another account, as under sudo. */
export function readProgramChoice(programsDir: string): ProgramChoice | null {
  const file = choiceFile(programsDir);
  return attempt(() => {
    const isOwn = process.getuid === undefined || statSync(file).uid === process.getuid();
    return isOwn ? ProgramChoice.parse(JSON.parse(readFileSync(file, 'utf8'))) : null;
  });
}

/** @returns the program that has to run in place of this one; null when this one runs itself */
export function findSuccessor(choice: ProgramChoice | null, running: Omit<Program, 'node'>): Program | null {
  if (choice === null || compareVersions(running.version, choice.newest) > 0) return null;
  const { current } = choice;
  return current.version === running.version || current.root === running.root || !isOnDisk(current) ? null : current;
}
