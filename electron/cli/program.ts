/** The whole program, for tests that have not yet moved to `loadProgram` in command-line.ts. */
import type { Command } from 'commander';
import type { CommandRunner } from './cli-command.ts';
import { loadProgram } from './command-line.ts';

export { runCommandLine } from './command-line.ts';

const program = await loadProgram(() => Promise.resolve());
export const buildProgram = (_runAction: CommandRunner): Command => program;
