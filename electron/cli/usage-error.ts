/** Converts commander's parse errors into our own usage errors. */
import type { Command, CommanderError } from 'commander';
import { EngineError } from '../contract/errors.ts';
import { capitalize, pluralize, toSentence } from '../contract/wording.ts';

/** The hint points to the help for the intended command. */
export function usageError({ message }: CommanderError, program: Command, argv: readonly string[]): EngineError {
  const words = ['blackstart'];
  let meant = program;
  for (const word of argv) {
    const next = meant.commands.find((command) => command.name() === word || command.aliases().includes(word));
    if (next === undefined) continue;
    words.push(word);
    meant = next;
  }
  const said = message
    .replace(/^error: /u, '')
    .replace(/\s+/gu, ' ')
    .replace('(outputHelp)', 'A command is missing.')
    .replace(/^required option .*/u, (all) => missingOptions(meant) || all)
    .replace(/^missing required argument '(\S+)'$/u, (_, name: string) => missingArgument(meant, name))
    .replace(/^too many arguments.*? got \d+: (.*)\.$/u, (_, given: string) => tooManyArguments(meant, given))
    .replace(/^option '(?:-\S, )?(\S+)[^']*' argument missing$/u, 'The option $1 needs a value.')
    .replace(/^option '(?:-\S, )?(\S+)[^']*' argument '(.*)' is invalid\./u, '$1 cannot be "$2".')
    .replace(/^command-argument value '(.*)' is invalid for argument '(\S+)'\./u, '<$2> cannot be "$1".')
    .replace('Allowed choices are', 'Use one of:')
    .replace(/ \((Did you mean .*\?)\)$/u, '. $1');
  return new EngineError('usage', toSentence(capitalize(said)), { hint: `For help, run: ${words.join(' ')} --help` });
}

/** Lists all missing options, because commander only reports the first. */
function missingOptions(command: Command): string {
  return command.options
    .filter((option) => option.mandatory && command.getOptionValue(option.attributeName()) === undefined)
    .map(({ long, flags, description }) => `The option ${long ?? flags} is missing (${description}).`)
    .join(' ');
}

function missingArgument(command: Command, name: string): string {
  const argument = command.registeredArguments.find((one) => one.name() === name);
  return `The argument <${name}> is missing${argument === undefined ? '' : ` (${argument.description})`}.`;
}

function tooManyArguments({ registeredArguments: { length } }: Command, given: string): string {
  const takes = length === 0 ? 'options' : pluralize(length, 'argument', 'arguments');
  return `This command takes only ${takes}, but you gave: ${given}. If a value has spaces, put it in quotes.`;
}
