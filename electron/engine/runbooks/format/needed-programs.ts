/**
 * Finds the programs that a command line is certain to run locally: the command itself, commands behind wrappers such
 * as `sudo`, and those in a simple script.
 */
import { programBaseName } from '../../base/shell/placed-command.ts';
import { ASSIGNMENT, localProgramsOf, isShell, inlineShellScript } from './commands.ts';

/** Shell builtins and keywords. */
export const SHELL_BUILTINS: ReadonlySet<string> = new Set([
  '.',
  ':',
  '[',
  '[[',
  '!',
  '{',
  '}',
  'alias',
  'break',
  'case',
  'cd',
  'command',
  'continue',
  'do',
  'done',
  'echo',
  'elif',
  'else',
  'esac',
  'eval',
  'exec',
  'exit',
  'export',
  'false',
  'fi',
  'for',
  'function',
  'getopts',
  'hash',
  'if',
  'kill',
  'let',
  'local',
  'printf',
  'pwd',
  'read',
  'readonly',
  'return',
  'select',
  'set',
  'shift',
  'shopt',
  'source',
  'test',
  'then',
  'time',
  'times',
  'trap',
  'true',
  'type',
  'ulimit',
  'umask',
  'unalias',
  'unset',
  'until',
  'wait',
  'while',
]);
/** Matches quoted strings that contain no expansions. */
const PLAIN_QUOTES = /'[^']*'|"[^"$`\\]*"/gu;
/** Matches a script that is simple enough to split into commands reliably, once its quoted strings are removed. */
const PLAIN_SCRIPT = /^[\w\s./:=@%+,~$<>&|;*?^-]*$/u;

/** Returns the programs as written, so paths are preserved. */
export function neededPrograms(argv: readonly string[]): string[] {
  return localProgramsOf(argv).flatMap(({ program, args, index }) => {
    const script = isShell(program) ? inlineShellScript(program, args) : null;
    return [argv[index] ?? program, ...(script === null ? [] : programsOfScript(script))];
  });
}

/**
 * Returns nothing for a script with functions, loops or substitutions, because it is not certain which commands will
 * run.
 */
function programsOfScript(script: string): string[] {
  // A quoted string becomes a variable, so that it is never taken for a program.
  const plain = script.replace(PLAIN_QUOTES, () => '$quoted');
  if (!PLAIN_SCRIPT.test(plain)) return [];
  const commands = plain.split(/\n|;|&&|\|\|?|(?<![<>])&(?![<>\d])/u).map((text) =>
    text
      .trim()
      .split(/\s+/u)
      .filter((word) => word !== ''),
  );
  if (commands.some(([first = '']) => ['case', 'for', 'function', 'if', 'select', 'until', 'while'].includes(first)))
    return [];
  return commands.flatMap((words) => {
    const first = words.findIndex((word) => !ASSIGNMENT.test(word));
    const name = words[first];
    if (
      first < 0 ||
      name === undefined ||
      name.startsWith('$') ||
      /[<>*?~]/u.test(name) ||
      SHELL_BUILTINS.has(programBaseName(name))
    )
      return [];
    return neededPrograms(words.slice(first)).filter((program) => !program.includes('$'));
  });
}
