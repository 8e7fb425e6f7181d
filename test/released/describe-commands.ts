/** Lists every command with its arguments and options, taken from the CLI's own definitions. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Command, Option } from 'commander';
import { z } from 'zod';
import { findSubcommand } from '../../electron/cli/cli-command.ts';
import type * as CommandLine from '../../electron/cli/command-line.ts';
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
  aliases: z.array(z.string()),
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

/** Commander matches flags with `is`, which its types omit. */
const accepts = (option: Option & { is?(flag: string): boolean }, flag: string): boolean => option.is?.(flag) === true;

/** @param flags the flags of a release; an option that accepts one of them is described under that name */
function shapeOf(command: Command, words: string, flags: readonly string[] = []): CommandShape {
  return {
    words,
    aliases: command.aliases(),
    arguments: command.registeredArguments.map(({ required, variadic }) => ({ required, many: variadic })),
    options: command.options.map((option) => ({
      long: flags.find((flag) => accepts(option, flag)) ?? option.long ?? '',
      short: option.short ?? null,
      value: option.required ? 'required' : option.optional ? 'optional' : 'none',
      many: option.variadic,
      mandatory: option.mandatory,
      choices: option.argChoices ?? null,
    })),
  };
}

export function describeCommands(): CommandShape[] {
  const walk = (command: Command, words: string): CommandShape[] => [
    shapeOf(command, words),
    ...command.commands.flatMap((one) => walk(one, `${words} ${one.name()}`)),
  ];
  return walk(program, 'blackstart');
}

/** Describes the command that a release's command line leads to today, under the names that it used. */
export function describeReleased({ words, options }: CommandShape): CommandShape | undefined {
  let command: Command | undefined = program;
  for (const word of words.split(' ').slice(1)) command &&= findSubcommand(command, word);
  const flags = options.map(({ long }) => long);
  return command && shapeOf(command, words, flags);
}
