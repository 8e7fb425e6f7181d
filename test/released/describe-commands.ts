/** Lists every command with its arguments and options, taken from the CLI's own definitions. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Command, Option } from 'commander';
import { z } from 'zod';
import { findSubcommand } from '../../electron/cli/cli-command.ts';
import type * as CommandLine from '../../electron/cli/command-line.ts';
import { listCommands } from '../../electron/cli/command-tree.ts';
import { isBuilt } from '../../scripts/build.mjs';
import { BUILD } from '../../scripts/places.mjs';

const OptionShape = z.object({
  long: z.string(),
  short: z.string().nullable(),
  value: z.enum(['none', 'optional', 'required']), // Whether the option takes a value.
  many: z.boolean(),
  mandatory: z.boolean(),
  choices: z.array(z.string()).nullable(),
});

export const CommandShape = z.object({
  words: z.string(),
  arguments: z.array(z.object({ required: z.boolean(), many: z.boolean() })),
  options: z.array(OptionShape),
});
export type CommandShape = z.infer<typeof CommandShape>;

/** Loading every command from source would compile the whole engine, which takes as long as the tests themselves. */
function importCommandLine(): Promise<typeof CommandLine> {
  if (!isBuilt('engine')) return import('../../electron/cli/command-line.ts');
  return import(pathToFileURL(join(BUILD, 'engine', 'command-line.mjs')).href);
}

const { loadProgram } = await importCommandLine();
const program = await loadProgram(() => Promise.resolve());

function shapeOf(command: Command, words: string, options: readonly Option[]): CommandShape {
  return {
    words,
    arguments: command.registeredArguments.map(({ required, variadic }) => ({ required, many: variadic })),
    options: options.map((option) => ({
      long: option.long ?? '',
      short: option.short ?? null,
      value: option.required ? 'required' : option.optional ? 'optional' : 'none',
      many: option.variadic,
      mandatory: option.mandatory,
      choices: option.argChoices ?? null,
    })),
  };
}

/** Leaves out hidden commands and options. */
export function describeOffered(): CommandShape[] {
  return listCommands(program).map(({ command, path, options }) => shapeOf(command, path, options));
}

/** Includes hidden options. */
export function describeCommand(words: string): CommandShape | undefined {
  let command: Command | undefined = program;
  for (const word of words.split(' ').slice(1)) command &&= findSubcommand(command, word);
  return command && shapeOf(command, words, command.options);
}
