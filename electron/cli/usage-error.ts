/** Converts commander's parse errors into our own usage errors. */
import type { Command, CommanderError } from 'commander';
import { EngineError } from '../contract/errors.ts';
import { capitalize, pluralize, toSentence } from '../contract/wording.ts';
import { wordsOf } from './cli-command.ts';
import { unknownCommandError } from './unknown-command.ts';

/** The hint points to the help for the command that rejected the arguments. */
export function usageError({ code, message }: CommanderError, intendedCommand: Command): EngineError {
  if (code === 'commander.unknownCommand') return unknownCommandError(intendedCommand, intendedCommand.args[0] ?? '');
  const said = message
    .replace(/^error: /u, '')
    .replace(/\s+/gu, ' ')
    .replace('(outputHelp)', 'A command is required.')
    .replace(/^required option .*/u, (all) => missingOptions(intendedCommand) || all)
    .replace(/^missing required argument '(\S+)'$/u, (_, name: string) => missingArgument(intendedCommand, name))
    .replace(/^too many arguments.*? got \d+: (.*)\.$/u, (_, given: string) => tooManyArguments(intendedCommand, given))
    .replace(/^option '(?:-\S, )?(\S+)[^']*' argument missing$/u, 'Option $1 requires a value.')
    .replace(/^option '(?:-\S, )?(\S+)[^']*' argument '(.*)' is invalid\./u, 'Invalid value "$2" for $1.')
    .replace(/^command-argument value '(.*)' is invalid for argument '(\S+)'\./u, 'Invalid value "$1" for <$2>.')
    .replace('Allowed choices are', 'Use one of:')
    .replace(/ \((Did you mean .*\?)\)$/u, '. $1');
  return new EngineError('usage', toSentence(capitalize(said)), {
    hint: `For help, run: ${['blackstart', ...wordsOf(intendedCommand)].join(' ')} --help`,
  });
}

/** Lists all missing options, because commander only reports the first. */
function missingOptions(command: Command): string {
  return command.options
    .filter((option) => option.mandatory && command.getOptionValue(option.attributeName()) === undefined)
    .map(({ long, flags, description }) => `Option ${long ?? flags} is required (${description}).`)
    .join(' ');
}

function missingArgument(command: Command, name: string): string {
  const argument = command.registeredArguments.find((one) => one.name() === name);
  return `Argument <${name}> is required${argument === undefined ? '' : ` (${argument.description})`}.`;
}

function tooManyArguments({ registeredArguments: { length } }: Command, given: string): string {
  const takes = length === 0 ? 'options' : pluralize(length, 'argument', 'arguments');
  return `Too many arguments: ${given}. This command accepts only ${takes}. Put values that contain spaces in quotes.`;
}
