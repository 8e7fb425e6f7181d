/** Which version of Blackstart this account has chosen from a kit. Every other version that it starts hands over to that one. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { compareVersions } from './version.ts';
import { attempt } from './attempt.ts';

const Program = z.object({ version: z.string(), root: z.string(), node: z.string() });
export type Program = z.infer<typeof Program>;

const ProgramChoice = z.object({
  current: Program,
  /** The way back, the most recent last. */
  earlier: z.array(Program),
  /** The newest version that the choice knew of. One that is installed later and is newer runs itself. */
  newest: z.string(),
});
export type ProgramChoice = z.infer<typeof ProgramChoice>;

export const choiceFile = (programsDir: string): string => join(programsDir, 'chosen.json');
export const commandLineOf = ({ root }: Pick<Program, 'root'>): string =>
  join(root, 'build', 'engine', 'blackstart.mjs');
export const isOnDisk = (program: Program): boolean => existsSync(program.node) && existsSync(commandLineOf(program));

/** A damaged file counts as no choice: the installed program must always start. */
export function readProgramChoice(programsDir: string): ProgramChoice | null {
  return attempt(() => ProgramChoice.parse(JSON.parse(readFileSync(choiceFile(programsDir), 'utf8'))));
}

/** @returns the program that has to run in place of this one; null when this one runs itself */
export function findSuccessor(choice: ProgramChoice | null, running: Omit<Program, 'node'>): Program | null {
  if (choice === null || compareVersions(running.version, choice.newest) > 0) return null;
  const { current } = choice;
  return current.version === running.version || current.root === running.root || !isOnDisk(current) ? null : current;
}
